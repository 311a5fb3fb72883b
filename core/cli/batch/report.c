#include "report.h"

#include "course_text.h"
#include "course_view.h"
#include "explanation.h"
#include "phase_log.h"
#include "relevance.h"
#include "status_line.h"
#include "store_amend.h"
#include "workspace.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>

#include "catalogue.h"
#include "debugger_choice.h"
#include "export.h"
#include "out_of_memory.h"
#include "start_report.h"
#include "text.h"

enum {
	FIELD_INDENT = 14, BLOCK_INDENT = 6, BAR_WIDTH = 20, TITLE_WIDTH = 44, TITLE_LEAST = 20,
	TAIL_WIDTH = 20, /* "100 points  12.34 s" */
	FAULT_SEARCHES_MAX = 3
};

bool test_report_passed(const struct test_report *t)
{
	return t->done == t->n && t->passed == t->n;
}

char *test_report_unreached(const struct test_report *t)
{
	return t->done && !t->worst ? unchecked_text(&t->situations, t->done, t->skipped) : NULL;
}

static void keep(struct job **place, struct job *j)
{
	job_free(*place);
	*place = job_take(j);
}

static json_t *run_json(const struct job *j)
{
	json_t *run = result_to_json(&j->result);
	json_object_set_new(run, "seed", json_integer((json_int_t)j->spec.seed));
	if (j->store_path)
		json_object_set_new(run, "file", json_string(j->store_path));
	if (j->result.verdict == VERDICT_WORLD)
		json_object_set_new(run, "error", json_string(j->err.text));
	return run;
}

/* They end nearly in order. */
static void list_run(json_t *runs, const struct job *j)
{
	size_t at = json_array_size(runs);
	while (at > 0 && json_get_int(json_array_get(runs, at - 1), "seed", 0) > (int64_t)j->spec.seed)
		at--;
	json_array_insert_new(runs, at, run_json(j));
}

static void note_seed(struct test_report *t, const struct job *j)
{
	uint64_t seed = j->spec.seed;
	t->first_seed = t->done && t->first_seed < seed ? t->first_seed : seed;
	t->last_seed = t->last_seed > seed ? t->last_seed : seed;
	if (j->result.verdict != VERDICT_FAIL || j->result.kind != FINDING_SAFETY || (*t->violated && t->violated_seed < seed))
		return;
	snprintf(t->violated, sizeof t->violated, "%s", j->result.rule);
	t->violated_seed = seed;
}

void test_report_add(struct test_report *t, struct job *j)
{
	bool passed = j->result.verdict == VERDICT_PASS;
	note_seed(t, j);
	t->done++;
	t->passed += passed;
	situations_merge(&t->situations, &j->result.situations);
	skipped_merge(&t->skipped, json_get(j->result.phase_log, "skipped"));
	t->real_ns += j->result.real_ns;
	t->cpu_ns += j->result.cpu_ns;
	if (t->runs)
		list_run(t->runs, j);
	bool has_warning = t->last && start_report_is_unconfirmed(t->last->result.starts); /* which must be shown */
	if (passed && !has_warning && (!t->last || j->spec.seed > t->last->spec.seed))
		keep(&t->last, j);
	else if (!passed && (!t->worst || j->spec.seed < t->worst->spec.seed))
		keep(&t->worst, j);
}

void test_report_done(struct test_report *t)
{
	job_free(t->worst);
	job_free(t->last);
	json_decref(t->runs);
	json_decref(t->skipped);
	needed_faults_free(t->faults);
	free(t->difference);
}

static double seconds(int64_t ns)
{
	return (double)ns / (double)NS_PER_S;
}

void report_lab_head(FILE *f, const struct style *s, const struct lab_report *l)
{
	fprintf(f, "%s%s%s: %s  %s(%s, %s %llu)%s\n", s->bold, l->lab->id, s->off, l->lab->title, s->dim, l->fabric,
		l->n && l->tests[0].n > 1 ? "seeds from" : "seed", (unsigned long long)l->seed, s->off);
}

/* --- one line per test --- */

static const char *mark(const struct style *s, const struct test_report *t, const char **colour)
{
	enum verdict v = t->worst ? t->worst->result.verdict : VERDICT_PASS;
	bool not_run = t->done == 0;
	*colour = not_run ? s->dim : v == VERDICT_PASS ? s->green : v == VERDICT_FAIL ? s->red : s->yellow;
	return not_run ? s->skip : v == VERDICT_PASS ? s->pass : v == VERDICT_FAIL ? s->fail : s->unknown;
}

