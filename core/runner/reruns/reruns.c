#include "reruns.h"

#include <stdio.h>
#include <stdlib.h>

#include "docker/docker_pods.h"
#include "fabric/launcher.h"
#include "fabric/server_node.h"
#include "judge/folder/lab_folder.h"
#include "process/bounded_call.h"
#include "process/program_kind.h"
#include "process/writes.h"
#include "trace/store/store_meta.h"
#include "verdict/advice.h"
#include "verdict/code_findings.h"
#include "rebuild.h"
#include "sanitizer_rerun.h"
#include "source_lines.h"

enum { SIM_SEEDS = 5, REAL_TIME_SEEDS = 3, STACKS_SLOWER = 4, SEARCH_SLOWER = 10, SPARE_S = 10 };
enum { STACKS_EVENTS_MAX = 100000 }; /* for a safety violation; a flood or a hang is found by its line */
enum { SANITIZED_SLOWER = 10, SANITIZED_REAL_TIME_S = 5, LATER_DAYS = 3650 };
/* A rerun may go without an event for longer than a node's step may take, and than the failed run's checks took. */
enum { STALL_CPU_S = 15, STALL_REAL_S = 300, STALL_SLOWER = 10 };

/* Each function of a row gets the case. `again` starts as a copy of its run_spec, for a trial that is not stored. */
struct rerun_kind {
	enum rerun_stage stage;
	bool (*applies)(struct rerun_case *);
	void (*change)(const struct rerun_case *, struct run_spec *again); /* or NULL */
	void (*add)(struct rerun_case *, const struct run_spec *again);    /* NULL: the engine repeats the run */
	void (*otherwise)(struct rerun_case *);                            /* if it does not apply; or NULL */
	const char *seeks; /* what is lost if the grader breaks in `add`; NULL: that runs no grader */
};

static bool has_failed(const struct rerun_case *c)
{
	return c->result->verdict == VERDICT_FAIL && c->result->explanation;
}

struct trial {
	const struct run_spec *spec;
	enum verdict verdict;
};

static void make_trial(const void *ctx, size_t, struct job *j)
{
	j->spec = *((const struct trial *)ctx)->spec;
}

static bool trial_ended(void *ctx, size_t, struct job *j)
{
	((struct trial *)ctx)->verdict = j->result.verdict;
	return true;
}

/* As a job, because the spec's guard and launcher belong to the parent process. */
static bool ends_in(const struct run_spec *spec, enum verdict verdict)
{
	struct trial t = { spec, VERDICT_WORLD };
	jobs_run(&(struct job_list){ .n = 1, .ctx = &t, .make = make_trial, .ended = trial_ended }, 1, &(struct err){ "" });
	return t.verdict == verdict;
}

static struct run_spec trial_of(const struct run_spec *spec)
{
	struct run_spec trial = *spec;
	trial.is_trial = true;
	trial.try_first_zero = false;
	trial.store_path = NULL;
	return trial;
}

static bool seed_ends_in(struct run_spec spec, uint64_t seed, enum verdict verdict)
{
	spec.turns = NULL;
	spec.seed = seed;
	return ends_in(&spec, verdict);
}

static void store_advice(const char *run_file, const struct result *r)
{
	struct buf explanation = BUF_EMPTY;
	json_print(&explanation, r->explanation);
	const struct store_pair pairs[] = { { STORE_EXPLANATION, buf_as_slice(&explanation) },
		{ STORE_HINT, slice_of(r->hint ? r->hint : "") } };
	if (run_file)
		(void)store_amend(run_file, pairs, ARRAY_LEN(pairs), STORE_SAME_EVIDENCE, &(struct err){ "" });
	buf_done(&explanation);
}

