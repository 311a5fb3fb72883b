#include "lab_tests.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/buf_take.h"
#include "base/compare.h"
#include "base/files.h"
#include "base/subprocess.h"
#include "export/export.h"
#include "fabric/machine_delay.h"
#include "fabric/node_start.h"
#include "grade/intake/records.h"
#include "grade/score/toolchain/toolchain.h"
#include "judge/folder/lab_folder.h"
#include "judge/lab/registry.h"
#include "judge/play/scenario_test.h"
#include "judge/play/situation.h"
#include "trace/phase_log.h"
#include "assignments.h"
#include "grade_ledger.h"
#include "rubric.h"

enum {
	START_FAILURES_MAX = 2, /* in a row; one may be the machine's fault */
	FAULT_SEARCHES_MAX = 2, /* per lab; each repeats a failed run up to 40 times */
	TIMEOUT_S = 10,         /* what the fabric allows for one step */
	HUNG_MAX_S = 40,        /* keeps an endless loop under a minute */
	SPIN_MIN_MS = 500, SPIN_MS_PER_EVENT = 5,
	REPORT_MAX = 64 << 20, STATUS_FAILED = 1, STATUS_WORLD = 3
};

struct test_runner {
	const struct lab_job *job;
	struct intake *in;
	char **command;
	int start_failures, fault_searches;
	int64_t hung_ns;
	struct shortage_watch shortage;
	bool any_passed, retried;
	bool may_know_hidden; /* the node has been through a hidden test, and could have kept a record of it */
};

/* --- results --- */

static bool has_result(const struct lab_job *job, const struct test *t)
{
	return gradebook_has(job->book, job->who, job->lab->id, t->id);
}

static bool is_hidden(const struct lab_job *job, const struct test *t)
{
	return assignment_hides(job->grading->rubric, job->lab->id, t->id);
}

/* Whether students may read what the node wrote in this test. */
static bool may_quote(const struct test_runner *r, const struct test *t)
{
	return !is_hidden(r->job, t) && !r->may_know_hidden;
}

static const char *kind_of(const struct lab_job *job, const struct test *t)
{
	return is_hidden(job, t) ? HIDDEN_TEST : "test";
}

static struct grade new_grade(const struct lab_job *job, const struct test *t, const char *verdict)
{
	return (struct grade){ .who = job->who, .lab = job->lab->id, .test = t->id, .of = t->points, .verdict = verdict,
		.rule = "", .seen = "", .next = "", .details = "" };
}

static int flag(const struct lab_job *job, const char *summary, struct err *e)
{
	char *text = xasprintf("%s: %s", job->lab->id, summary);
	int rc = gradebook_put_note(job->book, job->who, job->lab->id, NOTE_ATTENTION, text, e);
	free(text);
	return rc;
}

int lab_tests_skip(const struct lab_job *job, const char *verdict, const char *why, const char *summary, struct err *e)
{
	int rc = flag(job, summary, e);
	for (const struct test *t = job->lab->tests; t->id && rc == 0; t++) {
		struct grade x = new_grade(job, t, verdict);
		x.rule = verdict;
		x.seen = why;
		rc = has_result(job, t) ? 0 : gradebook_put(job->book, &x, e);
	}
	return rc;
}

bool lab_tests_complete(const struct lab_job *job)
{
	for (const struct test *t = job->lab->tests; t->id; t++)
		if (!has_result(job, t))
			return false;
	return true;
}

/* --- one test --- */

static uint64_t seed_of(const struct grading *g, const struct lab *lab, const struct test *t)
{
	uint64_t purpose = 0;
	const char *const names[] = { lab->id, t->id };
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		for (const char *c = names[i]; *c; c++)
			purpose = rng_derive(purpose + i, (unsigned char)*c);
	return rng_derive(g->seed, purpose) >> 12; /* a number that JSON holds exactly */
}

/* A node that runs as a separate user can signal its test for a moment (user_seize). That must not stall the class. */
static int await_exit(pid_t pid, bool resumes, int *status)
{
	for (;;) {
		pid_t changed = waitpid(pid, status, resumes ? WUNTRACED : 0);
		if (changed < 0 && errno == EINTR)
			continue;
		if (changed < 0 || !WIFSTOPPED(*status))
			return changed < 0 ? -1 : 0;
		kill(pid, SIGCONT);
	}
}

