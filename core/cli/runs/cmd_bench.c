/* cmd_bench.c - `dlab bench`: the throughput and latency of a node, beside those of the reference solution. */
#include <signal.h>
#include <stdlib.h>
#include <strings.h>

#include "base/file_list.h"
#include "base/text.h"
#include "bench/bench.h"
#include "cli/command/cmd.h"
#include "course/course_view.h"
#include "export/output_file.h"
#include "judge/play/live/live_workloads.h"
#include "learner/catalogue/catalogue.h"
#include "learner/progress/progress.h"
#include "learner/workspace/reference.h"
#include "learner/workspace/workspace_labs.h"
#include "process/status_line.h"
#include "report/report.h"
#include "runner/fallback.h"
#include "scenario/node_settings.h"
#include "scenario/run_command.h"
#include "scenario/scenario_syntax.h"
#include "session/live_defaults.h"
#include "trace/call_origin.h"
#include "node_choice.h"
#include "target_check.h"

extern const struct command cmd_bench;

enum { JOBS_MAX = 64, FOR_MAX_MS = 60000 };

#define FIXED_BY_TARGET "nodes clients rate reads hot fault set test for seed"

struct options {
	struct bench_list nodes, clients; /* empty: not given */
	struct bench_list rates;          /* likewise */
	int reads_percent, hot_percent;   /* -1: not given */
	int64_t seed, jobs, ms;
	const char *test, *plot;
	bool json, no_reference, target;
	const char *condition; /* static; an option that was given, and that a target fixes; or NULL */
	json_t *settings;  /* owned */
	struct buf faults; /* owned; one to a line */
};

struct session {
	const struct options *options;
	struct style style;
	struct bench_plan plan;
	char **after;                  /* borrowed; the words after "--" */
	char **argv, **reference_argv; /* owned; either may be NULL */
	char *cwd, *home, *runs;       /* owned */
	struct bench_node own, reference;
	struct bench bench;
	struct target_check target;    /* only with --target */
	const struct lab *untested;    /* the lab, if the workspace's node has not passed its tests; or NULL */
};

/* --- options --- */

static int take_list(struct bench_list *list, const char *option, const char *value, int most)
{
	if (bench_list_parse(list, value, most))
		return 0;
	return cmd_usage(&cmd_bench, "--%s takes up to %d numbers from 1 to %d, such as 1,4,16, not \"%s\"", option,
		BENCH_LIST_MAX, most, value);
}

static int take_percent(int *percent, const char *option, const char *value)
{
	if (run_percent_parse(slice_of(value), percent))
		return 0;
	return cmd_usage(&cmd_bench, "--%s takes a whole percentage from 0%% to 100%%, such as 50%%, not \"%s\"", option,
		value);
}

static int take_fault(struct buf *faults, const char *value)
{
	if (!line_trim(slice_of(value)).n)
		return cmd_usage(&cmd_bench, "--fault takes a fault, such as 'slow n2 5ms'");
	buf_printf(faults, "%s\n", value);
	return 0;
}

static int take_settings(json_t *settings, const char *value)
{
	struct err e = { "" };
	return node_settings_parse(settings, slice_of(value), &e) == 0 ? 0 : cmd_usage(&cmd_bench, "--set: %s", e.text);
}

static int take_duration(int64_t *ms, const char *value)
{
	if (syntax_duration(slice_of(value), ms, &(struct err){ "" }) == 0 && *ms >= 1 && *ms <= FOR_MAX_MS)
		return 0;
	return cmd_usage(&cmd_bench, "--for takes a time from 1ms to %ds with its unit, such as 500ms or 2s, not \"%s\"",
		FOR_MAX_MS / 1000, value);
}

static int take_plot(const char **plot, const char *value)
{
	const char *ending = strrchr(value, '.');
	*plot = value;
	if (ending && strcasecmp(ending, ".svg") == 0)
		return 0;
	return cmd_usage(&cmd_bench, "--plot writes SVG, so it takes a file name that ends in .svg, not \"%s\"", value);
}

