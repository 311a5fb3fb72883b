#include "order_cause.h"

#include <assert.h>
#include <stdlib.h>

#include "base/compare.h"
#include "ddmin.h"

enum { REJECTED_TRIED = 20, READ_SETS_TRIED = 200 };

/* --- the first contradiction ---
 *
 * An operation without a reply may take effect at any later time, so each one doubles the work of refuting a history.
 * But every prefix of a linearizable history is linearizable. So short prefixes are tried first, and the first that
 * fails is also the shortest proof. This does not hold for sequential consistency. */

/* Room for a variant of a history. The searches below try many variants, so each reuses its room or frees it. */
static struct lin_op *room_for(struct arena *a, const struct lin_history *h)
{
	return arena_alloc(a, (h->n + 1) * sizeof *h->op);
}

/* The operations invoked up to a position. One that completes later may take effect, or not yet. */
static struct lin_history prefix_until(struct lin_op *room, const struct order_search *o,
	const struct lin_history *all, uint64_t place)
{
	struct lin_history h = { room, 0 };
	for (size_t i = 0; i < all->n; i++) {
		const struct lin_op *op = &all->op[i];
		if (op->call > place || (op->ret > place && o->model->pure(op)))
			continue;
		h.op[h.n] = *op;
		h.op[h.n++].ret = op->ret > place ? LIN_MAYBE : op->ret;
	}
	return h;
}

static bool is_limited(const struct order_search *o)
{
	return o->budget != ORDER_UNLIMITED;
}

/* enum lin_verdict */
static int search(struct order_search *o, const struct lin_history *h)
{
	if (o->budget == 0)
		return LIN_UNKNOWN;
	struct lin_report r = lin_check(o->arena, o->model, h->op, h->n,
		&(struct lin_options){ .order = (int)o->order, .states = ORDER_STATES, .verdict_only = true,
			.work = is_limited(o) ? o->budget : 0 });
	if (is_limited(o))
		o->budget -= r.verdict != LIN_UNKNOWN && r.states + h->n < o->budget ? r.states + h->n : o->budget;
	return r.verdict;
}

/* Sorted; returns how many. */
static size_t reply_positions(struct arena *a, const struct lin_history *h, uint64_t **end)
{
	size_t n = 0;
	*end = arena_alloc(a, (h->n + 1) * sizeof **end);
	for (size_t i = 0; i < h->n; i++)
		if (!lin_is_maybe(&h->op[i]))
			(*end)[n++] = h->op[i].ret;
	qsort(*end, n, sizeof **end, compare_uint64);
	return n;
}

/* The shortest prefix for which no order is found, or else the whole history. */
static struct lin_history find_contradiction(struct order_search *o, struct arena *a,
	const struct lin_history *all)
{
	struct lin_op *room = room_for(a, all);
	uint64_t *end;
	size_t n = o->order == LIN_REAL_TIME ? reply_positions(a, all, &end) : 0, good = 0, bad = 0;
	while (good < n && bad - good != 1) {
		size_t next = bad ? (good + bad) / 2 : good + good / 4 + 8;
		next = next < n ? next : n;
		struct lin_history h = prefix_until(room, o, all, end[next - 1]);
		*(search(o, &h) == LIN_PASS ? &good : &bad) = next;
	}
	return bad ? prefix_until(room, o, all, end[bad - 1]) : *all;
}

static const struct lin_op *last_completed(const struct lin_history *h)
{
	const struct lin_op *last = h->op;
	for (const struct lin_op *op = h->op; op < h->op + h->n; op++)
		if (!lin_is_maybe(op) && (lin_is_maybe(last) || op->ret > last->ret))
			last = op;
	return last;
}

/* If keys are independent, the operations on the last reply's key suffice. */
static struct lin_history of_one_key(struct order_search *o, const struct lin_history *h)
{
	struct lin_history one = { arena_alloc(o->arena, (h->n + 1) * sizeof *one.op), 0 };
	const struct lin_op *last = last_completed(h);
	for (const struct lin_op *op = h->op; op < h->op + h->n; op++)
		if (op->key == last->key)
			one.op[one.n++] = *op;
	return o->model->part && search(o, &one) == LIN_FAIL ? one : *h;
}

int order_find_violation(struct order_search *o, struct lin_history *h)
{
	*h = find_contradiction(o, o->arena, h);
	int verdict = search(o, h);
	if (verdict == LIN_FAIL)
		*h = of_one_key(o, h);
	return verdict;
}

/* --- a stale read --- */

