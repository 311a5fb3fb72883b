/* convergence.c - the check behind eventual consistency. */
#include "base/hash_table.h"
#include "consistency.h"

struct final_reads {
	struct hash_table readers; /* key and client of those seen so far */
	size_t compared;
};

static bool is_update(const struct lin_op *op)
{
	return op->f == LIN_WRITE || op->f == LIN_APPEND || op->f == LIN_CAS;
}

static bool same_result(const struct lin_op *a, const struct lin_op *b)
{
	return a->result == b->result && a->list_n == b->list_n &&
		(a->list_n == 0 || memcmp(a->list, b->list, a->list_n * sizeof *a->list) == 0);
}

/* When the last update completed, or started if its outcome is unknown. */
static uint64_t quiet_from(const struct consistency_case *c)
{
	uint64_t last = 0;
	for (const struct lin_op *op = c->op; op < c->op + c->n; op++) {
		uint64_t at = lin_is_maybe(op) ? op->call : op->ret;
		if (is_update(op) && at > last)
			last = at;
	}
	return last;
}

static bool possible_sum(const struct consistency_case *c, int64_t sum)
{
	int64_t low = 0, high = 0;
	for (const struct lin_op *op = c->op; op < c->op + c->n; op++) {
		low += is_update(op) && (!lin_is_maybe(op) || op->value < 0) ? op->value : 0;
		high += is_update(op) && (!lin_is_maybe(op) || op->value > 0) ? op->value : 0;
	}
	return low <= sum && sum <= high;
}

/* Lists and strings built by appends are only compared with each other. */
static bool possible_result(const struct consistency_case *c, const struct lin_op *read)
{
	bool initial = read->result == LIN_NIL;
	if (c->model == &lin_counter)
		return possible_sum(c, read->result);
	for (const struct lin_op *op = c->op; op < c->op + c->n; op++) {
		if (is_update(op) && (op->f == LIN_APPEND || op->value == read->result))
			return true;
		initial &= !is_update(op) || lin_is_maybe(op);
	}
	return initial || c->model == &lin_list;
}

/* An update with an unknown outcome can take effect at any later time, even between two final reads. */
static bool late_update_explains(const struct consistency_case *c, const struct lin_op *x, const struct lin_op *y)
{
	for (const struct lin_op *op = c->op; op < c->op + c->n; op++)
		if (is_update(op) && lin_is_maybe(op) &&
			(op->f == LIN_APPEND || op->value == x->result || op->value == y->result))
			return true;
	return false;
}

static struct consistency_report check_key(struct arena *a, const struct consistency_case *c, void *ctx)
{
	struct final_reads *reads = ctx;
	const struct lin_op *last = NULL;
	uint64_t quiet = quiet_from(c);
	for (size_t i = c->n; i-- > 0 && c->op[i].call > quiet;) {
		const struct lin_op *op = &c->op[i];
		size_t known = reads->readers.n;
		if (op->f != LIN_READ || lin_is_maybe(op) || pair_number(&reads->readers, op->key, op->client) < known)
			continue;
		if (!last && !possible_result(c, op))
			return consistency_violation(a, "wrong-final-read",
				"the final read below does not reflect the updates:", op, NULL);
		if (last && !same_result(op, last) && late_update_explains(c, op, last))
			return consistency_verdict(a, LIN_UNKNOWN,
				"undecided: an update with an unknown outcome may fall between these reads:", op, last);
		if (last && !same_result(op, last))
			return consistency_violation(a, "divergence", "the final reads below differ although writes have stopped:",
				op, last);
		reads->compared += last != NULL;
		last = op;
	}
	return (struct consistency_report){ .verdict = LIN_PASS };
}

struct consistency_report convergence_check(struct arena *a, const struct consistency_case *c)
{
	struct final_reads reads = { .readers = { .arena = a } };
	struct consistency_report r = consistency_by_key(a, c, check_key, &reads);
	if (r.verdict == LIN_PASS && !reads.compared)
		return consistency_verdict(a, LIN_UNKNOWN, "undecided: no two clients read a key after its last write", NULL,
			NULL);
	return r;
}
