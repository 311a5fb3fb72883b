#include "search.h"

#include <stdlib.h>

#include "base/array.h"
#include "base/compare.h"
#include "base/sort_order.h"
#include "course/course_view.h"
#include "runner/reruns/shrink.h"
#include "trace/loops.h"

enum { STORM_SEEDS = 8, TURN_COST = 2000, HANG_COST = 10000, OTHER_FAILURES_MAX = 2, SPARE_EVENTS = 10000 };
/* A change needs RANK_MIN to be tried at all, and loses its turns when it has sunk to RANK_LAST. */
enum { RANK_MIN = 35, RANK_LAST = 15, RANK_ONLY_AFTER_FAULTS = 45, RANK_PER_TURN = 25, RANK_PER_NEIGHBOUR = 6 };

enum effect { EFFECT_NONE, EFFECT_BEFORE_FAULTS, EFFECT_AFTER_FAULT };

/* A run that the unchanged node passes. */
struct baseline {
	const struct test *test;
	uint64_t seed;
	int64_t cost;
	uint64_t events_limit; /* ends a flood of messages; 0 until the run is known */
	size_t number;
	bool has_fault, has_restart;
	uint8_t *effect; /* enum effect, by change */
};

/* How far a change has got. It has one turn after another, while its rank is the highest. */
struct progress_of_change {
	size_t next_run;
	int turns, other_failures;
	bool is_over;
};

struct finder {
	struct question_search *s;
	struct line_changes all;
	struct progress_of_change *state;
	struct baseline *run; /* the cheapest first */
	size_t runs, runs_cap;
	bool has_probes;      /* otherwise, any change may have an effect in any run */
	uint64_t failure_hash[QUIZ_QUESTIONS];
};

/* What is kept of a run. */
struct observation {
	struct finder *finder;
	struct job job;
	struct baseline *baseline; /* to fill in; or NULL */
	bool follows_fault;        /* the failure does */
	struct attack_steps steps;
};

/* Even a test without faults ends with a heal. */
static bool is_fault(const struct trace *trace, const struct event *e)
{
	struct fault faults[2];
	if (event_faults(trace_lanes(trace), e, faults) > 0)
		return !fault_has(faults->kind, FAULT_REPAIR);
	return e->kind == EVENT_KILL || e->kind == EVENT_PAUSE || event_is_lie(e) ||
		(e->kind == EVENT_DROP && e->why != DROP_END) || event_is_duplicate(e) ||
		event_names_byzantine_nodes(e);
}

static bool is_stopped(const struct question_search *s)
{
	return s->has_failed || (s->request->stop && *s->request->stop);
}

static bool may_go_on(struct question_search *s)
{
	int64_t percent = 100 * s->spent / s->budget;
	if (s->request->progress && !is_stopped(s))
		s->request->progress(s->request->ctx, s->quiz, percent < 99 ? (unsigned)percent : 99);
	return !is_stopped(s);
}

bool search_run(struct question_search *s, struct node_copy *copy, struct job *j)
{
	j->result.verdict = VERDICT_UNKNOWN;
	if (!may_go_on(s))
		return false;
	node_copy_rest(copy == &s->real ? &s->changed : &s->real);
	j->spec.is_trial = !j->store_path;
	s->has_failed = node_copy_run(copy, j, s->err) != 0;
	const struct result *r = &j->result;
	const struct syntax *syntax = s->files.file->syntax;
	s->spent += r->timed_out ? HANG_COST :
		j->spec.test->nodes * syntax->start_ms + (int64_t)r->events_n * syntax->event_us / 1000;
	return !is_stopped(s);
}

/* False if the code does not build. */
static bool build(struct question_search *s, struct node_copy *copy)
{
	int rc = may_go_on(s) ? node_copy_build(copy, s->err) : 1;
	s->has_failed |= rc < 0;
	s->spent += s->files.file->syntax->build_ms;
	return rc == 0;
}

static void write_file(struct question_search *s, const struct source_file *f, struct slice text)
{
	s->has_failed = s->has_failed || node_copy_write(&s->changed, f->path, text, s->err) != 0;
}