static int take_option(void *ctx, const struct cmd_option *o, const char *value)
{
	struct options *x = ctx;
	bool is_usual_seed = strcmp(o->name, "seed") == 0 && strcmp(value, "1") == 0; /* as in a verdict's command */
	if (word_in(o->name, FIXED_BY_TARGET) && !is_usual_seed)
		x->condition = o->name;
	if (strcmp(o->name, "nodes") == 0)
		return take_list(&x->nodes, o->name, value, NODES_MAX);
	if (strcmp(o->name, "clients") == 0)
		return take_list(&x->clients, o->name, value, LOAD_CLIENTS_MAX);
	if (strcmp(o->name, "rate") == 0)
		return take_list(&x->rates, o->name, value, LOAD_RATE_MAX);
	if (strcmp(o->name, "reads") == 0)
		return take_percent(&x->reads_percent, o->name, value);
	if (strcmp(o->name, "hot") == 0)
		return take_percent(&x->hot_percent, o->name, value);
	if (strcmp(o->name, "fault") == 0)
		return take_fault(&x->faults, value);
	if (strcmp(o->name, "set") == 0)
		return take_settings(x->settings, value);
	if (strcmp(o->name, "for") == 0)
		return take_duration(&x->ms, value);
	if (strcmp(o->name, "plot") == 0)
		return take_plot(&x->plot, value);
	return 0;
}

/* Sets the options that the lab's target stands for. */
static int use_target(struct options *o, const struct lab *lab)
{
	if (!cmd_need_target(&cmd_bench, lab))
		return EXIT_USAGE;
	const struct bench_target *t = &live_setup_of(lab)->bench.target;
	if (o->condition)
		return cmd_usage(&cmd_bench, "--%s cannot be used with --target, which fixes the conditions.\n"
			"To try others, leave out --target, and start from:\n"
			"  dlab bench %s --nodes %d --clients %d -t %s --reads %d%% --hot %d%%", o->condition, lab->id, t->nodes,
			t->clients, t->test, t->reads_percent, t->hot_percent);
	o->nodes = (struct bench_list){ { t->nodes }, 1 };
	o->clients = (struct bench_list){ { t->clients }, 1 };
	o->test = t->test;
	o->reads_percent = t->reads_percent;
	o->hot_percent = t->hot_percent;
	return 0;
}

/* --- the plan --- */

/* A sweep of one quantity keeps the other fixed, unless the user gives a list for both. */
static void choose_sweep(struct bench_plan *plan, const struct options *o)
{
	if (o->nodes.n > 1)
		plan->clients = (struct bench_list){ { plan->clients.value[plan->clients.n - 1] }, 1 };
	if (o->rates.n)
		plan->clients = (struct bench_list){ { bench_plan_most_clients(plan) }, 1 };
	if (o->clients.n > 1 || o->rates.n > 1)
		plan->nodes = (struct bench_list){ { plan->nodes.value[plan->nodes.n / 2] }, 1 };
	if (plan->nodes.n == 1)
		plan->nodes.value[0] = live_required_nodes(plan->lab, o->settings, plan->nodes.value[0]);
	plan->nodes = o->nodes.n ? o->nodes : plan->nodes;
	plan->clients = o->clients.n ? o->clients : plan->clients;
	plan->rates = o->rates;
}

static int make_plan(struct session *s, const struct lab *shown)
{
	const struct options *o = s->options;
	const struct lab *lab = course_whole_lab(shown);
	struct err e = { "" };
	if (o->test && !cmd_need_tests(&cmd_bench, shown, o->test))
		return EXIT_USAGE;
	s->plan = bench_plan_of(lab, NULL);
	if (o->test)
		s->plan = bench_plan_of(lab, live_default_test(lab, o->test, NULL, s->plan.test->nodes));
	choose_sweep(&s->plan, o);
	s->plan.settings = o->settings;
	s->plan.faults = o->faults.s;
	s->plan.reads_percent = o->reads_percent;
	s->plan.hot_percent = o->hot_percent;
	s->plan.ms = o->ms;
	s->plan.is_brief = o->target;
	s->plan.seed = (uint64_t)o->seed;
	return bench_plan_check(&s->plan, &e) == 0 ? 0 : cmd_usage(&cmd_bench, "%s", e.text);
}

