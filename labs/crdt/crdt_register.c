/* crdt_register.c - a last-writer-wins register. Of concurrent writes any may win, but a write replaces all that its
 * replica has seen, and a replica never returns to a replaced value. */
#include "crdt.h"

#include "field.h"
#include "op_claims.h"
#include "parts/edge_values.h"
#include "swarm.h"

constexpr int64_t UNWRITTEN = INT64_MIN;
enum { TIE_ROUNDS = 3 };

/* Values are distinct and in no order, so that "the greatest value wins" fails. */
static void next_write(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	struct crdt_run *run = PLAY_STATE(p, struct crdt_run);
	op->value = ++run->updates + 10000 * rng_between(rng, 1, 9);
	if (run->updates == 1 || (run->updates % 2 == 0 && swarm_option(p, "extreme values")))
		op->value = edge_value(p, run->updates - 1);
	buf_printf(body, "{\"type\":\"write\",\"value\":%lld}", (long long)op->value);
}

void register_next(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	if (rng_below(rng, 100) < (uint64_t)swarm_range(p, "percentage of writes", 10, 30, 70))
		next_write(p, op, rng, body, arg);
	else
		buf_str(body, CRDT_READ);
}

static bool is_write(const struct op *op)
{
	return op_is(op, "write");
}

/* What a write wrote, or what a read returned. The write must exist, and messages must have brought it. */
static int64_t value_of(struct play *p, const struct crdt_history *h, const struct op *op)
{
	int64_t value = is_write(op) ? op->value : UNWRITTEN;
	if (!is_write(op) && op->status == OP_OK && live_is_judged(p, op))
		return field_int_or(op->answer, "value", UNWRITTEN);
	const json_t *read = op->status == OP_OK && !is_write(op) ? crdt_value(p, op) : NULL;
	if (!read || json_is_null(read))
		return value;
	if (!json_whole(read, &value))
		crdt_fail_format(p, op, "an integer, or null before the first write");
	const struct op *unknown = NULL;
	for (size_t i = h->n; i-- > 0;) {
		const struct op *write = h->op[i];
		if (write->value != value || write->call_seq > op->return_seq || !is_write(write))
			continue;
		if (crdt_possibly_saw(p, op, write))
			return value;
		unknown = write;
	}
	if (unknown && value != 0) /* 0 is more likely an initial value than shared state */
		need_way(p, unknown->call_seq, op->return_seq, play_text(p, "the value %lld", (long long)value));
	FAIL_OPS(p, OPS(op), .rule = "integrity: a read returns only values that clients wrote", .kind = FINDING_SAFETY,
		.expected = "a written value, or null until the node knows of one", .seen = crdt_say_value(p, op),
		.hint = "where does the value in this reply come from? Does a new register read as null? Does the reply "
			"contain the value rather than its timestamp, with its sign and all 64 bits?",
		.lesson_rule = RULE_VALIDITY, .subject = SUBJECT("value", say_number(p, value), 0),
		.claims = { CLAIM_WRONG(op->return_seq, "returned it") });
}

static const char *say_step(struct play *p, const struct op *op)
{
	if (!is_write(op))
		return crdt_say_value(p, op);
	return play_text(p, "%s wrote %lld at %s", play_node_name(p, op->node), (long long)op->value,
		say_time(p, op->return_ns));
}

static struct finding_claim claim_step(struct play *p, const struct op *op)
{
	return op && is_write(op) ? claim_write(p, op, "value") : claim_result(p, op, "value");
}

/* `old` NULL: the read returned null. */
[[noreturn]]
static void fail_replaced(struct play *p, const struct op *old, const struct op *newer, const struct op *read)
{
	const char *hint = "can a merge replace a value with an older one? "
		"Does it rank two writes the same way every time?";
	if (is_write(newer))
		hint = old ? "is a new write's timestamp higher than every timestamp that its node has seen?" :
			"is the write stored, even if its value is 0, and does it reach every node?";
	int rule = old ? RULE_CAUSALITY : RULE_VALIDITY;
	(play_fail_ops)(p, OPS(old ? old : newer, newer, read), (struct finding){ .kind = FINDING_SAFETY,
		.rule = "last writer wins: a replaced value never returns",
		.expected = "the newer value, or one that is concurrent with it or later",
		.hint = is_write(newer) ? crdt_why_missing(p, newer, read, hint) : hint,
		.seen = play_text(p, "%s%s%s, but then %s", old ? say_step(p, old) : "", old ? ". After that, " : "",
			say_step(p, newer), say_step(p, read)),
		.lesson_rule = !crdt_possibly_saw(p, read, newer) ? RULE_CONVERGENCE : rule,
		.subject = SUBJECT("request", "read", read->call_seq),
		.claims = { claim_step(p, old), claim_step(p, newer), claim_wrong_result(p, read, "value") } });
}
#define fail_replaced(p, ...) fail_replaced(CHECK_HERE(p), __VA_ARGS__)

