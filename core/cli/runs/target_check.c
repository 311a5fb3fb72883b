#include "target_check.h"

#include <fcntl.h>
#include <math.h>
#include <poll.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/text.h"
#include "base/workspace.h"
#include "bench/target_faults.h"
#include "cli/command/cmd.h"
#include "course/workspace_course.h"
#include "judge/play/live/live_workloads.h"
#include "learner/study/test_process.h"
#include "process/status_line.h"
#include "report/report.h"
#include "runner/node_fingerprint.h"

enum { POLL_MS = 50 };

static int target_rate(const struct target_check *c)
{
	return live_setup_of(c->bench->plan->lab)->bench.target.requests_per_second;
}

/* Rounded as in the table; -1 if the run has no figures. */
static double measured_rate(const struct target_check *c)
{
	return rint(bench_figure(c->bench->points, "requests_per_second"));
}

static uint64_t fingerprint_now(const struct target_check *c)
{
	const struct bench_node *node = c->bench->points->node;
	return node_fingerprint_of_used_files(node->argv, node->cwd);
}

void target_check_init(struct target_check *c, const struct bench *b)
{
	*c = (struct target_check){ .bench = b };
	c->fingerprint = fingerprint_now(c);
}

void target_check_done(struct target_check *c)
{
	free(c->failed_test);
	target_faults_done(&c->failed_run);
}

/* --- faults under load --- */

static int run_faults(struct target_check *c, const struct style *style, int jobs, struct err *e)
{
	size_t runs = target_faults_count(c->bench->plan->lab);
	if (!runs)
		return 0;
	if (style) {
		printf("\nThat is fast enough. Now it must survive %zu runs with faults under that load.\n", runs);
		fflush(stdout);
	}
	if (target_faults_run(c->bench, jobs, &c->failed_run, e) != 0)
		return -1;
	const struct job *failed = c->failed_run.job;
	return failed && failed->result.verdict == VERDICT_WORLD ? err_set(e, "%s", failed->err.text) : 0;
}

/* --- the tests --- */

/* With the command after "--", `dlab test` builds nothing and records no progress. The caller frees only the array. */
static const char **test_words(const struct target_check *c, const char *jobs)
{
	const char *lab = c->bench->plan->lab->id;
	const char *const options[] = { lab, "--first-failure", "--brief", "--no-shrink", "--jobs", jobs, "--" };
	char *const *argv = c->bench->points->node->argv;
	size_t n = 0;
	while (argv[n])
		n++;
	const char **words = xcalloc(ARRAY_LEN(options) + n + 1, sizeof *words);
	memcpy(words, options, sizeof options);
	memcpy(words + ARRAY_LEN(options), argv, n * sizeof *argv);
	return words;
}

static int start_in_folder(struct test_process *tests, const char *const *words, const char *folder, struct err *e)
{
	int here = open(".", O_PATH | O_CLOEXEC);
	if (here < 0)
		return err_errno(e, "cannot find the current folder");
	int rc = chdir(folder) == 0 ? 0 : err_errno(e, "cannot enter %s", folder);
	if (rc == 0)
		rc = test_process_start(tests, words, TEST_ALL, e);
	if (fchdir(here) != 0 && rc == 0)
		rc = err_errno(e, "cannot return to the current folder");
	close(here);
	return rc;
}

static int start_tests(const struct target_check *c, struct test_process *tests, int jobs, struct err *e)
{
	char *workers = xasprintf("%d", jobs);
	const char **words = test_words(c, workers);
	setenv(NO_COURSE_VARIABLE, "1", 1); /* a course may leave out the tests with crashes */
	int rc = start_in_folder(tests, words, c->bench->points->node->cwd, e);
	free(words);
	free(workers);
	return rc;
}

static void show_event(const struct style *s, const struct test_event *event)
{
	if (event->kind == TEST_EVENT_RUNNING && event->runs > 1)
		status_line_activity("%s, %zu of %zu seeds", event->test, event->done, event->runs);
	else if (event->kind == TEST_EVENT_RUNNING)
		status_line_activity("%s", event->test);
	if (event->kind != TEST_EVENT_PASSED)
		return;
	report_clear_line(stdout, s);
	printf("  %s%s%s %s", s->green, s->pass, s->off, event->test);
	if (event->runs > 1)
		printf(", %zu seeds", event->runs);
	printf("\n");
	fflush(stdout);
	status_line_show("testing", "Interrupted.");
}

static void follow_tests(struct target_check *c, struct test_process *tests, const struct style *style)
{
	while (tests->pid) {
		if (!test_process_poll(tests))
			poll(NULL, 0, POLL_MS);
		for (struct test_event event; test_process_event(tests, &event);) {
			bool has_failed = event.kind == TEST_EVENT_FAILED || event.kind == TEST_EVENT_NO_VERDICT;
			if (has_failed && !c->failed_test)
				c->failed_test = xstrdup(event.test);
			if (style)
				show_event(style, &event);
		}
	}
}

static void follow_tests_on_screen(struct target_check *c, struct test_process *tests, const struct style *style)
{
	printf("\nThe same code must also pass all tests of %s:\n", c->bench->plan->lab->id);
	fflush(stdout);
	if (style->terminal)
		status_line_begin(style->width, true);
	status_line_show("testing", "Interrupted.");
	follow_tests(c, tests, style);
	report_clear_line(stdout, style);
	status_line_end();
	const char *verdict = strstr(buf_cstr(&tests->output), "\n\n"); /* it follows the list of tests */
	if (tests->status == EXIT_FAILED)
		fputs(verdict ? verdict + 2 : buf_cstr(&tests->output), stdout);
}