/* This is no error, because a node may have settings of its own. */
static void warn_of_unknown_settings(const struct lab *lab, json_t *settings)
{
	const char *name;
	json_t *value;
	json_object_foreach(settings, name, value) {
		struct buf warning = BUF_EMPTY, harmless = BUF_EMPTY;
		if (bench_setting_is_unknown(&warning, lab, name, value)) {
			text_add(&harmless, buf_as_slice(&warning), SIZE_MAX, false);
			fprintf(stderr, "dlab bench: warning: %s\n", buf_cstr(&harmless));
		}
		buf_done(&warning);
		buf_done(&harmless);
	}
}

/* --- the nodes --- */

static bool has_passed_tests(const struct workspace *w, const struct lab *lab)
{
	struct err ignored = { "" };
	struct progress *progress = progress_look(w->state, &ignored);
	if (!progress)
		return false;
	bool has_passed = progress_lab_points(progress, lab, &ignored) >= (int)catalogue_points(lab);
	progress_close(progress);
	return has_passed;
}

static int prepare_own_node(struct session *s, struct workspace *w)
{
	const struct lab *lab = s->plan.lab;
	struct err e = { "" };
	if (!s->after && workspace_need_program(w, lab, &e) != 0)
		return cmd_world(&e);
	int rc = prepare_node(&cmd_bench, w, &(struct node_request){ .lab = lab, .after = s->after, .build = command_run },
		&s->argv, &s->cwd);
	s->own = (struct bench_node){ .argv = s->argv, .cwd = s->cwd, .runs = s->runs };
	return rc;
}

/* Without the solutions, or without Python, the learner's node is measured alone. */
static int prepare_reference(struct session *s)
{
	struct err e = { "" };
	s->home = dlab_home(&e);
	s->reference_argv = s->home ? reference_python_command(s->plan.lab, s->home, &e) : NULL;
	s->reference = (struct bench_node){ s->reference_argv, s->home, s->runs, .is_reference = true };
	if (s->reference_argv || s->argv)
		return 0;
	return cmd_usage(&cmd_bench, "there is no dlab.json here, and %s: create a workspace with `dlab new DIR`, or give "
		"your node's command after --", e.text);
}

static int prepare_nodes(struct session *s, struct workspace *w)
{
	struct err e = { "" };
	s->runs = workspace_runs(w, &e);
	if (!s->runs)
		return cmd_world(&e);
	int rc = s->after || w->doc ? prepare_own_node(s, w) : 0;
	return rc != 0 || (s->argv && s->options->no_reference) ? rc : prepare_reference(s);
}

/* --- measuring --- */

static void show_progress(const struct bench *b, size_t next)
{
	struct buf line = BUF_EMPTY;
	buf_printf(&line, "measuring %zu of %zu: %s, ", next + 1, b->n, bench_node_name(b->points[next].node));
	bench_point_print(&line, &b->points[next]);
	status_line_show(buf_cstr(&line), "Interrupted.");
	buf_done(&line);
}

static int need_virtual_time(const struct bench *b)
{
	struct job first = { 0 };
	struct err e = { "" };
	bench_point_make_job(b->points, b->plan, &first);
	free(first.store_path);
	if (!lacks_virtual_time(&first.spec, &e))
		return 0;
	err_wrap(&e, "measuring this node needs virtual time, which is unavailable here");
	return cmd_world(&e);
}

static int workers_of(const struct options *o)
{
	return o->jobs ? (int)o->jobs : jobs_cores();
}

