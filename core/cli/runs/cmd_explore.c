/* cmd_explore.c - `dlab explore`: search a lab's fault schedules for one that breaks the node. */
#include <stdlib.h>

#include "base/file_list.h"
#include "cli/command/cmd.h"
#include "course/course_view.h"
#include "explore/explorer.h"
#include "judge/folder/server_lab.h"
#include "learner/catalogue/catalogue.h"
#include "learner/workspace/workspace_labs.h"
#include "report/report.h"
#include "runner/fallback.h"
#include "node_choice.h"

extern const struct command cmd_explore;

enum { JOBS_MAX = 64, DEFAULT_MS = 10 * 60 * 1000, HOURS_MAX = 24 * 365, HOUR_MS = 3600 * 1000 };

struct options {
	int64_t limit_ms, depth, jobs, seed, first;
	const char *schedule, *json;
	const char *search_option; /* static; the last option given that only a search uses; or NULL */
	bool restarts, no_storms, no_shrink, verbose;
	struct skip_set skip;
};

struct exploration {
	const struct options *options;
	FILE *out;
	struct style style;
	struct explorer explorer;
	char **argv;            /* owned */
	char *cwd, *runs;       /* owned */
	struct buf node_words;  /* " -- python3 x.py", with the options that precede it */
	struct buf own_command; /* "dlab explore LAB --schedule ..." */
	struct test test;       /* of the run that is reported */
	struct test_report result;
	struct lab_report report;
};

/* --- options --- */

static int take_duration(const char *value, int64_t *ms)
{
	char *unit = NULL;
	double number = strtod(value, &unit);
	bool is_decimal = unit > value && strspn(value, "0123456789.") == (size_t)(unit - value);
	double scale = strcmp(unit, "s") == 0 ? 1000 : strcmp(unit, "m") == 0 ? 60000 :
		strcmp(unit, "h") == 0 ? HOUR_MS : 0;
	if (!is_decimal || number * scale < 1 || number * scale > (double)HOURS_MAX * HOUR_MS)
		return cmd_usage(&cmd_explore, "--for takes a duration of up to a year, such as 90s, 10m or 8h, not \"%s\"",
			value);
	*ms = (int64_t)(number * scale);
	return 0;
}

static int take_option(void *ctx, const struct cmd_option *o, const char *value)
{
	struct options *x = ctx;
	if (word_in(o->name, "for depth no-storms restart"))
		x->search_option = o->name;
	if (strcmp(o->name, "for") == 0)
		return take_duration(value, &x->limit_ms);
	if (strcmp(o->name, "skip") == 0)
		return cmd_skip_set(&cmd_explore, value, &x->skip);
	return 0;
}

static int check_request(const struct options *o, const struct lab *lab)
{
	struct fault_schedule schedule;
	struct err e;
	if (lab->kind == LAB_SOCKETS || lab_has_servers(lab))
		return cmd_usage(&cmd_explore, "the lab %s cannot be explored: its nodes exchange byte streams, which have no "
			"messages to lose or hold. For more random runs, use `dlab test %s --seeds N`", lab->id, lab->id);
	if (!schedule_workload_at(lab, 0, &schedule.workload))
		return cmd_usage(&cmd_explore, "the lab %s cannot be explored: it has no randomized fault test, so dlab does "
			"not know which faults a correct node must survive", lab->id);
	if (o->schedule && o->search_option)
		return cmd_usage(&cmd_explore, "--schedule repeats one run, so it cannot be combined with --%s",
			o->search_option);
	if (!o->schedule && !skip_is_empty(&o->skip))
		return cmd_usage(&cmd_explore, "--skip requires --schedule");
	if (o->schedule && fault_schedule_parse(&schedule, lab, o->schedule, &e) != 0)
		return cmd_usage(&cmd_explore, "--schedule: %s", e.text);
	return 0;
}

/* --- the node --- */

static int need_virtual_time(const struct explorer *x)
{
	struct schedule_workload first;
	struct run_spec spec = x->spec;
	struct err e = { "" };
	schedule_workload_at(spec.lab, 0, &first);
	spec.test = first.test;
	if (!lacks_virtual_time(&spec, &e))
		return 0;
	err_wrap(&e, "exploring this node needs virtual time, which is unavailable here");
	return cmd_world(&e);
}