/* False if the reply does not show one value of a register. */
static bool shows_value(const struct lin_op *op, int64_t *value)
{
	*value = op->f == LIN_CAS ? op->from : op->result;
	return !lin_is_maybe(op) && (op->f == LIN_READ ? op->result != LIN_ANY : op->f == LIN_CAS && op->result);
}

static const struct lin_op *first_to_see(const struct lin_history *h, int64_t key, int64_t value)
{
	const struct lin_op *first = NULL;
	int64_t seen;
	for (const struct lin_op *op = h->op; op < h->op + h->n; op++)
		if (op->key == key && shows_value(op, &seen) && seen == value && (!first || op->ret < first->ret))
			first = op;
	return first;
}

/* Of the updates that may have written the reply's value, the one that ends last; or NULL. */
static const struct lin_op *last_writer(const struct lin_model *m, const struct lin_history *h,
	const struct lin_op *reply, int64_t value, size_t *writers)
{
	const struct lin_op *last = NULL;
	for (const struct lin_op *op = h->op; op < h->op + h->n; op++) {
		if (op->key != reply->key || op->value != value || op->call > reply->ret || op->index == reply->index ||
			m->pure(op))
			continue;
		last = last && last->ret > op->ret ? last : op;
		++*writers;
	}
	return last;
}

/* An update of unknown outcome has taken effect once a reply shows a value that only it can have written. */
struct order_cause order_find_stale(const struct lin_model *m, const struct lin_history *h, const struct lin_op *reply)
{
	const struct order_cause unexplained = { .last = *reply };
	int64_t value;
	size_t writers = 0;
	if ((m != &lin_map && m->step != lin_register.step) || !shows_value(reply, &value))
		return unexplained;
	bool is_initial = value == (m->part ? m->part : m)->start.w[0];
	const struct lin_op *old = last_writer(m, h, reply, value, &writers);
	const struct lin_op *newer = order_find_context(m, h, reply).newer;
	if (old && lin_is_maybe(old) && writers == 1 && !is_initial)
		old = first_to_see(h, reply->key, value);
	if (!newer || (old ? old->ret > newer->call : !is_initial))
		return unexplained;
	return (struct order_cause){ ORDER_STALE, *newer, old ? *old : *newer, .is_initial = !old, .last = *reply };
}

/* --- any cause --- */

/* The last rejected update that explains all replies if it took effect; NULL if there is none. */
static const struct lin_op *find_rejected(struct order_search *o, const struct lin_history *h,
	const struct lin_op *last, const struct lin_history *rejected)
{
	struct lin_history more = { room_for(o->arena, h), h->n + 1 };
	memcpy(more.op, h->op, h->n * sizeof *more.op);
	for (size_t i = rejected->n, tried = 0; i-- > 0 && tried < REJECTED_TRIED;) {
		const struct lin_op *op = &rejected->op[i];
		if (op->call > last->ret || o->model->pure(op) || (o->model->part && op->key != last->key))
			continue;
		more.op[h->n] = *op;
		if (search(o, &more) == LIN_PASS)
			return op;
		tried++;
	}
	return NULL;
}

static struct lin_history without(struct lin_op *room, const struct lin_history *h, const struct lin_op *a,
	const struct lin_op *b)
{
	struct lin_history less = { room, 0 };
	for (const struct lin_op *op = h->op; op < h->op + h->n; op++)
		if (op != a && op != b)
			less.op[less.n++] = *op;
	return less;
}

/* Whether two replies contradict the updates when all other reads are ignored. `left_out` and the replies may be NULL.
 * A verdict that quotes only these replies is incomplete otherwise. */
static bool contradict(struct order_search *o, const struct lin_history *h, const struct lin_op *left_out,
	const struct lin_op *a, const struct lin_op *b)
{
	struct lin_history less = { xcalloc(h->n + 1, sizeof *less.op), 0 };
	for (const struct lin_op *op = h->op; op < h->op + h->n; op++)
		if (op != left_out && (!o->model->pure(op) || (a && op->index == a->index) || (b && op->index == b->index)))
			less.op[less.n++] = *op;
	int verdict = search(o, &less);
	free(less.op);
	return verdict == LIN_FAIL;
}

/* Harmless if the report has it already. */
static void find_core(struct order_search *o, const struct lin_history *h, struct lin_report *r)
{
	if (!r->model)
		*r = lin_check(o->arena, o->model, h->op, h->n,
			&(struct lin_options){ .order = (int)o->order, .states = ORDER_STATES, .core_max = SIZE_MAX });
}

/* The acknowledged updates that might explain the failure by being lost or late. A history's core contradicts itself
 * whatever the other operations did, so only its members can. Finding it pays off for a long history. */
