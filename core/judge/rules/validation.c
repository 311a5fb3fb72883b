/* validation.c - see validation.h. */
#include "validation.h"

#include "proto.h"

void need_rejected(struct play *p, int node, const char *const *requests)
{
	if (!play_test(p)->day.garbage || !day_is_whole(p))
		return;
	for (; *requests; requests++) {
		const struct op *op = play_ask(p, node, "%s", *requests);
		if (op->status != OP_FAILED || op->code != ERROR_MALFORMED)
			FAIL_OPS(p, OPS(op), .rule = "input validation: a malformed request is rejected",
				.expected = play_text(p, "error %d in reply to %s", ERROR_MALFORMED, *requests),
				.seen = say_answer(p, op),
				.hint = play_text(p, "does your %s handler check each field first, and reply with the error?", op->f));
	}
}

void need_accepted(struct play *p, const struct op *op)
{
	if (op->status == OP_FAILED && op->code == ERROR_MALFORMED)
		FAIL_OPS(p, OPS(op), .rule = "valid requests: only a malformed request gets error 12", .kind = FINDING_LIVENESS,
			.expected = play_text(p, "no error %d in reply to %s, which is valid", ERROR_MALFORMED, play_quote(p, op->request)),
			.seen = say_answer(p, op),
			.hint = play_text(p, "which check in your %s handler rejects this request? Error %d must not report a timeout "
				"or any other failure", op->f, ERROR_MALFORMED));
}
