/* register_scan.c - unobserved writes and stale reads. */
#include "register_scan.h"

#include <stdlib.h>

#include "base/compare.h"
#include "base/hash_table.h"
#include "base/sort_order.h"

bool lin_has_registers(const struct lin_model *model)
{
	return model == &lin_map || model->step == lin_register.step;
}

DEFINE_ORDER(by_call, struct lin_op, .call)

static int64_t swap_with_nil(int64_t initial, int64_t value)
{
	if (value == initial)
		return LIN_NIL;
	return value == LIN_NIL ? initial : value;
}

struct consistency_case lin_as_case(struct arena *a, const struct lin_model *model, const struct lin_op *given,
	size_t given_n)
{
	struct lin_op *ops = memcpy(arena_alloc(a, (given_n + 1) * sizeof *ops), given, given_n * sizeof *ops);
	qsort(ops, given_n, sizeof *ops, by_call);
	if (!lin_has_registers(model))
		return (struct consistency_case){ model, ops, given_n, false };
	int64_t initial = model->part ? LIN_NIL : model->start.w[0];
	size_t n = 0;
	for (size_t i = 0; i < given_n; i++) {
		struct lin_op op = ops[i];
		if (lin_is_refused(&op) || (op.f == LIN_READ && op.result == LIN_ANY))
			continue;
		op.key = model->part ? op.key : 0;
		op.value = swap_with_nil(initial, op.value);
		op.from = swap_with_nil(initial, op.from);
		op.result = op.f == LIN_READ ? swap_with_nil(initial, op.result) : 1;
		ops[n++] = op;
	}
	return (struct consistency_case){ &lin_map, ops, n, true };
}

static int64_t key_of(const struct consistency_case *c, const struct lin_op *op)
{
	return c->keyed ? op->key : 0;
}

struct consistency_case register_drop_unobserved(struct arena *a, const struct consistency_case *c)
{
	struct hash_table values = { .arena = a };
	struct lin_op *kept = arena_alloc(a, (c->n + 1) * sizeof *kept);
	size_t n = 0;
	for (const struct lin_op *op = c->op; op < c->op + c->n; op++) {
		if (lin_is_refused(op))
			return *c;
		if (op->f == LIN_CAS || (op->f == LIN_READ && !lin_is_maybe(op)))
			pair_number(&values, key_of(c, op), lin_value_seen(op));
	}
	size_t observed = values.n;
	for (const struct lin_op *op = c->op; op < c->op + c->n; op++)
		if (!lin_is_maybe(op) || (op->f != LIN_READ && pair_number(&values, key_of(c, op), op->value) < observed))
			kept[n++] = *op;
	return (struct consistency_case){ c->model, kept, n, c->keyed };
}

static bool is_mentioned(const struct lin_op *ops, size_t n, int64_t value)
{
	for (size_t i = 0; i < n; i++)
		if (ops[i].f == LIN_READ ? ops[i].result == value : ops[i].f == LIN_CAS && ops[i].from == value)
			return true;
	return false;
}

void register_merge_unobserved(struct lin_op *ops, size_t n)
{
	const struct lin_op *first = NULL;
	for (struct lin_op *op = ops; op < ops + n; op++)
		if (op->ret == LIN_MAYBE && !is_mentioned(ops, n, op->value)) {
			first = first ? first : op;
			op->value = first->value;
		}
}

