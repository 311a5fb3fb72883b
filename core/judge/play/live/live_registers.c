#include "live_registers.h"

#include <stdlib.h>

#include "base/compare.h"
#include "base/hash_table.h"
#include "base/sort_order.h"
#include "judge/check/register_scan.h"
#include "judge/lab/live_check.h"
#include "process/bounded_call.h"
#include "monitor.h"

enum {
	REJUDGED = 200, /* so many judged operations of a key stay, so a short history is never cut */
	SEARCH_WORK = 2000000, SEARCH_WORK_PER_OP = 2000
};

#define FOR_HISTORY(each, h) for (struct lin_op *(each) = (h).op; (each) < (h).op + (h).n; (each)++)

/* --- operations --- */

static bool may_write(const struct lin_op *op)
{
	return op->f != LIN_READ && !lin_is_refused(op);
}

static bool observes(const struct lin_op *op)
{
	return op->f != LIN_WRITE && !lin_is_maybe(op) && !lin_is_refused(op) && op->result != LIN_ANY;
}

/* Leaves the same value, whatever the register held before. */
static struct lin_op as_write(struct lin_op op)
{
	op.value = op.f == LIN_READ ? op.result : op.value;
	op.f = LIN_WRITE;
	return op;
}

static bool is_new(const struct play *p, const struct lin_op *op)
{
	return !lin_is_maybe(op) && !live_is_judged(p, &(struct op){ .return_seq = op->ret });
}

/* --- cutting the history of one key --- */

/* An operation that overlaps `first` may have seen an earlier value, so only its effect stays. */
static void start_at(struct lin_history *h, struct lin_op first)
{
	size_t n = 0;
	FOR_HISTORY(op, *h)
		if (lin_is_maybe(op) || op->call > first.ret)
			h->op[n++] = *op;
		else if (op->ret > first.call && (may_write(op) || op->index == first.index))
			h->op[n++] = as_write(*op);
	h->n = n;
}

static void skip_old_data(struct lin_history *h)
{
	const struct lin_op *first = NULL;
	FOR_HISTORY(op, *h)
		if (!lin_is_maybe(op) && (may_write(op) || observes(op)) && (!first || op->ret < first->ret))
			first = op;
	if (first)
		start_at(h, *first);
	else
		h->n = 0;
}

/* What the history before a cut shows about a value that updates of unknown outcome have tried to write. */
struct value_use {
	size_t writes, swaps;    /* those updates: plain writes, and compare-and-sets */
	size_t spent;            /* at least so many of them have taken effect */
	uint64_t explains_until; /* its sources so far have ended by then, so an update that begins later replaces it */
};

DEFINE_ORDER(by_call_order, const struct lin_op *, ->call)

static const struct lin_op **in_call_order(struct arena *a, struct lin_history h)
{
	const struct lin_op **ops = (const struct lin_op **)arena_alloc(a, (h.n + 1) * sizeof(struct lin_op *));
	for (size_t i = 0; i < h.n; i++)
		ops[i] = &h.op[i];
	qsort((void *)ops, h.n, sizeof(struct lin_op *), by_call_order);
	return ops;
}

static struct value_use *use_of(const struct hash_table *values, struct value_use *use, int64_t value)
{
	uint32_t number = pair_find(values, value, 0);
	return &use[number == HASH_ABSENT ? values->n : number]; /* the last one collects all other values */
}

/* Counts the replies before `until` that saw a value which all its earlier sources had lost to another update. */
static void count_spent(struct arena *a, struct lin_history h, const struct hash_table *values, struct value_use *use,
	uint64_t until)
{
	const struct lin_op **calls = in_call_order(a, h), **returns = lin_in_return_order(a, h.op, h.n);
	uint64_t newest = 0; /* the latest call among the updates that have ended */
	uint64_t *newest_at_call = arena_alloc(a, (h.n + 1) * sizeof *newest_at_call);
	for (size_t ended = 0, began = 0; ended < h.n && returns[ended]->ret < until; ended++) {
		const struct lin_op *op = returns[ended];
		for (; began < h.n && calls[began]->call <= op->ret; began++) {
			struct value_use *written = use_of(values, use, calls[began]->value);
			newest_at_call[calls[began] - h.op] = newest;
			if (may_write(calls[began]) && !lin_is_maybe(calls[began]) && calls[began]->ret > written->explains_until)
				written->explains_until = calls[began]->ret;
		}
		struct value_use *seen = use_of(values, use, lin_value_seen(op));
		if (observes(op) && seen->explains_until <= newest_at_call[op - h.op]) {
			seen->spent++;
			seen->explains_until = op->ret;
		}
		if (may_write(op) && op->call > newest)
			newest = op->call;
	}
}

