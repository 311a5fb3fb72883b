/* tracing_load.c - many requests at one node, which overflow fixed tables of jobs, traces and spans. */
#include "tracing.h"

enum { AT_ONCE = 68, ROUNDS = 16, IDLE_MS = 65000, REPLY_MS = 10000 };

static const char *trace_id_of(struct play *p, const struct op *op)
{
	play_wait(p, op);
	if (op->status != OP_OK)
		FAIL_OPS(p, OPS(op), .rule = "Completion: every request gets a reply", .kind = FINDING_LIVENESS,
			.expected = play_text(p, "work_ok for each of %d concurrent requests", AT_ONCE), .seen = say_answer(p, op),
			.hint = "is there room for any number of jobs, traces and spans? Jobs may also have the same name",
			.lesson_rule = RULE_REPLIES);
	return json_get_string(play_answer(p, op), "trace_id", "");
}

static void start_many_traces(struct play *p, int node)
{
	static const char body[] = "{\"type\":\"work\",\"job\":\"ping\",\"delay_ms\":5,\"steps\":[]}";
	const struct op *ops[AT_ONCE * ROUNDS];
	const char *ids[AT_ONCE * ROUNDS];
	for (size_t first = 0; first < ARRAY_LEN(ops); first += AT_ONCE) {
		for (size_t i = first; i < first + AT_ONCE; i++)
			ops[i] = play_send_body(p, -1, node, slice_of(body), REPLY_MS);
		for (size_t i = first; i < first + AT_ONCE; i++)
			ids[i] = trace_id_of(p, ops[i]);
	}
	for (size_t i = 0; i < ARRAY_LEN(ops); i++)
		for (size_t earlier = 0; earlier < i; earlier++)
			if (strcmp(ids[earlier], ids[i]) == 0)
				FAIL_OPS(p, OPS(ops[earlier], ops[i]), .rule = "Uniqueness: every new trace has its own ID",
					.kind = FINDING_SAFETY, .expected = "a new random trace ID for each request without a traceparent",
					.seen = play_text(p, "two requests got the ID %s", play_quote(p, slice_of(ids[i]))),
					.hint = "how many random bits does an ID have? "
						"Can two requests in the same millisecond get the same?",
					.lesson_rule = RULE_CONTINUING, .subject = SUBJECT("trace", play_quote(p, slice_of(ids[i])), 0),
					.claims = { CLAIM(ops[earlier]->return_seq, "started it"),
						CLAIM_WRONG(ops[i]->return_seq, "used its ID again") });
}

void need_spans_kept(struct play *p)
{
	static const char trace_id[] = "5ca1ab1e00d14c0ffee0d15ea5e0b0a7";
	const struct tracing *t = play_data(p);
	int node = t->requests->root->node;
	const struct op *work = play_ask(p, node, "{\"type\":\"work\",\"job\":\"early\",\"delay_ms\":5,\"steps\":[],"
		"\"traceparent\":\"00-%s-7e57ab1e0ddba115-01\"}", trace_id);
	need_answer(p, work);
	start_many_traces(p, node);
	play_for(p, IDLE_MS);
	const struct op *query = play_ask(p, node, "{\"type\":\"spans\",\"trace_id\":\"%s\"}", trace_id);
	need_answer(p, query);
	if (json_array_size(json_get(play_answer(p, query), "spans")) == 0)
		FAIL_OPS(p, OPS(work, query), .rule = "Trace completeness: a node keeps its spans until they are collected",
			.expected = play_text(p, "the server span of the job early, after %d further traces and a minute",
				AT_ONCE * ROUNDS), .kind = FINDING_OTHER,
			.seen = say_answer(p, query), .hint = "does a node drop spans when they are old, or when a table is full?",
			.lesson_rule = RULE_COMPLETENESS, .subject = SUBJECT("job", "early", work->call_seq),
			.claims = { CLAIM(work->return_seq, "ran it"), CLAIM_LACKS(query->return_seq, "had no span for it") });
}