static int prepare(struct exploration *x, struct workspace *w, const struct lab *lab, char **after)
{
	const struct options *o = x->options;
	struct err e = { "" };
	if (!after && workspace_need_program(w, lab, &e) != 0)
		return cmd_world(&e);
	int rc = prepare_node(&cmd_explore, w, &(struct node_request){ .lab = lab, .after = after, .build = command_run },
		&x->argv, &x->cwd);
	if (rc != 0)
		return rc;
	x->runs = workspace_runs(w, &e);
	if (!x->runs)
		return cmd_world(&e);
	x->explorer = (struct explorer){ .runs = x->runs, .workers = o->jobs ? (int)o->jobs : jobs_cores(),
		.depth = (int)o->depth, .has_storms = !o->no_storms,
		.spec = { .lab = lab, .fabric = &fabric_sim, .argv = x->argv, .cwd = x->cwd, .seed = (uint64_t)o->seed,
			.first = (int)o->first, .core = -1, .skip = o->skip } };
	buf_str(&x->node_words, o->first == 0 ? " --first 0" : "");
	if (after)
		command_print(&x->node_words, after);
	x->report = (struct lab_report){ .lab = lab, .fabric = fabric_sim.name, .seed = (uint64_t)o->seed,
		.tests = &x->result, .command_words = buf_cstr(&x->node_words) };
	return need_virtual_time(&x->explorer);
}

/* --- the verdict --- */

/* Takes the job's contents. */
static void add_to_report(struct exploration *x, struct job *j)
{
	x->test = *j->spec.test;
	x->test.points = 0;
	if (j->spec.schedule) {
		x->test.title = EXPLORED_TITLE;
		buf_printf(&x->own_command, "dlab explore %s --schedule ", j->spec.lab->id);
		command_print_word(&x->own_command, j->spec.schedule);
		x->report.own_command = buf_cstr(&x->own_command);
	}
	json_decref(j->result.exploration);
	j->result.exploration = NULL;
	x->result = (struct test_report){ .test = &x->test, .n = 1, .runs = json_array() };
	x->report.n = 1;
	const char *schedule = j->spec.schedule;
	test_report_add(&x->result, j);
	if (schedule)
		json_object_set_new(json_array_get(x->result.runs, 0), "schedule", json_string(schedule));
}

static int print_verdict(struct exploration *x)
{
	if (!x->result.worst)
		return EXIT_PASSED;
	x->report.verbose = x->options->verbose;
	report_find_source_lines(&x->report, false);
	if (!x->options->no_shrink && (x->options->verbose || x->options->json))
		report_find_faults(x->out, &x->style, &x->report);
	report_failure(x->out, &x->style, &x->report, &x->result);
	return x->result.worst->result.verdict == VERDICT_WORLD ? EXIT_WORLD : EXIT_FAILED;
}

/* Takes `search`, which may be NULL. Returns the exit status. */
static int write_json(const struct exploration *x, json_t *search, int status)
{
	const char *path = x->options->json;
	struct err e;
	json_t *doc = report_json(&x->report);
	json_object_set_new(doc, "passed", json_boolean(status == EXIT_PASSED));
	if (search)
		json_object_set_new(doc, "explore", search);
	FILE *f = !path ? NULL : strcmp(path, "-") == 0 ? stdout : fopen(path, "w");
	bool written = f && json_dumpf(doc, f, JSON_INDENT(1)) == 0 && fputc('\n', f) != EOF;
	written &= f && (f == stdout ? fflush(f) : fclose(f)) == 0;
	if (path && !written) {
		err_errno(&e, "cannot write %s", path);
		status = cmd_world(&e);
	}
	json_decref(doc);
	return status;
}

/* --- one schedule --- */

static void make_single_job(const void *ctx, size_t, struct job *j)
{
	const struct exploration *x = ctx;
	explorer_make_job(&x->explorer, x->options->schedule, j);
}

