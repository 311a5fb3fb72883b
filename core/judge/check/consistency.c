/* consistency.c - picks a checker for each level, and uses the verdict of one level to settle others. */
#include "consistency.h"

#include <stdlib.h>

#include "register_scan.h"

enum { RELAXED_BUDGETS = 64 }; /* the work of the relaxed search, in short searches */
/* The search for a sequential order is exponential. The overview of all levels gives it a budget linear in the size. */
enum { OVERVIEW_STATES = 5000, OVERVIEW_STATES_PER_OP = 4, OVERVIEW_BYTES = 48 << 20 };
/* Jepsen replaces a client after each timeout, and the cost of a step grows with the number of clients. */
enum { OVERVIEW_WORK = 1 << 19, OVERVIEW_WORK_PER_OP = 200 };
enum { CLOCK_ENTRIES_PER_WORK = 3 }; /* the causal check has cheaper steps than the search */

const struct consistency consistencies[] = {
	{ "linearizable", "one order of all operations, consistent with real time" },
	{ "sequential", "one order of all operations that keeps each client's order" },
	{ "causal", "no client sees an effect before its cause" },
	{ "session", "read your writes, monotonic reads and monotonic writes" },
	{ "eventual", "once writes stop, all clients read the same value" },
	{ 0 }
};

void consistency_cite(struct arena *a, struct consistency_report *r, size_t index)
{
	r->op = arena_room(a, r->op, r->n, &r->cap, sizeof *r->op);
	r->op[r->n++] = index;
}

struct consistency_report consistency_verdict(struct arena *a, int verdict, const char *says,
	const struct lin_op *first, const struct lin_op *second)
{
	struct consistency_report r = { .verdict = verdict, .says = says };
	if (first)
		consistency_cite(a, &r, first->index);
	if (second)
		consistency_cite(a, &r, second->index);
	return r;
}

struct consistency_report consistency_violation(struct arena *a, const char *anomaly, const char *says,
	const struct lin_op *first, const struct lin_op *second)
{
	struct consistency_report r = consistency_verdict(a, LIN_FAIL, says, first, second);
	r.anomaly = anomaly;
	return r;
}

/* A failure is one of the searches, unless the caller renames it. */
static struct consistency_report report(struct arena *a, const struct consistency_case *c, int verdict,
	const char *says, const size_t *op, size_t n)
{
	struct consistency_report r = { .verdict = verdict, .says = says, .anomaly = "no-valid-order" };
	for (size_t i = 0; i < n; i++)
		consistency_cite(a, &r, c->op[op[i]].index);
	return r;
}

static int by_key(const void *a, const void *b)
{
	const struct lin_op *x = a, *y = b;
	if (x->key != y->key)
		return x->key < y->key ? -1 : 1;
	return (x->call > y->call) - (x->call < y->call);
}

struct consistency_report consistency_by_key(struct arena *a, const struct consistency_case *c,
	struct consistency_report (*check)(struct arena *, const struct consistency_case *, void *ctx), void *ctx)
{
	struct consistency_report worst = { .verdict = LIN_PASS };
	if (!c->keyed || c->n == 0)
		return c->n ? check(a, c, ctx) : worst;
	struct lin_op *op = memcpy(xmalloc(c->n * sizeof *op), c->op, c->n * sizeof *op);
	qsort(op, c->n, sizeof *op, by_key);
	for (size_t from = 0, to = 0; from < c->n && worst.verdict != LIN_FAIL; from = to) {
		while (to < c->n && op[to].key == op[from].key)
			to++;
		struct consistency_case key = { c->model, op + from, to - from, false };
		struct consistency_report r = check(a, &key, ctx);
		if (worst.verdict == LIN_PASS || r.verdict == LIN_FAIL)
			worst = r;
	}
	free(op);
	return worst;
}

static bool has_registers(const struct consistency_case *c)
{
	return c->model == &lin_map || c->model == &lin_cas_register;
}

static uint64_t overview_work(const struct consistency_case *c)
{
	return OVERVIEW_WORK + OVERVIEW_WORK_PER_OP * (uint64_t)c->n;
}

/* --- one order for all --- */

static struct lin_options shortened(struct lin_options o, const struct consistency_case *c)
{
	o.states = OVERVIEW_STATES + OVERVIEW_STATES_PER_OP * (uint64_t)c->n;
	o.bytes = OVERVIEW_BYTES;
	o.work = overview_work(c);
	return o;
}

static bool has_unknown_outcomes(const struct consistency_case *c)
{
	for (const struct lin_op *op = c->op; op < c->op + c->n; op++)
		if (lin_is_maybe(op) && !c->model->pure(op))
			return true;
	return false;
}

/* To refute a history, the exact search must try every subset of the operations with unknown outcomes. Letting them
 * repeat removes the subsets and only adds orders, so a history that fails even then is not linearizable. */