static void observe(void *ctx, const struct trace *trace, const struct history *history)
{
	struct observation *o = ctx;
	struct question_search *s = o->finder->s;
	struct baseline *b = o->baseline;
	int starts = 0;
	FOR_TRACE(e, trace, 1) {
		int64_t number;
		starts += e->kind == EVENT_START;
		o->follows_fault |= is_fault(trace, e) && (b || e->t_ns <= o->job.result.t_ns);
		size_t mark = strlen(PROBE_MARK);
		if (b && e->kind == EVENT_LOG && slice_starts_with(e->text, PROBE_MARK) &&
			slice_int((struct slice){ e->text.s + mark, e->text.n - mark }, &number) &&
			(uint64_t)number < o->finder->all.n && !b->effect[number])
			b->effect[number] = o->follows_fault ? EFFECT_AFTER_FAULT : EFFECT_BEFORE_FAULTS;
	}
	s->spent += (starts - o->job.spec.test->nodes) * s->files.file->syntax->start_ms;
	if (b) {
		b->has_fault = o->follows_fault;
		b->has_restart = starts > trace_lanes(trace)->nodes;
	} else if (o->job.store_path) {
		o->steps = attack_steps_of_run(&s->quiz->arena, trace, history, &o->job.result);
	}
}

/* The result lasts until the observation's next run, or result_done. */
static enum verdict run(struct observation *o, struct node_copy *copy, const struct baseline *b)
{
	result_done(&o->job.result);
	o->follows_fault = false;
	o->job.spec.lab = course_whole_lab(o->finder->s->request->lab);
	o->job.spec.test = b->test;
	o->job.spec.seed = b->seed;
	o->job.spec.events_limit = b->events_limit;
	o->job.keep = observe;
	o->job.keep_ctx = o;
	return search_run(o->finder->s, copy, &o->job) ? o->job.result.verdict : VERDICT_WORLD;
}

static enum verdict verdict_of(struct finder *f, struct node_copy *copy, const struct baseline *b)
{
	struct observation o = { .finder = f };
	enum verdict verdict = run(&o, copy, b);
	result_done(&o.job.result);
	return verdict;
}

/* --- the unchanged node, with probes --- */

static void add_baseline(struct finder *f, const struct test *test, uint64_t seed)
{
	struct question_search *s = f->s;
	struct baseline b = { .test = test, .seed = seed, .number = f->runs, .cost = -s->spent,
		.effect = arena_zero(&s->quiz->arena, f->all.n + 1) };
	struct observation o = { .finder = f, .baseline = &b };
	enum verdict verdict = run(&o, f->has_probes ? &s->changed : &s->real, &b);
	if (verdict == VERDICT_FAIL && f->has_probes) { /* perhaps because of them */
		verdict = run(&o, &s->real, &b);
		f->has_probes = verdict == VERDICT_FAIL;
	}
	if (!f->has_probes)
		memset(b.effect, EFFECT_BEFORE_FAULTS, f->all.n);
	b.cost += s->spent;
	b.events_limit = 3 * o.job.result.events_n + SPARE_EVENTS;
	result_done(&o.job.result);
	if (verdict == VERDICT_FAIL && !s->request->skips_failed_tests)
		s->quiz->failed_test = test->id;
	if (verdict == VERDICT_PASS)
		ARENA_APPEND(&s->quiz->arena, f->run, f->runs, f->runs_cap, b);
}

DEFINE_ORDER(compare_costs, struct baseline, .cost, .number)

static void run_baselines(struct finder *f)
{
	struct question_search *s = f->s;
	const struct source_file *first = s->files.file, *end = first + s->files.n;
	for (const struct source_file *file = first; file < end; file++) {
		struct buf text = BUF_EMPTY;
		line_changes_add_probes(&text, &f->all, file);
		write_file(s, file, buf_as_slice(&text));
		buf_done(&text);
	}
	f->has_probes = build(s, &s->changed);
	for (uint64_t seed = 1; seed <= STORM_SEEDS; seed++)
		for (const struct test *t = s->request->lab->tests; t->id && !s->quiz->failed_test; t++)
			if (seed == 1 || (seed <= t->storms && s->spent < s->budget / 4))
				add_baseline(f, t, seed);
	for (const struct source_file *file = first; file < end; file++)
		write_file(s, file, slice_of(file->text));
	if (f->runs)
		qsort(f->run, f->runs, sizeof *f->run, compare_costs);
}