/* Returns the exit status of `dlab test` if that is a verdict; otherwise -1 and an error. */
static int run_tests(struct target_check *c, const struct style *style, int jobs, struct err *e)
{
	struct test_process tests = { 0 };
	int rc = start_tests(c, &tests, jobs, e);
	if (rc == 0 && style)
		follow_tests_on_screen(c, &tests, style);
	else if (rc == 0)
		follow_tests(c, &tests, NULL);
	if (rc == 0 && tests.status != EXIT_PASSED && tests.status != EXIT_FAILED) {
		fputs(buf_cstr(&tests.output), stderr);
		rc = err_set(e, "the tests did not finish, so it is not known whether the target is met");
	}
	rc = rc == 0 ? tests.status : -1;
	test_process_done(&tests);
	return rc;
}

int target_check_run(struct target_check *c, const struct style *style, int jobs, struct err *e)
{
	if (measured_rate(c) < target_rate(c)) {
		c->outcome = measured_rate(c) < 0 ? TARGET_NO_RESULT : TARGET_TOO_SLOW;
		return 0;
	}
	if (run_faults(c, style, jobs, e) != 0)
		return -1;
	int status = c->failed_run.job ? EXIT_FAILED : run_tests(c, style, jobs, e);
	if (status < 0)
		return -1;
	if (fingerprint_now(c) != c->fingerprint)
		c->outcome = TARGET_CODE_CHANGED;
	else if (c->failed_run.job)
		c->outcome = TARGET_FAILED_UNDER_LOAD;
	else
		c->outcome = status == EXIT_PASSED ? TARGET_MET : TARGET_FAILED_TESTS;
	return 0;
}

/* --- the result --- */

static void print_reason(struct buf *b, const struct target_check *c)
{
	const char *name = c->bench->points->node->is_reference ? "the reference" : "your node";
	double rate = measured_rate(c);
	switch (c->outcome) {
	case TARGET_NO_RESULT:
		buf_printf(b, "the run of %s gave no figures.", name);
		break;
	case TARGET_TOO_SLOW:
		buf_printf(b, "%s serves %.0f.", name, rate);
		break;
	case TARGET_FAILED_UNDER_LOAD:
		buf_printf(b, "%s serves %.0f, but does not pass a run with faults under that load.", name, rate);
		break;
	case TARGET_FAILED_TESTS:
		buf_printf(b, "%s serves %.0f, but does not pass all tests.", name, rate);
		break;
	case TARGET_CODE_CHANGED:
		buf_str(b, "the code changed while dlab was running it. Run the command again.");
		break;
	case TARGET_MET:
		buf_printf(b, "%s serves %.0f, survives faults under that load, and passes all tests.", name, rate);
		break;
	}
}

static void print_next_step(const struct target_check *c, const struct style *s, char *const *after)
{
	const char *lab = c->bench->plan->lab->id;
	struct buf node_words = BUF_EMPTY;
	if (after)
		command_print(&node_words, after);
	if (c->outcome == TARGET_TOO_SLOW)
		printf("%sFor a hint:%s dlab hint %s --target\n", s->dim, s->off, lab);
	if (c->outcome == TARGET_FAILED_TESTS && c->failed_test)
		printf("%sFor the whole verdict:%s dlab test %s -t %s%s\n", s->dim, s->off, lab, c->failed_test,
			buf_cstr(&node_words));
	buf_done(&node_words);
}

void target_check_print(const struct target_check *c, const struct style *s, char *const *after)
{
	struct buf text = BUF_EMPTY;
	bool is_met = c->outcome == TARGET_MET;
	buf_printf(&text, "The target of %d requests per second is %s: ", target_rate(c), is_met ? "met" : "not met");
	print_reason(&text, c);
	char *lines = text_fold(buf_cstr(&text), (size_t)s->width - 1);
	printf("\n%s%s%s%s\n", s->bold, is_met ? s->green : s->yellow, lines, s->off);
	print_next_step(c, s, after);
	free(lines);
	buf_done(&text);
}

static json_t *failed_run_json(const struct bench_point *run)
{
	const struct result *r = &run->job->result;
	return json_pack("{ss ss* ss* ss* ss}", "faults", run->test.title, "rule", r->rule, "expected", r->expected,
		"seen", r->seen, "file", run->job->store_path);
}

json_t *target_check_json(const struct target_check *c)
{
	static const char *const outcomes[] = { [TARGET_NO_RESULT] = "no_result", [TARGET_TOO_SLOW] = "too_slow",
		[TARGET_FAILED_UNDER_LOAD] = "failed_under_load", [TARGET_FAILED_TESTS] = "failed_tests",
		[TARGET_CODE_CHANGED] = "code_changed", [TARGET_MET] = "met" };
	return json_pack("{si sb ss ss* so*}", "requests_per_second", target_rate(c), "is_met", c->outcome == TARGET_MET,
		"outcome", outcomes[c->outcome], "failed_test", c->outcome == TARGET_FAILED_TESTS ? c->failed_test : NULL,
		"failed_run", c->outcome == TARGET_FAILED_UNDER_LOAD ? failed_run_json(&c->failed_run) : NULL);
}