static struct lin_report search_real_time(struct arena *a, const struct consistency_case *c)
{
	struct lin_options exact = { .by_key = c->keyed, .core_max = MINIMIZED_MAX }, relaxed = exact;
	if (!c->model->repeats || !has_unknown_outcomes(c))
		return lin_check(a, c->model, c->op, c->n, &exact);
	struct lin_options brief = shortened(exact, c);
	struct lin_report r = lin_check(a, c->model, c->op, c->n, &brief);
	if (r.verdict != LIN_UNKNOWN)
		return r;
	relaxed.repeat_maybes = true;
	relaxed.work = RELAXED_BUDGETS * brief.work;
	r = lin_check(a, c->model, c->op, c->n, &relaxed);
	return r.verdict == LIN_FAIL ? r : lin_check(a, c->model, c->op, c->n, &exact);
}

/* The operation that no order gets past, after the last update before it and the operations that overlap either. */
static struct consistency_report first_violation(struct arena *a, const struct consistency_case *c,
	const struct lin_op *stuck)
{
	struct consistency_report r = { .verdict = LIN_FAIL, .anomaly = "no-valid-order",
		.says = "no order explains the last operation below, shown after its neighbours:" };
	uint64_t since = 0;
	for (const struct lin_op *op = c->op; op < stuck; op++)
		if (op->key == stuck->key && op->ret < stuck->call && !c->model->pure(op))
			since = op->call;
	for (const struct lin_op *op = c->op; op < c->op + c->n && op->call < stuck->ret; op++)
		if (op != stuck && op->key == stuck->key && op->ret > since && !(lin_is_maybe(op) && c->model->pure(op)))
			consistency_cite(a, &r, op->index);
	consistency_cite(a, &r, stuck->index);
	return r;
}

struct consistency_report consistency_linearizable(struct arena *a, const struct consistency_case *c)
{
	struct consistency_report stale = { .verdict = LIN_PASS };
	if (has_registers(c))
		stale = register_find_stale_read(a, c);
	if (stale.verdict == LIN_FAIL)
		return stale;
	struct arena scratch;
	arena_init(&scratch);
	bool completes = has_registers(c) && c->n > MINIMIZED_MAX && has_unknown_outcomes(c);
	struct consistency_case searched = completes ? register_complete_observed(&scratch, c) : *c;
	struct lin_report r = search_real_time(a, &searched);
	for (size_t i = 0; i < r.core_n; i++)
		if (searched.op[r.core[i]].ret != c->op[r.core[i]].ret)
			r.core_n = 0; /* it lacks the read that shows that this update took effect */
	size_t stuck = r.stuck;
	for (size_t i = 0; i < c->n && r.verdict == LIN_FAIL; i++)
		if (c->op[i].ret == searched.op[r.stuck].ret)
			stuck = i; /* that read, not the update */
	arena_done(&scratch);
	if (r.verdict == LIN_UNKNOWN)
		return report(a, c, LIN_UNKNOWN, "undecided: the search for an order reached its limit", NULL, 0);
	if (r.verdict == LIN_FAIL && !r.core_n)
		return first_violation(a, c, &c->op[stuck]);
	return report(a, c, r.verdict, "no order of these operations explains their results:", r.core, r.core_n);
}

static struct consistency_report sequential(struct arena *a, const struct consistency_case *c, bool overview)
{
	struct lin_options o = { .order = LIN_CLIENTS, .by_key = c->keyed && !c->model->part, .core_max = MINIMIZED_MAX };
	bool brief = overview && c->n > MINIMIZED_MAX;
	if (brief)
		o = shortened(o, c);
	struct lin_report r = lin_check(a, c->model, c->op, c->n, &o);
	if (r.verdict == LIN_UNKNOWN)
		return report(a, c, LIN_UNKNOWN, brief ? "undecided after a short search; -c sequential searches longer" :
			"undecided: the search for an order reached its limit", NULL, 0);
	if (r.verdict == LIN_PASS && r.parts > 1)
		return report(a, c, LIN_UNKNOWN, "undecided: each key passes, but this model is not checked across keys",
			NULL, 0);
	if (r.verdict == LIN_FAIL && !r.core_n)
		return report(a, c, LIN_FAIL, "the longest valid order cannot continue with any client's next operation:",
			r.blocked, r.blocked_n);
	return report(a, c, r.verdict, "no interleaving of the clients explains these results:", r.core, r.core_n);
}

/* --- an order for each client --- */

static const char short_check[] = "undecided after a short check; -c with this level checks every client";

/* The client of the operation that violates linearizability, or -1. */
static int suspect_of(const struct consistency_case *c, const struct consistency_report *linearizable)
{
	for (const struct lin_op *op = c->op; op < c->op + c->n && linearizable->n; op++)
		if (op->index == linearizable->op[linearizable->n - 1])
			return op->client;
	return -1;
}

