/* cmd_shrink.c - `dlab shrink`: the few faults and operations that a failure needs. */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/text.h"
#include "base/workspace.h"
#include "cli/command/cmd.h"
#include "export/repeat_command.h"
#include "export/runfile.h"
#include "judge/rules/inject.h"
#include "report/report.h"
#include "runner/jobs.h"
#include "runner/reruns/reruns.h"
#include "runner/reruns/shrink.h"
#include "trace/byzantine_mark.h"
#include "trace/rows.h"
#include "trace/store/store_meta.h"
#include "verdict/verdict_text.h"
#include "vtime/turns.h"

extern const struct command cmd_shrink;

enum { WORKERS_MAX = 64, SLOWER = 10, LINE_COLUMNS = 100, SEEDS_SUGGESTED = 100 };
enum { BUDGET_S = 20, BUDGET_MAX_S = 86400 };

static volatile sig_atomic_t interrupted;

struct options {
	int64_t workers, budget_s;
};

enum { HEADING_AND_COMMAND_ROWS = 4 };

struct shrinking {
	size_t scripted; /* requests in the smallest run, if it has no operation that could be removed */
	struct style style;
	const char *path;
	const char *tester;    /* static: the command that made the run */
	struct rerun rerun;
	struct result first;   /* the run as it is stored, once more */
	struct result small;
	struct shrink shrink;
	size_t shown_n;        /* kept at the last progress line */
	int64_t began_ns, budget_s;
	char *small_path;      /* owned */
	struct buf list;       /* what remains, one a line */
	size_t ops;            /* in the list */
	struct turns turns;    /* of the last run that failed */
};

/* --- is there something to shrink --- */

static int refuse(struct shrinking *s, const char *fmt, ...) PRINTF_LIKE(2, 3);

static int refuse(struct shrinking *s, const char *fmt, ...)
{
	struct buf b = BUF_EMPTY, shown = BUF_EMPTY;
	va_list ap;
	va_start(ap, fmt);
	buf_vprintf(&b, fmt, ap);
	va_end(ap);
	text_add(&shown, buf_as_slice(&b), SIZE_MAX, rows_ascii());
	fprintf(stderr, "dlab shrink: %s: %s\n", s->path, buf_cstr(&shown));
	buf_done(&b);
	buf_done(&shown);
	return EXIT_FAILED;
}

static int refuse_fabric(struct shrinking *s, struct store_run *r, const char *fabric)
{
	struct buf search = BUF_EMPTY;
	repeat_command_print(&search, r, &(struct repeat_changes){ .seeds_on_sim = SEEDS_SUGGESTED });
	int rc = refuse(s, "this run used %s, which is not deterministic: only a run on sim can be shrunk%s%s",
		fabric ? fabric : "an unknown fabric", search.n ? ". Look for a seed that fails on sim: " : "", buf_cstr(&search));
	buf_done(&search);
	return rc;
}

static int refuse_other_rule(struct shrinking *s, struct store_run *r)
{
	struct buf repeat = BUF_EMPTY;
	repeat_command_print(&repeat, r, &(struct repeat_changes){ .argv = s->rerun.argv, .cwd = s->rerun.cwd });
	int rc = refuse(s, "the run now breaks a different rule: \"%s\" instead of \"%.*s\". Run `%s` and shrink that run",
		s->first.rule, SLICE_ARG(store_meta_get(r, STORE_RULE)), buf_cstr(&repeat));
	buf_done(&repeat);
	return rc;
}

static int check_stored(struct shrinking *s, struct store_run *r)
{
	const char *verdict = store_meta_get(r, STORE_VERDICT).s, *fabric = store_meta_get(r, STORE_FABRIC).s;
	if (!fabric || strcmp(fabric, "sim") != 0)
		return refuse_fabric(s, r, fabric);
	if (!verdict || strcmp(verdict, "failed") != 0)
		return refuse(s, "this run did not fail (%s), so there is nothing to shrink",
			verdict && *verdict ? verdict : "it has no verdict");
	return 0;
}

