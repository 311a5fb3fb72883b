#include "etcd.h"

#include "array.h"
#include "carried.h"
#include "loops.h"
#include "phase.h"
#include "query.h"

struct election_key {
	const char *key, *value;
};

struct result_write {
	const char *value, *leader; /* leader: the value of the oldest election key at that time; NULL: there was none */
	int64_t revision;
};

struct etcd_history {
	struct election_key *keys; /* oldest first */
	struct result_write *writes;
	size_t keys_n, keys_cap, writes_n, writes_cap;
	int64_t revision;          /* every event up to this one is recorded */
	bool incomplete;           /* a compaction came first */
};

struct etcd_history *etcd_history_new(struct play *p)
{
	return arena_zero(play_arena(p), sizeof(struct etcd_history));
}

/* --- recording --- */

static void record_election(struct play *p, struct etcd_history *h, const json_t *kv, bool deleted)
{
	const struct election_key key = { etcd_text(p, kv, "key"), etcd_text(p, kv, "value") };
	size_t i = 0;
	while (i < h->keys_n && strcmp(h->keys[i].key, key.key) != 0)
		i++;
	if (i == h->keys_n)
		h->keys = arena_room(play_arena(p), h->keys, h->keys_n++, &h->keys_cap, sizeof key);
	h->keys[i] = key;
	if (deleted)
		memmove(&h->keys[i], &h->keys[i + 1], (--h->keys_n - i) * sizeof key);
}

static void record_event(struct play *p, struct etcd_history *h, const json_t *event)
{
	const json_t *kv = json_get(event, "kv");
	const char *key = etcd_text(p, kv, "key");
	bool deleted = json_get(event, "type") != NULL;
	if (strncmp(key, "/election/", strlen("/election/")) == 0) {
		record_election(p, h, kv, deleted);
	} else if (strcmp(key, "/result") == 0 && !deleted) {
		ARENA_APPEND(play_arena(p), h->writes, h->writes_n, h->writes_cap,
			(struct result_write){ etcd_text(p, kv, "value"), h->keys_n ? h->keys[0].value : NULL,
			etcd_number(p, kv, "mod_revision") });
	}
}

static void record(struct play *p, const json_t *response, void *arg)
{
	struct etcd_history *h = arg;
	const json_t *events = json_get(response, "events");
	h->incomplete |= json_get(response, "canceled") != NULL;
	for (size_t i = 0; i < json_array_size(events); i++)
		if (etcd_number(p, json_get(json_array_get(events, i), "kv"), "mod_revision") > h->revision)
			record_event(p, h, json_array_get(events, i));
	h->revision = etcd_number(p, json_get(response, "header"), "revision");
}

static const char *watch_request(struct play *p, const struct etcd_history *h)
{
	return play_text(p, "{\"create_request\":{\"key\":%s,\"range_end\":%s,\"start_revision\":%lld}}",
		etcd_quote(p, "/election/"), etcd_quote(p, "/result0"), (long long)h->revision + 1);
}

void etcd_history_update(struct play *p, struct etcd_history *h)
{
	if (play_time_is_exact(p))
		etcd_send(p, "watch", watch_request(p, h), record, h);
}

/* --- checking --- */

static const struct result_write *find_write(const struct etcd_history *h, const char *value)
{
	for (size_t i = 0; i < h->writes_n; i++)
		if (strcmp(h->writes[i].value, value) == 0)
			return &h->writes[i];
	return NULL;
}

/* If etcd got several copies of a write, one can succeed and another fail its comparison. The node then rightly passes
 * on the refusal that it sees. `last` gets the place of the last copy. */
static int count_arrivals(struct play *p, const struct op *op, const char *value, uint64_t *last)
{
	const struct trace *t = play_trace(p);
	const char *encoded = etcd_quote(p, value);
	int copies = 0;
	FOR_TRACE(e, t, op->call_seq) {
		if (e->kind == EVENT_RECV && e->src == op->node && text_holds_value(trace_body(t, e), slice_of(encoded))) {
			copies++;
			*last = e->seq;
		}
	}
	return copies;
}

static void check_publish(struct play *p, const struct etcd_history *h, const struct op *op)
{
	const char *value = json_get_string(play_json(p, op->request), "value", "");
	const struct result_write *w = find_write(h, value);
	uint64_t arrival = 0;
	if (op->status == OP_OK && !w)
		FAIL_OPS(p, OPS(op), .rule = "an acknowledged publish was written", .kind = FINDING_SAFETY,
			.expected = "publish_ok only after etcd has put the value, unchanged, at /result",
			.seen = play_text(p, "%s, but /result never had the value %s", say_answer(p, op),
				play_quote(p, slice_of(value))),
			.hint = "does the node wait for etcd's reply, and check \"succeeded\"? A failed comparison is no error, "
				"and a timeout is no success. Is the value encoded as UTF-8?",
			.lesson_rule = RULE_PUBLISHING, .subject = SUBJECT("request", "publish", op->call_seq),
			.claims = { CLAIM_WRONG(op->return_seq, "acknowledged it") });
	if (op->status == OP_FAILED && w && count_arrivals(p, op, value, &arrival) == 1)
		FAIL_OPS(p, OPS(op), .rule = "a refused publish was not written", .kind = FINDING_SAFETY,
			.expected = "error 13 if the write may have taken effect",
			.seen = play_text(p, "%s, but etcd wrote the value at revision %lld", say_answer(p, op),
				(long long)w->revision),
			.hint = "what does the node reply when etcd's answer is late or missing, or is an error? Only a failed "
				"comparison shows that a write that was sent had no effect",
			.lesson_rule = RULE_UNKNOWN_OUTCOMES, .subject = SUBJECT("request", "publish", op->call_seq),
			.claims = { CLAIM(arrival, "executed its write"), CLAIM_WRONG(op->return_seq, "refused it") });
	for (; w && w < h->writes + h->writes_n; w++)
		if (strcmp(w->value, value) == 0 && (!w->leader || strcmp(w->leader, play_node_name(p, op->node)) != 0))
			FAIL_OPS(p, OPS(op), .rule = "only the leader writes the result", .kind = FINDING_SAFETY,
				.expected = "etcd refuses a write from a node that does not lead when the write arrives",
				.seen = play_text(p, "the value published at %s was written at revision %lld, when %s",
					play_node_name(p, op->node), (long long)w->revision, w->leader ?
						play_text(p, "the oldest key in /election/ named %s", play_quote(p, slice_of(w->leader))) :
						"/election/ was empty"),
				.hint = "a write can be delayed past the end of a lease. Is it in a transaction that compares the "
					"election key's create_revision with the token? A token of 0 matches a missing key",
				.lesson_rule = RULE_FENCING, .subject = SUBJECT("request", "publish", op->call_seq),
				.claims = { CLAIM_WRONG(op->call_seq, "had it written unfenced") });
}

void need_publish_history(struct play *p, struct etcd_history *h)
{
	if (!play_supports(p, EXACT_TIME, "the check of each write in the history of /result"))
		return;
	const struct history *ops = play_history(p);
	const uint64_t known = trace_count(play_trace(p));
	record(p, etcd_ask(p, "watch", watch_request(p, h)), h);
	for (size_t i = 0; i < history_count(ops) && !h->incomplete; i++) {
		const struct op *op = history_at(ops, i);
		if (op->call_seq && op->return_seq <= known && op_is(op, "publish"))
			check_publish(p, h, op);
	}
}