static bool single_job_ended(void *ctx, size_t, struct job *j)
{
	struct exploration *x = ctx;
	const char *missed = json_get_string(j->result.exploration, "missed", NULL);
	bool warns = missed && j->result.verdict == VERDICT_PASS;
	char *fault = warns ? xstrdup(missed) : NULL;
	add_to_report(x, j);
	report_lab_head(x->out, &x->style, &x->report);
	report_test_line(x->out, &x->style, &x->report, &x->result);
	report_not_checked(x->out, &x->style, &x->report);
	if (fault) {
		json_object_set_new(json_array_get(x->result.runs, 0), "not_injected", json_string(fault));
		fprintf(x->out, "%sThe fault %s was not injected.%s\nThis run has no such message or step, or the lab's fault "
			"model excludes the fault.\n", x->style.yellow, fault, x->style.off);
	}
	free(fault);
	return true;
}

static int run_schedule(struct exploration *x)
{
	struct err e;
	if (jobs_run(&(struct job_list){ .n = 1, .ctx = x, .make = make_single_job, .ended = single_job_ended },
		1, &e) != 0)
		return cmd_world(&e);
	return write_json(x, NULL, print_verdict(x));
}

/* --- the search --- */

static void print_outcome(const struct exploration *x, const struct explore_session *s)
{
	const struct explorer *search = &x->explorer;
	const struct style *y = &x->style;
	if (!search->is_prepared) {
		fputs(s->is_interrupted ? "Interrupted.\n" :
			"\nThe search did not start, because this first run did not pass.\n", x->out);
		return;
	}
	bool has_failure = x->result.worst != NULL;
	fprintf(x->out, "\n%s%s%s ", y->bold, has_failure ? y->red : y->green,
		has_failure ? "The search stopped at this run after" : "No failure found in");
	explore_print_duration(x->out, search->state.elapsed_ms);
	fprintf(x->out, ".%s\n", y->off);
	explore_report_coverage(x->out, y, search);
	if (search->is_stopped && !has_failure && !s->cannot_save)
		fputs("Run the same command again to continue.\n", x->out);
}

static int search_and_report(struct exploration *x, struct explore_session *s, const struct workspace *w)
{
	const struct lab *lab = x->report.lab;
	struct err e = { "" };
	fprintf(x->out, "%s%s%s: %s  %s(exploring for up to ", x->style.bold, lab->id, x->style.off, lab->title,
		x->style.dim);
	explore_print_duration(x->out, s->limit_ms);
	fprintf(x->out, ")%s\n", x->style.off);
	if (explore_session_open(s, w->state, &e) != 0)
		return cmd_usage(&cmd_explore, "%s", e.text);
	if (explore_session_run(s, &e) != 0)
		return cmd_world(&e);
	if (x->explorer.failed)
		add_to_report(x, x->explorer.failed);
	int status = print_verdict(x);
	print_outcome(x, s);
	return write_json(x, explore_report_json(&x->explorer), status);
}

static int run_search(struct exploration *x, const struct workspace *w)
{
	struct explore_session s = { .explorer = &x->explorer, .out = x->out, .style = x->style,
		.limit_ms = x->options->limit_ms, .restarts = x->options->restarts };
	int status = search_and_report(x, &s, w);
	explore_session_close(&s);
	return status;
}

static void exploration_done(struct exploration *x)
{
	test_report_done(&x->result);
	explorer_done(&x->explorer);
	command_free(x->argv);
	free(x->cwd);
	free(x->runs);
	buf_done(&x->node_words);
	buf_done(&x->own_command);
	if (x->out != stdout)
		fclose(x->out);
}

static int explore(const struct options *o, const struct cmd_words *words, struct workspace *w)
{
	const struct lab *lab = NULL;
	struct err e;
	int rc = choose_lab(&cmd_explore, words, w, &lab);
	if (rc == 0 && catalogue_test(course_whole_lab(lab), "storm") && !catalogue_test(lab, "storm"))
		rc = cmd_usage(&cmd_explore, "it needs the test storm of %s, which is not part of your course", lab->id);
	lab = course_whole_lab(lab);
	if (rc == 0)
		rc = check_request(o, lab);
	if (rc != 0)
		return rc;
	bool only_json = o->json && strcmp(o->json, "-") == 0;
	struct exploration x = { .options = o, .report.lab = lab, .out = only_json ? fopen("/dev/null", "we") : stdout };
	if (!x.out) {
		err_errno(&e, "cannot open /dev/null");
		return cmd_world(&e);
	}
	x.style = style_of(x.out);
	rc = prepare(&x, w, lab, words->after);
	if (rc == 0)
		rc = o->schedule ? run_schedule(&x) : run_search(&x, w);
	exploration_done(&x);
	return rc;
}