/* The seed may give another run now, and a rule may have another name. Any failure is worth shrinking. */
static int check_foreign(struct shrinking *s, struct store_run *r)
{
	char *origin = store_foreign_origin(r);
	int rc = 0;
	if (s->first.verdict == VERDICT_FAIL)
		printf("Note: %s.\nIts seed still fails, but the run and the rule may differ from the recording.\n", origin);
	else
		rc = refuse(s, "%s. A seed can give a different run in each build, and this one now %s. Run the test again, "
			"and shrink a new failure", origin, s->first.verdict == VERDICT_PASS ? "passes" : "has no verdict");
	free(origin);
	return rc;
}

static int run_first(struct shrinking *s, struct store_run *r)
{
	struct err e = { "" };
	json_t *verdict = verdict_of_run_file(r);
	if (json_is_true(json_get(json_get(verdict, "explanation"), "needs_no_crash")))
		s->rerun.spec.crashes = CRASHES_NOT_BLAMED; /* the stored rule is that run's */
	json_decref(verdict);
	if (jobs_run_one(&s->rerun.spec, &s->first, &e, NULL, NULL) != 0)
		return cmd_world(&e);
	if (!store_is_from_this_build(r))
		return check_foreign(s, r);
	if (s->first.verdict != VERDICT_FAIL)
		return refuse(s, "the run no longer fails: with the same command and seed, it now %s. The node has changed, or it "
			"is not deterministic (check with %s --check-determinism)", s->first.verdict == VERDICT_PASS ?
			"passes" : "has no verdict", s->tester);
	return slice_is(store_meta_get(r, STORE_RULE), s->first.rule) ? 0 : refuse_other_rule(s, r);
}

/* --- while it goes on --- */

static void note_interrupt(int number)
{
	(void)number;
	interrupted = 1;
}

/* A second Ctrl-C ends the process. */
static void catch_interrupt(void)
{
	sigaction(SIGINT, &(struct sigaction){ .sa_handler = note_interrupt, .sa_flags = (int)(SA_RESETHAND | SA_RESTART) },
		NULL);
}

static bool progress(void *ctx, const struct shrink *k)
{
	struct shrinking *s = ctx;
	if (!s->style.terminal && k->kept_n == s->shown_n)
		return true;
	s->shown_n = k->kept_n;
	printf("%s  %4zu run%s  %4zu operations and faults  %6llu events%s", s->style.terminal ? "\r\033[K" : "", k->runs,
		k->runs == 1 ? " " : "s", k->kept_n, (unsigned long long)k->events,
		s->style.terminal ? "" : "\n");
	fflush(stdout);
	return true;
}

/* --- what remains --- */

struct remaining {
	struct shrinking *s;
	const struct trace *trace;
	bool link_fault; /* one is on: a heal is worth a line */
};

/* "skew n1 0ms", "drift n1 0%" */
static bool corrects_clock(const struct remaining *r, const struct event *e)
{
	struct fault f[2];
	return event_faults(trace_lanes(r->trace), e, f) == 1 && !f[0].offset_ns && !f[0].drift_ppm;
}

static void list_machine_event(struct remaining *r, const struct event *e)
{
	struct buf line = BUF_EMPTY;
	bool is_cause = e->kind == EVENT_FAULT && (fault_is_of_disks((int)e->arg) || !corrects_clock(r, e));
	buf_printf(&line, "%9.3f s  ", (double)e->t_ns / (double)NS_PER_S);
	if (e->src >= 0)
		buf_printf(&line, "%s ", lane_name(trace_lanes(r->trace), e->src));
	text_add(&line, e->text, 2 * LINE_COLUMNS, rows_ascii());
	buf_printf(&r->s->list, "  %s%s%s\n", is_cause ? r->s->style.yellow : r->s->style.dim, buf_cstr(&line),
		r->s->style.off);
	buf_done(&line);
}

