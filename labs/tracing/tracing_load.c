/* tracing_load.c - many requests at one node, which overflow fixed tables of jobs, traces and spans. */
#include "tracing.h"

enum { AT_ONCE = 68, ROUNDS = 16, IDLE_MS = 65000, REPLY_MS = 10000 };

static const char *trace_id_of(struct play *p, const struct op *op)
{
	play_wait(p, op);
	if (op->status != OP_OK)
		FAIL_OPS(p, OPS(op), .rule = "Completion: every request gets a reply", .kind = FINDING_LIVENESS,
			.expected = play_text(p, "work_ok for each of %d concurrent requests", AT_ONCE), .seen = say_answer(p, op),
			.hint = "is there room for any number of jobs, traces and spans? Jobs may also have the same name");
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
					.expected = "a new random trace ID for each request without a traceparent",
					.seen = play_text(p, "two requests got the ID %s", play_quote(p, slice_of(ids[i]))),
					.hint = "how many random bits does an ID have? Can two requests in the same millisecond get the same?");
}

static int count_spans(const struct request *r)
{
	int count = 0;
	for (const struct span *s = r->spans; s; s = s->next)
		count++;
	return count;
}

void need_spans_kept(struct play *p)
{
	const struct tracing *t = play_data(p);
	if (!play_time_is_exact(p))
		return;
	start_many_traces(p, t->requests->root->node);
	play_for(p, IDLE_MS);
	for (struct request *r = t->requests; r; r = r->next) {
		int before = count_spans(r);
		if (!need_span_tree(p, r, false) && count_spans(r) < before)
			FAIL_OPS(p, OPS(r->op), .rule = "Trace completeness: a node keeps the spans that it has returned",
				.expected = play_text(p, "the %d spans that the trace %s had earlier", before, r->context.trace_id),
				.seen = play_text(p, "only %d are left, after %d further traces and a minute", count_spans(r),
					AT_ONCE * ROUNDS),
				.hint = "does a node drop spans when it has returned them, when they are old, or when a table is full?");
		need_span_tree(p, r, true);
	}
}