static bool may_catch(const struct finder *f, const struct baseline *b, size_t change)
{
	return b->has_fault && b->effect[change] && (b->has_restart || !f->all.change[change].is_storage);
}

/* A change that matters only after a fault cannot be a plain bug. */
static void rank_by_effects(struct finder *f, size_t change)
{
	size_t before = 0, after = 0;
	f->state[change].is_over = true;
	for (const struct baseline *b = f->run; b < f->run + f->runs; b++) {
		f->state[change].is_over &= !may_catch(f, b, change);
		before += b->effect[change] == EFFECT_BEFORE_FAULTS;
		after += b->effect[change] == EFFECT_AFTER_FAULT;
	}
	if (after)
		f->all.change[change].rank += (int)(RANK_ONLY_AFTER_FAULTS * after / (after + before));
	f->state[change].is_over |= f->all.change[change].rank < RANK_MIN;
}

/* --- from a failure to a question --- */

/* The cheapest test without faults in which the change has an effect finds most plain bugs. */
static bool passes_first_test(struct finder *f, size_t change)
{
	for (const struct baseline *b = f->run; b < f->run + f->runs; b++)
		if (!b->has_fault && b->effect[change])
			return verdict_of(f, &f->s->changed, b) == VERDICT_PASS;
	return true;
}

/* It does not trust the probes, because a condition may have side effects. */
static bool passes_without_faults(struct finder *f)
{
	for (const struct baseline *b = f->run; b < f->run + f->runs; b++)
		if (!b->has_fault && verdict_of(f, &f->s->changed, b) != VERDICT_PASS)
			return false;
	return true;
}

static bool breaks_safety(const struct result *r)
{
	return r->verdict == VERDICT_FAIL && r->kind == FINDING_SAFETY;
}

static bool needs_its_faults(struct finder *f, const struct baseline *b)
{
	struct observation o = { .finder = f };
	shrink_skip(&(struct shrink){ .faults_only = true }, &(uint32_t){ 0 }, 0, &o.job.spec.skip);
	run(&o, &f->s->changed, b);
	bool is_needed = !breaks_safety(&o.job.result) || o.follows_fault;
	skip_done(&o.job.spec.skip);
	result_done(&o.job.result);
	return is_needed;
}

static struct question question_of(struct arena *a, const struct line_change *c, const struct baseline *b)
{
	const struct source_file *file = c->file;
	int end = source_block_end(file, c->function);
	size_t from = file->start[c->function], to = file->start[end > c->line ? end : c->line + 1];
	return (struct question){ .file = file->path, .line = c->line + 1, .after = c->shown, .compiled = c->compiled,
		.before = arena_copy(a, source_text_line(file, c->line)).s, .function_line = c->function + 1,
		.function = arena_printf(a, "%.*s\n", (int)(to - from) - (file->text[to - 1] == '\n'), file->text + from),
		.test = b->test->id, .seed = b->seed,
		.hint = arena_printf(a, "the test %s catches it: %s.", b->test->id, b->test->title ? b->test->title : "") };
}

static bool is_repeat(struct finder *f, uint64_t failure_hash)
{
	for (size_t i = 0; i < f->s->quiz->n; i++)
		if (f->failure_hash[i] == failure_hash || short_answer_repeats(f->s, &f->s->quiz->question[i]))
			return true;
	return false;
}

/* The row that a run of a randomized fault test has drawn. */
static const struct test *row_of(const struct test *test, const struct result *r)
{
	for (const struct test *row = test->swarm.variants; row && row->id; row++)
		if (strcmp(row->id, json_text(json_get(r->phase_log, "variant"), "id")) == 0)
			return row;
	return test;
}