/* Several writes can explain the read, and `newer` need not have replaced them all. */
static bool has_other_source(struct play *p, const struct crdt_history *h, int64_t value, const struct op *newer,
	const struct op *read)
{
	size_t sources = 0, replaced = 0;
	for (size_t i = h->n; i-- > 0 && (sources < 2 || sources == replaced);) {
		const struct op *write = h->op[i];
		if (write->value != value || !is_write(write) || !crdt_possibly_saw(p, read, write))
			continue;
		sources++;
		replaced += crdt_certainly_saw(newer, write);
	}
	return sources > 1 && replaced < sources;
}

/* A user may write a value several times. A read can then return it unless its node has replaced all those writes. */
static bool may_be_rewritten(struct play *p, const struct crdt_history *h, const int64_t *values, size_t read)
{
	for (size_t newer = read; play_is_live(p) && newer-- > 0;)
		if (values[newer] != values[read] && crdt_certainly_saw(h->op[read], h->op[newer]))
			return has_other_source(p, h, values[read], h->op[newer], h->op[read]);
	return false;
}

static void need_latest(struct play *p, const struct crdt_history *h, const int64_t *values, size_t read)
{
	size_t first = 0;
	while (values[read] != UNWRITTEN && values[first] != values[read])
		first++;
	for (size_t newer = first; newer < read; newer++) {
		if (values[newer] == values[read] || !crdt_certainly_saw(h->op[read], h->op[newer]))
			continue;
		if (values[read] == UNWRITTEN)
			fail_replaced(p, NULL, h->op[newer], h->op[read]);
		if (play_is_live(p) && has_other_source(p, h, values[read], h->op[newer], h->op[read]))
			continue;
		for (size_t old = newer; old-- > first;)
			if (values[old] == values[read] && crdt_certainly_saw(h->op[newer], h->op[old]))
				fail_replaced(p, h->op[old], h->op[newer], h->op[read]);
	}
}

void register_judge(struct play *p)
{
	struct crdt_history h = crdt_history(p);
	int64_t *values = arena_alloc(play_arena(p), (h.n + 1) * sizeof *values);
	for (size_t i = 0; i < h.n; i++)
		values[i] = value_of(p, &h, h.op[i]);
	for (size_t i = 0; i < h.n; i++)
		if (h.op[i]->status == OP_OK && !is_write(h.op[i]) && !live_is_judged(p, h.op[i]) &&
			!may_be_rewritten(p, &h, values, i))
			need_latest(p, &h, values, i);
	need_same_values(p, false,
		"how does each node rank the two writes, and what breaks the tie?");
}

/* Two isolated nodes write the same value, and the third another one. One of the two then hears from the others in
 * turn. register_judge needs distinct values, so only convergence is checked. */
static void write_equal_values(struct play *p, int order)
{
	enum { NODES = 3 };
	int a = order % NODES, b = (a + 1 + order / NODES) % NODES, c = NODES - a - b;
	play_cut(p, CUT_ALL_NODES);
	for (int node = 0; node < NODES; node++)
		crdt_wait(p, play_send(p, node, "{\"type\":\"write\",\"value\":%d}", 2 * order + 1 + (node == b)));
	crdt_meet(p, a, c);
	crdt_meet(p, a, b);
	crdt_sync(p);
	need_same_values(p, false, "two of the three concurrent writes had the same value. Does a merge take the higher "
		"timestamp even if the value stays the same?");
}

/* All nodes write at the same instant and with the same history, so both logical and physical clocks tie. */
void register_play_ties(struct play *p)
{
	const struct op *writes[NODES_MAX];
	int nodes = play_nodes(p);
	crdt_wait(p, play_send(p, 0, CRDT_READ));
	crdt_wait(p, crdt_send(p, 0, next_write)); /* of 0, which must not be taken for none */
	crdt_sync(p);
	register_judge(p);
	for (int round = 0; round < TIE_ROUNDS; round++) {
		play_cut(p, CUT_ALL_AND_SERVICES);
		for (int node = 0; node < nodes; node++)
			writes[node] = crdt_send(p, node, next_write);
		for (int node = 0; node < nodes; node++)
			crdt_wait(p, writes[node]);
		crdt_sync(p);
		register_judge(p);
	}
}

void register_play_equal(struct play *p)
{
	for (int order = 0; order < 6; order++)
		write_equal_values(p, order);
}