/* A change gives another run, which may pass by luck. So it must decide the verdict with several seeds. */
static void advise_if_decisive(struct rerun_case *c, const struct run_spec *changed, const char *text)
{
	uint64_t seeds = changed->fabric == &fabric_sim ? SIM_SEEDS : REAL_TIME_SEEDS;
	for (uint64_t i = 0; i < seeds; i++)
		if ((i > 0 && !seed_ends_in(trial_of(c->spec), changed->seed + i, VERDICT_FAIL)) ||
			!seed_ends_in(*changed, changed->seed + i, VERDICT_PASS))
			return;
	advice_offer(c->result->explanation, &c->result->hint, (struct advice){ .basis = ADVICE_FIRST, .text = text });
	store_advice(c->spec->store_path, c->result);
}

/* --- without placeholder files (writes.h) --- */

/* One pass without them is not enough to blame them for a failure. The count outlives the run, so a node that does
 * notice them has to show it only once. */
static bool pass_may_be_luck(const struct rerun_case *c)
{
	static int passes;
	if (writes_has_placeholders() || c->spec->is_trial)
		return false;
	passes = c->result->verdict == VERDICT_PASS ? passes + 1 : 0;
	return passes > 0 && passes < PASSES_TO_DISMISS;
}

static bool placeholders_may_matter(struct rerun_case *c)
{
	c->is_doubted = c->result->verdict == VERDICT_FAIL && writes_placeholders_are_suspect() && !c->spec->watch &&
		failures_are_rerun();
	return c->is_doubted || pass_may_be_luck(c);
}

static void forbid_placeholders(const struct rerun_case *, struct run_spec *)
{
	writes_allow_placeholders(false);
}

/* --- with cold starts, which the launcher then chooses (launcher.h) --- */

static bool fast_start_may_matter(struct rerun_case *c)
{
	enum launch_outcome outcome = c->result->verdict == VERDICT_PASS ? LAUNCH_PASSED : LAUNCH_FAILED;
	if (c->is_doubted || c->result->verdict == VERDICT_WORLD)
		outcome = LAUNCH_NO_VERDICT;
	return launcher_end_run(c->spec->launcher, outcome);
}

/* --- with n0 as the first node --- */

static bool may_expect_n0(struct rerun_case *c)
{
	return has_failed(c) && !c->spec->is_trial && c->result->may_expect_n0;
}

static void start_at_n0(const struct rerun_case *, struct run_spec *again)
{
	again->first = 0;
}

static void advise_first_zero(struct rerun_case *c, const struct run_spec *again)
{
	advise_if_decisive(c, again, "this run passes when the first node is n0. If your node expects "
		"those names, add --first 0");
}

/* --- with a later date. The protocol fixes the date on sim, so a program's "recently" may be in its future --- */

static bool reads_system_clock(struct rerun_case *c)
{
	const struct run_spec *s = c->spec;
	bool has_virtual_clock = s->fabric == &fabric_sim && s->manner && *s->manner == MANNER_OWN_TIME;
	return has_failed(c) && has_virtual_clock && !s->is_trial && !s->test->storms && !s->schedule &&
		!c->result->timed_out && !is_server_node(s->argv) && failures_are_rerun();
}

static void start_years_later(const struct rerun_case *, struct run_spec *again)
{
	again->wall_ahead_ns = LATER_DAYS * INT64_C(24) * 3600 * NS_PER_S;
}

static void advise_earlier_epoch(struct rerun_case *c, const struct run_spec *again)
{
	advise_if_decisive(c, again, "the simulated clock starts on 2026-01-01, and this run passes with a later date. If "
		"your node counts from an epoch, choose an earlier one, or add --fabric proc");
}

/* --- with call stacks (source_lines.h) --- */

/* Every node starts cold, and every message costs a stack, so this rerun is slower than the run. */
static bool can_collect_stacks(struct rerun_case *c)
{
	const struct result *r = c->result;
	return has_failed(c) && c->run_file && c->spec->fabric->deterministic && c->spec->lab->kind == LAB_LINES &&
		!is_server_node(c->spec->argv) && failures_are_rerun() &&
		(r->kind != FINDING_SAFETY || r->events_n <= STACKS_EVENTS_MAX);
}

static void allow_time_for_stacks(const struct rerun_case *c, struct run_spec *again)
{
	again->real_limit_ns = STACKS_SLOWER * c->result->real_ns + SPARE_S * NS_PER_S;
}