int lab_job_spawn(const struct lab_job *job, const char *folder, const char *program, char *const *argv, struct err *e)
{
	int status, log = open(job->log, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
	if (log < 0)
		return STATUS_WORLD;
	pid_t pid = subprocess_start(&(struct subprocess){ .program = program, .argv = (const char *const *)argv,
		.folder = folder, .in = DEV_NULL, .out = log, .err = log, .death_signal = SIGTERM });
	close(log);
	if (pid < 0)
		return pid == SUBPROCESS_NO_EXEC ? STATUS_WORLD : err_errno(e, MACHINE_ERROR "cannot start a test");
	if (await_exit(pid, job->grading->box == BOX_USER, &status) != 0)
		return err_errno(e, MACHINE_ERROR "cannot wait for a test");
	return WIFEXITED(status) ? WEXITSTATUS(status) : err_set(e, MACHINE_ERROR "a test was killed by a signal");
}

static int run_dlab(const struct test_runner *r, const char *const *argv, struct err *e)
{
	return lab_job_spawn(r->job, r->in->root, DLAB_PROGRAM, (char *const *)(uintptr_t)argv, e);
}

static void add_words(struct arena *a, struct file_list *list, const char *const *words)
{
	for (; *words; words++)
		file_list_add(a, list, *words);
}

/* The command as the student would type it. */
static struct file_list test_command(const struct test_runner *r, const struct test *t, int64_t seed,
	const char *scenario)
{
	const struct grading *g = r->job->grading;
	struct arena *a = &r->in->arena;
	const char *const places[][5] = { [BOX_OWN] = { "--box" }, [BOX_USER] = { "--box" },
		[BOX_DOCKER] = { "--fabric", "docker", g->image ? "--image" : NULL, g->image } };
	struct file_list words = { 0 };
	add_words(a, &words, (const char *[]){ "dlab", "test", r->in->lab, "--test", t->id, "--seed",
		arena_printf(a, "%lld", (long long)seed), NULL });
	add_words(a, &words, places[g->box]);
	if (scenario && scenario_of_test(t))
		add_words(a, &words, (const char *[]){ "--scenario", scenario, NULL });
	return words;
}

int grader_error_summary(const char *problem)
{
	return starts_with(problem, GRADER_ERROR) ? (int)strcspn(problem, ":,;") : 0;
}

/* A report has only one. */
static json_t *test_of(const json_t *report)
{
	return record_element(report, "tests", 0);
}

static const json_t *last_run(const json_t *report)
{
	const json_t *runs = json_get(test_of(report), "runs");
	return json_array_get(runs, json_array_size(runs) - 1);
}

/* Sets the error if the lab's own grader program failed. */
static bool grader_failed(const struct test_runner *r, const struct test *t, struct err *e)
{
	json_t *report = json_read_file(r->job->report, REPORT_MAX, IGNORED_ERROR);
	const char *error = strstr(json_text(last_run(report), "error"), GRADER_ERROR);
	if (error) /* students see only the summary, since the rest has paths and may quote a hidden test's history */
		err_set(e, GRADER_ERROR "%s failed in the %stest %s%s", r->in->lab,
			is_hidden(r->job, t) ? "hidden " : "", t->id, error + strcspn(error, ":"));
	json_decref(report);
	return error;
}

/* Runs seeds up to the first failure. Returns the report, which the caller owns; NULL and an error. */
static json_t *run_seeds_once(const struct test_runner *r, const struct test *t, int64_t first, int64_t count,
	const char *const *options, struct err *e)
{
	struct arena *a = &r->in->arena;
	struct file_list words = test_command(r, t, first,
		scenario_grading_path(a, r->job->grading->folder, r->job->lab->id, t->id));
	add_words(a, &words, options);
	add_words(a, &words, (const char *[]){ "--seeds", arena_printf(a, "%lld", (long long)count), "--first-failure",
		"--jobs", "1", "--json", r->job->report, "--", NULL });
	add_words(a, &words, (const char *const *)r->command);
	const char **argv = arena_room(a, words.path, words.n, &words.cap, sizeof *argv);
	argv[words.n] = NULL;
	unlink(r->job->report);
	int status = run_dlab(r, argv, e);
	if (status >= STATUS_FAILED && registry_folder(r->in->lab) && grader_failed(r, t, e))
		return NULL;
	if (status > STATUS_FAILED)
		err_set(e, MACHINE_ERROR "the test %s/%s could not be run; see %s", r->job->lab->id, t->id, r->job->log);
	return status == 0 || status == STATUS_FAILED ? json_read_file(r->job->report, REPORT_MAX, e) : NULL;
}

/* What the node or dlab said about the failure that ended these runs; NULL if all passed. */
static const char *failure_output(const struct test_runner *r, const json_t *report, const struct err *e)
{
	const json_t *last = last_run(report);
	if (!last)
		return report ? "" : e->text;
	if (record_has(last, "verdict", "passed"))
		return NULL;
	return arena_printf(&r->in->arena, "%s\n%s", json_text(last, "seen"),
		json_text(last, "stderr"));
}

/* The same, but a failure stands only if the machine had enough resources. */
static json_t *run_seeds(struct test_runner *r, const struct test *t, int64_t first, int64_t count,
	const char *const *options, struct err *e)
{
	for (;;) {
		shortage_watch_start(&r->shortage);
		json_t *report = run_seeds_once(r, t, first, count, options, e);
		int shortage = shortage_check(&r->shortage, failure_output(r, report, e), t->nodes > 0 ? t->nodes : 1, e);
		if (shortage == 0)
			return report;
		json_decref(report);
		if (shortage != SHORTAGE_RETRY)
			return NULL;
	}
}

/* Takes the document. */
static const char *print_details(const struct test_runner *r, json_t *details)
{
	const char *result = ledger_json_text(&r->in->arena, details);
	json_decref(details);
	return result;
}

/* The file that the command in a report names. Students have a course's visible tests, and never see the command for a
 * hidden one. */
static const char *scenario_to_repeat(const struct test_runner *r, const struct test *t)
{
	if (is_hidden(r->job, t))
		return scenario_grading_path(&r->in->arena, r->job->grading->folder, r->job->lab->id, t->id);
	return rubric_has_course(r->job->grading->rubric) ? NULL :
		arena_printf(&r->in->arena, "%s" SCENARIO_EXTENSION, t->id);
}

/* For the student's own workspace. */
static const char *command_to_repeat(const struct test_runner *r, const struct test *t, const json_t *run)
{
	struct file_list words = test_command(r, t, record_int(run, "seed"), scenario_to_repeat(r, t));
	struct buf text = BUF_EMPTY;
	for (size_t i = 0; i < words.n; i++) {
		buf_str(&text, i ? " " : "");
		command_print_word(&text, words.path[i]);
	}
	return buf_take(&r->in->arena, &text).s;
}

/* The exported page names the grader's working copy and run file, which its reader does not have. */
static void replace_commands(const struct test_runner *r, const struct test *t, const json_t *run, const char *page)
{
	enum { PAGE_MAX = 1 << 30 };
	struct buf html = BUF_EMPTY;
	if (file_read(page, PAGE_MAX, &html, IGNORED_ERROR) == 0) {
		export_html_set_commands(&html, command_to_repeat(r, t, run),
			arena_printf(&r->in->arena, "dlab replay %s/%s", r->in->lab, t->id));
		file_replace(page, buf_as_slice(&html), IGNORED_ERROR);
	}
	buf_done(&html);
}

static void export_replay(const struct test_runner *r, const struct test *t, const json_t *run)
{
	const char *run_file = json_text(run, "file");
	const char *page = arena_printf(&r->in->arena, "%s/%s/%s/%s-%s.html", r->job->grading->folder,
		may_quote(r, t) ? "students" : HIDDEN_FOLDER, r->job->who, r->job->lab->id, t->id);
	unlink(page);
	if (*run_file && folder_make(path_parent(&r->in->arena, page), IGNORED_ERROR) == 0)
		run_dlab(r, (const char *[]){ "dlab", "export", run_file, "--as", "html", "-o", page, NULL }, IGNORED_ERROR);
	replace_commands(r, t, run, page);
	if (may_quote(r, t))
		private_paths_remove_in_file(page, r->job->grading->folder, r->job->who);
}

/* The text is stored, because another release may number the rules differently. Owned; NULL without a rule. */
static json_t *cited_rule(const struct test_runner *r, const json_t *run)
{
	const struct finding_data finding = finding_data_of(json_get(run, "explanation"), NULL);
	const char *number = arena_printf(&r->in->arena, "%d", finding.lesson_rule);
	const char *text = json_text(json_get(r->job->grading->lesson_rules, r->job->lab->id), number);
	if (finding.lesson_rule)
		return json_sprintf("Rule %s of %s%s%s", number, r->in->lab, *text ? ": " : "", text);
	bool of_protocol = finding.property && strcmp(finding.property, PROPERTY_PROTOCOL) == 0;
	return of_protocol ? json_string("The protocol, which `dlab guide protocol` describes") : NULL;
}

/* `cited` is the run whose rule is cited, also if nothing else of it is shown. */
static const char *details_of(const struct test_runner *r, const struct test *t, const json_t *run, const json_t *cited)
{
	static const char *const keys[] = { "source", "expected", "events_that_matter", "stderr", "kind", "faults",
		"variant", "phase", "explanation" };
	struct buf text = BUF_EMPTY;
	json_t *details = json_object(), *notices = json_get(run, "notices");
	for (size_t i = 0; i < ARRAY_LEN(keys); i++)
		json_object_set(details, keys[i], json_get(run, keys[i]));
	json_object_set_new(details, "lesson", cited_rule(r, cited));
	json_object_set_new(details, "command", json_string(command_to_repeat(r, t, run)));
	for (size_t i = 0; i < json_array_size(notices); i++)
		buf_printf(&text, "%s%s", i ? "\n" : "", list_text(notices, i));
	if (is_hidden(r->job, t))
		keys_add(details, "hidden");
	json_object_set_new(details, "warnings", json_string(buf_cstr(&text)));
	buf_done(&text);
	return print_details(r, details);
}

static const char *details_of_pass(const struct test_runner *r, const struct situations *situations, size_t runs,
	json_t *skipped, bool in_real_time)
{
	char *missed = unchecked_text(situations, runs, skipped);
	const char *details = !missed && !in_real_time ? "" : print_details(r, json_pack("{s:s*, s:O*, s:o*}",
		"unreached", missed, "skipped", skipped, "real_time", in_real_time ? json_true() : NULL));
	free(missed);
	return details;
}

/* A node that fails may lack something that it had on the student's machine. That is not a score of 0. */
static int check_blame(const struct lab_job *job, struct intake *in, const json_t *run, struct err *e)
{
	bool started = !record_is(run, "start_failed");
	const char *log = json_text(run, "stderr");
	if (version_check(job->grading, in, nullptr, job->log, log, e) != 0)
		return -1;
	const char *missing = started ? missing_dependency_after_start(in, log) : missing_dependency(in, log);
	if (missing)
		return err_set(e, "the program needs a module or a tool that is not available here (%.400s)", missing);
	if (in->guessed && !started)
		return err_set(e, "dlab had to guess how to run %s, and the node did not start; add a valid dlab.json",
			in->lab);
	return 0;
}

/* Leaves nothing that the node could have written. */
static void withhold_output(const struct test_runner *r, const struct test *t, const json_t *run, struct grade *x)
{
	json_t *rest = json_pack("{s:O*, s:O*}", "kind", json_get(run, "kind"), "seed", json_get(run, "seed"));
	x->seen = "This run is not shown, because it came after the hidden tests. Repeat it to see what happened.";
	x->next = "";
	x->details = details_of(r, t, rest, run);
	json_decref(rest);
}

static int describe_failure(const struct test_runner *r, const struct test *t, const json_t *run, struct grade *x,
	struct err *e)
{
	if (check_blame(r->job, r->in, run, e) != 0) { /* it quotes the node, which could describe a hidden test */
		if (may_quote(r, t))
			return -1;
		return err_set(e, starts_with(e->text, MISSING_TOOL) ? MISSING_TOOL "another runtime in the %s %s" :
			"in the %s %s, the program lacked a module or a tool, or could not be started", kind_of(r->job, t), t->id);
	}
	x->verdict = json_get_string(run, "verdict", "failed");
	x->rule = json_text(run, "rule");
	x->seen = json_text(run, "seen");
	x->next = json_text(run, "hint");
	x->details = details_of(r, t, run, run);
	if (r->may_know_hidden && !is_hidden(r->job, t))
		withhold_output(r, t, run, x);
	export_replay(r, t, run);
	if (record_is(run, "timed_out"))
		return flag(r->job, arena_printf(&r->in->arena, "the %s %s timed out%s%.200s", kind_of(r->job, t), t->id,
			may_quote(r, t) ? ": " : "", may_quote(r, t) ? x->seen : ""), e);
	if (strcmp(x->verdict, "unknown") != 0 || strcmp(x->rule, TEST_CANNOT_RUN) == 0)
		return 0;
	return flag(r->job,
		arena_printf(&r->in->arena, "the %s %s was inconclusive and earned no points", kind_of(r->job, t), t->id), e);
}

/* Virtual time advances past a spinning thread, so such a node never times out. It shows as a failed run that used much
 * CPU time for very few events. Neither measure grows with the machine's load. */
static bool has_spun(const json_t *run)
{
	int64_t usual_ms = SPIN_MIN_MS + SPIN_MS_PER_EVENT * record_int(run, "events");
	return record_int(run, "cpu_ns") > usual_ms * NS_PER_MS && record_int(run, "virtual_ns") >= NS_PER_S;
}

/* A node that only reaches the run's real-time limit is slow, and still gets its other tests. */
static int64_t time_hung(const json_t *run, const char *verdict)
{
	if (strcmp(verdict, "failed") != 0)
		return 0;
	if (record_is(run, "timed_out"))
		return TIMEOUT_S * NS_PER_S;
	return has_spun(run) ? record_int(run, "cpu_ns") : 0;
}

static bool is_unsafe(const json_t *run)
{
	return record_has(run, "kind", "safety");
}

/* Keeps the first safety violation, or else the first failure, with the faults that it depends on. */
static void keep_failure(struct test_runner *r, const json_t *test, json_t *run, json_t **failure)
{
	json_t *faults = *failure ? NULL : json_get(json_get(test, "depends_on"), "text"); /* of its first failure */
	if (*failure && (is_unsafe(*failure) || !is_unsafe(run)))
		return;
	json_decref(*failure);
	*failure = json_incref(run);
	json_object_set(run, "faults", faults);
	r->fault_searches += faults != NULL;
}

static int flag_unconfirmed(const struct test_runner *r, const json_t *run, struct err *e)
{
	if (!start_report_is_unconfirmed(json_get(run, "starts")))
		return 0;
	return flag(r->job, "a run failed, but counts as passed because its repeats in new processes passed; the node may "
		"be nondeterministic", e);
}

/* Counts a report's runs, and keeps one failure. Returns 1 if further seeds would only waste time. */
static int count_runs(struct test_runner *r, const json_t *report, struct grade *x, json_t **failure, struct err *e)
{
	json_t *runs = json_get(test_of(report), "runs"), *run = NULL;
	const char *verdict = "";
	json_t *listed;
	list_foreach(runs, listed) {
		run = listed;
		verdict = json_text(run, "verdict");
		if (flag_unconfirmed(r, run, e) != 0)
			return -1;
		x->seeds++;
		x->seconds += (double)record_int(run, "real_ns") / 1e9;
		if (strcmp(verdict, "passed") == 0)
			x->passed++;
		else
			keep_failure(r, test_of(report), run, failure);
	}
	if (!run)
		return err_set(e, MACHINE_ERROR "a test produced no report; see %s", r->job->log);
	int64_t hung_ns = time_hung(run, verdict);
	bool timed_out = hung_ns || record_is(run, "timed_out");
	r->hung_ns += hung_ns;
	return timed_out || record_is(run, "start_failed");
}

/* A notice explains a change of fabric, and can name the node's files or threads. */
static int flag_notice(const struct test_runner *r, const struct test *t, const json_t *report, struct err *e)
{
	const char *notice = json_text(report, "notice");
	return !*notice ? 0 : flag(r->job, may_quote(r, t) ? notice :
		arena_printf(&r->in->arena, "a %s did not run in virtual time", kind_of(r->job, t)), e);
}

static bool ran_on_sim(const json_t *report)
{
	return record_has(report, "fabric", "sim");
}

/* The last run has no verdict because of a measured delay or suspension, or a timeout with an unknown cause. */
static bool was_machine_slow(const json_t *report)
{
	const json_t *run = last_run(report);
	const char *rule = json_text(run, "rule");
	if (strcmp(rule, RULE_MACHINE_TOO_SLOW) == 0 || strcmp(rule, RULE_INTERRUPTED) == 0)
		return true;
	return record_has(run, "verdict", "unknown") && record_is(run, "timed_out") &&
		strcmp(rule, RULE_NODES_TOO_SLOW) != 0 && !(ran_on_sim(report) && has_spun(run));
}

/* A node that has started before and now times out at startup was probably starved by another submission. */
static bool deserves_retry(const struct test_runner *r, const json_t *report)
{
	const json_t *run = last_run(report);
	bool started_late = record_is(run, "start_failed") && record_is(run, "timed_out");
	return !r->retried && ((r->any_passed && started_late) || was_machine_slow(report));
}

/* An error if the machine or the checker kept the last run from a verdict, and the test counts. */
static int check_machine(const struct test_runner *r, const struct test *t, const json_t *report, struct err *e)
{
	const json_t *run = last_run(report), *rubric = r->job->grading->rubric;
	const char *why = json_text(run, "seen"), *lab = r->job->lab->id;
	if (was_machine_slow(report))
		return err_set(e, MACHINE_ERROR "the machine was too slow for the %s %s/%s (%.200s). Grade again when it is "
			"less busy", kind_of(r->job, t), lab, t->id, may_quote(r, t) ? why : "no verdict");
	struct grade x = new_grade(r->job, t, "unknown");
	x.rule = json_text(run, "rule");
	rubric_apply(rubric, NULL, &x, 1);
	if (!results_are_unreliable(&x, 1, lab, gradebook_build(), json_get(rubric, "regrades")))
		return 0;
	if (strcmp(x.rule, TEST_CANNOT_RUN) != 0)
		return err_set(e, GRADER_ERROR "%s gave no verdict in the %s %s: %s", lab, kind_of(r->job, t), t->id, why);
	return err_set(e, MACHINE_ERROR "the %s %s/%s cannot run here: %s. Grade %s, or give the test 0 points in the "
		"rubric", kind_of(r->job, t), lab, t->id, why,
		r->job->grading->box == BOX_DOCKER ? "without --box docker" : "on another machine");
}

/* Adds a report's situations. As in `dlab test`, only a test on sim gets further seeds to reach them. */
static bool needs_further_seed(struct situations *situations, const json_t *report)
{
	situations_merge_json(situations, json_get(test_of(report), "situations"));
	return !situations_all_reached(situations) && ran_on_sim(report);
}

/* A search earns no points, so with a time limit it may start only in the first quarter. */
static bool may_search_faults(const struct test_runner *r)
{
	int64_t limit_ns = r->job->grading->storm_time_s * NS_PER_S;
	return r->fault_searches < FAULT_SEARCHES_MAX && (!limit_ns || clock_ns() - r->job->started_ns < limit_ns / 4);
}

/* Only a failure that keep_failure would prefer to `kept` is worth the reruns that explain it. */
static const char *const *rerun_options(const struct test_runner *r, const json_t *kept)
{
	static const char *const all[] = { NULL };
	static const char *const no_search[] = { "--no-shrink", NULL };
	static const char *const if_unsafe[] = { "--no-shrink", "--diagnose", "safety", NULL };
	static const char *const none[] = { "--no-shrink", "--diagnose", "never", NULL };
	if (kept)
		return is_unsafe(kept) ? none : if_unsafe;
	return may_search_faults(r) ? all : no_search;
}

static int flag_fewer_storms(const struct test_runner *r, const struct grade *x, int64_t most, struct err *e)
{
	return flag(r->job, arena_printf(&r->in->arena, "%lld of the %lld runs of %s fitted into the time limit, and all "
		"passed; at least %d are required", (long long)x->seeds, (long long)most, x->test, STORMS_MINIMUM), e);
}

static int run_test(struct test_runner *r, const struct test *t, struct err *e)
{
	const struct grading *g = r->job->grading;
	int64_t first = (int64_t)seed_of(g, r->job->lab, t);
	struct run_count runs = run_count_of(g, r->job->lab, t);
	int64_t count = runs.always;
	struct grade x = new_grade(r->job, t, "passed");
	struct situations situations = { .n = 0 };
	int64_t most = count + FURTHER_SEEDS_MAX;
	int64_t start_ns = clock_ns(), deadline_ns = storm_deadline(g, r->job->lab, t, r->job->started_ns);
	json_t *failure = NULL, *skipped = NULL;
	bool in_real_time = false;
	int rc = 0;
	while (x.seeds < count && rc == 0) {
		int64_t batch = !deadline_ns ? count - x.seeds :
			storm_next_batch(count, x.seeds, clock_ns() - start_ns, deadline_ns - clock_ns());
		if (!batch) {
			rc = failure || x.seeds >= runs.most ? 0 : flag_fewer_storms(r, &x, runs.most, e);
			break;
		}
		json_t *report = run_seeds(r, t, first + x.seeds, batch, rerun_options(r, failure), e);
		if (deserves_retry(r, report))
			r->retried = true;
		else if (!report || (!failure && check_machine(r, t, report, e) != 0))
			rc = -1;
		else
			rc = flag_notice(r, t, report, e) == 0 ? count_runs(r, report, &x, &failure, e) : -1;
		skipped_merge(&skipped, json_get(test_of(report), "skipped"));
		if (needs_further_seed(&situations, report) && !failure && x.seeds == count && count < most)
			count++;
		if (runs.most > runs.always && x.seeds >= runs.always)
			count = !failure && ran_on_sim(report) ? runs.most : x.seeds;
		r->any_passed |= x.passed > 0;
		in_real_time |= report && !ran_on_sim(report);
		json_decref(report);
	}
	r->start_failures = !x.passed && record_is(failure, "start_failed") ? r->start_failures + 1 : 0;
	x.points = failure ? 0 : t->points;
	if (!failure && !is_hidden(r->job, t))
		x.details = details_of_pass(r, &situations, (size_t)x.seeds, skipped, in_real_time);
	else if (!failure && in_real_time)
		x.details = "{\"real_time\": true}";
	if (rc >= 0)
		rc = failure ? describe_failure(r, t, failure, &x, e) : 0;
	if (rc == 0)
		rc = gradebook_put(r->job->book, &x, e);
	json_decref(failure);
	json_decref(skipped);
	return rc == 0 ? g->files.write(r->job->book, g->folder, r->job->who, e) : -1;
}

/* --- one lab --- */

/* With a time limit, storms are left for a second pass. */
static int run_tests(struct test_runner *r, bool second_pass, struct err *e)
{
	const struct grading *g = r->job->grading;
	for (const struct test *t = r->job->lab->tests; t->id; t++) {
		if (second_pass != (g->storm_time_s && test_is_storm(t)))
			continue;
		if (r->start_failures >= START_FAILURES_MAX)
			return lab_tests_skip(r->job, "failed",
				"Not run, because the node did not start in the two previous tests.", "the node does not start", e);
		if (r->hung_ns >= HUNG_MAX_S * NS_PER_S)
			return lab_tests_skip(r->job, "failed", "Not run, because the node hung in several earlier tests. Look for "
				"an endless loop or a blocking call.",
				"the node hung repeatedly, so the remaining tests were not run", e);
		if (!has_result(r->job, t) && run_test(r, t, e) != 0)
			return -1;
		r->may_know_hidden |= is_hidden(r->job, t) && (g->box == BOX_USER || g->box == BOX_NONE);
	}
	return 0;
}

int lab_tests_run(const struct lab_job *job, struct intake *in, const struct workspace *w, struct err *e)
{
	char output[BUILD_OUTPUT_MAX];
	int rc = lab_build(job->grading, in, w, job->log, output, e);
	if (rc != 0)
		return rc == BUILD_FAILED ? lab_tests_skip(job, "no build", output, "the build failed", e) : -1;
	struct test_runner r = { .job = job, .in = in, .command = workspace_command(w, in->lab, e),
		.shortage = { .folder = job->grading->folder, .alone = job->grading->alone } };
	rc = r.command && run_tests(&r, false, e) == 0 ? run_tests(&r, true, e) : -1;
	command_free(r.command);
	return rc;
}