static void list_event(struct remaining *r, const struct event *e)
{
	struct buf line = BUF_EMPTY;
	if (event_is_exit(e, EXIT_POWER_LOSS)) /* its fault is listed */
		return;
	if (event_is_damage(e) || (e->kind == EVENT_FAULT && !fault_is_of_links((int)e->arg))) {
		list_machine_event(r, e);
		return;
	}
	bool undoes = (e->kind == EVENT_FAULT && fault_has((int)e->arg, FAULT_REPAIR)) || e->kind == EVENT_RESUME ||
		e->kind == EVENT_START;
	bool releases = e->kind == EVENT_FAULT && e->arg == FAULT_RELEASE;
	if ((e->kind == EVENT_START && e->arg <= 1) || (e->kind == EVENT_FAULT && undoes && !releases && !r->link_fault))
		return;
	buf_printf(&line, "%9.3f s  ", (double)e->t_ns / (double)NS_PER_S);
	if (e->src >= 0)
		buf_printf(&line, "%s ", lane_name(trace_lanes(r->trace), e->src));
	if (e->kind == EVENT_PAUSE)
		buf_str(&line, "is paused");
	else if (e->kind == EVENT_RESUME)
		buf_str(&line, "resumes");
	else
		text_add(&line, e->text, LINE_COLUMNS, rows_ascii());
	if (e->kind == EVENT_FAULT && !releases)
		r->link_fault = !undoes || (e->arg == FAULT_UNCUT && r->link_fault);
	buf_printf(&r->s->list, "  %s%s%s\n", undoes ? r->s->style.dim : r->s->style.yellow, buf_cstr(&line), r->s->style.off);
	buf_done(&line);
}

static void list_op(struct remaining *r, const struct op *op)
{
	const struct lanes *l = trace_lanes(r->trace);
	struct buf body = BUF_EMPTY, line = BUF_EMPTY;
	rows_print_body(&body, op->request);
	buf_printf(&line, "%9.3f s  %s -> %s  ",
		(double)op->call_ns / (double)NS_PER_S, lane_name(l, lane_client(l, op->client)), lane_name(l, op->node));
	text_add(&line, buf_as_slice(&body), LINE_COLUMNS, rows_ascii());
	if (op->status != OP_OK)
		buf_str(&line, op->answer.n ? "  (an error)" : "  (no answer)");
	r->s->ops++;
	buf_printf(&r->s->list, "  %s\n", buf_cstr(&line));
	buf_done(&body);
	buf_done(&line);
}

static void list_injection(struct remaining *r, const struct event *e)
{
	r->s->ops++;
	buf_printf(&r->s->list, "  %9.3f s  ", (double)e->t_ns / (double)NS_PER_S);
	text_add(&r->s->list, e->text, 2 * LINE_COLUMNS, rows_ascii());
	buf_char(&r->s->list, '\n');
}

static bool is_generated(const struct event *e)
{
	return event_is_injection(e) || (e->kind == EVENT_NOTE && e->arg == NOTE_BYZANTINE_FAULT);
}

static bool is_fault(const struct event *e)
{
	return e->kind == EVENT_FAULT || e->kind == EVENT_PAUSE || e->kind == EVENT_RESUME || e->kind == EVENT_START ||
		e->kind == EVENT_EXIT || event_is_damage(e);
}

/* The faults up to the failure and the workload's operations, merged by their places in the trace. */
static void list_remaining(void *ctx, const struct trace *t, const struct history *h)
{
	struct remaining r = { .s = ctx, .trace = t };
	size_t i = 0, n = history_count(h);
	for (uint64_t seq = 1; seq <= trace_count(t); seq++)
		r.s->scripted += trace_at(t, seq)->kind == EVENT_CALL &&
			!slice_is(trace_type_name(t, trace_at(t, seq)->type), "init");
	for (uint64_t seq = 1; seq <= trace_count(t) + 1; seq++) {
		for (; i < n && history_at(h, i)->call_seq <= seq; i++)
			if (history_at(h, i)->shrinkable && history_at(h, i)->status != OP_SKIPPED)
				list_op(&r, history_at(h, i));
		if (seq > trace_count(t) || trace_at(t, seq)->t_ns > r.s->small.t_ns)
			continue;
		if (is_fault(trace_at(t, seq)))
			list_event(&r, trace_at(t, seq));
		else if (is_generated(trace_at(t, seq)))
			list_injection(&r, trace_at(t, seq));
	}
}

