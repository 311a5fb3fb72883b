#include "live_registers.h"

#include <stdlib.h>

#include "bounded_call.h"
#include "compare.h"
#include "live_check.h"
#include "monitor.h"
#include "pair_index.h"

enum {
	REJUDGED = 200, /* so many judged operations of a key stay, so a short history is never cut */
	SEARCH_WORK = 2000000, SEARCH_WORK_PER_OP = 2000
};

#define FOR_HISTORY(each, h) for (struct lin_op *(each) = (h).op; (each) < (h).op + (h).n; (each)++)

bool lin_has_registers(const struct lin_model *model)
{
	return model == &lin_map || model->step == lin_register.step;
}

/* --- operations --- */

static bool is_refused(const struct lin_op *op)
{
	return op->f == LIN_CAS && !lin_is_maybe(op) && !op->result;
}

static bool may_write(const struct lin_op *op)
{
	return op->f != LIN_READ && !is_refused(op);
}

static bool observes(const struct lin_op *op)
{
	return op->f != LIN_WRITE && !lin_is_maybe(op) && !is_refused(op) && op->result != LIN_ANY;
}

static int64_t value_seen(const struct lin_op *op)
{
	return op->f == LIN_CAS ? op->from : op->result;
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

static int by_call_order(const void *a, const void *b)
{
	return compare_uint64(&(*(const struct lin_op *const *)a)->call, &(*(const struct lin_op *const *)b)->call);
}

static int by_return_order(const void *a, const void *b)
{
	return compare_uint64(&(*(const struct lin_op *const *)a)->ret, &(*(const struct lin_op *const *)b)->ret);
}

static const struct lin_op **sorted_ops(struct arena *a, struct lin_history h, int (*order)(const void *, const void *))
{
	const struct lin_op **ops = (const struct lin_op **)arena_alloc(a, (h.n + 1) * sizeof(struct lin_op *));
	for (size_t i = 0; i < h.n; i++)
		ops[i] = &h.op[i];
	qsort((void *)ops, h.n, sizeof(struct lin_op *), order);
	return ops;
}

static struct value_use *use_of(const struct pair_index *values, struct value_use *use, int64_t value)
{
	uint32_t number = pair_find(values, value, 0);
	return &use[number == PAIR_ABSENT ? values->n : number]; /* the last one collects all other values */
}

/* Counts the replies before `until` that saw a value which all its earlier sources had lost to another update. */
static void count_spent(struct arena *a, struct lin_history h, const struct pair_index *values, struct value_use *use,
	uint64_t until)
{
	const struct lin_op **calls = sorted_ops(a, h, by_call_order), **returns = sorted_ops(a, h, by_return_order);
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
		struct value_use *seen = use_of(values, use, value_seen(op));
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
	struct pair_index values = { .arena = play_arena(p) };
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

/* Of the updates that can explain the read, the one that ends last; or NULL. */
static const struct lin_op *latest_source(struct lin_history h, const struct lin_op *read)
{
	const struct lin_op *source = NULL;
	FOR_HISTORY(op, h) {
		if (op->value != value_seen(read) || op == read || op->call > read->ret || !may_write(op))
			continue;
		if (!source || op->ret > source->ret)
			source = op;
	}
	return source;
}

/* An update that lies between the two. A NULL source stands for the initial value. */
static const struct lin_op *overwriter(struct lin_history h, const struct lin_op *source, const struct lin_op *read)
{
	FOR_HISTORY(op, h)
		if (op->ret < read->call && (!source || source->ret < op->call) && may_write(op))
			return op;
	return NULL;
}

/* Needs no search. Returns a reply with an unwritten or overwritten value, after the updates that prove this. */
static struct lin_history find_stale_read(struct play *p, struct lin_history h, int64_t initial)
{
	struct lin_history proof = { arena_alloc(play_arena(p), 3 * sizeof *h.op), 0 };
	FOR_HISTORY(read, h) {
		if (!observes(read) || !is_new(p, read))
			continue;
		const struct lin_op *source = latest_source(h, read), *newer = overwriter(h, source, read);
		if (!newer && (source || value_seen(read) == initial))
			continue;
		if (source)
			proof.op[proof.n++] = as_write(*source);
		if (newer)
			proof.op[proof.n++] = as_write(*newer);
		proof.op[proof.n++] = *read;
		break;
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
			(op->value == value_seen(reply)) != is_refused(reply))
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

/* Unless a compare-and-set depends on it, an update of unknown outcome matters only if a read returns its value. */
static void drop_unseen_updates(struct play *p, struct lin_history *h)
{
	struct pair_index seen = { .arena = play_arena(p) };
	size_t n = 0;
	FOR_HISTORY(op, *h) {
		if (is_refused(op))
			return;
		if (op->f != LIN_WRITE)
			pair_number(&seen, value_seen(op), 0);
	}
	FOR_HISTORY(op, *h)
		if (!lin_is_maybe(op) || pair_find(&seen, op->value, 0) != PAIR_ABSENT)
			h->op[n++] = *op;
	h->n = n;
}

static struct lin_history judge_key(struct play *p, const struct lin_model *model, struct lin_history h)
{
	int64_t initial = model->start.w[0];
	if (live_has_old_data(p))
		skip_old_data(&h);
	skip_judged(p, &h, initial);
	drop_unseen_updates(p, &h);
	int verdict = !h.n || passes_with_few_maybes(p, model, h) ? LIN_PASS : search(p, model, h).verdict;
	if (verdict != LIN_UNKNOWN)
		return (struct lin_history){ h.op, verdict == LIN_FAIL ? h.n : 0 };
	monitor_note_gap(p, "too many requests overlapped to try all their orders, so those were only checked for stale "
		"reads");
	return find_stale_read(p, h, initial);
}

static int by_key_and_index(const void *a, const void *b)
{
	const struct lin_op *x = a, *y = b;
	if (x->key != y->key)
		return x->key < y->key ? -1 : 1;
	return (x->index > y->index) - (x->index < y->index);
}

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