struct consistency_case register_complete_observed(struct arena *a, const struct consistency_case *c)
{
	struct hash_table values = { .arena = a };
	for (const struct lin_op *op = c->op; op < c->op + c->n; op++)
		if (op->f != LIN_READ && lin_is_maybe(op))
			pair_number(&values, op->key, op->value);
	size_t uncertain = values.n;
	struct source { size_t writers; uint64_t first_seen; } *source = arena_zero(a, (uncertain + 1) * sizeof *source);
	for (const struct lin_op *op = c->op; op < c->op + c->n; op++) {
		size_t written = op->f == LIN_READ ? uncertain : pair_number(&values, op->key, op->value);
		size_t seen = op->f == LIN_WRITE || lin_is_maybe(op) ? uncertain :
			pair_number(&values, op->key, lin_value_seen(op));
		if (written < uncertain)
			source[written].writers++;
		if (seen < uncertain && (!source[seen].first_seen || op->ret < source[seen].first_seen))
			source[seen].first_seen = op->ret;
	}
	struct lin_op *copy = arena_alloc(a, (c->n + 1) * sizeof *copy);
	for (size_t i = 0; i < c->n; i++) {
		const struct lin_op *op = &c->op[i];
		copy[i] = *op;
		if (op->f == LIN_READ || !lin_is_maybe(op) || op->value == LIN_NIL)
			continue;
		const struct source *s = &source[pair_number(&values, op->key, op->value)];
		if (s->writers == 1 && s->first_seen > op->call)
			copy[i].ret = s->first_seen;
	}
	return (struct consistency_case){ c->model, copy, c->n, c->keyed };
}

struct scan {
	struct hash_table keys, values;
	const struct lin_op **newest; /* by key: of the completed writes, the one invoked last */
	const struct lin_op **writer; /* by key and value: of the invoked writes, the one that completes last */
	const struct lin_op **before; /* by operation: its key's `newest` at its invocation */
};

static const struct lin_op **op_array(struct arena *a, size_t n)
{
	return (const struct lin_op **)arena_zero(a, (n + 1) * sizeof(struct lin_op *));
}

DEFINE_ORDER(by_return, const struct lin_op *, ->ret)

const struct lin_op **lin_in_return_order(struct arena *a, const struct lin_op *op, size_t n)
{
	const struct lin_op **sorted = op_array(a, n);
	for (size_t i = 0; i < n; i++)
		sorted[i] = &op[i];
	qsort((void *)sorted, n, sizeof(struct lin_op *), by_return);
	return sorted;
}

static void note_call(struct scan *s, const struct lin_op *op, size_t position)
{
	s->before[position] = s->newest[pair_number(&s->keys, op->key, 0)];
	if (op->f == LIN_READ)
		return;
	const struct lin_op **writer = &s->writer[pair_number(&s->values, op->key, op->value)];
	if (!*writer || (*writer)->ret < op->ret)
		*writer = op;
}

static struct consistency_report check_read(struct arena *a, struct scan *s, const struct lin_op *read,
	const struct lin_op *newer)
{
	const struct lin_op *writer = s->writer[pair_number(&s->values, read->key, lin_value_seen(read))];
	if (!writer && lin_value_seen(read) != LIN_NIL)
		return consistency_violation(a, "unwritten-value", "this sees a value that had not been written (if it is the "
			"initial value, use --initial):", read, NULL);
	if (!newer || (writer && writer->ret >= newer->call))
		return (struct consistency_report){ .verdict = LIN_PASS };
	struct consistency_report r = consistency_violation(a, "stale-read",
		"stale read: the last operation sees a value overwritten before it began:", writer, newer);
	consistency_cite(a, &r, read->index);
	return r;
}

struct consistency_report register_find_stale_read(struct arena *a, const struct consistency_case *c)
{
	struct consistency_report r = { .verdict = LIN_PASS };
	struct arena scratch;
	arena_init(&scratch);
	struct scan s = { .keys = { .arena = &scratch }, .values = { .arena = &scratch },
		.newest = op_array(&scratch, c->n), .writer = op_array(&scratch, 2 * c->n),
		.before = op_array(&scratch, c->n) };
	const struct lin_op **returns = lin_in_return_order(&scratch, c->op, c->n);
	for (size_t ended = 0, began = 0; ended < c->n && !lin_is_maybe(returns[ended]) && r.verdict == LIN_PASS; ended++) {
		const struct lin_op *op = returns[ended];
		for (; began < c->n && c->op[began].call <= op->ret; began++)
			note_call(&s, &c->op[began], began);
		const struct lin_op **newest = &s.newest[pair_number(&s.keys, op->key, 0)];
		if (op->f != LIN_WRITE)
			r = check_read(a, &s, op, s.before[op - c->op]);
		if (op->f != LIN_READ && (!*newest || (*newest)->call < op->call))
			*newest = op;
	}
	arena_done(&scratch);
	return r;
}
