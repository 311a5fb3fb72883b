/* report_failure.c - a failed test's verdict, with the commands that open and repeat it. */
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>

#include "base/files.h"
#include "base/text.h"
#include "base/workspace.h"
#include "fabric/server_node.h"
#include "learner/lessons/lesson_rules.h"
#include "runner/reruns/reruns.h"
#include "trace/phase_log.h"
#include "trace/store/store_meta.h"
#include "verdict/advice.h"
#include "verdict/explanation.h"
#include "verdict/verdict_text.h"
#include "debugger_choice.h"
#include "report.h"

enum { FAULT_SEARCHES_MAX = 3, SHRINK_ITEMS_MIN = 10 };

/* --- single fields --- */

static void flush(FILE *f, struct buf *b)
{
	fputs(buf_cstr(b), f);
	buf_done(b);
}

void report_field(FILE *f, const struct style *s, const char *label, const char *text)
{
	struct verdict_layout layout = verdict_layout_of(s);
	struct buf b = BUF_EMPTY;
	verdict_add_field(&b, &layout, label, text, INT_MAX);
	flush(f, &b);
}

void report_command(FILE *f, const struct style *s, const char *label, const char *command)
{
	struct verdict_layout layout = verdict_layout_of(s);
	struct buf b = BUF_EMPTY;
	verdict_add_command(&b, &layout, label, command);
	flush(f, &b);
}

struct field_output {
	FILE *file;
	const struct style *style;
};

static void print_subject(void *ctx, const char *about, const char *text)
{
	const struct field_output *out = ctx;
	report_field(out->file, out->style, about, text);
}

void report_facts(FILE *f, const struct style *s, const json_t *explanation)
{
	explanation_each_subject(explanation, print_subject, &(struct field_output){ f, s });
}

void report_hint(FILE *f, const struct style *s, const json_t *explanation, const char *hint)
{
	advice_each(explanation, hint, advice_events(explanation), print_subject, &(struct field_output){ f, s });
}

/* --- commands --- */

void report_repeat(struct buf *b, const struct lab_report *l, const struct job *j)
{
	if (l->own_command)
		buf_str(b, l->own_command);
	else
		buf_printf(b, "dlab test %s -t %s --fabric %s", l->lab->id, j->spec.test->id, l->fabric);
	buf_printf(b, " --seed %llu", (unsigned long long)j->spec.seed);
	if (!skip_is_empty(&j->spec.skip)) {
		buf_str(b, " --skip ");
		skip_print(b, &j->spec.skip);
	}
	buf_str(b, l->command_words);
}

void report_debug(FILE *f, const struct style *s, const char *path, struct store_run *run)
{
	struct buf b = BUF_EMPTY;
	buf_str(&b, "dlab debug ");
	command_print_word(&b, path_from_here(path));
	if (run && debugger_can_replay(path, run))
		report_command(f, s, "debug", buf_cstr(&b));
	buf_done(&b);
}

void report_server_log(FILE *f, const struct style *s, const struct result *r, const char *path)
{
	if (!path || strcmp(r->rule, SERVER_NODE_RULE) != 0 || !file_exists(path))
		return;
	struct buf b = BUF_EMPTY;
	buf_str(&b, "dlab replay ");
	command_print_word(&b, path_from_here(path));
	buf_str(&b, " --type log --raw");
	report_command(f, s, "full log", buf_cstr(&b));
	buf_done(&b);
}

/* LAB/TEST names a test's latest run, which make_latest makes this one. A log is read later, so it gets the file. */
static void add_run_command(struct buf *b, const struct verdict_layout *layout, const struct lab_report *l,
	const struct job *j, const char *label, const char *name, const char *options)
{
	struct buf command = BUF_EMPTY;
	buf_printf(&command, "dlab %s ", name);
	if (layout->style->terminal && !l->verbose && !l->own_command && skip_is_empty(&j->spec.skip))
		buf_printf(&command, "%s/%s", l->lab->id, j->spec.test->id);
	else
		command_print_word(&command, path_from_here(j->store_path));
	buf_str(&command, options);
	verdict_add_command(b, layout, label, buf_cstr(&command));
	buf_done(&command);
}

/* A budget is spent by the whole run, and a node that hangs takes too long to repeat. Shrinking also finds races. */
static bool is_worth_shrinking(const struct job *j)
{
	const struct result *r = &j->result;
	bool is_long = j->spec.test->storms && !j->spec.schedule && r->ordinals > SHRINK_ITEMS_MIN;
	return r->verdict == VERDICT_FAIL && j->spec.fabric->deterministic && (is_long || r->switched_threads) &&
		skip_is_empty(&j->spec.skip) && r->kind != FINDING_COST && !r->timed_out;
}

