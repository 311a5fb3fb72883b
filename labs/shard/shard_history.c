/* shard_history.c - checks that gets and puts behave as on one table. */
#include "field.h"
#include "op_claims.h"
#include "shard.h"

#include "carried.h"
#include "kit.h"
#include "query.h"
#include "scene.h"

/* --- the answers are those of one table ---
 *
 * A key is a letter and its number: "t0042". One that extends another key ends in its own number: "t0042+43". */

int64_t shard_key_number(const char *key)
{
	if (!key || strlen(key) < 5)
		return -1;
	const char *plus = strrchr(key, '+');
	return strtol((plus ? plus : key) + 1, NULL, 10);
}

static bool take(struct play *p, const struct op *op, struct lin_op *out)
{
	const json_t *asked = play_json(p, op->request);
	bool get = op_is(op, "get");
	out->f = get ? LIN_READ : LIN_WRITE;
	out->key = shard_key_number(json_get_string(asked, "key", NULL));
	out->value = json_get_int(asked, "value", 0);
	out->result = op->status == OP_OK ? json_get_int(play_answer(p, op), "value", 0) : LIN_NIL;
	return out->key >= 0 && (get ? !lin_is_maybe(out) : op_is(op, "put"));
}

/* The last request about membership that began before a place; NULL: none. */
const struct op *shard_last_change(struct play *p, uint64_t before)
{
	const struct op *last = NULL;
	FOR_OPS(op, p, NULL) {
		if (op->call_seq && op->call_seq < before && (op_is(op, "join") || op_is(op, "leave")))
			last = op;
	}
	return last;
}

/* When the node died that had got this value last; if it did not: where to look for any other death. Answers tell the
 * value, too, but do not hand it over. */
static uint64_t death_of_keeper(struct play *p, const struct op *put, uint64_t until)
{
	int64_t value = json_get_int(play_json(p, put->request), "value", 0);
	uint64_t got = put->call_seq;
	lane_set all = scene_all(p);
	int keeper = put->node;
	const struct event *e = next_carrying(p, EVENT_RECV, value, got, until, all, all);
	for (; e; e = next_carrying(p, EVENT_RECV, value, e->seq + 1, until, all, all)) {
		if (trace_request(play_trace(p), e))
			continue;
		keeper = e->dst;
		got = e->seq;
	}
	uint64_t kill = last_event(p, EVENT_KILL, keeper, LANE_NONE, until);
	return kill > got ? kill : put->call_seq;
}

static _Noreturn void fail_lost(struct play *p, const struct op *put, const struct op *get)
{
	const struct op *change = shard_last_change(p, get->return_seq);
	uint64_t kill = 0;
	const char *crash = say_crash(p, death_of_keeper(p, put, get->return_seq), get->return_seq, &kill);
	const char *since = change && change->return_seq > put->return_seq ? play_text(p, "; \"%s %s\" was requested at %s",
		change->f, json_get_string(play_json(p, change->request), "node", "?"), say_time(p, change->call_ns)) : "";
	FAIL_OPS(p, OPS(put, get), .rule = "durability: a stored key can be read from any node",
		.expected = play_text(p, "a value for %s, because %s acknowledged a put at %s",
			json_get_string(play_json(p, put->request), "key", "?"), play_node_name(p, put->node),
			say_time(p, put->return_ns)),
		.seen = play_text(p, "%s%s%s", say_answer(p, get), since, crash),
		.hint = kill && !*since && json_get_int(play_json(p, put->request), "value", 1) == 0 ?
			"this put wrote 0, and a node has crashed since. Does the owner save every put before it acknowledges it, "
			"and tell 0 from a missing key?" :
			"which node owned this key at the time of the put, and which owns it now? Check how requests are routed "
			"and how the key migrates",
		.evidence = { kill ? kill : change && *since ? change->call_seq : 0 },
		.property = kill ? PROPERTY_CRASH_SAFETY : "linearizability", .subject = subject_in_request(p, put, "key"),
		.claims = { claim_write(p, put, "value"),
			CLAIM(change && *since ? change->call_seq : 0, play_text(p, "got a %s", change ? change->f : "")),
			CLAIM(kill, "crashed"), CLAIM_WRONG(get->return_seq, "said: no such key") });
}