/* The smallest run once more, this time into a file. */
static int run_small(struct shrinking *s, struct skip_set *skip)
{
	struct err e = { "" };
	struct run_spec spec = s->rerun.spec;
	spec.skip = *skip;
	spec.store_path = s->small_path;
	if (jobs_run_one(&spec, &s->small, &e, list_remaining, s) != 0)
		return cmd_world(&e);
	if (s->small.verdict == VERDICT_FAIL && strcmp(s->small.rule, s->first.rule) == 0) {
		reruns_make(RERUN_REPORT,
			&(struct rerun_case){ .spec = &spec, .result = &s->small, .run_file = s->small_path });
		return 0;
	}
	return refuse(s, "the shrunk run failed only once: the node is not deterministic (check with %s "
		"--check-determinism)", s->tester);
}

static void print_repeat(struct shrinking *s)
{
	struct err ignored;
	struct buf b = BUF_EMPTY;
	buf_str(&b, "dlab replay ");
	command_print_word(&b, s->small_path);
	buf_str(&b, " --steps");
	report_command(stdout, &s->style, "look", buf_cstr(&b));
	b.n = 0;
	struct store_run *small = store_open(s->small_path, &ignored);
	if (small && repeat_command_print(&b, small, NULL))
		report_command(stdout, &s->style, "repeat", buf_cstr(&b));
	store_close(small);
	buf_done(&b);
}

static void print_small(struct shrinking *s)
{
	const struct style *y = &s->style;
	printf("%s%zu of %zu operations and faults, %llu of %llu events  %s(%zu runs, %.1f s)%s\n\n",
		y->terminal ? "\r\033[K" : "", s->shrink.kept_n, s->first.parts_n, (unsigned long long)s->small.events_n,
		(unsigned long long)s->first.events_n, y->dim, s->shrink.runs, (double)(clock_ns() - s->began_ns) / (double)NS_PER_S,
		y->off);
	if (s->shrink.gave_up)
		printf("%sThe search %s, so some of these may not be needed:%s\n%s\n", y->bold,
			interrupted ? "was interrupted" : "used up its --budget", y->off, buf_cstr(&s->list));
	else if (s->list.n)
		printf("%sLeaving out any one of these gives no shorter run with this failure:%s\n%s\n", y->bold, y->off, s->list.s);
	else if (s->scripted)
		printf("No fault or random operation is needed. The test's %zu scripted request%s,\n"
			"and cannot be removed.\n\n", s->scripted, s->scripted == 1 ? " remains" : "s remain");
	else
		printf("The test fails even without any faults or client operations.\n\n");
	printf("  %s%s%s%s\n", y->red, y->bold, verdict_name(s->small.verdict), y->off);
	report_result(stdout, y, &s->small, HEADING_AND_COMMAND_ROWS);
	print_repeat(s);
}

/* --- the order of threads --- */

static bool fails_with(void *ctx, uint64_t most)
{
	struct shrinking *s = ctx;
	struct turns turns = { .most = most };
	struct run_spec spec = s->rerun.spec;
	struct result r = { 0 };
	struct err e = { "" };
	spec.turns = &turns;
	bool fails = jobs_run_one(&spec, &r, &e, NULL, NULL) == 0 && r.verdict == VERDICT_FAIL &&
		strcmp(r.rule, s->first.rule) == 0;
	if (fails)
		s->turns = turns;
	result_done(&r);
	return fails;
}

/* Of nodes with threads: is there one moment at which another one had its turn, and without which all is well? */
static void print_turns(struct shrinking *s, const struct skip_set *skip)
{
	s->rerun.spec.skip = *skip;
	if (!fails_with(s, UINT64_MAX) || turns_needed(s->turns.n, fails_with, s) == 0)
		return;
	struct buf b = BUF_EMPTY;
	turns_print(&s->turns, &b);
	printf("\n%s", buf_cstr(&b));
	buf_done(&b);
}