static bool can_debug(const struct job *j)
{
	struct store_run *run = j->store_path ? store_open(j->store_path, &(struct err){ "" }) : NULL;
	bool can = run && debugger_can_replay(j->store_path, run);
	store_close(run);
	return can;
}

static void add_look(struct buf *b, const struct verdict_layout *layout, const struct lab_report *l,
	const struct job *j, bool has_debugger)
{
	add_run_command(b, layout, l, j, "look", "replay", " --steps");
	if (has_debugger)
		add_run_command(b, layout, l, j, "debug", "debug", "");
	if (is_worth_shrinking(j))
		add_run_command(b, layout, l, j, "simplify", "shrink", "");
}

static void add_repeat(struct buf *b, const struct verdict_layout *layout, const struct lab_report *l,
	const struct job *j)
{
	struct buf command = BUF_EMPTY;
	report_repeat(&command, l, j);
	verdict_add_command(b, layout, j->spec.fabric->deterministic ? "repeat" : "again", buf_cstr(&command));
	buf_done(&command);
}

/* A line that is wider than the screen takes several. */
static int rows_taken(const struct verdict_layout *layout, const char *text)
{
	size_t columns = (size_t)layout->columns, rows = 0;
	for (size_t n; *text; text += n + (text[n] != '\0')) {
		n = strcspn(text, "\n");
		rows += (text_columns((struct slice){ text, n }) + columns - 1) / columns;
	}
	return (int)rows;
}

/* --- the verdict --- */

static json_t *verdict_of(const struct result *r, bool verbose)
{
	json_t *verdict = result_to_json(r), *notices = json_get(verdict, "notices");
	for (int i = r->notices_n; !verbose && i-- > 0;)
		if (!warning_is_relevant(r, &r->notices[i]))
			json_array_remove(notices, (size_t)i);
	return verdict;
}

/* Frees the verdict. */
static void print_fitted(FILE *f, const struct style *s, json_t *verdict, int other_rows)
{
	struct verdict_layout layout = verdict_layout_of(s);
	struct buf b = BUF_EMPTY;
	verdict_print_short(&b, &layout, verdict, VERDICT_ROWS - other_rows);
	json_decref(verdict);
	flush(f, &b);
}

void report_result(FILE *f, const struct style *s, const struct result *r, int other_rows)
{
	print_fitted(f, s, verdict_of(r, false), other_rows);
}

void report_warning(FILE *f, const struct style *s, const char *test, const char *text)
{
	struct verdict_layout layout = verdict_layout_of(s);
	struct buf b = BUF_EMPTY;
	char *rest = xasprintf("%s%s: %s", test ? " in " : "", test ? test : "", text);
	verdict_add_event(&b, &layout, (struct verdict_event){ .head = "warning", .text = rest }, INT_MAX);
	free(rest);
	flush(f, &b);
}

void report_early_warning(FILE *f, const struct style *s, const struct lab_report *l, const struct test_report *t,
	const char *text)
{
	report_clear_line(f, s);
	report_warning(f, s, NULL, text);
	if (t)
		report_progress(f, s, l, t);
	fflush(f);
}

static json_t *verdict_with_lesson(const struct lab_report *l, const struct job *j)
{
	json_t *verdict = verdict_of(&j->result, l->verbose);
	if (j->result.verdict == VERDICT_FAIL)
		lesson_rules_add_to_verdict(verdict, l->lab->id);
	return verdict;
}

/* The explanation, with what the reruns found. Owned by the caller. */
static json_t *with_reruns(const struct test_report *t)
{
	json_t *explanation = json_deep_copy(t->worst->result.explanation);
	const char *faults = json_get_string(t->faults, "text", NULL);
	if (faults || t->difference)
		json_array_append_new(json_get(explanation, "facts"),
			json_pack("{s:s, s:s}", "about", faults ? "faults" : "rerun", "text", faults ? faults : t->difference));
	return explanation;
}

/* The list above has the test's title. A short verdict with claims has no row for its phase, so that goes here, unless
 * the last marked event belongs to another phase. */