static int run(int argc, char **argv)
{
	struct options o = { .limit_ms = DEFAULT_MS, .seed = 1, .first = 1 };
	struct cmd_words words;
	struct workspace w;
	struct err e = { "" };
	int rc = cmd_parse(&cmd_explore, argc, argv, &words, take_option, &o);
	int opened = rc == 0 ? workspace_open(&w, &e) : 0;
	if (opened != 0)
		rc = opened == WORKSPACE_NOWHERE ? cmd_world(&e) : cmd_usage(&cmd_explore, "%s", e.text);
	if (rc == 0) {
		rc = explore(&o, &words, &w);
		workspace_close(&w);
	}
	skip_done(&o.skip);
	return rc < 0 ? EXIT_PASSED : rc;
}

static const struct cmd_option options[] = {
	{ .name = "for", .value = "TIME", .help = "stop after this long, such as 90s, 10m or 8h (default 10m)" },
	{ .name = "depth", .value = "N", .choices = "1 2", OPTION_NUMBER(struct options, depth, 1, EXPLORE_DEPTH_MAX),
	  .help = "also stop when all schedules with up to N faults have run: 1 or 2" },
	{ .name = "no-storms", OPTION_FLAG(struct options, no_storms),
	  .help = "run only the enumerated schedules, without randomized fault tests" },
	{ .name = "restart", OPTION_FLAG(struct options, restarts), .help = "ignore the saved search and start over" },
	{ .name = "jobs", .letter = 'j', .value = "N", OPTION_NUMBER(struct options, jobs, 1, JOBS_MAX),
	  .help = "number of worker processes (default: one per core); does not affect the result" },
	{ .name = "seed", .letter = 's', .value = "N", OPTION_NUMBER(struct options, seed, 0, INT64_MAX / 2),
	  .help = "the seed of the workloads; each has other requests and latencies (default 1)" },
	{ .name = "first", .value = "N", .choices = "0 1", OPTION_NUMBER(struct options, first, 0, 1),
	  .help = "number of the first node, 0 or 1 (default 1)" },
	{ .name = "schedule", .value = "SCHEDULE", OPTION_TEXT(struct options, schedule),
	  .help = "run only this schedule, as printed in a verdict" },
	{ .name = "skip", .value = "LIST",
	  .help = "with --schedule: skip these operations and faults, as printed by `dlab shrink`" },
	{ .name = "verbose", .letter = 'v', OPTION_FLAG(struct options, verbose),
	  .help = "print the whole verdict, and find the faults that it depends on" },
	{ .name = "no-shrink", OPTION_FLAG(struct options, no_shrink),
	  .help = "with -v or --json: do not search for the faults that a failure depends on (or set DLAB_NO_SHRINK=1)" },
	{ .name = "json", .value = "FILE", .choices = "@files", .output = OUTPUT_DOCUMENT, .formats = ".json",
	  OPTION_TEXT(struct options, json), .help = "write the results as JSON (- is stdout)" },
	{ 0 },
};

const struct command cmd_explore = {
	.name = "explore",
	.arguments = "[LAB] [OPTIONS] [-- COMMAND...]",
	.summary = "Try every fault at every point of a short run",
	.help = "Runs short workloads of the lab with every single fault: each message is lost, held or repeated,\n"
		"and each node crashes after each of its steps. Then it tries every pair of faults. Randomized\n"
		"fault tests with new seeds run in between. All faults stay within the lab's fault model.\n"
		"The search stops at the first failure, or says which depth is complete. After the time limit\n"
		"or Ctrl-C, the same command continues it. It records no points. See `dlab guide explore`.\n"
		"LAB and the node's command are chosen as in `dlab test`.\n"
		"Exit status: 0 no failure was found, 1 a run failed, 2 usage error, 3 system error.",
	.completes = "@labs",
	.options = options,
	.run = run,
};
