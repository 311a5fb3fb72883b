/* validation.c - see validation.h. */
#include "validation.h"

#include "judge/lab/calls.h"
#include "judge/lab/claims.h"
#include "trace/proto.h"

void need_rejected(struct play *p, int node, const char *const *requests)
{
	if (!play_test(p)->day.garbage || !day_is_whole(p))
		return;
	for (; *requests; requests++) {
		const struct op *op = play_ask(p, node, "%s", *requests);
		if (op->status != OP_FAILED || op->code != ERROR_MALFORMED)
			FAIL_OPS(p, OPS(op), .rule = "input validation: a malformed request is rejected", .kind = FINDING_OTHER,
				.expected = play_text(p, "error %d in reply to %s", ERROR_MALFORMED, *requests),
				.seen = say_answer(p, op),
				.hint = play_text(p, "does your %s handler check each field first, and reply with the error?", op->f),
				.property = "input validation", .subject = SUBJECT("request", op->f, op->call_seq),
				.claims = { CLAIM_WRONG(op->return_seq ? op->return_seq : op->call_seq, "did not reject it") });
	}
}

void need_validation_everywhere(struct play *p)
{
	struct slice body;
	need_odd_refused(p);
	for (size_t i = 0; (body = call_garbage(p, i)).s; i++) {
		const struct call *c = call_asked(play_lab(p), slice_of(json_get_string(play_json(p, body), "type", "")));
		for (int node = 1; c && call_misfit(p, c->ask, body) && node < play_nodes(p); node++)
			need_rejected(p, node, (const char *const[]){ play_text(p, "%.*s", SLICE_ARG(body)), NULL });
	}
}

void need_accepted(struct play *p, const struct op *op)
{
	if (op->status == OP_FAILED && op->code == ERROR_MALFORMED)
		FAIL_OPS(p, OPS(op), .rule = "valid requests: only a malformed request gets error 12", .kind = FINDING_LIVENESS,
			.expected = play_text(p, "no error %d in reply to %s, which is valid", ERROR_MALFORMED,
				play_quote(p, op->request)),
			.seen = say_answer(p, op),
			.hint = play_text(p, "which check in your %s handler rejects this request? Error %d must not report a "
				"timeout or any other failure", op->f, ERROR_MALFORMED),
			.property = "availability");
}