static struct consistency_report order_for_each(struct arena *a, const struct consistency_case *c,
	enum causal_level level, bool overview, int suspect)
{
	static const char *const says[] = {
		[CAUSAL_STALE] = "each operation precedes the next, yet the last sees an overwritten value:",
		[CAUSAL_INVENTED] = "this operation sees a value that no client wrote:",
		[CAUSAL_EARLY] = "causal cycle: the first operation sees a write that depends on it:",
		[CAUSAL_TWICE] = "undecided: a value occurs twice, so reads cannot be traced to writes:",
		[CAUSAL_LONG] = "undecided: the history has too many operations and clients",
		[CAUSAL_BUDGET] = short_check,
	};
	if (!has_registers(c))
		return report(a, c, LIN_UNKNOWN, "undecided: checked only for the register and kv models", NULL, 0);
	struct arena scratch;
	arena_init(&scratch);
	struct causal_report r = causal_check_briefly(&scratch, level, c->op, c->n,
		overview ? CLOCK_ENTRIES_PER_WORK * overview_work(c) : UINT64_MAX, suspect);
	struct consistency_report result = report(a, c, r.verdict, says[r.why], r.chain, r.n);
	result.anomaly = r.why == CAUSAL_INVENTED ? "unwritten-value" : r.why == CAUSAL_EARLY ? "causal-cycle" : "stale-read";
	arena_done(&scratch);
	return result;
}

/* Sequential, causal and session. The polynomial checks go first, because a failure there saves the search. */
static void middle_levels(struct arena *a, const struct consistency_case *c, int level, struct consistency_report *r)
{
	struct consistency_report *causal = &r[CONSISTENCY_CAUSAL], *session = &r[CONSISTENCY_SESSION];
	bool overview = level == CONSISTENCY_ALL;
	int suspect = suspect_of(c, &r[CONSISTENCY_LINEARIZABLE]);
	*causal = order_for_each(a, c, CAUSAL_MEMORY, overview, suspect);
	*session = causal->verdict == LIN_FAIL ? order_for_each(a, c, CAUSAL_SESSION, overview, suspect) : *causal;
	if (causal->verdict == LIN_FAIL)
		r[CONSISTENCY_SEQUENTIAL] = *causal;
	else if (level <= CONSISTENCY_SEQUENTIAL || causal->verdict == LIN_UNKNOWN)
		r[CONSISTENCY_SEQUENTIAL] = sequential(a, c, overview || level == CONSISTENCY_EVENTUAL);
	if (r[CONSISTENCY_SEQUENTIAL].verdict == LIN_PASS)
		*causal = *session = r[CONSISTENCY_SEQUENTIAL];
}

/* A history that satisfies one level violates no weaker one. */
static void assert_hierarchy(const struct consistency_report *r)
{
	for (int strong = 0; strong < CONSISTENCY_LEVELS; strong++)
		for (int weak = strong + 1; weak < CONSISTENCY_LEVELS; weak++)
			assert(r[strong].verdict != LIN_PASS || r[weak].verdict != LIN_FAIL);
}

void consistency_judge(struct arena *a, const struct consistency_case *given, int level, struct consistency_report *r)
{
	struct consistency_case c = has_registers(given) ? register_drop_unobserved(a, given) : *given;
	struct consistency_report *eventual = &r[CONSISTENCY_EVENTUAL];
	memset(r, 0, CONSISTENCY_LEVELS * sizeof *r);
	if (level == CONSISTENCY_EVENTUAL && convergence_check(a, &c).verdict == LIN_PASS)
		return;
	r[CONSISTENCY_LINEARIZABLE] = consistency_linearizable(a, &c);
	if (r[CONSISTENCY_LINEARIZABLE].verdict == LIN_PASS || level == CONSISTENCY_LINEARIZABLE)
		return;
	middle_levels(a, &c, level, r);
	if (r[CONSISTENCY_LINEARIZABLE].verdict == LIN_UNKNOWN && r[CONSISTENCY_SEQUENTIAL].verdict == LIN_FAIL)
		r[CONSISTENCY_LINEARIZABLE] = r[CONSISTENCY_SEQUENTIAL];
	*eventual = convergence_check(a, &c);
	/* An undecided search might still pass with a larger budget, so it does not allow a failure here either. */
	if (eventual->verdict == LIN_FAIL && (r[CONSISTENCY_SESSION].verdict == LIN_PASS ||
		r[CONSISTENCY_SESSION].says == short_check || r[CONSISTENCY_SEQUENTIAL].verdict != LIN_FAIL)) {
		eventual->verdict = LIN_UNKNOWN;
		eventual->says = "undecided: the replicas had not converged when the history ended:";
	}
	assert_hierarchy(r);
}
