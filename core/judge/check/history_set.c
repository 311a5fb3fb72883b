/* history_set.c - a grow-only set with add and read, checked without a search.
 *
 * In a linearizable history the reads form a chain of subsets. That gives every operation a rank: a read's is its size,
 * and an element is added just before the smallest read that contains it. The history is linearizable exactly if no
 * operation completes before one of lower rank is invoked. */
#include <stdlib.h>

#include "base/compare.h"
#include "base/hash_table.h"
#include "base/sort_order.h"
#include "ops_file.h"

enum { LINEARIZABLE, EVENTUAL };

const struct consistency set_levels[] = {
	[LINEARIZABLE] = { "linearizable", "one order of all operations, consistent with real time" },
	[EVENTUAL] = { "eventual", "no element is lost, and every element read was added" },
	{ 0 }
};

struct element {
	const struct lin_op *add;    /* its first add */
	const struct lin_op *proof;  /* the first to complete of its adds and the reads that contain it */
	const struct lin_op *marked; /* the last read passed to mark() that contains it */
	size_t rank;                 /* the size of the smallest read that contains it; SIZE_MAX if none does */
};

struct read {
	int64_t size; /* distinct elements */
	const struct lin_op *op;
};

struct set {
	const struct history_file *history;
	int level;
	struct hash_table index;
	struct element *element;
	struct read *read; /* in invocation order at first */
	size_t elements, reads;
};

static const struct consistency_report pass = { .verdict = LIN_PASS };

/* NULL if the value was never added. */
static struct element *find(struct set *s, int64_t value)
{
	uint32_t number = pair_number(&s->index, value, 0);
	return number < s->elements ? &s->element[number] : NULL;
}

/* Marks a read's elements, which must all exist. Returns how many were not yet marked with it. */
static size_t mark(struct set *s, const struct lin_op *read)
{
	size_t distinct = 0;
	for (size_t i = 0; i < read->list_n; i++) {
		struct element *e = &s->element[pair_number(&s->index, read->list[i], 0)];
		distinct += e->marked != read;
		e->marked = read;
		e->proof = read->ret < e->proof->ret ? read : e->proof;
	}
	return distinct;
}

static struct consistency_report violation(struct arena *a, const struct set *s, const char *anomaly, const char *what,
	int64_t value, const struct lin_op *first, const struct lin_op *second)
{
	return consistency_violation(a, anomaly, arena_printf(a, "%s %s:", what, history_file_show(s->history, value)),
		first, second);
}

/* The element's add, the read that saw it earlier if there is one, and the operation that came too late to lack it. */
static struct consistency_report absence(struct arena *a, const struct set *s, const char *anomaly, const char *what,
	const struct element *e, const struct lin_op *late)
{
	bool is_read = e->proof->f == LIN_READ;
	struct consistency_report r = violation(a, s, anomaly, what, e->add->value, is_read ? e->add : NULL, e->proof);
	consistency_cite(a, &r, late->index);
	return r;
}

static void collect_adds(struct set *s, const struct consistency_case *c)
{
	for (const struct lin_op *op = c->op; op < c->op + c->n; op++) {
		if (op->f == LIN_READ)
			continue;
		uint32_t number = pair_number(&s->index, op->value, 0);
		struct element *e = &s->element[number];
		if (number == s->elements)
			s->element[s->elements++] = (struct element){ .add = op, .proof = op, .rank = SIZE_MAX };
		else if (op->ret < e->proof->ret)
			e->proof = op;
	}
}

static struct consistency_report collect_reads(struct arena *a, struct set *s, const struct consistency_case *c)
{
	for (const struct lin_op *op = c->op; op < c->op + c->n; op++) {
		if (op->f != LIN_READ || lin_is_maybe(op))
			continue;
		for (size_t i = 0; i < op->list_n; i++) {
			const struct element *e = find(s, op->list[i]);
			if (!e || e->add->call > op->ret)
				return violation(a, s, "unexpected-element", "unexpected element: no client had added", op->list[i], op,
					NULL);
		}
		s->read[s->reads++] = (struct read){ (int64_t)mark(s, op), op };
	}
	return pass;
}

