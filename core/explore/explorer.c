#include "base/array.h"
#include "judge/lab/phase.h"
#include "explorer.h"

#include <stdlib.h>

enum {
	BATCH_RUNS = 512, BATCH_FIRSTS = 32,        /* each batch starts its workers again */
	FIRST_SWEEP_SECONDS = 16, SWEEP_GROWTH = 4,
	SINGLES_PER_STORM = 8, PAIRS_PER_STORM = 2, /* a storm costs as much as two or three schedules */
};

struct single_fault {
	const char *workload; /* borrowed from the explorer's workloads, as is the entry */
	const json_t *entry;  /* of a report's "next" */
};

struct planned_run {
	const char *schedule;          /* in the batch's arena; NULL: a storm */
	const json_t *entry;           /* borrowed; where its last fault was listed; or NULL */
	struct explore_position after; /* of the search, once this run has passed */
	json_t *report;                /* owned; only in a batch that lists */
};

struct batch {
	struct explorer *explorer;
	bool lists;                 /* its runs only list the faults that can follow, and do not count */
	struct explore_position at; /* after the runs planned so far */
	struct arena arena;
	struct planned_run *run;
	size_t n, cap;
};

static const char *entry_fault(const json_t *entry)
{
	return json_string_value(json_array_get(entry, 0));
}

static const json_t *next_faults(const json_t *report)
{
	return json_get(report, "next");
}

size_t explored_workload_faults(const struct explored_workload *w)
{
	return json_array_size(next_faults(w->report));
}

/* --- jobs --- */

void explorer_make_job(const struct explorer *x, const char *schedule, struct job *j)
{
	struct fault_schedule parsed;
	struct err ignored;
	(void)fault_schedule_parse(&parsed, x->spec.lab, schedule, &ignored);
	j->spec = x->spec;
	j->spec.test = parsed.workload.test;
	j->spec.schedule = schedule;
	j->store_path = xasprintf("%s/%s.%s.sim.%llu.explore-%08x%s.db", x->runs, x->spec.lab->id, j->spec.test->id,
		(unsigned long long)x->spec.seed, (unsigned)hash_bytes(0, schedule, strlen(schedule)),
		skip_is_empty(&x->spec.skip) ? "" : ".skip");
}

/* The lab's randomized fault tests take turns, each with the seeds after those of `dlab test`. */
static void make_storm(const struct explorer *x, uint64_t number, struct job *j)
{
	uint64_t tests = 0;
	for (const struct test *t = x->spec.lab->tests; t->id; t++)
		tests += t->storms > 0;
	assert(tests > 0);
	const struct test *t = x->spec.lab->tests;
	for (uint64_t before = number % tests; !t->storms || before > 0; t++)
		before -= t->storms > 0;
	j->spec = x->spec;
	j->spec.test = t;
	j->spec.seed = t->storms + 1 + number / tests;
	j->store_path = xasprintf("%s/%s.%s.sim.%llu.db", x->runs, x->spec.lab->id, t->id,
		(unsigned long long)j->spec.seed);
}

static void make_job(const void *ctx, size_t i, struct job *j)
{
	const struct batch *b = ctx;
	if (b->run[i].schedule)
		explorer_make_job(b->explorer, b->run[i].schedule, j);
	else
		make_storm(b->explorer, (uint64_t)b->run[i].after.storms - 1, j);
	j->spec.lists_faults = b->lists;
	j->spec.store_failed_only = true;
}

static bool repeats_its_origin(const struct planned_run *r, const json_t *report)
{
	return !json_get(report, "missed") && json_equal(json_get(report, "prefix"), json_array_get(r->entry, 1));
}

static void keep_failure(struct explorer *x, struct job *j)
{
	x->failed_schedule = j->spec.schedule ? xstrdup(j->spec.schedule) : NULL;
	j->spec.schedule = x->failed_schedule;
	j->spec.lists_faults = false;
	x->failed = job_take(j);
	x->is_stopped = true;
}

static bool job_ended(void *ctx, size_t i, struct job *j)
{
	struct batch *b = ctx;
	struct explorer *x = b->explorer;
	struct planned_run *r = &b->run[i];
	if (r->entry && j->result.exploration && !repeats_its_origin(r, j->result.exploration))
		x->state.is_nondeterministic = true;
	if (j->result.verdict != VERDICT_PASS) {
		keep_failure(x, j);
		return false;
	}
	if (b->lists)
		r->report = json_incref(j->result.exploration);
	else
		x->state.at = r->after;
	x->is_stopped = !x->progress(x->ctx, !b->lists);
	return !x->is_stopped;
}

