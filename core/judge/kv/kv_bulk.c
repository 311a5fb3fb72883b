#include "kv_bulk.h"

#include "judge/parts/raft_suspects.h"
#include "judge/play/kit.h"
#include "trace/op_facts.h"
#include "kv.h"
#include "kv_findings.h"

static bool has_result(const struct op *op)
{
	return op && op_has_kv_result(op);
}

static int next_node(lane_set nodes, int node)
{
	lane_set later = nodes & ~(lane_bit(node) | (lane_bit(node) - 1));
	return lane_first(later ? later : nodes);
}

/* Asks the nodes in turn, beginning with this one. */
static const struct op *need_result(struct play *p, const struct kv_bulk *b, size_t i, int node)
{
	const int64_t limit_ms = KV_GIVE_UP_MS + b->extra_ms, deadline_ms = play_elapsed_ms(p) + limit_ms;
	for (struct slice body = slice_of(b->body(p, i));; node = next_node(b->nodes, node)) {
		const struct op *op = play_send_body(p, -1, node, body, KV_TRY_MS);
		play_wait(p, op);
		if (has_result(op))
			return op;
		if (op->status == OP_FAILED && op->code == ERROR_MALFORMED)
			play_need_answer(p, op);
		if (play_elapsed_ms(p) >= deadline_ms && play_is_partial(p))
			play_unknown(p, "a request got no result, but a fault that the script relies on was left out");
		if (play_elapsed_ms(p) >= deadline_ms)
			FAIL_OPS(p, OPS(op), .rule = "Liveness: a connected majority serves requests", .kind = FINDING_LIVENESS,
				.expected = play_text(p, "a result for %s within %lld s", play_quote(p, body),
					(long long)limit_ms / 1000),
				.seen = play_text(p, "on the last attempt, %s. Final state: %s", say_answer(p, op), kv_tell_nodes(p)),
				.hint = "at which node does this request stop?",
				.property = PROPERTY_PROGRESS, .subject = kv_subject(p, op), .claims = { kv_wrong_claim(p, op) });
		play_for(p, KV_PAUSE_MS);
	}
}

static void check(struct play *p, const struct kv_bulk *b, size_t i, const struct op *op)
{
	if (op->status == OP_OK && (!b->value || json_get_int(play_answer(p, op), "value", INT64_MIN) == b->value(i)))
		return;
	const char *property = b->property ? b->property : PROPERTY_LINEARIZABILITY;
	FAIL_OPS(p, OPS(op), .rule = b->rule, .kind = FINDING_SAFETY, .seen = say_answer(p, op),
		.expected = play_text(p, "%s for %s, %s", b->value ? play_text(p, "the value %lld", (long long)b->value(i)) :
			play_text(p, "%s_ok", op->f), b->body(p, i), b->expected),
		.hint = play_text(p, "%s%s", b->hint, raft_snapshot_hint(p, op->node, op->return_seq, "the whole state")),
		.property = property, .subject = kv_subject(p, op), .claims = { kv_wrong_claim(p, op) });
}

/* The first request of a burst finds a node that serves. Those that get no result in the burst are retried alone. */
int kv_bulk_need(struct play *p, const struct kv_bulk *b)
{
	int node = lane_first(b->nodes);
	for (size_t first = 0, n; first < b->n; first += n) {
		const struct op *ops[KV_BURST] = { need_result(p, b, first, node) };
		n = !b->concurrent ? 1 : b->n - first < KV_BURST ? b->n - first : KV_BURST;
		for (size_t i = 1; i < n; i++)
			ops[i] = play_send_body(p, -1, ops[0]->node, slice_of(b->body(p, first + i)), KV_GIVE_UP_MS);
		for (size_t i = 0; i < n; i++) {
			play_wait(p, ops[i]);
			const struct op *op = has_result(ops[i]) ? ops[i] : need_result(p, b, first + i, node);
			check(p, b, first + i, op);
			node = op->node;
		}
	}
	return node;
}