static void add_source_lines(struct rerun_case *c, const struct run_spec *again)
{
	source_lines_add(again, true, c->result, c->run_file);
}

static void add_logged_crash(struct rerun_case *c)
{
	if (has_failed(c) && c->run_file && c->result->kind != FINDING_SAFETY)
		source_lines_add(c->spec, false, c->result, c->run_file);
}

/* --- with sanitizers (sanitizer_rerun.h), and the build's warnings --- */

/* In real time, the rerun takes as long as the run. Only a crash is worth a long wait. */
static bool can_sanitize(struct rerun_case *c)
{
	const struct result *r = c->result;
	bool is_quick = c->spec->fabric->deterministic ||
		(!r->timed_out && (result_is_crash(r) || r->real_ns <= SANITIZED_REAL_TIME_S * NS_PER_S));
	if (!has_failed(c) || !is_quick || !failures_are_rerun() || c->spec->fabric->in_containers)
		return false;
	enum program_kind kind = program_kind_of(c->spec->argv[0], c->spec->cwd);
	return kind == BINARY_C || kind == BINARY_C_WITH_UBSAN;
}

/* The rerun's own process would forget a failed build, and each test would repeat it. */
static void prepare_sanitizers(const struct rerun_case *c, struct run_spec *again)
{
	free(sanitized_program(again));
	again->real_limit_ns = SANITIZED_SLOWER * c->result->real_ns + SPARE_S * NS_PER_S;
}

static void add_logged_memory_errors(struct rerun_case *c)
{
	if (has_failed(c) && program_kind_of(c->spec->argv[0], c->spec->cwd) >= BINARY_C_WITH_UBSAN)
		sanitizer_read_run(c->spec, c->result, c->run_file);
}

static void add_memory_errors(struct rerun_case *c, const struct run_spec *again)
{
	if (!sanitizer_rerun(again, c->result, c->run_file))
		add_logged_memory_errors(c);
}

static bool may_have_warnings(struct rerun_case *c)
{
	return has_failed(c);
}

static void add_build_warnings(struct rerun_case *c, const struct run_spec *again)
{
	struct code_finding first;
	build_warnings_add(again, c->result->explanation);
	if (code_findings_at(c->result->explanation, 0, &first))
		store_advice(c->run_file, c->result);
}

/* --- with fewer faults (needed_faults.h) --- */

static bool can_search_faults(struct rerun_case *c)
{
	return has_failed(c) && needed_faults_can_search(c->spec, c->result);
}

static void allow_time_for_search(const struct rerun_case *c, struct run_spec *again)
{
	again->real_limit_ns = SEARCH_SLOWER * c->result->real_ns + 2 * NS_PER_S * SPARE_S;
}

static void add_needed_faults(struct rerun_case *c, const struct run_spec *again)
{
	c->faults = needed_faults_find(again, c->result, c->run_file, &c->difference);
}

/* --- without crashes (needed_faults.h) --- */

/* Advice from an earlier rerun would be lost. */
static bool shows_crash(struct rerun_case *c)
{
	return can_search_faults(c) && failures_are_rerun() && !c->spec->schedule &&
		json_is_true(json_get(c->result->explanation, "shows_crash")) &&
		advice_basis_of(c->result->explanation) != ADVICE_FIRST;
}

static void drop_needless_crashes(struct rerun_case *c, const struct run_spec *again)
{
	needed_faults_drop_crashes(again, c->result, c->run_file);
}

/* --- the table --- */