/* --- batches --- */

static void batch_init(struct batch *b, struct explorer *x, bool lists)
{
	*b = (struct batch){ .explorer = x, .lists = lists, .at = x->state.at };
	arena_init(&b->arena);
}

static void batch_done(struct batch *b)
{
	for (size_t i = 0; i < b->n; i++)
		json_decref(b->run[i].report);
	arena_done(&b->arena);
}

/* `before` is the schedule that listed the entry. Without an entry it is the whole schedule, or NULL for a storm. */
static void plan(struct batch *b, const char *before, const json_t *entry)
{
	ARENA_APPEND(&b->arena, b->run, b->n, b->cap, (struct planned_run){ .entry = entry, .after = b->at,
		.schedule = before ? arena_printf(&b->arena, "%s%s%s", before, entry ? "," : "",
			entry ? entry_fault(entry) : "") :
			NULL });
}

static void plan_storm(struct batch *b)
{
	b->at.storms++;
	plan(b, NULL, NULL);
}

static void plan_storm_if_due(struct batch *b)
{
	if (b->explorer->has_storms && b->at.storms < b->at.singles / SINGLES_PER_STORM + b->at.pairs / PAIRS_PER_STORM)
		plan_storm(b);
}

static int batch_run(struct batch *b, struct err *e)
{
	struct explorer *x = b->explorer;
	const struct job_list list = { .n = b->n, .ctx = b, .make = make_job, .ended = job_ended };
	int rc = b->n ? jobs_run(&list, x->workers, e) : 0;
	if (rc == 0 && !x->is_stopped)
		x->state.at = b->at;
	return rc;
}

/* --- depth 0 --- */

static bool are_same_phases(const struct test_phase *a, const struct test_phase *b)
{
	if (!a || !b)
		return a == b;
	while (a->id && b->id && a->play == b->play)
		a++, b++;
	return !a->id && !b->id;
}

/* Rows with equal runs may still differ under faults, as two failure detectors do. */
static bool are_same_rows(const struct test *a, const struct test *b)
{
	return a->part == b->part && a->play == b->play && a->check == b->check && a->disk == b->disk &&
		are_same_phases(a->phases, b->phases) &&
		a->treason.ways == b->treason.ways && a->swarm.without == b->swarm.without &&
		a->swarm.longest_ms == b->swarm.longest_ms && slice_eq(slice_of(a->config), slice_of(b->config));
}

/* A lab repeats a variant to give it more storms. */
static bool is_new_workload(const struct explorer *x, const struct test *row, const json_t *report)
{
	for (const struct explored_workload *w = x->workload; w < x->workload + x->workloads; w++)
		if (are_same_rows(w->workload.row, row) && json_equal(w->report, report))
			return false;
	return true;
}

static uint64_t take_workloads(struct explorer *x, const struct batch *b)
{
	struct schedule_workload w;
	uint64_t behavior = 0;
	x->workload = xcalloc(b->n, sizeof *x->workload);
	for (size_t i = 0; 2 * i < b->n; i++) {
		json_t *report = b->run[2 * i].report;
		x->state.is_nondeterministic |= !json_equal(report, b->run[2 * i + 1].report);
		behavior = rng_derive(behavior, (uint64_t)json_get_int(report, "whole", 0));
		schedule_workload_at(x->spec.lab, i, &w);
		if (json_array_size(next_faults(report)) == 0 || !is_new_workload(x, w.row, report))
			continue;
		x->workload[x->workloads++] = (struct explored_workload){ w, json_incref(report) };
		x->singles += (int64_t)json_array_size(next_faults(report));
	}
	return behavior;
}

static void order_singles(struct explorer *x)
{
	x->single = xcalloc((size_t)x->singles + 1, sizeof *x->single);
	for (size_t n = 0, place = 0; n < (size_t)x->singles; place++)
		for (const struct explored_workload *w = x->workload; w < x->workload + x->workloads; w++)
			if (place < explored_workload_faults(w))
				x->single[n++] = (struct single_fault){ w->workload.name,
					json_array_get(next_faults(w->report), place) };
}

int explorer_prepare(struct explorer *x, uint64_t *behavior, struct err *e)
{
	struct schedule_workload w;
	struct batch b;
	batch_init(&b, x, true);
	for (size_t i = 0; schedule_workload_at(x->spec.lab, i / 2, &w); i++)
		plan(&b, w.name, NULL);
	int rc = batch_run(&b, e);
	x->is_prepared = rc == 0 && !x->is_stopped;
	if (x->is_prepared) {
		*behavior = take_workloads(x, &b);
		order_singles(x);
	}
	batch_done(&b);
	return rc;
}

