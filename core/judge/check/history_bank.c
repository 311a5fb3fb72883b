/* history_bank.c - the invariants of Jepsen's bank test. Each read returns all balances, as a map or a list. */
#include <stdckdint.h>

#include "base/hash_table.h"
#include "ops_file.h"

enum { CONSTANT_TOTAL, NON_NEGATIVE };

const struct consistency bank_levels[] = {
	[CONSTANT_TOTAL] = { "constant-total", "every read's balances add up to the same total" },
	[NON_NEGATIVE] = { "non-negative", "no account is overdrawn" },
	{ 0 }
};

struct balances {
	int64_t total;
	bool valid, negative, missing;
};

static bool is_completed_read(const struct lin_op *op)
{
	return op->f == LIN_READ && !lin_is_maybe(op);
}

static struct balances add_up(const struct edn_table *t, int64_t read)
{
	struct edn_items items = edn_items(t, read);
	size_t stride = edn_kind(t, read) == EDN_MAP ? 2 : 1;
	struct balances b = { .valid = stride == 2 || edn_kind(t, read) == EDN_LIST };
	for (size_t i = stride - 1; i < items.n; i += stride) {
		int64_t balance = 0;
		b.valid &= items.at[i] == EDN_NIL || edn_int64(t, items.at[i], &balance);
		b.missing |= items.at[i] == EDN_NIL;
		b.negative |= balance < 0;
		b.valid &= !ckd_add(&b.total, b.total, balance);
	}
	return b;
}

int bank_history_prepare(struct arena *, struct ops_file *f, struct err *e)
{
	const struct history_file *h = &f->history;
	for (const struct lin_op *op = f->op; op < f->op + f->n; op++)
		if (is_completed_read(op) && !add_up(&h->values, op->result).valid)
			return history_file_error(h, h->op[op->index].ret_line,
				"a map or list of integer balances whose sum fits in 64 bits", op->result, e);
	if (f->initial == EDN_NIL)
		f->note = "The expected total is that of the first read; --initial N sets it.";
	return 0;
}

/* The last transfer before the read's end whose amount is the difference of two totals; or NULL. */
static const struct lin_op *transfer_of(const struct ops_file *f, const struct lin_op *read, int64_t a, int64_t b)
{
	const struct edn_table *t = &f->history.values;
	const struct lin_op *found = NULL;
	uint64_t difference = a > b ? (uint64_t)a - (uint64_t)b : (uint64_t)b - (uint64_t)a;
	for (const struct lin_op *op = f->op; op < f->op + f->n && op->call < read->ret; op++) {
		if (op->f == LIN_READ || op->key != read->key || edn_kind(t, op->value) != EDN_MAP)
			continue;
		struct edn_items fields = edn_items(t, op->value);
		int64_t amount;
		for (size_t i = 0; i + 1 < fields.n; i += 2)
			if (slice_is(edn_text(t, fields.at[i]), "amount") && edn_int64(t, fields.at[i + 1], &amount) &&
				(uint64_t)amount == difference)
				found = op;
	}
	return found;
}

static struct consistency_report check_total(struct arena *a, const struct ops_file *f, const struct lin_op *first,
	const struct lin_op *read)
{
	struct balances b = add_up(&f->history.values, read->result);
	bool given = f->initial != EDN_NIL;
	int64_t expected = given ? f->initial : add_up(&f->history.values, first->result).total;
	if (b.missing)
		return consistency_violation(a, "nil-balance", "this read has a nil balance:", read, NULL);
	if (b.total == expected)
		return (struct consistency_report){ .verdict = LIN_PASS };
	const struct lin_op *transfer = transfer_of(f, read, b.total, expected);
	struct consistency_report r = consistency_violation(a, "wrong-total", arena_printf(a,
		"the last read below adds up to %lld, not %lld:", (long long)b.total, (long long)expected),
		given ? NULL : first, transfer);
	consistency_cite(a, &r, read->index);
	r.cause = transfer ? arena_printf(a, "the difference equals the amount of the transfer of line %u",
		f->history.op[transfer->index].call_line) : NULL;
	return r;
}

void bank_history_judge(struct arena *a, const struct ops_file *f, int, struct consistency_report *r)
{
	struct hash_table keys = { .arena = a };
	size_t *first = arena_zero(a, (f->n + 1) * sizeof *first); /* by key: 1 + the index of its first read */
	r[CONSTANT_TOTAL] = r[NON_NEGATIVE] = (struct consistency_report){ .verdict = LIN_PASS };
	for (size_t i = 0; i < f->n; i++) {
		const struct lin_op *op = &f->op[i];
		if (!is_completed_read(op))
			continue;
		uint32_t key = pair_number(&keys, op->key, 0);
		first[key] = first[key] ? first[key] : i + 1;
		if (r[CONSTANT_TOTAL].verdict == LIN_PASS)
			r[CONSTANT_TOTAL] = check_total(a, f, &f->op[first[key] - 1], op);
		if (r[NON_NEGATIVE].verdict == LIN_PASS && add_up(&f->history.values, op->result).negative)
			r[NON_NEGATIVE] = consistency_violation(a, "negative-balance",
				"this read has a negative balance:", op, NULL);
	}
	if (keys.n == 0)
		r[CONSTANT_TOTAL] = r[NON_NEGATIVE] =
			consistency_verdict(a, LIN_UNKNOWN, "undecided: no read completed", NULL, NULL);
}
