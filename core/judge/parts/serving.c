#include "serving.h"

#include "judge/lab/claims.h"
#include "judge/lab/query.h"
#include "judge/play/diagnosis/suspects.h"
#include "judge/play/kit.h"

static void need_node_serves(struct play *p, int node)
{
	const struct op *first = NULL;
	size_t asked = 0;
	FOR_OPS(op, p, NULL) {
		if (op->node != node || !op_counts(op) || (op->status == OP_FAILED && op->code == ERROR_MALFORMED))
			continue;
		if (op->status == OP_OK)
			return;
		first = first ? first : op;
		asked++;
	}
	if (!first)
		return;
	const char *name = play_node_name(p, node);
	FAIL_OPS(p, OPS(first), .rule = "availability: without faults, every node serves requests",
		.kind = FINDING_LIVENESS,
		.expected = play_text(p, "%s completes a request, since no message is lost and no node is down", name),
		.seen = play_text(p, "%s completed none of the %zu that it got; the first: %s", name, asked,
			say_answer(p, first)),
		.hint = play_text(p, "what does %s do with a request that it cannot answer by itself?", name),
		.property = "every node serves", .subject = SUBJECT("request", first->f, first->call_seq),
		.claims = { CLAIM_WRONG(first->return_seq ? first->return_seq : first->call_seq, "did not serve it") });
}

void need_every_node_serves(struct play *p, lane_set nodes)
{
	if (suspect_any_fault(p, 1, UINT64_MAX))
		return;
	for (int node = 0; node < play_nodes(p); node++)
		if (nodes & lane_bit(node))
			need_node_serves(p, node);
}