static void clear_line(FILE *f, const struct style *s)
{
	status_line_hide();
	if (s->terminal)
		fputs("\r\033[K", f);
}

static bool is_same_measure(const struct measure *a, const struct measure *b)
{
	return strcmp(a->what, b->what) == 0 && strcmp(a->unit, b->unit) == 0 && strcmp(a->bound, b->bound) == 0 &&
		strcmp(a->phase, b->phase) == 0;
}

/* The BFT labs bound a figure that the engine also reports, under a longer name. JSON output has both. */
static bool is_redundant(const struct result *r, const struct measure *m)
{
	if (m->bound[0] || strcmp(m->what, "messages between nodes per request") != 0)
		return false;
	for (int i = 0; i < r->measures_n; i++)
		if (strcmp(r->measures[i].what, "messages per request") == 0 && r->measures[i].value == m->value)
			return true;
	return false;
}

/* A measure that a test takes several times in a phase gets one line, with its values in order. */
static void print_measures(FILE *f, const struct style *s, const struct job *j, bool names_seed, const char *lesson)
{
	const struct result *r = &j->result;
	bool printed[MEASURES_MAX] = { false };
	for (int i = 0; i < r->measures_n; i++) {
		const struct measure *m = &r->measures[i];
		if (printed[i] || is_redundant(r, m) || !measure_is_relevant(m, lesson))
			continue;
		if (names_seed)
			fprintf(f, "      %swith seed %llu:%s\n", s->dim, (unsigned long long)j->spec.seed, s->off);
		names_seed = false;
		fprintf(f, "      %s%s", s->dim, m->what);
		for (int k = i; k < r->measures_n; k++)
			if (is_same_measure(m, &r->measures[k])) {
				double value = r->measures[k].value;
				fprintf(f, "%s %.*g", k > i ? ", then" : "", measure_digits(value), value);
				printed[k] = true;
			}
		fprintf(f, "%s%s%s%s%s%s%s%s\n", m->unit[0] ? " " : "", m->unit,
			m->bound[0] ? " (" : "", m->bound, m->bound[0] ? ")" : "", m->phase[0] ? ", in phase " : "", m->phase, s->off);
	}
}

/* Of several seeds the measures of the last are shown: they differ little, and a median would need all in memory. */
static const struct job *shown_run(const struct test_report *t)
{
	return t->worst ? t->worst : t->last;
}

static int id_width(const struct lab_report *l)
{
	size_t most = 0;
	for (size_t i = 0; i < l->n; i++)
		most = strlen(l->tests[i].test->id) > most ? strlen(l->tests[i].test->id) : most;
	return (int)most;
}

/* On a narrow terminal a title is cut, so that a test is one line. */
static void print_title(FILE *f, const struct style *s, const char *title, int used)
{
	int room = TITLE_WIDTH;
	if (s->terminal && s->width - used - TAIL_WIDTH < room)
		room = s->width - used - TAIL_WIDTH < TITLE_LEAST ? TITLE_LEAST : s->width - used - TAIL_WIDTH;
	struct buf b = BUF_EMPTY;
	size_t columns = text_add(&b, slice_of(title), s->terminal ? (size_t)room : SIZE_MAX, false);
	fprintf(f, "%s%*s ", buf_cstr(&b), columns < (size_t)room ? room - (int)columns : 0, "");
	buf_done(&b);
}

static void print_situations(FILE *f, const struct style *s, const struct test_report *t)
{
	char *missed = test_report_unreached(t);
	char *lines = missed ? text_fold(missed, s->terminal ? (size_t)s->width - BLOCK_INDENT : SIZE_MAX) : NULL;
	for (char *rest = lines; rest;)
		fprintf(f, "      %s%s%s\n", s->yellow, strsep(&rest, "\n"), s->off);
	if (situations_all_reached(&t->situations) && !t->worst && t->further)
		fprintf(f, "      %sreached its situation with seed %llu%s\n", s->dim, (unsigned long long)t->last_seed,
			s->off);
	free(lines);
	free(missed);
}

static void print_points(FILE *f, double points)
{
	fprintf(f, "%s point%s", points_text(points).s, points == 1 ? "" : "s");
}

