/* history_counter.c - counters. Reads that are marked as final come after the system had time to converge, so they
 * decide `eventual` as in Maelstrom: each is the sum of the completed adds and of any that may have taken effect. */
#include <stdckdint.h>

#include "counter_sums.h"
#include "ops_file.h"

enum { UNCERTAIN_SUM_MAX = 1000000 }; /* counter_sums needs a bit for each unit */

static bool is_final_read(const struct ops_file *f, const struct lin_op *op)
{
	return op->f == LIN_READ && !lin_is_maybe(op) && f->history.op[op->index].final;
}

/* False if there is no final read, or if the sums are too many. */
static bool find_final_sums(struct arena *a, const struct ops_file *f, struct counter_sums *sums)
{
	const struct lin_op *first = f->op;
	while (first < f->op + f->n && !is_final_read(f, first))
		first++;
	if (f->keyed || first == f->op + f->n)
		return false;
	struct counter_delta *deltas = arena_alloc(a, f->n * sizeof *deltas);
	size_t n = 0;
	int64_t uncertain = 0;
	for (const struct lin_op *op = f->op; op < f->op + f->n; op++) {
		if (op->f == LIN_READ)
			continue;
		deltas[n] = (struct counter_delta){ op->value, op->ret < first->call };
		uncertain += deltas[n++].certain ? 0 : op->value < 0 ? -op->value : op->value;
	}
	if (uncertain > UNCERTAIN_SUM_MAX)
		return false;
	*sums = counter_sums_of(a, deltas, n);
	return true;
}

/* The add that a read lacks or counts twice, if only one has that size. */
static const struct lin_op *only_add_of(const struct ops_file *f, int64_t sum, int64_t read)
{
	const struct lin_op *found = NULL;
	int64_t lacking, excess;
	if (ckd_sub(&lacking, sum, read) || ckd_sub(&excess, read, sum))
		return NULL;
	for (const struct lin_op *op = f->op; op < f->op + f->n; op++) {
		if (op->f == LIN_READ || (op->value != lacking && op->value != excess))
			continue;
		if (found)
			return NULL;
		found = op;
	}
	return found;
}

static struct consistency_report check_final_reads(struct arena *a, const struct ops_file *f,
	const struct counter_sums *sums)
{
	long long initial = f->initial == EDN_NIL ? 0 : f->initial, least = initial + sums->least;
	for (const struct lin_op *op = f->op; op < f->op + f->n; op++) {
		if (!is_final_read(f, op) || counter_sums_contain(sums, op->result))
			continue;
		const struct lin_op *add = sums->least == sums->most ? only_add_of(f, sums->least, op->result) : NULL;
		struct consistency_report r = consistency_violation(a, "wrong-final-read", sums->least == sums->most ?
			arena_printf(a, "the final read below is not %lld, the sum of the adds:", least) :
			arena_printf(a, "the final read below is none of the possible sums, from %lld to %lld:", least,
				initial + sums->most),
			add, op);
		r.cause = add ? arena_printf(a, "the difference equals the add of line %u",
			f->history.op[add->index].call_line) : NULL;
		return r;
	}
	return (struct consistency_report){ .verdict = LIN_PASS };
}

void counter_history_judge(struct arena *a, const struct ops_file *f, int level, struct consistency_report *r)
{
	struct counter_sums sums;
	bool final = (level == CONSISTENCY_ALL || level == CONSISTENCY_EVENTUAL) && find_final_sums(a, f, &sums);
	if (!final || level == CONSISTENCY_ALL)
		consistency_judge(a, &(struct consistency_case){ f->object->model, f->op, f->n, f->keyed }, level, r);
	if (final)
		r[CONSISTENCY_EVENTUAL] = check_final_reads(a, f, &sums);
}