static int shrink_it(struct shrinking *s, int workers)
{
	struct err e = { "" };
	int64_t limit = SLOWER * s->first.real_ns;
	s->rerun.spec.real_limit_ns = limit > 10 * NS_PER_S ? limit : 10 * NS_PER_S;
	s->shrink = (struct shrink){ .spec = s->rerun.spec, .rule = s->first.rule, .failure = &s->first, .workers = workers,
		.progress = progress, .ctx = s, .events = s->first.events_n, .cpu_budget_ns = s->budget_s * NS_PER_S,
		.stop = &interrupted };
	catch_interrupt();
	printf("%s%s/%s%s, seed %llu: %s\n", s->style.bold, s->rerun.spec.lab->id, s->rerun.spec.test->id, s->style.off,
		(unsigned long long)s->rerun.spec.seed, s->first.rule);
	progress(s, &(struct shrink){ .kept_n = s->first.parts_n, .events = s->first.events_n, .runs = 1 });
	if (shrink_run(&s->shrink, s->first.parts, s->first.parts_n, &e) < 0)
		return cmd_world(&e);
	struct skip_set skip;
	shrink_skip(&s->shrink, s->shrink.kept, s->shrink.kept_n, &skip);
	int rc = run_small(s, &skip);
	if (rc == 0) {
		print_small(s);
		if (!interrupted)
			print_turns(s, &skip);
	}
	skip_done(&skip);
	return rc;
}

static int shrink_file(struct shrinking *s, const struct workspace *w, char **after, int workers)
{
	struct err e = { "" };
	struct store_run *r = store_open(s->path, &e);
	if (!r)
		return cmd_world(&e);
	s->tester = repeat_command_name(r);
	int rc = check_stored(s, r);
	if (rc == 0 && rerun_open(&s->rerun, w, s->path, r, after, &e) != 0)
		rc = cmd_usage(&cmd_shrink, "%s", e.text);
	if (rc == 0)
		rc = run_first(s, r);
	store_close(r);
	return rc ? rc : shrink_it(s, workers);
}

static int run(int argc, char **argv)
{
	struct options o = { .workers = 1, .budget_s = BUDGET_S };
	struct cmd_words words;
	struct workspace w;
	struct err e = { "" };
	int rc = cmd_parse(&cmd_shrink, argc, argv, &words, NULL, &o);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n > 1)
		return cmd_usage(&cmd_shrink, "unexpected argument \"%s\": name only one run", words.word[1]);
	if (workspace_open(&w, &e) != 0)
		return cmd_usage(&cmd_shrink, "%s", e.text);
	char *path = runfile_find(&w, words.n ? words.word[0] : NULL, &e);
	if (path) {
		struct shrinking s = { .style = style_of(stdout), .path = path, .began_ns = clock_ns(),
			.small_path = runfile_shrunk_path(path), .budget_s = o.budget_s };
		rc = shrink_file(&s, &w, words.after, (int)o.workers);
		shrink_done(&s.shrink);
		result_done(&s.first);
		result_done(&s.small);
		rerun_close(&s.rerun);
		free(s.small_path);
		buf_done(&s.list);
	} else {
		rc = cmd_usage(&cmd_shrink, "%s", e.text);
	}
	free(path);
	workspace_close(&w);
	return rc;
}

static const struct cmd_option options[] = {
	{ .name = "jobs", .letter = 'j', .value = "N", OPTION_NUMBER(struct options, workers, 1, WORKERS_MAX),
	  .help = "number of parallel runs, one per core (default 1)" },
	{ .name = "budget", .value = "SECONDS", OPTION_NUMBER(struct options, budget_s, 0, BUDGET_MAX_S),
	  .help = "processor time for the search (default 20; 0: no limit)" },
	{ 0 },
};

const struct command cmd_shrink = {
	.name = "shrink",
	.arguments = "[RUN] [OPTIONS] [-- COMMAND...]",
	.summary = "Reduce a failing run to the faults and operations it needs",
	.help = "Repeats a failed sim run with fewer and fewer operations and faults, as long as it still breaks\n"
		"the same rule, at about the same time or earlier, and the run is no longer. This is delta debugging\n"
		"(Zeller and Hildebrandt 2002). Ctrl-C ends the search and keeps the best result.\n"
		"RUN is a run file, LAB or LAB/TEST; the default is the run of the latest verdict.\n"
		"Prints the remaining items in time order, and a command that repeats the shrunk run.\n"
		"That run is stored next to the original as NAME.small.db.\n"
		"Without a command after --, RUN must be a file in this workspace's .dlab/runs.\n"
		"Exit status: 0 the run was shrunk, 1 nothing to shrink, 2 usage error, 3 system error.",
	.completes = "@runs",
	.options = options,
	.run = run,
};