void report_test_line(FILE *f, const struct style *s, const struct lab_report *l, const struct test_report *t)
{
	const char *colour, *m = mark(s, t, &colour);
	clear_line(f, s);
	fprintf(f, "  %s%s%s %-*s  ", colour, m, s->off, id_width(l), t->test->id);
	print_title(f, s, t->test->title, 7 + id_width(l));
	if (t->done == 0)
		fprintf(f, "%snot run%s", s->dim, s->off);
	else if (t->n - t->further > 1 || t->shortened)
		fprintf(f, "%zu of %zu seed%s", t->passed, t->n, t->n == 1 ? "" : "s");
	else if (catalogue_is_optional(l->lab, t->test->part))
		fputs("optional", f);
	else if (!l->own_command)
		print_points(f, test_report_passed(t) ? course_test_points(l->lab, t->test) : 0);
	if (t->done)
		fprintf(f, "  %s%.2f s%s", s->dim, seconds(t->real_ns), s->off);
	fputc('\n', f);
	print_situations(f, s, t);
	char *lesson = l->verbose || l->own_command ? NULL : lesson_on_one_line(l->lab);
	if (t->done)
		print_measures(f, s, shown_run(t), t->done > 1, lesson);
	free(lesson);
	fflush(f);
}

static void show_status(const struct style *s, const struct lab_report *l, const struct test_report *t)
{
	struct buf subject = BUF_EMPTY, interrupted = BUF_EMPTY;
	size_t finished = (size_t)(t - l->tests), passed = 0;
	for (size_t i = 0; i < finished; i++)
		passed += test_report_passed(&l->tests[i]);
	buf_printf(&subject, "  %s %-*s  test %zu of %zu", s->skip, id_width(l), t->test->id, finished + 1, l->n);
	if (t->n > 1)
		buf_printf(&subject, ", %zu/%zu runs", t->done, t->n);
	if (t->passed < t->done)
		buf_printf(&subject, ", %zu failed", t->done - t->passed);
	buf_printf(&interrupted, "Interrupted during %s: %zu passed, %zu failed, %zu not finished.", t->test->id, passed,
		finished - passed, l->n - finished);
	status_line_show(buf_cstr(&subject), buf_cstr(&interrupted));
	buf_done(&subject);
	buf_done(&interrupted);
}

void report_progress(FILE *f, const struct style *s, const struct lab_report *l, const struct test_report *t)
{
	if (!s->terminal)
		return;
	clear_line(f, s);
	fprintf(f, "  %s %-*s  ", s->skip, id_width(l), t->test->id);
	if (t->n > 1) {
		size_t full = t->done * BAR_WIDTH / t->n;
		for (size_t i = 0; i < BAR_WIDTH; i++)
			fputs(i < full ? s->bar_full : s->bar_empty, f);
		fprintf(f, " %zu/%zu", t->done, t->n);
		if (t->passed < t->done)
			fprintf(f, "  %s%zu failed%s", s->red, t->done - t->passed, s->off);
	} else {
		fprintf(f, "%s", t->test->title);
	}
	fflush(f);
	show_status(s, l, t);
}

/* --- a failure, in full --- */

/* Prints the lines of a text, made harmless and cut to `columns`, each but the first behind `indent`. */
static void print_lines(FILE *f, const char *text, const char *indent, size_t columns)
{
	struct buf b = BUF_EMPTY;
	while (*text) {
		size_t n = strcspn(text, "\n");
		text_add(&b, (struct slice){ text, n }, columns, false);
		buf_char(&b, '\n');
		text += n + (text[n] == '\n');
		buf_str(&b, *text ? indent : "");
	}
	fputs(buf_cstr(&b), f);
	buf_done(&b);
}

void report_field(FILE *f, const struct style *s, const char *label, const char *text)
{
	if (!text || !*text)
		return;
	fprintf(f, "    %s%-9s%s ", s->dim, label, s->off);
	print_lines(f, text, "              ", SIZE_MAX);
}

/* A field of prose: folded to the width of a terminal. */
static void print_prose(FILE *f, const struct style *s, const char *label, const char *text)
{
	if (!text)
		return;
	char *lines = text_fold(text, s->terminal ? (size_t)s->width - FIELD_INDENT : SIZE_MAX);
	report_field(f, s, label, lines);
	free(lines);
}

static void print_block(FILE *f, const struct style *s, const char *title, const char *text)
{
	if (!text || !*text)
		return;
	fprintf(f, "    %s%s%s\n      ", s->dim, title, s->off);
	print_lines(f, text, "      ", s->terminal ? (size_t)(s->width - BLOCK_INDENT) : SIZE_MAX);
}

static void print_rule(FILE *f, const struct style *s, const struct result *r)
{
	struct buf b = BUF_EMPTY;
	buf_str(&b, r->rule);
	if (r->source[0])
		buf_printf(&b, "  (%s)", r->source);
	report_field(f, s, "rule", buf_cstr(&b));
	buf_done(&b);
}

