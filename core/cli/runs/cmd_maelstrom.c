/* cmd_maelstrom.c - `dlab maelstrom test`: runs one of Maelstrom's workloads from its own command line. */
#include <stdlib.h>
#include <unistd.h>

#include "base/sdk_version.h"
#include "base/text.h"
#include "base/workspace.h"
#include "export/maelstrom_store.h"
#include "judge/maelstrom/maelstrom.h"
#include "process/status_line.h"
#include "report/report.h"
#include "runner/fallback.h"
#include "trace/loops.h"
#include "verdict/explain.h"
#include "maelstrom_options.h"

extern const struct command cmd_maelstrom;

enum { LOG_COLUMNS = 1000 };

struct session {
	struct maelstrom_command command;
	struct run_spec spec;
	struct style style;
	struct lab_report report;
	struct test_report runs_report; /* its only test */
	char **argv;                    /* owned, as are the next four */
	char *cwd, *runs, *repeat, *notice;
	bool has_warned;
};

/* The report appends the seed, --skip and the node's arguments. */
static char *repeat_command(const struct maelstrom_command *c)
{
	struct buf b = BUF_EMPTY;
	maelstrom_settings_print(&b, c->test->settings, c->bin);
	if (strcmp(c->fabric, "sim") != 0)
		buf_printf(&b, " --fabric %s", c->fabric);
	buf_str(&b, c->check_determinism ? " --check-determinism" : "");
	return b.s;
}

/* As in Maelstrom, --bin is a path. A bare name that is no file here is looked up in PATH. */
static char **resolve_node(const struct maelstrom_command *c, const char *cwd, struct err *e)
{
	size_t n = 0;
	while (c->arguments && c->arguments[n])
		n++;
	char **words = xcalloc(n + 2, sizeof *words);
	words[0] = xasprintf("%s%s", !strchr(c->bin, '/') && access(c->bin, F_OK) == 0 ? "./" : "", c->bin);
	for (size_t i = 0; i < n; i++)
		words[i + 1] = xstrdup(c->arguments[i]);
	char **argv = command_resolve(words, cwd, e);
	command_free(words);
	return argv;
}

/* The test also runs in a read-only folder. Then this warns, and returns NULL. */
static char *writable_runs(const struct workspace *w)
{
	struct err e = { "" };
	char *runs = workspace_runs(w, &e);
	if (runs && access(runs, W_OK | X_OK) == 0)
		return runs;
	if (runs)
		err_errno(&e, "cannot write to %s", runs);
	fprintf(stderr, "dlab: warning: the run is not stored: %s\n", e.text);
	free(runs);
	return NULL;
}

static int prepare(struct session *s, const struct workspace *w, struct err *e)
{
	const struct maelstrom_command *c = &s->command;
	if (!(s->cwd = realpath(".", NULL))) {
		err_errno(e, "cannot find the current folder");
		return cmd_world(e);
	}
	if (!(s->argv = resolve_node(c, s->cwd, e)) || sdk_check_command(s->cwd, s->argv, e) != 0)
		return cmd_usage(&cmd_maelstrom, "%s", e->text);
	s->repeat = repeat_command(c);
	s->spec = (struct run_spec){ .fabric = fabric_find(c->fabric), .argv = s->argv, .cwd = s->cwd,
		.seed = (uint64_t)c->seed, .skip = c->skip, .core = -1 };
	maelstrom_test_fill_spec(c->test, &s->spec);
	if (lacks_virtual_time(&s->spec, e)) {
		s->spec.fabric = &fabric_proc;
		s->notice = announce_fallback(e);
	}
	if (!s->spec.fabric->deterministic && (c->check_determinism || !skip_is_empty(&c->skip)))
		return cmd_usage(&cmd_maelstrom, "--check-determinism and --skip need the fabric sim");
	s->runs = writable_runs(w);
	return 0;
}