static int measure(struct session *s)
{
	const struct options *o = s->options;
	struct err e = { "" };
	if (s->argv)
		bench_init(&s->bench, &s->plan, &s->own, s->reference_argv ? &s->reference : NULL);
	else
		bench_init(&s->bench, &s->plan, &s->reference, NULL);
	if (need_virtual_time(&s->bench) != 0)
		return EXIT_WORLD;
	if (o->target)
		target_check_init(&s->target, &s->bench);
	if (!o->json)
		bench_report_heading(&s->style, &s->plan);
	fflush(stdout);
	bench_catch_interrupt();
	if (s->style.terminal) {
		s->bench.progress = show_progress;
		status_line_begin(s->style.width, true);
	}
	int rc = bench_run(&s->bench, workers_of(o), &e);
	report_clear_line(stdout, &s->style);
	status_line_end();
	bench_release_interrupt();
	return rc == 0 ? 0 : cmd_world(&e);
}

/* --- the results --- */

/* Of the node that was measured: the reference beside it does not decide the exit status. */
static struct bench_point *first_with(const struct bench *b, enum verdict verdict)
{
	for (struct bench_point *point = b->points; point < b->points + b->per_node; point++)
		if (point->job && point->job->result.verdict == verdict)
			return point;
	return NULL;
}

/* Without the seed and the node's command, which a verdict adds. */
static void print_point_command(struct buf *b, const struct options *o, const struct bench_point *point,
	const struct lab *lab)
{
	const char *name;
	json_t *value;
	buf_printf(b, "dlab bench %s --nodes %d --clients %d", lab->id, point->nodes, point->clients);
	if (point->rate)
		buf_printf(b, " --rate %d", point->rate);
	if (o->test)
		buf_printf(b, " -t %s", o->test);
	if (o->reads_percent >= 0)
		buf_printf(b, " --reads %d%%", o->reads_percent);
	if (o->hot_percent >= 0)
		buf_printf(b, " --hot %d%%", o->hot_percent);
	if (o->ms)
		buf_printf(b, " --for %lldms", (long long)o->ms);
	for (const char *rest = o->faults.s; rest && *rest;) {
		struct slice line = bench_take_line(&rest);
		char *fault = xasprintf("%.*s", SLICE_ARG(line));
		buf_str(b, " --fault ");
		command_print_word(b, fault);
		free(fault);
	}
	json_object_foreach(o->settings, name, value) {
		char *json = json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT), *setting = xasprintf("%s=%s", name, json);
		buf_str(b, " --set ");
		command_print_word(b, setting);
		free(setting);
		free(json);
	}
}

static void print_verdict(const struct session *s, struct bench_point *point)
{
	struct buf title = BUF_EMPTY, command = BUF_EMPTY, node_words = BUF_EMPTY;
	bench_point_print(&title, point);
	if (point == &s->target.failed_run) {
		buf_printf(&title, ": %s", point->test.title);
		buf_printf(&command, "dlab bench %s --target", s->plan.lab->id);
	} else {
		print_point_command(&command, s->options, point, s->plan.lab);
	}
	if (s->after)
		command_print(&node_words, s->after);
	struct test test = { .id = "bench", .title = buf_cstr(&title) };
	struct test_report result = { .test = &test, .n = 1, .done = 1, .worst = point->job };
	struct lab_report report = { .lab = s->plan.lab, .fabric = fabric_sim.name, .seed = s->plan.seed, .tests = &result,
		.n = 1, .own_command = buf_cstr(&command), .command_words = buf_cstr(&node_words) };
	point->job->result.switched_threads = false; /* or else it suggests `dlab shrink`, which needs a test */
	report_find_source_lines(&report, false);
	report_failure(stdout, &s->style, &report, &result);
	buf_done(&title);
	buf_done(&command);
	buf_done(&node_words);
}

static void print_json(const struct session *s)
{
	json_t *doc = bench_report_json(&s->bench);
	if (s->untested && s->target.outcome != TARGET_MET)
		json_object_set_new(doc, "is_untested", json_true());
	if (s->options->target && !bench_is_interrupted())
		json_object_set_new(doc, "target", target_check_json(&s->target));
	json_dumpf(doc, stdout, JSON_INDENT(1) | JSON_REAL_PRECISION(12));
	putchar('\n');
	json_decref(doc);
}

static void print_text(const struct session *s)
{
	struct bench_point *failed = first_with(&s->bench, VERDICT_FAIL);
	bench_report_text(&s->style, &s->bench);
	if (s->untested && !s->options->target)
		bench_report_untested(&s->style, s->untested);
	if (failed)
		print_verdict(s, failed);
}