static void print_when(FILE *f, const struct style *s, const struct job *j)
{
	char when[96];
	snprintf(when, sizeof when, "%.3f s into the run, seed %llu", seconds(j->result.t_ns),
		(unsigned long long)j->spec.seed);
	report_field(f, s, "when", when);
}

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
		report_field(f, s, "debug", buf_cstr(&b));
	buf_done(&b);
}

static void print_again(FILE *f, const struct style *s, const struct lab_report *l, const struct job *j)
{
	struct buf b = BUF_EMPTY;
	if (j->store_path) {
		buf_str(&b, "dlab replay ");
		command_print_word(&b, path_from_here(j->store_path));
		report_field(f, s, "look", buf_cstr(&b));
		b.n = 0;
		struct err ignored;
		struct store_run *run = store_open(j->store_path, &ignored);
		report_debug(f, s, j->store_path, run);
		store_close(run);
	}
	report_repeat(&b, l, j);
	report_field(f, s, j->spec.fabric->deterministic ? "repeat" : "again", buf_cstr(&b));
	buf_done(&b);
}

static void print_notices(FILE *f, const struct style *s, const struct result *r, bool verbose)
{
	for (int i = 0, shown = 0; i < r->notices_n; i++)
		if (verbose || warning_is_relevant(r, r->notices[i]))
			print_prose(f, s, shown++ ? "" : "warning", r->notices[i]);
}

/* Only the current Python SDK catches breakpoint(). Otherwise pdb prints its prompt, and the node hangs. */
static const char *advice(const struct result *r)
{
	bool in_pdb = r->timed_out && r->stderr_tail && strstr(r->stderr_tail, "()\n-> ");
	for (int i = 0; i < r->notices_n; i++)
		in_pdb |= strstr(r->notices[i], "(Pdb)") != NULL;
	return in_pdb ? "the node stopped in pdb, but a test has no terminal. Run `dlab debug` to stop at your breakpoint()" :
		r->hint;
}

struct field_output {
	FILE *file;
	const struct style *style;
};

static void print_subject(void *ctx, const char *about, const char *text)
{
	const struct field_output *out = ctx;
	char *lines = xstrdup(text), *rest = lines;
	for (const char *label = about; rest; label = "")
		print_prose(out->file, out->style, label, strsep(&rest, "\n"));
	free(lines);
}

static void print_reruns(FILE *f, const struct style *s, const struct test_report *t)
{
	char *faults = t->faults ? needed_faults_text(t->faults) : NULL;
	if (faults || t->difference)
		print_subject(&(struct field_output){ f, s }, faults ? "faults" : "rerun", faults ? faults : t->difference);
	free(faults);
}

void report_facts(FILE *f, const struct style *s, const json_t *explanation)
{
	explanation_each_subject(explanation, print_subject, &(struct field_output){ f, s });
}

void report_hint(FILE *f, const struct style *s, const json_t *explanation, const char *hint)
{
	struct buf text = BUF_EMPTY;
	const char *label = explanation_print_hint(&text, explanation, hint);
	print_prose(f, s, label, buf_cstr(&text));
	buf_done(&text);
}

void report_failure(FILE *f, const struct style *s, const struct lab_report *l, const struct test_report *t)
{
	const struct job *j = t->worst;
	const struct result *r = &j->result;
	fprintf(f, "\n  %s%s%s %s/%s%s  %s\n", r->verdict == VERDICT_FAIL ? s->red : s->yellow, s->bold,
		r->verdict == VERDICT_FAIL ? s->fail : s->unknown, l->lab->id, t->test->id, s->off, t->test->title);
	if (r->verdict == VERDICT_WORLD) {
		report_field(f, s, "error", j->err.text);
		return;
	}
	print_prose(f, s, "variant", phase_label(json_get(r->phase_log, "variant")).s);
	print_prose(f, s, "phase", phase_label(json_get(r->phase_log, "phase")).s);
	print_rule(f, s, r);
	print_prose(f, s, "expected", r->expected);
	print_prose(f, s, "seen", r->seen);
	print_reruns(f, s, t);
	if (l->brief) {
		print_block(f, s, "the last lines of its stderr", r->stderr_tail);
		report_hint(f, s, r->explanation, advice(r));
		return;
	}
	report_field(f, s, "nodes", r->nodes);
	print_when(f, s, j);
	report_facts(f, s, r->explanation);
	print_block(f, s, "relevant events", r->events);
	print_block(f, s, "the last lines of its stderr", r->stderr_tail);
	print_notices(f, s, r, l->verbose);
	report_hint(f, s, r->explanation, advice(r));
	print_again(f, s, l, j);
}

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
		if (l->tests[i].worst && l->tests[i].worst->store_path)
			utimensat(AT_FDCWD, l->tests[i].worst->store_path, now, 0);
	}
}