/* As in Jepsen's set-full, an element is lost if it is known to exist before the last read starts, which lacks it. */
static struct consistency_report check_lost(struct arena *a, const struct set *s)
{
	const struct lin_op *last = s->reads ? s->read[s->reads - 1].op : NULL;
	const struct element *first = NULL;
	size_t lost = 0;
	if (!last)
		return consistency_verdict(a, LIN_UNKNOWN, "undecided: no read completed", NULL, NULL);
	for (const struct element *e = s->element; e < s->element + s->elements; e++)
		if (e->marked != last && e->proof->ret < last->call && lost++ == 0)
			first = e;
	if (!first)
		return pass;
	return absence(a, s, "lost-element", arena_printf(a, "%zu element%s lost; the final read lacks", lost,
		lost == 1 ? "" : "s"), first, last);
}

static struct consistency_report rank_elements(struct arena *a, struct set *s)
{
	size_t ranked = 0;
	qsort(s->read, s->reads, sizeof *s->read, compare_int64);
	for (const struct read *r = s->read; r < s->read + s->reads; r++) {
		for (size_t i = 0; i < r->op->list_n; i++) {
			struct element *e = find(s, r->op->list[i]);
			if (e && e->rank == SIZE_MAX) {
				e->rank = (size_t)r->size;
				ranked++;
			}
		}
		if (r > s->read && ranked != (size_t)r->size)
			return consistency_violation(a, "incomparable-reads",
				"each of these reads has an element that the other lacks:", r[-1].op, r->op);
	}
	return pass;
}

DEFINE_ORDER(by_rank, struct element, .rank)

/* Walks down the chain, tracking the earliest known element that the current read lacks. That element must not be
 * known before the read starts, nor before the add of any element in the read starts. */
static struct consistency_report check_real_time(struct arena *a, struct set *s)
{
	const struct element *absent = NULL;
	size_t present = s->elements;
	qsort(s->element, s->elements, sizeof *s->element, by_rank);
	for (size_t i = s->reads; i-- > 0;) {
		const struct read *r = &s->read[i];
		for (; present > (size_t)r->size; present--)
			if (!absent || s->element[present - 1].proof->ret < absent->proof->ret)
				absent = &s->element[present - 1];
		if (absent && absent->proof->ret < r->op->call)
			return absence(a, s, "stale-read", "stale read: the last read below lacks", absent, r->op);
		for (size_t k = 0; absent && k < present; k++) {
			if (absent->proof->ret > s->element[k].add->call)
				continue;
			struct consistency_report found = absence(a, s, "reordered-adds",
				"the last read below sees the later add, but lacks", absent, s->element[k].add);
			consistency_cite(a, &found, r->op->index);
			return found;
		}
	}
	return pass;
}

static struct consistency_report check_key(struct arena *a, const struct consistency_case *c, void *ctx)
{
	struct set s = *(const struct set *)ctx;
	s.element = arena_alloc(a, c->n * sizeof *s.element);
	s.read = arena_alloc(a, c->n * sizeof *s.read);
	collect_adds(&s, c);
	struct consistency_report r = collect_reads(a, &s, c);
	if (r.verdict != LIN_PASS)
		return r;
	if (s.level == EVENTUAL)
		return check_lost(a, &s);
	r = rank_elements(a, &s);
	return r.verdict == LIN_PASS ? check_real_time(a, &s) : r;
}

void set_history_judge(struct arena *a, const struct ops_file *f, int level, struct consistency_report *r)
{
	struct consistency_case c = { NULL, f->op, f->n, f->keyed };
	for (struct set s = { .history = &f->history, .index = { .arena = a } }; s.level <= EVENTUAL; s.level++)
		if (level == CONSISTENCY_ALL || level == s.level)
			r[s.level] = consistency_by_key(a, &c, check_key, &s);
}