static const struct rerun_kind kinds[] = {
	{ RERUN_CONFIRM, .applies = placeholders_may_matter, .change = forbid_placeholders },
	{ RERUN_CONFIRM, .applies = fast_start_may_matter },
	{ RERUN_COMPARE, .applies = may_expect_n0, .change = start_at_n0, .add = advise_first_zero,
		.seeks = "the effect of --first 0" },
	{ RERUN_COMPARE, .applies = reads_system_clock, .change = start_years_later, .add = advise_earlier_epoch,
		.seeks = "the effect of the date" },
	{ RERUN_REPORT, .applies = shows_crash, .change = allow_time_for_search, .add = drop_needless_crashes,
		.seeks = "the effect of its crashes" },
	{ RERUN_REPORT, .applies = can_collect_stacks, .change = allow_time_for_stacks, .add = add_source_lines,
		.otherwise = add_logged_crash, .seeks = "source lines" },
	{ RERUN_REPORT, .applies = can_sanitize, .change = prepare_sanitizers, .add = add_memory_errors,
		.otherwise = add_logged_memory_errors, .seeks = "memory errors" },
	{ RERUN_REPORT, .applies = may_have_warnings, .add = add_build_warnings }, /* repeats at most the build */
	{ RERUN_SEARCH, .applies = can_search_faults, .change = allow_time_for_search, .add = add_needed_faults,
		.seeks = "the faults that it needs" },
};

/* --- a process for each rerun --- */

struct addition {
	const struct rerun_kind *kind;
	struct rerun_case *failure;
	const struct run_spec *again;
};

static void add_and_answer(void *ctx, struct buf *answer)
{
	const struct addition *a = ctx;
	struct rerun_case *c = a->failure;
	a->kind->add(c, a->again);
	json_t *doc = result_to_json(c->result);
	if (c->faults)
		json_object_set(doc, "faults", c->faults);
	if (c->difference)
		json_object_set_new(doc, "difference", json_string_nocheck(c->difference));
	json_print(answer, doc);
	json_decref(doc);
}

/* Takes all that a rerun may change. */
static void take_additions(struct rerun_case *c, const json_t *doc)
{
	struct result added, *r = c->result;
	result_from_json(&added, doc);
	result_take_words(r, &added);
	for (int i = r->notices_n; i < added.notices_n; i++)
		result_warn(r, added.notices[i].kind, added.notices[i].node, "%s", added.notices[i].text);
	result_done(&added);
	const char *difference = json_get_string(doc, "difference", NULL);
	c->difference = difference ? xstrdup(difference) : NULL;
	c->faults = json_incref(json_get(doc, "faults"));
}

static void add_in_own_process(struct addition a)
{
	const struct result *r = a.failure->result;
	const struct bounded_call call = { add_and_answer, &a, STALL_CPU_S * NS_PER_S + STALL_SLOWER * r->cpu_ns,
		STALL_REAL_S * NS_PER_S + STALL_SLOWER * r->real_ns, .closes_files = false };
	struct buf answer = BUF_EMPTY;
	struct err e = { "gave no answer" };
	pods_reuse_end(); /* two processes cannot share containers or a grader program; the next run starts them again */
	lab_folder_stop_grader();
	json_t *doc = bounded_call(&call, &answer, &e) == 0 ? json_loadb(answer.s, answer.n, JSON_ALLOW_NUL, NULL) : NULL;
	if (doc)
		take_additions(a.failure, doc);
	else
		fprintf(stderr, "dlab: warning: the rerun of %s/%s that looks for %s broke off: its process %s. This is not "
			"your node's fault, and the verdict stands\n", a.again->lab->id, a.again->test->id, a.kind->seeks, e.text);
	json_decref(doc);
	buf_done(&answer);
}

static void rerun(const struct rerun_kind *kind, struct rerun_case *c)
{
	struct run_spec again = trial_of(c->spec);
	if (kind->change)
		kind->change(c, &again);
	if (kind->seeks)
		add_in_own_process((struct addition){ kind, c, &again });
	else if (kind->add)
		kind->add(c, &again);
}

bool reruns_make(enum rerun_stage stage, struct rerun_case *c)
{
	bool any = false;
	for (const struct rerun_kind *kind = kinds; kind < kinds + ARRAY_LEN(kinds); kind++) {
		if (kind->stage != stage)
			continue;
		bool applies = kind->applies(c);
		if (applies)
			rerun(kind, c);
		else if (kind->otherwise)
			kind->otherwise(c);
		any |= applies;
	}
	return any;
}

bool reruns_confirm(const struct run_spec *spec, struct result *r)
{
	return reruns_make(RERUN_CONFIRM, &(struct rerun_case){ .spec = spec, .result = r });
}