static const bool *find_suspects(struct order_search *o, const struct lin_history *h,
	const struct lin_op *last, struct lin_report *r)
{
	bool *suspect = arena_zero(o->arena, h->n + 1);
	if (h->n > ORDER_LONG_HISTORY)
		find_core(o, h, r);
	for (size_t k = 0; k < (r->core_n ? r->core_n : h->n); k++) {
		size_t i = r->core_n ? r->core[k] : k;
		suspect[i] = &h->op[i] != last && !o->model->pure(&h->op[i]) && !lin_is_maybe(&h->op[i]);
	}
	return suspect;
}

/* The last acknowledged update without which an order fits all other operations; NULL if there is none. */
static const struct lin_op *find_lost(struct order_search *o, const struct lin_history *h,
	const bool *suspect)
{
	struct lin_op *room = room_for(o->arena, h);
	for (size_t i = h->n; i-- > 0 && o->budget;) {
		if (!suspect[i])
			continue;
		struct lin_history less = without(room, h, &h->op[i], NULL);
		if (search(o, &less) == LIN_PASS)
			return &h->op[i];
	}
	return NULL;
}

/* Finds the first reply that reflects an operation of unknown outcome, if the last reply does not. */
static bool first_to_show(struct order_search *o, const struct lin_history *h, const struct lin_op *pending,
	const struct lin_op *last, struct lin_op *first)
{
	struct arena scratch;
	arena_init(&scratch);
	struct lin_history less = without(room_for(&scratch, h), h, pending, last);
	bool is_shown = search(o, &less) == LIN_FAIL;
	if (is_shown) {
		struct lin_history shortest = find_contradiction(o, &scratch, &less);
		*first = *last_completed(&shortest);
	}
	arena_done(&scratch);
	if (!is_shown)
		return false;
	bool last_shows = contradict(o, h, pending, last, NULL) && !contradict(o, h, pending, NULL, NULL);
	return !last_shows && contradict(o, h, NULL, first, last);
}

/* Whether an acknowledged update explains the replies if it may take effect late, as it seems to in a stale read. */
static bool fits_late_update(struct order_search *o, const struct lin_history *h,
	const bool *suspect)
{
	struct lin_history trial = without(room_for(o->arena, h), h, NULL, NULL);
	for (size_t i = 0; i < h->n; i++) {
		const struct lin_op *one = &h->op[i];
		if (!suspect[i])
			continue;
		trial.op[i].ret = LIN_MAYBE;
		if (search(o, &trial) == LIN_PASS)
			return true;
		trial.op[i].ret = one->ret;
	}
	return false;
}

struct order_cause order_find_cause(struct order_search *o, const struct lin_history *h,
	const struct lin_history *rejected)
{
	assert(h->op && h->n > 0);
	const struct lin_op *last = last_completed(h);
	struct order_cause c = { .last = *last };
	const bool *suspect = find_suspects(o, h, last, &c.report);
	const struct lin_op *update = find_lost(o, h, suspect);
	struct order_cause stale = o->order == LIN_REAL_TIME ? order_find_stale(o->model, h, last) : c;
	stale.is_lost = update && contradict(o, h, NULL, last, NULL);
	if (stale.is_lost && stale.kind == ORDER_STALE)
		return stale;
	if (stale.is_lost)
		return (struct order_cause){ ORDER_LOST, *update, .is_lost = true, .last = *last };
	for (update = h->op; update < h->op + h->n && o->budget; update++)
		if (lin_is_maybe(update) && first_to_show(o, h, update, last, &c.first) && o->budget)
			return (struct order_cause){ ORDER_VANISHED, *update, c.first, .last = *last };
	update = find_rejected(o, h, last, rejected);
	if (update && !fits_late_update(o, h, suspect) && o->budget)
		return (struct order_cause){ ORDER_REJECTED, *update, .last = *last };
	return stale.kind == ORDER_STALE ? stale : c;
}

/* --- its story --- */

size_t order_story(const struct order_cause *c, const struct lin_op *ops[ORDER_STORY_MAX])
{
	size_t n = 0;
	if (c->kind == ORDER_STALE && !c->is_initial)
		ops[n++] = &c->first;
	if (c->kind != ORDER_UNEXPLAINED)
		ops[n++] = &c->update;
	if (c->kind == ORDER_VANISHED)
		ops[n++] = &c->first;
	ops[n++] = &c->last;
	return n;
}

