/* quorum_validation.c - malformed requests are rejected, and leave no value behind. The workloads do not use these
 * keys. */
#include "quorum.h"

#include "calls.h"
#include "field.h"
#include "op_claims.h"
#include "query.h"
#include "validation.h"

static bool is_rejected(const struct op *op)
{
	return op->status == OP_FAILED && op->code == ERROR_MALFORMED;
}

/* No valid put has had this key, which is a JSON string. `put` may be NULL. */
static void need_no_value(struct play *p, const struct op *put, struct slice key)
{
	const struct op *get = play_ask(p, 0, "{\"type\":\"get\",\"key\":%.*s}", SLICE_ARG(key));
	if (get->status != OP_OK || json_array_size(json_get(play_answer(p, get), "values")) == 0)
		return;
	FAIL_OPS(p, OPS(put ? put : get, get), .rule = "input validation: a malformed request adds no value",
		.expected = play_text(p, "no values for %s, because no valid put had that key", play_quote(p, key)),
		.kind = FINDING_SAFETY, .seen = quorum_say_read(p, get),
		.hint = put && is_rejected(put) ? "does the put handler return after it has replied with error 12?" :
			"does the put handler check the key and the value before it stores anything?",
		.lesson_rule = RULE_MALFORMED, .subject = subject_in_request(p, get, "key"),
		.claims = { CLAIM(put ? put->return_seq : 0, put && is_rejected(put) ? "rejected its put" : "answered its put"),
			claim_wrong_result(p, get, "values") });
}

static const struct op *last_request(struct play *p)
{
	return history_at(play_history(p), history_count(play_history(p)) - 1);
}

static void need_incomplete_rejected(struct play *p)
{
	need_rejected(p, 0, (const char *const[]){ "{\"type\":\"get\"}", "{\"type\":\"put\",\"value\":1}", NULL });
	need_no_value(p, last_request(p), SLICE("\"\""));
	need_rejected(p, 0, (const char *const[]){ "{\"type\":\"put\",\"key\":\"empty\"}", NULL });
	need_no_value(p, last_request(p), SLICE("\"empty\""));
}

/* These were sent during the workload. */
static void need_garbage_ignored(struct play *p)
{
	struct slice body;
	for (size_t i = 0; (body = call_garbage(p, i)).s; i++) {
		struct slice key = field_value(body, "key");
		if (field_is(body, "type", "put") && key.s && key.s[0] == '"')
			need_no_value(p, NULL, key);
	}
}

/* `first` is the first character of an object, a list or a string. */
static bool has_returned_context(struct play *p, char first)
{
	FOR_OPS(get, p, "get") {
		struct slice context = field_value(get->answer, "context");
		if (get->status == OP_OK && context.s && context.s[0] == first)
			return true;
	}
	return false;
}

/* The format of a context is the node's choice. One of these may happen to fit it if gets return that JSON type, but
 * not all three. */
static void need_foreign_contexts_rejected(struct play *p)
{
	static const char *const contexts[] = { "{\"?\":[\"?\"]}", "[{\"?\":null}]", "\"?\"" };
	bool any_rejected = false;
	for (size_t i = 0; i < ARRAY_LEN(contexts); i++) {
		const struct op *put = play_ask(p, 0, "{\"type\":\"put\",\"key\":\"foreign%zu\",\"value\":1,\"context\":%s}", i,
			contexts[i]);
		any_rejected |= is_rejected(put);
		if (is_rejected(put))
			need_no_value(p, put, field_value(put->request, "key"));
		else if (!has_returned_context(p, contexts[i][0]) || (!any_rejected && i + 1 == ARRAY_LEN(contexts)))
			FAIL_OPS(p, OPS(put), .rule = "input validation: a put with an invalid context is rejected",
				.kind = FINDING_OTHER, .expected = play_text(p, "error 12 in reply to %s", play_quote(p, put->request)),
				.seen = say_answer(p, put),
				.hint = "does your put handler check that the context has the format that your get returns?",
				.lesson_rule = RULE_MALFORMED);
	}
}

void quorum_need_validation(struct play *p)
{
	need_incomplete_rejected(p);
	need_garbage_ignored(p);
	need_foreign_contexts_rejected(p);
}
