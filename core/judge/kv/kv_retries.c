#include "kv_retries.h"

#include "base/hash_table.h"
#include "judge/lab/query.h"
#include "judge/lab/wording.h"
#include "judge/play/diagnosis/hint_conditions.h"
#include "judge/play/kit.h"
#include "trace/field.h"
#include "kv.h"
#include "kv_findings.h"

/* --- copies of one request --- */

struct update {
	const struct op *op;
	struct slice session;
	int64_t seq, id;
	struct update *original;    /* the first request with this session and seq */
	const struct event *result; /* of the original: the first reply to any copy that is a result; or NULL */
	uint64_t superseded;        /* of the original: where the session's next operation was sent; or UINT64_MAX */
};

static size_t collect_updates(struct play *p, struct update *all)
{
	json_t *latest = json_object(); /* by session: the index of its last update */
	size_t n = 0;
	FOR_OPS(op, p, NULL) {
		struct update *u = &all[n];
		if (!op->call_seq)
			continue;
		*u = (struct update){ op, field_value(op->request, "session"), .original = u, .superseded = UINT64_MAX };
		if (!u->session.n || field_int(op->request, "seq", &u->seq) != FIELD_READ)
			continue;
		u->id = trace_request_id(play_trace(p), trace_at(play_trace(p), op->call_seq));
		const char *session = arena_copy(play_arena(p), u->session).s;
		int64_t index = json_get_int(latest, session, -1);
		const struct update *last = index < 0 ? NULL : &all[index];
		if (last && last->seq > u->seq)
			continue;
		if (last && last->seq == u->seq)
			u->original = last->original;
		else if (last)
			last->original->superseded = op->call_seq;
		json_object_set_new_nocheck(latest, session, json_integer((json_int_t)n++));
	}
	json_decref(latest);
	return n;
}

static bool is_result(struct play *p, const struct event *reply)
{
	int64_t code = field_int_or(reply->text, "code", -1);
	return !event_is(p, reply, "error") || code == ERROR_NO_KEY || code == ERROR_PRECONDITION;
}

/* Only a change of a sharded store's configuration has a result besides its success. */
static bool are_same(struct play *p, const struct event *a, const struct event *b)
{
	if (a->type != b->type)
		return false;
	if (event_is(p, a, "write_ok") || event_is(p, a, "cas_ok"))
		return true;
	return fields_same(a->text, b->text, event_is(p, a, "error") ? "code" : "number");
}

static void take_reply(struct play *p, struct update *u, const struct event *reply)
{
	const struct wording differs = { "Exactly-once semantics: a retry gets the original result",
		kv_of(p)->sources.exactly_once, "the same result for every copy of {x}, the latest operation of its session",
		"{a} replied {y} at {@a}, and {b} replied {z} at {@b}",
		"does every node record each session's last result when it applies a command, even if that is error 20 or 22?"
		IF_CRASH(" Is that record saved and restored unchanged?"), .kind = FINDING_SAFETY,
		.property = PROPERTY_SAME_REPLY };
	if (strcmp(u->op->f, "read") == 0 || reply->seq > u->superseded || !is_result(p, reply))
		return;
	if (u->result && !are_same(p, u->result, reply))
		FAIL_AS(p, &differs, .at = { u->result->seq, reply->seq, u->op->call_seq },
			.text = { play_quote(p, u->op->request), play_quote(p, u->result->text), play_quote(p, reply->text) },
			.property = PROPERTY_SAME_REPLY,
			.lesson_rule = kv_narrower_rule(p, PROPERTY_SAME_REPLY, u->op->call_seq, reply->seq),
			.subject = kv_subject(p, u->op),
			.claims = { CLAIM(u->result->seq, kv_say_reply(p, u->result)),
				CLAIM_WRONG(reply->seq, kv_say_reply(p, reply)) });
	u->result = u->result ? u->result : reply;
}