const char *order_tell(struct arena *a, enum order_cause_kind kind, const char *const *ops, size_t n)
{
	if (kind == ORDER_STALE && n == ORDER_STORY_MAX)
		return arena_printf(a, "%s; then %s; then the old value came back: %s", ops[0], ops[1], ops[2]);
	if (kind == ORDER_STALE)
		return arena_printf(a, "%s; then the initial value came back: %s", ops[0], ops[1]);
	if (kind == ORDER_VANISHED)
		return arena_printf(a, "%s; then one reply reflects it (%s), but a later one does not (%s)", ops[0], ops[1],
			ops[2]);
	return arena_printf(a, "%s; then %s. The replies are consistent only if the %s effect", ops[0], ops[1],
		kind == ORDER_LOST ? "first of these operations never took" : "rejected operation took");
}

/* --- the fewest reads that contradict the updates --- */

struct read_search {
	struct order_search *o;
	const struct lin_history *h;
	const struct lin_op *last;
	struct lin_history trial;
	size_t tried;
};

static bool is_optional(const struct read_search *s, const struct lin_op *op)
{
	return op != s->last && s->o->model->pure(op);
}

/* A candidate's items are indices into the history, in order. */
static int64_t try_reads(void *ctx, const struct candidate *c, size_t n)
{
	struct read_search *s = ctx;
	for (size_t i = 0; i < n; i++) {
		if (s->tried++ == READ_SETS_TRIED)
			return -1;
		s->trial.n = 0;
		for (size_t k = 0, next = 0; k < s->h->n; k++) {
			bool is_chosen = next < c[i].n && c[i].items[next] == k;
			next += is_chosen;
			if (is_chosen || !is_optional(s, &s->h->op[k]))
				s->trial.op[s->trial.n++] = s->h->op[k];
		}
		if (search(s->o, &s->trial) == LIN_FAIL)
			return (int64_t)i;
	}
	return (int64_t)n;
}

/* Replaces the core by the last reply and the reads that it needs to contradict the updates, if they are few enough. */
static bool reduce_to_reads(struct order_search *o, const struct lin_history *h, size_t most, struct lin_report *r)
{
	struct read_search s = { o, h, last_completed(h), { room_for(o->arena, h), 0 }, 0 };
	uint32_t *reads = arena_alloc(o->arena, (h->n + 1) * sizeof *reads);
	size_t n = 0;
	for (size_t i = 0; i < h->n; i++)
		if (is_optional(&s, &h->op[i]))
			reads[n++] = (uint32_t)i;
	ddmin(reads, &n, try_reads, &s);
	if (n == 0 || n >= most)
		return false;
	r->core = arena_alloc(o->arena, (n + 1) * sizeof *r->core);
	for (r->core_n = 0; r->core_n < n; r->core_n++)
		r->core[r->core_n] = reads[r->core_n];
	r->core[r->core_n++] = (size_t)(s.last - h->op);
	return true;
}

bool order_find_core(struct order_search *o, const struct lin_history *h, size_t most, struct lin_report *r)
{
	find_core(o, h, r);
	return r->core_n > most && reduce_to_reads(o, h, most, r);
}

/* --- the updates behind a reply --- */

/* In other models, a result is not the value of one update. */
static const struct lin_op *find_source(const struct lin_model *m, const struct lin_history *h,
	const struct lin_op *reply)
{
	const struct lin_op *source = NULL, *stray = NULL;
	bool has_values = m == &lin_register || m == &lin_cas_register || m == &lin_map || m == &lin_queue;
	bool has_value = reply->f == LIN_READ || reply->f == LIN_DEQUEUE || (reply->f == LIN_CAS && reply->result);
	int64_t value = reply->f == LIN_CAS ? reply->from : reply->result;
	if (!has_values || !has_value || lin_is_maybe(reply) || value == LIN_NIL)
		return NULL;
	for (const struct lin_op *op = h->op; op < h->op + h->n; op++) {
		if (op->index == reply->index || op->value != value || op->f == LIN_DEQUEUE || m->pure(op))
			continue;
		if (op->key == reply->key && op->call < reply->ret)
			source = op;
		else if (op->call < reply->ret || !stray)
			stray = op;
	}
	return source ? source : stray;
}

struct order_context order_find_context(const struct lin_model *m, const struct lin_history *h,
	const struct lin_op *reply)
{
	struct order_context c = { find_source(m, h, reply), NULL };
	for (const struct lin_op *op = h->op; op < h->op + h->n; op++)
		if (op->key == reply->key && op->ret < reply->call && !m->pure(op) && (!c.newer || op->call > c.newer->call))
			c.newer = op;
	if (c.newer && c.source && (c.newer == c.source || c.newer->ret < c.source->call))
		c.newer = NULL;
	return c;
}