/* A target's tests take a while, so the table comes before them. */
static int print_results(struct session *s, struct err *e)
{
	const struct options *o = s->options;
	if (!o->json)
		print_text(s);
	if (o->target && target_check_run(&s->target, o->json ? NULL : &s->style, workers_of(o), e) != 0)
		return -1;
	if (!o->json && s->target.failed_run.job)
		print_verdict(s, &s->target.failed_run);
	if (o->json)
		print_json(s);
	else if (o->target)
		target_check_print(&s->target, &s->style, s->after);
	return 0;
}

static int exit_status(const struct session *s)
{
	const struct bench_point *broken = first_with(&s->bench, VERDICT_WORLD);
	if (first_with(&s->bench, VERDICT_FAIL))
		return EXIT_FAILED;
	fflush(stdout);
	if (broken)
		return cmd_world(&broken->job->err);
	return s->options->target && s->target.outcome != TARGET_MET ? EXIT_FAILED : EXIT_PASSED;
}

static int write_plot(const struct bench *b, const char *path, struct err *e)
{
	struct output_file plot;
	struct buf svg = BUF_EMPTY;
	if (output_file_open(&plot, path, e) != 0)
		return -1;
	bench_report_svg(&svg, b);
	fputs(buf_cstr(&svg), plot.file);
	buf_done(&svg);
	return output_file_close(&plot, true, e);
}

/* A wrong path should not cost a whole sweep. The file is not kept open, because Ctrl-C would leave it behind. */
static bool can_write(const char *path, struct err *e)
{
	struct output_file trial;
	if (output_file_open(&trial, path, e) != 0)
		return false;
	(void)output_file_close(&trial, false, e);
	return true;
}

/* Dies of the signal, so that a shell's loop stops too. */
static int end_after_interrupt(const struct session *s)
{
	if (s->options->json)
		print_json(s);
	else
		bench_report_text(&s->style, &s->bench);
	fflush(stdout);
	fputs("Interrupted.\n", stderr);
	raise(SIGINT);
	return EXIT_WORLD;
}

static int measure_and_report(struct session *s)
{
	const char *plot = s->options->plot;
	struct err e = { "" };
	if (plot && !can_write(plot, &e))
		return cmd_world(&e);
	int rc = measure(s);
	if (rc != 0)
		return rc;
	if (bench_is_interrupted())
		return end_after_interrupt(s);
	const struct bench_point *broken = first_with(&s->bench, VERDICT_WORLD);
	if (broken && json_get(broken->job->result.figures, BENCH_BAD_FAULT) && !first_with(&s->bench, VERDICT_FAIL))
		return cmd_usage(&cmd_bench, "%s", broken->job->err.text);
	if (print_results(s, &e) != 0 || (plot && write_plot(&s->bench, plot, &e) != 0))
		return cmd_world(&e);
	return exit_status(s);
}

/* --- the command --- */

static void session_done(struct session *s)
{
	target_check_done(&s->target);
	bench_done(&s->bench);
	command_free(s->argv);
	command_free(s->reference_argv);
	free(s->cwd);
	free(s->home);
	free(s->runs);
}

static int bench_in(struct workspace *w, struct options *o, const struct cmd_words *words)
{
	struct session s = { .options = o, .style = style_of(stdout), .after = words->after };
	const struct lab *lab = NULL;
	int rc = choose_lab(&cmd_bench, words, w, &lab);
	if (rc == 0 && o->target)
		rc = use_target(o, lab);
	if (rc == 0)
		rc = make_plan(&s, lab);
	if (rc == 0)
		rc = prepare_nodes(&s, w);
	if (rc == 0) {
		s.untested = w->doc && !s.after && !has_passed_tests(w, lab) ? lab : NULL;
		warn_of_unknown_settings(s.plan.lab, o->settings);
		rc = measure_and_report(&s);
	}
	session_done(&s);
	return rc;
}