static bool add_question(struct finder *f, size_t change, const struct baseline *b, const struct result *failure)
{
	struct question_search *s = f->s;
	struct arena *a = &s->quiz->arena;
	uint64_t hash = hash_bytes((uint64_t)failure->t_ns, failure->seen, failure->seen ? strlen(failure->seen) : 0);
	if (is_repeat(f, hash) || !passes_without_faults(f))
		return false;
	struct question q = question_of(a, &f->all.change[change], b);
	char *run_file = quiz_run_file(s->quiz, s->request, s->quiz->n);
	struct observation o = { .finder = f, .job.store_path = run_file };
	q.run_file = run_file;
	run(&o, &s->changed, b);
	question_take_verdict(a, &q, &o.job.result);
	enum answer_outcome answer = !breaks_safety(&o.job.result) ? ANSWER_NEEDS_NO_FAULT :
		short_answer_find(s, &q, row_of(b->test, &o.job.result), &o.steps);
	bool is_question = (answer == ANSWER_FOUND || (answer == ANSWER_NONE && needs_its_faults(f, b))) &&
		verdict_of(f, &s->real, b) == VERDICT_PASS;
	result_done(&o.job.result);
	if (is_question) {
		f->failure_hash[s->quiz->n] = hash;
		s->quiz->question[s->quiz->n++] = q;
	}
	return is_question;
}

/* --- the changes --- */

/* Returns whether the change has become a question. */
static bool run_with_faults(struct finder *f, size_t change)
{
	struct progress_of_change *state = &f->state[change];
	struct observation o = { .finder = f };
	bool is_question = false;
	int64_t end = f->s->spent + TURN_COST * state->turns;
	for (; !state->is_over && state->next_run < f->runs && f->s->spent < end; state->next_run++) {
		const struct baseline *b = &f->run[state->next_run];
		if (!may_catch(f, b, change) || run(&o, &f->s->changed, b) == VERDICT_PASS)
			continue;
		const struct result *r = &o.job.result;
		is_question = breaks_safety(r) && o.follows_fault && add_question(f, change, b, r);
		state->is_over = breaks_safety(r) || !o.follows_fault || r->kind == FINDING_NODE || r->timed_out ||
			++state->other_failures == OTHER_FAILURES_MAX;
	}
	state->is_over |= state->next_run == f->runs;
	result_done(&o.job.result);
	return is_question;
}

/* The search spreads over the functions. There is at most one question about a line, and one about storage. */
static void take_turn(struct finder *f, size_t change)
{
	struct question_search *s = f->s;
	struct line_change *c = &f->all.change[change];
	bool is_first = f->state[change].turns++ == 0;
	s->quiz->tried += is_first;
	s->has_failed = node_copy_write_line(&s->changed, c->file->path, c->file->text, c->line + 1, c->compiled, s->err);
	f->state[change].is_over = !build(s, &s->changed) || (is_first && !passes_first_test(f, change));
	bool is_question = run_with_faults(f, change);
	write_file(s, c->file, slice_of(c->file->text));
	c->rank -= RANK_PER_TURN;
	for (size_t i = 0; i < f->all.n; i++) {
		struct line_change *other = &f->all.change[i];
		bool is_same_line = other->file == c->file && other->line == c->line;
		if (other->file == c->file && other->function == c->function)
			other->rank -= is_question ? RANK_PER_TURN : RANK_PER_NEIGHBOUR;
		f->state[i].is_over |= is_question && (is_same_line || (c->is_storage && other->is_storage));
	}
}

/* The number of changes if none is left. */
static size_t best_change(const struct finder *f)
{
	size_t best = f->all.n;
	for (size_t i = 0; i < f->all.n; i++)
		if (!f->state[i].is_over && f->all.change[i].rank > (best < f->all.n ? f->all.change[best].rank : RANK_LAST))
			best = i;
	return best;
}

void search_questions(struct question_search *s)
{
	struct quiz *quiz = s->quiz;
	struct finder f = { .s = s, .all = line_changes_find(&quiz->arena, &s->files) };
	f.state = arena_zero(&quiz->arena, (f.all.n + 1) * sizeof *f.state);
	quiz->changes = f.all.n;
	int built = node_copy_of_question(&s->real, s->request, NULL, s->err);
	s->has_failed = built != 0;
	quiz->fails_to_build = built > 0;
	run_baselines(&f);
	s->spent = s->spent < s->budget / 2 ? s->spent : s->budget / 2; /* long tests must leave room for some changes */
	for (size_t i = 0; i < f.all.n; i++)
		rank_by_effects(&f, i);
	while (!quiz->failed_test && quiz->n < QUIZ_QUESTIONS && s->spent < s->budget && !is_stopped(s) &&
		best_change(&f) < f.all.n)
		take_turn(&f, best_change(&f));
}