/* --- depth 1 --- */

static void plan_singles(struct batch *b)
{
	while (b->n < BATCH_RUNS && b->at.singles < b->explorer->singles) {
		const struct single_fault *s = &b->explorer->single[b->at.singles++];
		plan(b, s->workload, s->entry);
		plan_storm_if_due(b);
	}
}

/* --- depth 2 --- */

/* The index of the first second fault that a sweep tries. */
static int64_t sweep_begin(int64_t sweep)
{
	int64_t begin = 0;
	for (int64_t i = 0; i < sweep && begin < INT32_MAX; i++)
		begin = begin * SWEEP_GROWTH + FIRST_SWEEP_SECONDS;
	return begin;
}

static void advance_first(struct explore_position *at, int64_t firsts, int64_t seconds)
{
	if (at->sweep == 0) {
		at->pairs_counted += seconds;
		at->most_seconds = seconds > at->most_seconds ? seconds : at->most_seconds;
	}
	if (++at->first >= firsts) {
		at->first = 0;
		at->sweep++;
	}
	at->second = sweep_begin(at->sweep);
}

static void plan_pairs(struct batch *b, const struct planned_run *first)
{
	const json_t *next = next_faults(first->report);
	int64_t seconds = (int64_t)json_array_size(next), end = sweep_begin(b->at.sweep + 1);
	while (b->at.second < end && b->at.second < seconds) {
		b->at.pairs++;
		plan(b, first->schedule, json_array_get(next, (size_t)b->at.second++));
		plan_storm_if_due(b);
	}
	advance_first(&b->at, b->explorer->singles, seconds);
}

static int run_pairs(struct batch *b, struct err *e)
{
	struct explorer *x = b->explorer;
	struct batch firsts;
	batch_init(&firsts, x, true);
	for (int64_t i = b->at.first; i < x->singles && firsts.n < BATCH_FIRSTS; i++)
		plan(&firsts, x->single[i].workload, x->single[i].entry);
	int rc = batch_run(&firsts, e);
	if (rc == 0 && !x->is_stopped) {
		for (size_t i = 0; i < firsts.n; i++)
			plan_pairs(b, &firsts.run[i]);
		if (firsts.n == 0) /* a nondeterministic node has fewer first faults than when the search was saved */
			advance_first(&b->at, x->singles, 0);
		rc = batch_run(b, e);
	}
	batch_done(&firsts);
	return rc;
}

/* --- the search --- */

bool explorer_has_exhausted(const struct explorer *x, int depth)
{
	const struct explore_position *at = &x->state.at;
	bool has_pairs = x->singles > 0 && (at->sweep == 0 || sweep_begin(at->sweep) < at->most_seconds);
	return x->is_prepared && (depth < 1 || at->singles >= x->singles) && (depth < 2 || !has_pairs);
}

int explorer_complete_depth(const struct explorer *x)
{
	int depth = -1;
	while (x->workloads && !x->state.is_nondeterministic && depth < EXPLORE_DEPTH_MAX &&
		explorer_has_exhausted(x, depth + 1))
		depth++;
	return depth;
}

int64_t explorer_pairs(const struct explorer *x)
{
	return x->state.at.sweep > 0 || x->singles == 0 ? x->state.at.pairs_counted : -1;
}

static bool is_finished(const struct explorer *x)
{
	return (x->depth || !x->has_storms) && explorer_has_exhausted(x, x->depth ? x->depth : EXPLORE_DEPTH_MAX);
}

static int run_next_batch(struct batch *b, struct err *e)
{
	if (!explorer_has_exhausted(b->explorer, 1))
		plan_singles(b);
	else if (!explorer_has_exhausted(b->explorer, 2))
		return run_pairs(b, e);
	else
		while (b->n < BATCH_RUNS)
			plan_storm(b);
	return batch_run(b, e);
}

int explorer_search(struct explorer *x, struct err *e)
{
	int rc = 0;
	while (rc == 0 && !x->is_stopped && !is_finished(x)) {
		struct batch b;
		batch_init(&b, x, false);
		rc = run_next_batch(&b, e);
		x->is_stopped |= rc == 0 && b.n == 0 && !x->is_stopped && !x->progress(x->ctx, true);
		batch_done(&b);
	}
	return rc;
}

void explorer_done(struct explorer *x)
{
	for (size_t i = 0; i < x->workloads; i++)
		json_decref(x->workload[i].report);
	free(x->workload);
	free(x->single);
	job_free(x->failed);
	free(x->failed_schedule);
}