static bool is_logged(const struct maelstrom_command *c, int kind)
{
	bool with_client = kind == EVENT_CALL || kind == EVENT_REPLY; /* one event stands for both ends */
	return (c->log_stderr && kind == EVENT_LOG) || (c->log_sends && (kind == EVENT_SEND || with_client)) ||
		(c->log_receipts && (kind == EVENT_RECV || with_client));
}

static void print_logs(void *ctx, const struct trace *t, const struct history *)
{
	const struct lanes *lanes = trace_lanes(t);
	struct buf line = BUF_EMPTY;
	FOR_TRACE(e, t, 1) {
		if (!is_logged(ctx, e->kind))
			continue;
		line.n = 0;
		buf_printf(&line, "%10.3f s  %s", (double)e->t_ns / (double)NS_PER_S, lane_name(lanes, e->src));
		if (e->kind != EVENT_LOG)
			buf_printf(&line, " -> %s%s", lane_name(lanes, e->dst), e->kind == EVENT_RECV ? " (received)" : "");
		buf_str(&line, ": ");
		text_add(&line, e->kind == EVENT_LOG ? e->text : trace_body(t, e), LOG_COLUMNS, false);
		puts(buf_cstr(&line));
	}
	buf_done(&line);
}

/* A run that passes is stored only if it is the last. */
static void make_job(const void *ctx, size_t i, struct job *j)
{
	const struct session *s = ctx;
	j->spec = s->spec;
	j->spec.seed += i;
	j->spec.store_failed_only = i + 1 < s->runs_report.n;
	j->twice = s->command.check_determinism;
	j->keep = print_logs;
	j->keep_ctx = (void *)(uintptr_t)&s->command; /* only read */
	if (s->runs)
		j->store_path = xasprintf("%s/maelstrom.%s.%s.%llu%s.db", s->runs, s->spec.test->id, s->spec.fabric->name,
			(unsigned long long)j->spec.seed, skip_is_empty(&s->spec.skip) ? "" : ".skip");
}

static bool job_ended(void *ctx, size_t, struct job *j)
{
	struct session *s = ctx;
	test_report_add(&s->runs_report, j);
	report_progress(stdout, &s->style, &s->report, &s->runs_report);
	return !s->runs_report.worst;
}

static void warn_early(void *ctx, const char *text)
{
	struct session *s = ctx;
	if (!s->has_warned)
		report_early_warning(stdout, &s->style, &s->report, &s->runs_report, text);
	s->has_warned = true;
}

static void print_verdict(FILE *f, const struct style *style, const struct session *s)
{
	const struct test_report *t = &s->runs_report;
	report_test_line(f, style, &s->report, t);
	report_not_checked(f, style, &s->report);
	report_failures(f, style, &s->report);
	for (int i = 0; !t->worst && i < t->last->result.notices_n; i++)
		if (f != stdout || t->last->result.notices[i].kind != WARNING_VIRTUAL_TIME) /* else see warn_early */
			report_warning(f, style, NULL, t->last->result.notices[i].text);
	if (!t->worst && s->spec.may_be_empty)
		fputs("  With --rate 0 no request is sent, so this shows only that the nodes start and keep running.\n", f);
	fprintf(f, "\n%s%s%s\n", style->bold, t->worst ? "The test did not pass." : "The test passed.", style->off);
}

/* The verdict does not depend on this, so an error is only a warning. */
static void write_store(const struct session *s, const struct job *j)
{
	struct maelstrom_record record = { &s->command.test->options, &j->result, j->store_path, SLICE_NONE };
	struct err e = { "" };
	char *text = NULL;
	FILE *log = open_memstream(&text, &record.report.n);
	if (log) {
		struct style plain = style_of(log);
		report_lab_head(log, &plain, &s->report);
		print_verdict(log, &plain, s);
		fclose(log);
	}
	record.report.s = text ? text : "";
	fflush(stdout);
	if (maelstrom_store_write(&record, &e) != 0)
		fprintf(stderr, "dlab: warning: %s\n", e.text);
	free(text);
}

