/* shard_history.c - checks that gets and puts behave as on one table. */
#include "field.h"
#include "live_check.h"
#include "op_claims.h"
#include "shard.h"

#include "carried.h"
#include "query.h"
#include "scene.h"
#include "suspects.h"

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

/* A typed key may be any text, and the live check has numbered it. */
static int64_t key_of(struct play *p, const struct op *op)
{
	return play_is_live(p) ? op->key : shard_key_number(json_get_string(play_json(p, op->request), "key", NULL));
}

static bool take(struct play *p, const struct op *op, struct lin_op *out)
{
	const json_t *asked = play_json(p, op->request);
	bool get = op_is(op, "get");
	out->f = get ? LIN_READ : LIN_WRITE;
	out->key = key_of(p, op);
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

/* What the messages between nodes show of a key that a get did not find. */
struct trail {
	const char *key;
	int holder;        /* the last node that got the key with a value, from a client or another node */
	uint64_t arrival;  /* of that message; 0: the client's put went to the holder */
	uint64_t handover; /* the holder's last message with the key and a value since then; 0: none */
	int asked;         /* the node that decided on the get's reply */
	lane_set earlier;  /* the nodes that had got the key before the holder */
};

static bool carries_value(struct play *p, const struct event *e, const char *key)
{
	FOR_OPS(put, p, "put")
		if (put->call_seq < e->seq && field_is(put->request, "key", key) &&
			text_holds_number(trace_body(play_trace(p), e), json_get_int(play_json(p, put->request), "value", 0)))
			return true;
	return false;
}

/* The node whose reply the others relayed to the client. If the trace does not show it, `otherwise`. */
static int first_to_reply(struct play *p, const struct op *get, int otherwise)
{
	const struct trace *t = play_trace(p);
	const struct event *reply = trace_at(t, get->return_seq);
	while (reply->cause) {
		const struct event *cause = trace_at(t, reply->cause);
		if (cause->kind != EVENT_RECV || !lane_is_node(play_lanes(p), cause->src) || cause->seq < get->call_seq)
			return reply->src;
		if (!field_is(trace_body(t, cause), "type", "error"))
			return trace_request(t, cause) ? otherwise : reply->src;
		reply = trace_message(t, cause->msg);
	}
	return otherwise;
}

/* Replies are left out: they relay a value, but do not hand it over. So is a message that was sent before the key's
 * last move. */
static struct trail follow_key(struct play *p, const struct op *put, const struct op *get)
{
	const struct trace *t = play_trace(p);
	struct trail trail = { .key = json_get_string(play_json(p, put->request), "key", "?"), .holder = put->node,
		.asked = get->node };
	for (uint64_t seq = put->call_seq; seq < get->return_seq; seq++) {
		const struct event *e = trace_at(t, seq);
		if ((e->kind != EVENT_SEND && e->kind != EVENT_RECV) || !lane_is_node(play_lanes(p), e->src) ||
			!lane_is_node(play_lanes(p), e->dst) || trace_request(t, e) || !message_names_key(p, e, trail.key))
			continue;
		bool has_value = carries_value(p, e, trail.key);
		if (has_value && e->kind == EVENT_RECV && trace_message(t, e->msg)->seq < trail.arrival)
			continue;
		if (has_value && e->kind == EVENT_RECV) {
			trail.earlier |= trail.arrival ? lane_bit(trail.holder) : 0;
			trail.holder = e->dst;
			trail.arrival = seq;
			trail.handover = 0;
		} else if (has_value && e->src == trail.holder) {
			trail.handover = seq;
		} else if (!has_value && e->kind == EVENT_RECV && seq > get->call_seq && e->src == trail.asked) {
			trail.asked = e->dst;
		}
	}
	trail.asked = first_to_reply(p, get, trail.asked);
	return trail;
}

static const char *why_lost_at_holder(struct play *p, const struct trail *t, const struct op *put, uint64_t kill)
{
	const char *holder = play_node_name(p, t->holder);
	if (kill && json_get_int(play_json(p, put->request), "value", 1) == 0)
		return play_text(p, "this put wrote 0, and %s has crashed since. Does it save every put before it acknowledges "
			"it, and tell 0 from a missing key?", holder);
	if (kill)
		return play_text(p, "%s got this key, and has crashed since. Does it save a put or a transfer before it "
			"acknowledges it, and load it in init?", holder);
	return play_text(p, "%s got this key last, and the get was routed there. What did it do with the key? Did it store "
		"the key, or delete it too early? Does it serve a key only once its transfer is applied"
		IF_DELAY(", the one that was sent in this very epoch") "?", holder);
}

/* The last join or leave, or placement of the key, that began before the get's reply and had not ended before the put;
 * or NULL. */
static const struct op *change_since(struct play *p, const struct op *put, const struct op *get)
{
	const struct op *change = shard_last_change(p, get->return_seq);
	FOR_OPS(op, p, "place")
		if (op->call_seq && op->call_seq < get->return_seq && fields_same(op->request, put->request, "key"))
			change = op;
	return change && (!change->return_seq || change->return_seq > put->return_seq) ? change : NULL;
}

/* The key has stayed at its holder through a change, after which gets go elsewhere. */
static bool is_left_behind(const struct trail *t, const struct op *change)
{
	return change && change->call_seq > t->arrival && t->holder != t->asked && !t->handover;
}

static const char *why_lost(struct play *p, const struct trail *t, const struct op *put, const struct op *change,
	uint64_t kill)
{
	const char *holder = play_node_name(p, t->holder), *asked = play_node_name(p, t->asked);
	if (t->holder == t->asked || (kill && is_left_behind(t, change) && kill < change->call_seq))
		return why_lost_at_holder(p, t, put, kill);
	if (t->handover)
		return play_text(p, "%s had sent this key on, but it had not arrived when %s answered. Does a new owner wait "
			"for its transfer?" IF_LOSS(" Does the sender keep the key, and resend it?"), holder, asked);
	if (is_left_behind(t, change))
		return play_text(p, "%s has not sent this key on, but since the %s a get goes to %s. Does a node hand over "
			"every key whose owner has changed, to whichever node? Does the new owner wait for its transfer"
			IF_DELAY(" in this very epoch") "?%s", holder, change->f, asked,
			suspect_crash(p, lane_bit(0), put->call_seq, change->call_seq) ?
			" Does n1 finish a change after its restart?" : "");
	if (t->earlier & lane_bit(t->asked))
		return play_text(p, "this key had moved on to %s, but the get went to %s, which had it before. What did it "
			"know about the owner? Does every node keep the newest configuration, and refuse keys that it has given "
			"away?", holder, asked);
	return play_text(p, "this key went to %s, but the get went to %s. Do all nodes compute the same owner?",
		holder, asked);
}

[[noreturn]] static void fail_lost(struct play *p, const struct op *put, const struct op *get)
{
	const struct op *change = change_since(p, put, get);
	struct trail t = follow_key(p, put, get);
	uint64_t got = t.arrival ? t.arrival : put->call_seq, kill = 0;
	uint64_t holder_kill = blamed_crash(p, lane_bit(t.holder), got, get->return_seq);
	const char *crash = say_crash(p, holder_kill ? holder_kill : put->call_seq, get->return_seq, &kill);
	const char *since = change ? play_text(p, "; \"%s %s\" was requested at %s", change->f,
		json_get_string(play_json(p, change->request), "node", "?"), say_time(p, change->call_ns)) : "";
	struct finding f = { .rule = "durability: a stored key can be read from any node", .kind = FINDING_SAFETY,
		.expected = play_text(p, "a value for %s, because %s acknowledged a put at %s", t.key,
			play_node_name(p, put->node), say_time(p, put->return_ns)),
		.seen = play_text(p, "%s%s%s", say_answer(p, get), since, crash),
		.hint = why_lost(p, &t, put, change, holder_kill), .evidence = { kill },
		.property = holder_kill ? PROPERTY_CRASH_SAFETY : "linearizability",
		.subject = subject_in_request(p, put, "key"),
		.claims = { claim_write(p, put, "value"), CLAIM_WRONG(get->return_seq, "said: no such key") } };
	if (t.arrival)
		finding_add_claim(&f, (struct finding_claim)CLAIM(t.arrival, "received it"));
	if (t.handover)
		finding_add_claim(&f, (struct finding_claim)CLAIM(t.handover, "sent it on"));
	else if (is_left_behind(&t, change))
		finding_add_claim(&f, (struct finding_claim)CLAIM_NEVER(t.holder, "had not sent it on"));
	if (kill)
		finding_add_claim(&f, (struct finding_claim)CLAIM(kill, "crashed"));
	play_fail_ops(p, OPS(put, get), f);
}

/* "No such key", although somebody was told that it is there. */
void shard_need_found(struct play *p)
{
	const struct op **put = arena_zero(play_arena(p), (shard_table(p)->n + 1) * sizeof *put);
	FOR_OPS(op, p, NULL) {
		int64_t key = key_of(p, op);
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