/* An update of unknown outcome takes effect at most once, so a cut must not keep one that has done so. Writes of one
 * value can stand for each other, but a compare-and-set goes only if all updates of its value are spent. */
static void drop_spent_updates(struct play *p, struct lin_history *h, int64_t initial, uint64_t until)
{
	struct hash_table values = { .arena = play_arena(p) };
	FOR_HISTORY(op, *h)
		if (lin_is_maybe(op) && may_write(op) && op->call < until)
			pair_number(&values, op->value, 0);
	if (!values.n)
		return;
	struct value_use *use = arena_zero(play_arena(p), (values.n + 1) * sizeof *use);
	FOR_HISTORY(op, *h)
		if (lin_is_maybe(op) && may_write(op) && op->call < until) {
			use_of(&values, use, op->value)->writes += op->f == LIN_WRITE;
			use_of(&values, use, op->value)->swaps += op->f == LIN_CAS;
		}
	use_of(&values, use, initial)->explains_until = 1;
	count_spent(play_arena(p), *h, &values, use, until);
	size_t n = 0;
	FOR_HISTORY(op, *h) {
		struct value_use *u = use_of(&values, use, op->value);
		bool is_candidate = lin_is_maybe(op) && may_write(op) && op->call < until;
		if (is_candidate && op->f == LIN_WRITE && u->spent > u->swaps) {
			u->spent--;
			u->writes--;
		} else if (!is_candidate || u->spent < u->writes + u->swaps) {
			h->op[n++] = *op;
		}
	}
	h->n = n;
}

static void skip_judged(struct play *p, struct lin_history *h, int64_t initial)
{
	for (size_t i = h->n, judged = 0; i-- > 0;) {
		struct lin_op op = h->op[i];
		if (lin_is_maybe(&op) || is_new(p, &op) || ++judged <= REJUDGED || !may_write(&op))
			continue;
		drop_spent_updates(p, h, initial, op.call);
		start_at(h, op);
		return;
	}
}

/* --- judging it --- */

/* Needs no search. Returns a reply with an unwritten or overwritten value, after the updates that prove this. */
static struct lin_history find_stale_read(struct arena *a, const struct lin_model *model, struct lin_history h)
{
	struct consistency_case c = lin_as_case(a, model, h.op, h.n);
	struct consistency_report stale = register_find_stale_read(a, &c);
	struct lin_history proof = { arena_alloc(a, (stale.n + 1) * sizeof *h.op), stale.n };
	for (size_t i = 0; i < stale.n; i++)
		FOR_HISTORY(op, h)
			if (op->index == stale.op[i])
				proof.op[i] = i + 1 < stale.n ? as_write(*op) : *op;
	return proof;
}

/* A write and the reads of its value: the one that ended first, and the one that began last. */
struct zone {
	const struct lin_op *write, *first, *last;
};

/* False unless only this write can have given the register its value. */
static bool find_zone(struct zone *z, struct lin_history h, const struct lin_op *write)
{
	*z = (struct zone){ write, write, write };
	FOR_HISTORY(op, h) {
		if (op != write && may_write(op) && op->value == write->value)
			return false;
		if (op->f == LIN_READ && observes(op) && op->result == write->value) {
			z->first = op->ret < z->first->ret ? op : z->first;
			z->last = op->call > z->last->call ? op : z->last;
		}
	}
	return true;
}

static bool is_in_zone(const struct zone *z, const struct lin_op *op)
{
	return op == z->write || op == z->first || op == z->last;
}