static int write_json(const char *path, const struct lab_report *report, struct err *e)
{
	json_t *doc = report_json(report);
	int rc = json_dump_file(doc, path, JSON_INDENT(1)) == 0 ? 0 : err_errno(e, "cannot write %s", path);
	json_decref(doc);
	return rc;
}

static int finish(struct session *s, struct err *e)
{
	struct test_report *t = &s->runs_report;
	const struct job *last = t->worst ? t->worst : t->last;
	enum verdict verdict = last->result.verdict;
	t->n = t->done;
	s->report.real_ns = t->real_ns;
	print_verdict(stdout, &s->style, s);
	if (last->store_path && verdict != VERDICT_WORLD)
		write_store(s, last);
	if (s->command.json && write_json(s->command.json, &s->report, e) != 0)
		return cmd_world(e);
	return verdict == VERDICT_PASS ? EXIT_PASSED : verdict == VERDICT_WORLD ? EXIT_WORLD : EXIT_FAILED;
}

static int run_seeds(struct session *s, struct err *e)
{
	const struct maelstrom_command *c = &s->command;
	const struct job_list jobs = { .n = (size_t)c->test_count, .ctx = s, .make = make_job, .ended = job_ended,
		.warn = warn_early };
	struct buf arguments = BUF_EMPTY;
	if (c->arguments && c->arguments[0])
		command_print(&arguments, c->arguments);
	s->style = style_of(stdout);
	s->runs_report = (struct test_report){ .test = s->spec.test, .n = jobs.n, .runs = c->json ? json_array() : NULL };
	s->report = (struct lab_report){ .lab = s->spec.lab, .fabric = s->spec.fabric->name, .notice = s->notice,
		.seed = s->spec.seed, .tests = &s->runs_report, .n = 1, .own_command = s->repeat,
		.command_words = buf_cstr(&arguments) };
	report_lab_head(stdout, &s->style, &s->report);
	if (s->style.terminal)
		status_line_begin(s->style.width, !s->spec.fabric->deterministic);
	report_progress(stdout, &s->style, &s->report, &s->runs_report);
	int rc = jobs_run(&jobs, 1, e);
	if (rc == 0)
		report_find_source_lines(&s->report, false);
	status_line_end();
	int status = rc == 0 ? finish(s, e) : cmd_world(e);
	test_report_done(&s->runs_report);
	buf_done(&arguments);
	return status;
}

static int run(int argc, char **argv)
{
	struct session s = { 0 };
	struct workspace w;
	struct err e = { "" };
	int rc = maelstrom_command_read(&s.command, argc, argv);
	int opened = rc == 0 ? workspace_open(&w, &e) : 0;
	if (opened != 0) {
		rc = opened == WORKSPACE_NOWHERE ? cmd_world(&e) : cmd_usage(&cmd_maelstrom, "%s", e.text);
	} else if (rc == 0) {
		rc = prepare(&s, &w, &e);
		rc = rc == 0 ? run_seeds(&s, &e) : rc;
		workspace_close(&w);
	}
	maelstrom_command_done(&s.command);
	command_free(s.argv);
	free(s.cwd);
	free(s.runs);
	free(s.repeat);
	free(s.notice);
	return rc < 0 ? EXIT_PASSED : rc;
}

const struct command cmd_maelstrom = {
	.name = "maelstrom",
	.arguments = "test -w WORKLOAD --bin NODE [OPTIONS] [-- ARGUMENTS...]",
	.summary = "Run a Maelstrom or Gossip Glomers command line",
	.help = "Runs one of Maelstrom's workloads in virtual time, and demands only what Maelstrom demands.\n"
		"It takes the options of `maelstrom test`; those for SSH are ignored, as in Maelstrom.\n"
		"The nodes' logs, the history and the results are written to store/latest.\n"
		"`dlab guide maelstrom` lists the differences.\n"
		"Exit status: 0 passed, 1 failed or no verdict, 2 usage error, 3 system error.",
	.completes = "test",
	.options = maelstrom_option_table,
	.run = run,
};