/* For `dlab replay` and the dashboard. If this fails, they only lack one field. */
static void store_reruns(const struct test_report *t)
{
	char *faults = t->faults ? needed_faults_text(t->faults) : NULL;
	json_t *explanation = json_deep_copy(t->worst->result.explanation);
	struct buf text = BUF_EMPTY;
	json_array_append_new(json_get(explanation, "facts"),
		json_pack("{s:s, s:s}", "about", faults ? "faults" : "rerun", "text", faults ? faults : t->difference));
	json_print(&text, explanation);
	if (t->worst->store_path)
		store_amend(t->worst->store_path, &(struct store_pair){ STORE_EXPLANATION, buf_as_slice(&text) }, 1,
			STORE_SAME_EVIDENCE, &(struct err){ "" });
	json_decref(explanation);
	buf_done(&text);
	free(faults);
}

void report_find_faults(FILE *f, const struct style *s, const struct lab_report *l)
{
	int found = 0, failures = 0;
	for (size_t i = 0; i < l->n; i++)
		failures += l->tests[i].worst != NULL;
	for (struct test_report *t = l->tests; t < l->tests + l->n && found < FAULT_SEARCHES_MAX; t++) {
		if (!t->worst || same_rule_before(l, t) || !needed_faults_enabled())
			continue;
		if (s->terminal)
			fprintf(f, "  %sfinding the faults behind %s...%s", s->dim, t->test->id, s->off);
		fflush(f);
		t->faults = needed_faults_find(t->worst, &t->difference);
		clear_line(f, s);
		if (!t->faults && !t->difference)
			continue;
		found++;
		if (failures > 1)
			fprintf(f, "\n  %s/%s\n", l->lab->id, t->test->id);
		print_reruns(f, s, t);
		store_reruns(t);
	}
	make_latest(l);
}

const struct test_report *report_violation(const struct lab_report *l)
{
	for (const struct test_report *t = l->tests; t < l->tests + l->n; t++)
		if (*t->violated && !catalogue_is_optional(l->lab, t->test->part))
			return t;
	return NULL;
}

void report_failures(FILE *f, const struct style *s, const struct lab_report *l)
{
	make_latest(l);
	for (size_t i = 0; i < l->n; i++) {
		const struct test_report *t = &l->tests[i];
		if (!t->worst)
			continue;
		const struct test_report *before = same_rule_before(l, t);
		if (!before || t->worst->result.verdict == VERDICT_WORLD)
			report_failure(f, s, l, t);
		else if (t->worst->result.verdict == VERDICT_UNKNOWN)
			fprintf(f, "\n  ? %s/%s  has no verdict, like %s: %s\n", l->lab->id, t->test->id, before->test->id,
				t->worst->result.rule);
		else
			fprintf(f, "\n  %s%s%s %s/%s  breaks the same rule as %s: %s\n", s->red, s->fail, s->off, l->lab->id, t->test->id,
				before->test->id, t->worst->result.rule);
	}
}

void report_lab_tail(FILE *f, const struct style *s, const struct lab_report *l)
{
	size_t passed = 0, incomplete = 0;
	double points = 0, all = 0;
	for (size_t i = 0; i < l->n; i++) {
		bool ok = test_report_passed(&l->tests[i]);
		passed += ok;
		incomplete += ok && l->tests[i].skipped;
		points += ok && !l->tests[i].shortened ? course_test_points(l->lab, l->tests[i].test) : 0;
		all += course_test_points(l->lab, l->tests[i].test);
	}
	fprintf(f, "\n%s%s%zu of %zu tests passed, %s of %s points%s  %s%.2f s%s\n", s->bold,
		passed == l->n ? s->green : s->red, passed, l->n, points_text(points).s, points_text(all).s, s->off, s->dim,
		seconds(l->real_ns), s->off);
	if (incomplete)
		fprintf(f, "%sPhases or checks were skipped in %zu passing test%s.%s\n", s->yellow, incomplete,
			incomplete == 1 ? "" : "s", s->off);
	const struct test_report *t = report_violation(l);
	if (t && (passed > 0 || l->n == 1)) /* an untouched starter fails everything, and needs no warning */
		fprintf(f, "%sThe lab is not passed: %s violates a safety property with seed %llu.%s\n", s->red, t->test->id,
			(unsigned long long)t->violated_seed, s->off);
}