static int run(int argc, char **argv)
{
	struct options o = { .reads_percent = -1, .hot_percent = -1, .seed = 1, .settings = json_object() };
	struct cmd_words words;
	struct workspace w;
	struct err e = { "" };
	int rc = cmd_parse(&cmd_bench, argc, argv, &words, take_option, &o);
	int opened = rc == 0 ? workspace_open(&w, &e) : 0;
	if (opened != 0)
		rc = opened == WORKSPACE_NOWHERE ? cmd_world(&e) : cmd_usage(&cmd_bench, "%s", e.text);
	if (rc == 0) {
		rc = bench_in(&w, &o, &words);
		workspace_close(&w);
	}
	json_decref(o.settings);
	buf_done(&o.faults);
	return rc < 0 ? EXIT_PASSED : rc;
}

static const struct cmd_option options[] = {
	{ .name = "nodes", .letter = 'n', .value = "LIST",
	  .help = "the cluster sizes, such as 1,4,16 (default: the lab's)" },
	{ .name = "clients", .letter = 'c', .value = "LIST",
	  .help = "the numbers of clients, each of which has one request at a time (default: the lab's)" },
	{ .name = "rate", .value = "LIST",
	  .help = "send this many requests a second, such as 200,400,800, with up to 64 pending at a time" },
	{ .name = "reads", .value = "PERCENT", .help = "the share of requests that only read, such as 90%" },
	{ .name = "hot", .value = "PERCENT", .help = "the share of requests that go to one hot key, such as 50%" },
	{ .name = "fault", .value = "FAULT",
	  .help = "a fault that lasts while the nodes are measured, such as 'slow n2 5ms'; can be repeated" },
	{ .name = "set", .value = "NAME=VALUE",
	  .help = "a setting in the nodes' config, such as mode=chain for replication; can be repeated" },
	{ .name = "test", .letter = 't', .value = "TEST", .choices = "@parts @tests", OPTION_TEXT(struct options, test),
	  .help = "use the settings and clients of this test or part" },
	{ .name = "for", .value = "TIME",
	  .help = "measure each point for this much virtual time, such as 5s (default: 2s or 10,000 requests)" },
	{ .name = "seed", .letter = 's', .value = "N", OPTION_NUMBER(struct options, seed, 0, INT64_MAX),
	  .help = "random seed (default 1)" },
	{ .name = "jobs", .letter = 'j', .value = "N", OPTION_NUMBER(struct options, jobs, 1, JOBS_MAX),
	  .help = "number of worker processes (default: one per core); does not affect the figures" },
	{ .name = "target", OPTION_FLAG(struct options, target),
	  .help = "check the target of the lesson's \"Make it fast\"; a fast node also gets faults and all tests" },
	{ .name = "no-reference", OPTION_FLAG(struct options, no_reference),
	  .help = "do not measure the reference solution beside your node" },
	{ .name = "json", OPTION_FLAG(struct options, json), .help = "print the results as JSON" },
	{ .name = "plot", .value = "FILE", .choices = "@files", .output = OUTPUT_DOCUMENT,
	  .help = "also draw throughput and latency as an SVG file" },
	{ 0 },
};

const struct command cmd_bench = {
	.name = "bench",
	.arguments = "[LAB] [OPTIONS] [-- COMMAND...]",
	.summary = "Measure the throughput and latency of your design",
	.help = "Puts your node under load in the simulator, with more and more clients or nodes. It prints the\n"
		"successful requests per second and their latency, beside those of the reference solution, and\n"
		"what the bottleneck spends its time on. Outside a workspace, it measures the reference.\n"
		"The figures come from a model, in which a node pays for its messages and disk syncs. They do not\n"
		"include the node's own computation, so they are the same in every language and on every machine.\n"
		"The lab's safety rules are checked, and a run that breaks one gets a verdict instead of a figure.\n"
		"Each point is stored in .dlab/runs for `dlab open`. Nothing is graded. See `dlab guide bench`.\n"
		"Exit status: 0 no rule was broken, 1 a rule was broken or the --target was not met, 2 usage error,\n"
		"3 system error.",
	.completes = "@labs",
	.options = options,
	.run = run,
};