/* "No such key", although somebody was told that it is there. */
void shard_need_found(struct play *p)
{
	const struct op **put = arena_zero(play_arena(p), (shard_table(p)->n + 1) * sizeof *put);
	FOR_OPS(op, p, NULL) {
		int64_t key = shard_key_number(json_get_string(play_json(p, op->request), "key", NULL));
		if (key < 0 || (size_t)key >= shard_table(p)->n)
			continue;
		if (op_is(op, "put") && op->status == OP_OK && (!put[key] || op->return_seq < put[key]->return_seq))
			put[key] = op;
		if (op_is(op, "get") && op->status == OP_FAILED && op->code == ERROR_NO_KEY && put[key] &&
			put[key]->return_seq < op->call_seq)
			fail_lost(p, put[key], op);
	}
}

static bool read_other_key(struct play *p, const struct op *get)
{
	bool written = false;
	for (size_t i = 0; get->status == OP_OK && op_is(get, "get") && i < history_count(play_history(p)); i++) {
		const struct op *put = history_at(play_history(p), i);
		if (!op_is(put, "put") || !fields_same(put->request, get->answer, "value"))
			continue;
		if (fields_same(put->request, get->request, "key"))
			return false;
		written = true;
	}
	return written;
}

/* A request between nodes that carried the get's result, and was in flight during a whole put of that key. */
static const char *why_outdated(struct play *p, const struct op *get)
{
	int64_t value = op_is(get, "get") ? json_get_int(play_answer(p, get), "value", 0) : 0;
	lane_set all = scene_all(p);
	const struct event *e = NULL;
	while (value > 0 && (e = next_carrying(p, EVENT_RECV, value, e ? e->seq + 1 : 1, get->return_seq, all, all))) {
		const struct event *sent = trace_message(play_trace(p), e->msg);
		const char *key = json_get_string(play_json(p, get->request), "key", "");
		if (!sent || trace_request(play_trace(p), sent) || !message_names_key(p, sent, key))
			continue;
		FOR_OPS(put, p, "put")
			if (put->status == OP_OK && put->call_seq > sent->seq && put->return_seq < e->seq &&
				field_is(put->request, "key", key))
				return play_text(p, "%s, with the value %lld that a get returned later. It arrived only at %s, after "
					"another put of that key (%s). Does its receiver recognize a transfer from an earlier epoch, or a "
					"repeated put?", hint_cite(p, sent->seq), (long long)value, say_time(p, e->t_ns),
					hint_cite(p, put->return_seq));
	}
	return NULL;
}

static const char *diagnose(struct play *p, const struct op *const *ops, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (read_other_key(p, ops[i]))
			return "this value was written to another key. Does the node store and compare whole keys, even if one is "
				"long or a prefix of another? Does each reply go to its own request?";
	for (size_t i = 0; i < n; i++) {
		int64_t value = json_get_int(play_json(p, ops[i]->request), "value", 1);
		if (value <= 0 || value > INT32_MAX)
			return "one of these values is 0, negative or large. Does it keep its sign and all 64 bits when it is "
				"forwarded, saved and transferred?";
	}
	const char *outdated = NULL;
	for (size_t i = n; !outdated && i-- > 0;)
		outdated = why_outdated(p, ops[i]);
	return outdated;
}

void shard_need_one_table(struct play *p)
{
	shard_need_found(p);
	need_order(p, &(struct object){ .take = take, .model = &lin_map, .key = "key", .refusal = ERROR_NO_KEY,
		.hint = "which node owned this key at each step? Can two nodes serve it concurrently, or an old transfer "
			IF_RETRY("or a repeated put ") "overwrite it" IF_CRASH(", or a restart lose a put") "?",
		.diagnose = diagnose });
}