static const json_t *phase_for_heading(const struct lab_report *l, const struct result *r)
{
	const json_t *claims = json_get(json_get(r->explanation, "finding"), "claims");
	const json_t *phase = json_get(r->phase_log, "phase");
	const char *id = json_get_string(phase, "id", "final");
	int64_t marked = 0;
	for (size_t i = 0; i < json_array_size(claims); i++) {
		const json_t *claim = json_array_get(claims, i);
		if (json_is_true(json_get(claim, "wrong")) && json_get_int(claim, "seq", 0) > marked)
			marked = json_get_int(claim, "seq", 0);
	}
	if (marked && strcmp(id, json_text(phase_log_at_event(r->phase_log, (uint64_t)marked), "id")) != 0)
		return NULL;
	return !l->verbose && json_array_size(claims) && strcmp(id, "final") != 0 ? phase : NULL;
}

static void print_heading(FILE *f, const struct style *s, const struct lab_report *l, const struct test_report *t)
{
	bool failed = t->worst->result.verdict == VERDICT_FAIL;
	char *name = xasprintf("  %s %s/%s  ", failed ? s->fail : s->unknown, l->lab->id, t->test->id);
	size_t used = text_columns(slice_of(name)), columns = (size_t)verdict_layout_of(s).columns;
	struct buf title = BUF_EMPTY;
	const json_t *phase = phase_for_heading(l, &t->worst->result);
	struct phase_label label = phase_label(phase);
	text_add(&title, slice_of(phase ? label.s : t->test->title),
		l->verbose ? SIZE_MAX : used < columns ? columns - used : 0, false);
	fprintf(f, "\n  %s%s%s %s/%s%s  %s\n", failed ? s->red : s->yellow, s->bold, failed ? s->fail : s->unknown,
		l->lab->id, t->test->id, s->off, buf_cstr(&title));
	buf_done(&title);
	free(name);
}

static void print_full(FILE *f, const struct style *s, const struct lab_report *l, const struct test_report *t)
{
	const struct job *j = t->worst;
	struct verdict_layout layout = verdict_layout_of(s);
	struct buf b = BUF_EMPTY;
	json_t *verdict = verdict_with_lesson(l, j);
	json_object_set_new(verdict, "explanation", with_reruns(t));
	json_object_set_new(verdict, "when", json_sprintf("%.3f s into the run, seed %llu",
		(double)j->result.t_ns / (double)NS_PER_S, (unsigned long long)j->spec.seed));
	verdict_print_full(&b, &layout, verdict);
	json_decref(verdict);
	if (j->store_path)
		add_look(&b, &layout, l, j, can_debug(j));
	add_repeat(&b, &layout, l, j);
	flush(f, &b);
}

static void print_brief(FILE *f, const struct style *s, const struct result *r)
{
	struct verdict_layout layout = verdict_layout_of(s);
	struct buf b = BUF_EMPTY;
	json_t *verdict = verdict_of(r, false);
	verdict_print_brief(&b, &layout, verdict);
	json_decref(verdict);
	flush(f, &b);
}

static void add_commands(struct buf *b, const struct style *s, const struct lab_report *l, const struct job *j,
	bool has_debugger)
{
	struct verdict_layout layout = verdict_layout_of(s);
	if (j->store_path)
		add_look(b, &layout, l, j, has_debugger);
	add_repeat(b, &layout, l, j);
}

static void print_short(FILE *f, const struct style *s, const struct lab_report *l, const struct job *j)
{
	struct verdict_layout layout = verdict_layout_of(s);
	struct style plain = *s;
	struct buf b = BUF_EMPTY;
	plain.dim = plain.off = "";
	bool has_debugger = can_debug(j);
	add_commands(&b, &plain, l, j, has_debugger);
	print_fitted(f, s, verdict_with_lesson(l, j), 1 + rows_taken(&layout, buf_cstr(&b)));
	b.n = 0;
	add_commands(&b, s, l, j, has_debugger);
	flush(f, &b);
}

void report_failure(FILE *f, const struct style *s, const struct lab_report *l, const struct test_report *t)
{
	print_heading(f, s, l, t);
	if (t->worst->result.verdict == VERDICT_WORLD)
		report_field(f, s, "error", t->worst->err.text);
	else if (l->brief)
		print_brief(f, s, &t->worst->result);
	else if (l->verbose)
		print_full(f, s, l, t);
	else
		print_short(f, s, l, t->worst);
	report_server_log(f, s, &t->worst->result, t->worst->store_path);
}

/* --- all failures of a lab --- */

/* A test before this one that broke the same rule; NULL: none. */
static const struct test_report *same_rule_before(const struct lab_report *l, const struct test_report *t)
{
	for (const struct test_report *u = l->tests; u < t; u++)
		if (u->worst && u->worst->result.verdict == t->worst->result.verdict &&
			strcmp(u->worst->result.rule, t->worst->result.rule) == 0)
			return u;
	return NULL;
}