/* --- machines --- */

json_t *report_json(const struct lab_report *l)
{
	json_t *tests = json_array();
	for (size_t i = 0; i < l->n; i++) {
		const struct test_report *t = &l->tests[i];
		json_array_append_new(tests, json_pack("{s:s, s:s, s:i, s:b, s:i, s:i, s:O, s:b, s:o, s:o, s:o*, s:o*}",
			"id", t->test->id,
			"title", t->test->title, "points", (int)t->test->points, "passed", test_report_passed(t), "seeds", (int)t->n,
			"seeds_passed", (int)t->passed, "runs", t->runs, "safety_violation", *t->violated != '\0',
			"situations", situations_to_json(&t->situations), "skipped", t->skipped ? json_incref(t->skipped) : json_array(),
			"depends_on", t->faults ? needed_faults_json(t->faults) : NULL,
			"rerun_differs", json_string(t->difference)));
	}
	return json_pack("{s:s, s:s, s:s, s:s*, s:b, s:o}", "lab", l->lab->id, "title", l->lab->title, "fabric", l->fabric,
		"notice", l->notice, "safety_violation", report_violation(l) != NULL, "tests", tests);
}

/* XML 1.0 has no control characters but tab and line ends, and forbids U+FFFE and U+FFFF. */
static void xml_text(FILE *f, const char *s)
{
	struct buf b = BUF_EMPTY;
	export_add_xml(&b, slice_of(s));
	fputs(buf_cstr(&b), f);
	buf_done(&b);
}

static void junit_problem(FILE *f, const struct lab_report *l, const struct test_report *t)
{
	const struct job *j = t->worst;
	const struct style plain = { "", "", "", "", "", "", "", "ok", "FAILED", "?", "-", "->", "#", "-", false, 80, true };
	const char *tag = j->result.verdict == VERDICT_WORLD ? "error" : "failure";
	fprintf(f, "<%s type=\"", tag);
	xml_text(f, j->result.verdict == VERDICT_WORLD ? "world" : j->result.rule);
	fputs("\" message=\"", f);
	xml_text(f, j->result.verdict == VERDICT_WORLD ? j->err.text : j->result.seen);
	fputs("\">", f);
	char *text = NULL;
	size_t n = 0;
	FILE *memory = open_memstream(&text, &n);
	if (!memory)
		out_of_memory();
	report_failure(memory, &plain, l, t);
	fclose(memory);
	xml_text(f, text);
	free(text);
	fprintf(f, "</%s>", tag);
}

static void junit_unchecked(FILE *f, const struct test_report *t)
{
	char *text = test_report_unreached(t);
	if (!text)
		return;
	fputs("<system-out>", f);
	xml_text(f, text);
	fputs("</system-out>", f);
	free(text);
}

static void junit_lab(FILE *f, const struct lab_report *l)
{
	size_t failures = 0, errors = 0, skipped = 0;
	for (size_t i = 0; i < l->n; i++) {
		const struct test_report *t = &l->tests[i];
		skipped += t->done == 0;
		if (t->done && t->worst)
			*(t->worst->result.verdict == VERDICT_WORLD ? &errors : &failures) += 1;
	}
	fprintf(f, " <testsuite name=\"%s\" tests=\"%zu\" failures=\"%zu\" errors=\"%zu\" skipped=\"%zu\" time=\"%.3f\">\n",
		l->lab->id, l->n, failures, errors, skipped, seconds(l->real_ns));
	for (size_t i = 0; i < l->n; i++) {
		const struct test_report *t = &l->tests[i];
		fprintf(f, "  <testcase classname=\"%s\" name=\"%s\" time=\"%.3f\">", l->lab->id, t->test->id, seconds(t->real_ns));
		if (t->done == 0)
			fputs("<skipped/>", f);
		else if (t->worst)
			junit_problem(f, l, t);
		else
			junit_unchecked(f, t);
		fputs("</testcase>\n", f);
	}
	fputs(" </testsuite>\n", f);
}

void report_junit(FILE *f, const struct lab_report *labs, size_t n)
{
	fputs("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n", f);
	for (size_t i = 0; i < n; i++)
		junit_lab(f, &labs[i]);
	fputs("</testsuites>\n", f);
}