/* Needs no search either. Returns two zones that must each come before the other (Gibbons and Korach, 1997). */
static struct lin_history find_crossed_zones(struct arena *a, struct lin_history h, int64_t initial)
{
	struct zone *zones = arena_alloc(a, (h.n + 1) * sizeof *zones), *z = zones;
	struct lin_history proof = { arena_alloc(a, (h.n + 1) * sizeof *h.op), 0 };
	FOR_HISTORY(write, h) {
		if (write->f != LIN_WRITE || !may_write(write) || write->value == initial || !find_zone(z, h, write))
			continue;
		for (const struct zone *other = zones; other < z && !proof.n; other++)
			if (z->first->ret < other->last->call && other->first->ret < z->last->call)
				FOR_HISTORY(op, h)
					if (is_in_zone(z, op) || is_in_zone(other, op))
						proof.op[proof.n++] = *op;
		z++;
	}
	return proof;
}

static struct lin_report search(struct play *p, const struct lin_model *model, struct lin_history h)
{
	const struct lin_options options = { .core_max = 1, .work = SEARCH_WORK + SEARCH_WORK_PER_OP * h.n };
	bounded_call_progress();
	return lin_check(play_arena(p), model, h.op, h.n, &options);
}

/* The last update of unknown outcome that is still unused, and could explain the reply; or NULL. */
static const struct lin_op *find_excuse(struct lin_history h, const bool *is_used, const struct lin_op *reply)
{
	for (size_t i = h.n; i-- > 0;) {
		const struct lin_op *op = &h.op[i];
		if (lin_is_maybe(op) && !is_used[i] && may_write(op) && op->call < reply->ret &&
			(op->value == lin_value_seen(reply)) != lin_is_refused(reply))
			return op;
	}
	return NULL;
}

/* Each update of unknown outcome doubles the search, and a partition leaves hundreds, of which few take effect. So this
 * starts with none, and adds one whenever the search gets stuck. False proves nothing. */
static bool passes_with_few_maybes(struct play *p, const struct lin_model *model, struct lin_history h)
{
	enum { MOST = 64 };
	struct lin_history some = { arena_alloc(play_arena(p), h.n * sizeof *h.op), 0 };
	bool *is_used = arena_zero(play_arena(p), h.n);
	FOR_HISTORY(op, h)
		if (!lin_is_maybe(op))
			some.op[some.n++] = *op;
	for (int i = 0; i < MOST; i++) {
		struct lin_report r = search(p, model, some);
		const struct lin_op *excuse = r.verdict == LIN_FAIL ? find_excuse(h, is_used, &some.op[r.stuck]) : NULL;
		if (!excuse)
			return r.verdict == LIN_PASS;
		is_used[excuse - h.op] = true;
		some.op[some.n] = *excuse;
		if (excuse->f == LIN_WRITE) /* it is then no choice for the rest of the search */
			some.op[some.n].ret = some.op[r.stuck].ret;
		some.n++;
	}
	return false;
}

static struct lin_history judge_key(struct play *p, const struct lin_model *model, struct lin_history h)
{
	if (live_has_old_data(p))
		skip_old_data(&h);
	skip_judged(p, &h, model->start.w[0]);
	struct consistency_case all = { model, h.op, h.n, false }, kept = register_drop_unobserved(play_arena(p), &all);
	memmove(h.op, kept.op, kept.n * sizeof *h.op);
	h.n = kept.n;
	int verdict = !h.n || passes_with_few_maybes(p, model, h) ? LIN_PASS : search(p, model, h).verdict;
	if (verdict != LIN_UNKNOWN)
		return (struct lin_history){ h.op, verdict == LIN_FAIL ? h.n : 0 };
	monitor_note_gap(p, "too many requests overlapped to try all their orders, so those were only checked for stale "
		"reads");
	struct lin_history stale = find_stale_read(play_arena(p), model, h);
	return stale.n ? stale : find_crossed_zones(play_arena(p), h, model->start.w[0]);
}

DEFINE_ORDER(by_key_and_index, struct lin_op, .key, .index)

struct lin_history live_registers_find_violation(struct play *p, const struct lin_model *model, struct lin_history all)
{
	struct lin_history violation = { all.op, 0 };
	if (model->part)
		qsort(all.op, all.n, sizeof *all.op, by_key_and_index);
	for (size_t first = 0, end = 0; first < all.n && !violation.n; first = end) {
		bool has_changed = false;
		for (; end < all.n && (!model->part || all.op[end].key == all.op[first].key); end++)
			has_changed |= is_new(p, &all.op[end]);
		if (has_changed)
			violation = judge_key(p, model->part ? model->part : model,
				(struct lin_history){ all.op + first, end - first });
	}
	return violation;
}
