#include "live_registers.h"

#include <stdlib.h>

#include "bounded_call.h"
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

/* An update of unknown outcome has had its one effect if it alone explains a value that was seen before `until`. */
static void drop_spent_updates(struct play *p, struct lin_history *h, int64_t initial, uint64_t until)
{
	struct pair_index values = { .arena = play_arena(p) };
	FOR_HISTORY(op, *h)
		if (lin_is_maybe(op) && op->value != initial)
			pair_number(&values, op->value, 0);
	struct { size_t writers; bool was_seen; } *use = arena_zero(play_arena(p), (values.n + 1) * sizeof *use);
	FOR_HISTORY(op, *h) {
		uint32_t written = pair_find(&values, op->value, 0), seen = pair_find(&values, value_seen(op), 0);
		if (written != PAIR_ABSENT && may_write(op) && op->call < until)
			use[written].writers++;
		if (seen != PAIR_ABSENT && observes(op) && op->ret < until)
			use[seen].was_seen = true;
	}
	size_t n = 0;
	FOR_HISTORY(op, *h) {
		uint32_t value = lin_is_maybe(op) && op->call < until ? pair_find(&values, op->value, 0) : PAIR_ABSENT;
		if (value == PAIR_ABSENT || use[value].writers > 1 || !use[value].was_seen)
			h->op[n++] = *op;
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
