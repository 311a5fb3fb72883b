/* history_append.c - strings with get, put and append, as in Porcupine's key-value model. A string starts empty.
 *
 * A string matters only while it is a prefix of some get's result. So a state is two words: the first such result in
 * sorted order, and the prefix's length. All other strings share one state, which only a put can leave. This merges
 * the permutations of concurrent appends that no get observes. */
#include <stdlib.h>

#include "ops_file.h"

enum { UNOBSERVED = -1 };

struct results {
	const struct edn_table *values;
	struct slice *sorted; /* starts with the empty string */
	size_t n;
};

static int compare_strings(const void *a, const void *b)
{
	const struct slice *x = a, *y = b;
	int order = memcmp(x->s, y->s, x->n < y->n ? x->n : y->n);
	return order ? order : (x->n > y->n) - (x->n < y->n);
}

/* Compares the start of `s` with head + tail; 0 if that is a prefix of `s`. */
static int compare_prefix(struct slice s, struct slice head, struct slice tail)
{
	struct slice first = { s.s, s.n < head.n ? s.n : head.n };
	struct slice rest = { s.s + first.n, s.n - first.n < tail.n ? s.n - first.n : tail.n };
	int order = compare_strings(&first, &head);
	return order ? order : compare_strings(&rest, &tail);
}

static int64_t first_with_prefix(const struct results *r, struct slice head, struct slice tail)
{
	size_t low = 0;
	for (size_t high = r->n; low < high;) {
		size_t middle = low + (high - low) / 2;
		if (compare_prefix(r->sorted[middle], head, tail) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low < r->n && compare_prefix(r->sorted[low], head, tail) == 0 ? (int64_t)low : UNOBSERVED;
}

static bool step(struct lin_state now, const struct lin_op *op, int64_t *next, size_t *next_n)
{
	const struct results *r = op->context;
	bool put = op->f == LIN_WRITE, known = put || now.w[0] != UNOBSERVED;
	struct slice head = put || !known ? SLICE("") : (struct slice){ r->sorted[now.w[0]].s, (size_t)now.w[1] };
	if (op->f == LIN_READ)
		return lin_is_maybe(op) || (known && slice_eq(head, edn_text(r->values, op->result)));
	struct slice tail = edn_text(r->values, op->value);
	next[0] = known ? first_with_prefix(r, head, tail) : UNOBSERVED;
	next[1] = next[0] == UNOBSERVED ? 0 : (int64_t)(head.n + tail.n);
	*next_n = 2;
	return true;
}

static bool is_get(const struct lin_op *op)
{
	return op->f == LIN_READ;
}

static bool is_put(const struct lin_op *op)
{
	return op->f == LIN_WRITE;
}

static const int64_t empty[2];
const struct lin_model append_model = {
	.name = "string", .start = { empty, 2 }, .step = step, .pure = is_get, .blind = is_put,
};

int append_prepare(struct arena *a, struct ops_file *f, struct err *e)
{
	const struct history_file *h = &f->history;
	struct results *r = arena_alloc(a, sizeof *r);
	*r = (struct results){ &h->values, arena_alloc(a, (f->n + 1) * sizeof *r->sorted), 1 };
	r->sorted[0] = SLICE("");
	for (struct lin_op *op = f->op; op < f->op + f->n; op++) {
		const struct recorded_op *source = &h->op[op->index];
		int64_t *value = is_get(op) ? &op->result : &op->value;
		if (*value != EDN_NIL && edn_kind(&h->values, *value) != EDN_STRING)
			return history_file_error(h, is_get(op) ? source->ret_line : source->call_line,
				"a string (for lists use --model list, for transactions --model txn)", *value, e);
		if (edn_text(&h->values, *value).n == 0)
			*value = EDN_NIL;
		if (is_get(op))
			r->sorted[r->n++] = edn_text(&h->values, *value);
		op->context = r;
	}
	qsort(r->sorted, r->n, sizeof *r->sorted, compare_strings);
	return 0;
}