/* Commands take the latest run file by default. That should be the first verdict's, even if later seeds failed too. */
static void make_latest(const struct lab_report *l)
{
	for (size_t i = l->n; i-- > 0;) {
		struct timespec now[2];
		clock_gettime(CLOCK_REALTIME, &now[0]);
		now[1] = now[0];
		if (l->tests[i].worst && l->tests[i].worst->store_path && !test_report_cannot_run(&l->tests[i]))
			utimensat(AT_FDCWD, l->tests[i].worst->store_path, now, 0);
	}
}

static struct rerun_case case_of(struct job *j)
{
	return (struct rerun_case){ .spec = &j->spec, .result = &j->result, .run_file = j->store_path };
}

/* A listed run shares its result's explanation, but has copies of the rest. */
static void update_listed_run(const struct test_report *t)
{
	static const char *const keys[] = { "rule", "source", "expected", "seen", "hint", "nodes", "evidence",
		"events_that_matter", "notices", "notice_kinds" };
	const struct result *r = &t->worst->result;
	json_t *updated = result_to_json(r);
	for (size_t i = 0; r->explanation && i < json_array_size(t->runs); i++) {
		json_t *run = json_array_get(t->runs, i);
		if (json_get(run, "explanation") != r->explanation)
			continue;
		for (size_t k = 0; k < ARRAY_LEN(keys); k++)
			json_object_set(run, keys[k], json_get(updated, keys[k]));
	}
	json_decref(updated);
}

void report_find_source_lines(const struct lab_report *l, bool all)
{
	for (const struct test_report *t = l->tests; t < l->tests + l->n; t++) {
		if (!t->worst || test_report_cannot_run(t))
			continue;
		struct rerun_case failure = case_of(t->worst);
		reruns_make(RERUN_REPORT, &failure);
		update_listed_run(t);
		if (!all)
			return;
	}
}

/* For `dlab replay` and the dashboard. If this fails, they only lack one field. */
static void store_reruns(const struct test_report *t)
{
	json_t *explanation = with_reruns(t);
	struct buf text = BUF_EMPTY;
	json_print(&text, explanation);
	if (t->worst->store_path)
		(void)store_amend(t->worst->store_path, &(struct store_pair){ STORE_EXPLANATION, buf_as_slice(&text) }, 1,
			STORE_SAME_EVIDENCE, &(struct err){ "" });
	json_decref(explanation);
	buf_done(&text);
}

void report_find_faults(FILE *f, const struct style *s, const struct lab_report *l)
{
	int found = 0;
	for (struct test_report *t = l->tests; t < l->tests + l->n && found < FAULT_SEARCHES_MAX; t++) {
		if (!t->worst || same_rule_before(l, t) || !needed_faults_enabled())
			continue;
		if (s->terminal)
			fprintf(f, "  %sfinding the faults behind %s...%s", s->dim, t->test->id, s->off);
		fflush(f);
		struct rerun_case failure = case_of(t->worst);
		reruns_make(RERUN_SEARCH, &failure);
		t->faults = failure.faults;
		t->difference = failure.difference;
		report_clear_line(f, s);
		if (!t->faults && !t->difference)
			continue;
		found++;
		store_reruns(t);
	}
	make_latest(l);
}

static void print_same_rule(FILE *f, const struct style *s, const struct lab_report *l, const struct test_report *t,
	const struct test_report *before)
{
	if (t->worst->result.verdict == VERDICT_UNKNOWN)
		fprintf(f, "\n  ? %s/%s  has no verdict, like %s: %s\n", l->lab->id, t->test->id, before->test->id,
			t->worst->result.rule);
	else
		fprintf(f, "\n  %s%s%s %s/%s  breaks the same rule as %s: %s\n", s->red, s->fail, s->off, l->lab->id,
			t->test->id, before->test->id, t->worst->result.rule);
}

void report_failures(FILE *f, const struct style *s, const struct lab_report *l)
{
	bool is_first = true;
	make_latest(l);
	for (const struct test_report *t = l->tests; t < l->tests + l->n; t++) {
		bool is_in_summary = test_report_cannot_run(t) && !l->brief && !l->own_command;
		if (!t->worst || is_in_summary)
			continue;
		const struct test_report *before = same_rule_before(l, t);
		if (is_first || t->worst->result.verdict == VERDICT_WORLD || (l->verbose && !before))
			report_failure(f, s, l, t);
		else if (l->verbose)
			print_same_rule(f, s, l, t, before);
		is_first = false;
	}
}