void kv_need_same_results(struct play *p)
{
	const struct trace *t = play_trace(p);
	struct update *all = arena_alloc(play_arena(p), (history_count(play_history(p)) + 1) * sizeof *all);
	size_t n = collect_updates(p, all), sent = 0;
	struct hash_table requests = { .arena = play_arena(p) }; /* by client and id */
	size_t *update = arena_alloc(play_arena(p), (n + 1) * sizeof *update);
	for (uint64_t seq = 1; n && seq <= trace_count(t); seq++) {
		const struct event *e = trace_at(t, seq);
		for (; sent < n && all[sent].op->call_seq < seq; sent++)
			update[pair_number(&requests, lane_client(play_lanes(p), all[sent].op->client), all[sent].id)] = sent;
		if (e->kind != EVENT_REPLY || !trace_request(t, e))
			continue;
		uint32_t request = pair_find(&requests, e->dst, trace_request_id(t, e));
		if (request != HASH_ABSENT)
			take_reply(p, all[update[request]].original, e);
	}
}

/* --- requests without a session --- */

struct plain_step {
	const char *type, *fields;
	int code;      /* the expected error; 0: none */
	int64_t value; /* of a read */
};

static bool take_step(struct play *p, int node, int64_t key, const struct plain_step *s)
{
	const struct op *op = play_send_body(p, -1, node,
		slice_of(play_text(p, "{\"type\":\"%s\",\"key\":%lld%s}", s->type, (long long)key, s->fields)), KV_TRY_MS);
	play_wait(p, op);
	int code = op->status == OP_OK ? 0 : op->code;
	if (op->status != OP_OK && code != ERROR_NO_KEY && code != ERROR_PRECONDITION && code != ERROR_MALFORMED)
		return false;
	bool reads = strcmp(s->type, "read") == 0;
	if (code != s->code || (reads && !code && json_get_int(play_answer(p, op), "value", INT64_MIN) != s->value))
		FAIL_OPS(p, OPS(op), .rule = "Correct replies: results match the stored data", .seen = say_answer(p, op),
			.kind = FINDING_SAFETY, .expected = play_text(p, "%s for %s, given the earlier requests for this key",
				s->code ? play_text(p, "error %d", s->code) : reads ?
				play_text(p, "the value %lld", (long long)s->value) :
				play_text(p, "%s_ok", s->type), play_quote(p, op->request)),
			.hint = s->code == ERROR_NO_KEY ? play_text(p, "no client has written key %lld. Where did this value come "
				"from? Does the node confuse it with another key, such as one with the same first digits? Does it "
				"treat a missing key as 0, or create it?",
				(long long)key) :
				"what did the node do with this request? Is 0 a value like any other, and are keys and values compared "
				"exactly? Is a request without a session executed each time, even if it equals an earlier one?",
			.property = s->code == ERROR_NO_KEY ? PROPERTY_ERROR_CODES : PROPERTY_NO_SESSION,
			.subject = kv_subject(p, op), .claims = { kv_wrong_claim(p, op) });
	return true;
}

static const struct plain_step read_zero = { "read", "", 0, 0 };

bool kv_try_plain_requests(struct play *p, int node, int64_t key)
{
	static const struct plain_step steps[] = {
		{ "cas", ",\"from\":0,\"to\":0", ERROR_NO_KEY, 0 }, { "read", "", ERROR_NO_KEY, 0 },
		{ "write", ",\"value\":0", 0, 0 }, { "read", "", 0, 0 },
		{ "cas", ",\"from\":1,\"to\":1", ERROR_PRECONDITION, 0 }, { "cas", ",\"from\":0,\"to\":0", 0, 0 },
		{ "cas", ",\"from\":0,\"to\":12", 0, 0 }, { "cas", ",\"from\":0,\"to\":12", ERROR_PRECONDITION, 0 },
		{ "cas", ",\"from\":1,\"to\":5", ERROR_PRECONDITION, 0 },
		{ "cas", ",\"from\":120,\"to\":5", ERROR_PRECONDITION, 0 },
		{ "write", ",\"value\":-1", 0, 0 }, { "read", "", 0, -1 },
		{ "cas", ",\"from\":-1,\"to\":0", 0, 0 }, { "write", ",\"value\":-1", 0, 0 },
		{ "cas", ",\"from\":-1,\"to\":0", 0, 0 },
	};
	for (size_t i = 0; i < ARRAY_LEN(steps); i++)
		if (!take_step(p, node, key, &steps[i]))
			return false;
	return take_step(p, node, key, &read_zero);
}

void kv_need_still_zero(struct play *p, int node, int64_t key)
{
	take_step(p, node, key, &read_zero);
}
