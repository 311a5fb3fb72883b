#include "report.h"

#include "course/course_text.h"
#include "course/course_view.h"
#include "process/status_line.h"
#include "trace/phase_log.h"

#include <math.h>
#include <stdlib.h>

#include "base/out_of_memory.h"
#include "base/text.h"
#include "export/export.h"
#include "fabric/node_start.h"
#include "judge/folder/server_lab.h"
#include "judge/lab/no_verdict.h"
#include "learner/catalogue/catalogue.h"
#include "vtime/time_units.h"

enum {
	BLOCK_INDENT = 6, BAR_WIDTH = 20, TITLE_WIDTH = 44, TITLE_LEAST = 20,
	TAIL_WIDTH = 20, /* "100 points  12.34 s" */
	FOLDED_NAMES_INDENT = 4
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

static bool gave_up(const struct job *j)
{
	return j && (strcmp(j->result.rule, RULE_CHECKER_GAVE_UP) == 0 || strcmp(j->result.rule, RULE_OUTSIDE_MODEL) == 0);
}

static bool has_warning(const struct job *j)
{
	return start_report_is_unconfirmed(j->result.starts) || result_find_warning(&j->result, WARNING_WEAKNESS) >= 0;
}

/* A passing test shows one run: the last with a warning about its seed, or else the last. */
static bool is_shown_instead(const struct job *j, const struct job *shown)
{
	return has_warning(j) != has_warning(shown) ? has_warning(j) : j->spec.seed > shown->spec.seed;
}

/* The lowest seed is shown, but a run that could not be checked must not hide a failure. */
static bool is_worse(const struct job *j, const struct job *worst)
{
	return gave_up(j) != gave_up(worst) ? gave_up(worst) : j->spec.seed < worst->spec.seed;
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
	if (passed && (!t->last || is_shown_instead(j, t->last)))
		keep(&t->last, j);
	else if (!passed && (!t->worst || is_worse(j, t->worst)))
		keep(&t->worst, j);
}

void test_report_done(struct test_report *t)
{
	job_free(t->worst);
	job_free(t->last);
	json_decref(t->runs);
	json_decref(t->skipped);
	json_decref(t->faults);
	free(t->difference);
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
	bool not_run = t->done == 0 || test_report_cannot_run(t);
	*colour = not_run ? s->dim : v == VERDICT_PASS ? s->green : v == VERDICT_FAIL ? s->red : s->yellow;
	return not_run ? s->skip : v == VERDICT_PASS ? s->pass : v == VERDICT_FAIL ? s->fail : s->unknown;
}

void report_clear_line(FILE *f, const struct style *s)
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
	if (m->bound[0] || strcmp(m->what, MEASURE_SERVER_MESSAGES) != 0)
		return false;
	for (int i = 0; i < r->measures_n; i++)
		if (strcmp(r->measures[i].what, MEASURE_PROTOCOL_MESSAGES) == 0 && r->measures[i].value == m->value)
			return true;
	return false;
}

/* A measure that a test takes several times in a phase gets one line, with its values in order. Above a verdict,
 * those of other phases say so first. */
static void print_measures(FILE *f, const struct style *s, const struct job *j, bool names_seed, const char *lesson)
{
	const struct result *r = &j->result;
	const char *failed_in = json_get_string(json_get(r->phase_log, "phase"), "id", "");
	bool printed[MEASURES_MAX] = { false };
	for (int i = 0; i < r->measures_n; i++) {
		const struct measure *m = &r->measures[i];
		if (printed[i] || is_redundant(r, m) || !measure_is_relevant(m, lesson))
			continue;
		if (names_seed)
			fprintf(f, "      %swith seed %llu:%s\n", s->dim, (unsigned long long)j->spec.seed, s->off);
		names_seed = false;
		bool is_earlier = *failed_in && m->phase[0] && strncmp(failed_in, m->phase, sizeof m->phase - 1) != 0;
		fprintf(f, "      %s", s->dim);
		if (is_earlier)
			fprintf(f, "earlier phase %s: ", m->phase);
		fputs(m->what, f);
		for (int k = i; k < r->measures_n; k++)
			if (is_same_measure(m, &r->measures[k])) {
				double value = r->measures[k].value;
				if (strcmp(m->unit, "s") == 0 && value >= 0.01) /* to the millisecond, like the times of events */
					value = round(value * 1000) / 1000;
				fprintf(f, "%s %.*g", k > i ? ", then" : "", measure_digits(value), value);
				printed[k] = true;
			}
		fprintf(f, "%s%s%s%s%s%s%s%s\n", m->unit[0] ? " " : "", m->unit,
			m->bound[0] ? " (" : "", m->bound, m->bound[0] ? ")" : "",
			m->phase[0] && !is_earlier ? ", in phase " : "", is_earlier ? "" : m->phase, s->off);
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
	if (s->terminal && s->width - used < room)
		room = s->width - used < TITLE_LEAST ? TITLE_LEAST : s->width - used;
	struct buf b = BUF_EMPTY;
	size_t columns = text_add(&b, slice_of(title), s->terminal ? (size_t)room : SIZE_MAX, false);
	fprintf(f, "%s%*s ", buf_cstr(&b), columns < (size_t)room ? room - (int)columns : 0, "");
	buf_done(&b);
}

static void print_situations(FILE *f, const struct style *s, const struct test_report *t)
{
	char *missed = t->done && !t->worst ? situations_missed_text(&t->situations, t->done) : NULL;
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
	report_clear_line(f, s);
	fprintf(f, "  %s%s%s %-*s  ", colour, m, s->off, id_width(l), t->test->id);
	bool counts_seeds = t->n - t->further > 1 || t->shortened;
	int tail = snprintf(NULL, 0, "%zu of %zu seeds  %.2f s", t->passed, t->n, ns_to_seconds(t->real_ns));
	print_title(f, s, t->test->title, 7 + id_width(l) + (counts_seeds && tail > TAIL_WIDTH ? tail : TAIL_WIDTH));
	if (t->done == 0)
		fprintf(f, "%snot run%s", s->dim, s->off);
	else if (test_report_cannot_run(t))
		fputs("skipped", f);
	else if (gave_up(t->worst))
		fputs("no verdict", f);
	else if (counts_seeds)
		fprintf(f, "%zu of %zu seed%s", t->passed, t->n, t->n == 1 ? "" : "s");
	else if (catalogue_is_optional(l->lab, t->test->part))
		fputs("optional", f);
	else if (!l->own_command && !lab_has_servers(l->lab))
		print_points(f, test_report_passed(t) ? course_test_points(l->lab, t->test) : 0);
	if (t->done)
		fprintf(f, "  %s%.2f s%s", s->dim, ns_to_seconds(t->real_ns), s->off);
	fputc('\n', f);
	print_situations(f, s, t);
	char *lesson = l->verbose || l->own_command ? NULL : lesson_on_one_line(l->lab);
	if (t->done)
		print_measures(f, s, shown_run(t), t->done > 1, lesson);
	free(lesson);
	fflush(f);
}

void report_folded(FILE *f, const struct style *s, const struct lab_report *l, bool passed)
{
	struct buf names = BUF_EMPTY, line = BUF_EMPTY;
	size_t n = 0;
	for (const struct test_report *t = l->tests; t < l->tests + l->n; t++)
		if (passed ? test_report_passed(t) : !t->done)
			buf_printf(&names, "%s %s", n++ ? "," : "", t->test->id);
	const char *sign = passed ? s->pass : s->skip;
	int used = FOLDED_NAMES_INDENT + (int)text_columns(slice_of(sign));
	buf_printf(&line, "%zu %s:%s", n, passed ? "passed" : "not run", buf_cstr(&names));
	names.n = 0;
	text_add(&names, buf_as_slice(&line), s->terminal ? (size_t)(s->width - used) : SIZE_MAX, false);
	report_clear_line(f, s);
	if (n)
		fprintf(f, "  %s%s%s %s\n", passed ? s->green : s->dim, sign, s->off, buf_cstr(&names));
	buf_done(&names);
	buf_done(&line);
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
	report_clear_line(f, s);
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

const struct test_report *report_violation(const struct lab_report *l)
{
	for (const struct test_report *t = l->tests; t < l->tests + l->n; t++)
		if (*t->violated && !catalogue_is_optional(l->lab, t->test->part))
			return t;
	return NULL;
}

void report_lab_tail(FILE *f, const struct style *s, const struct lab_report *l)
{
	size_t passed = 0, skipped = 0, undecided = 0;
	double points = 0, all = 0;
	for (size_t i = 0; i < l->n; i++) {
		bool ok = test_report_passed(&l->tests[i]);
		passed += ok;
		skipped += test_report_cannot_run(&l->tests[i]);
		undecided += gave_up(l->tests[i].worst);
		points += ok && !l->tests[i].shortened ? course_test_points(l->lab, l->tests[i].test) : 0;
		all += course_test_points(l->lab, l->tests[i].test);
	}
	bool none_failed = passed + skipped == l->n;
	const char *unless_failed = skipped ? s->yellow : s->green;
	fprintf(f, "%s%s%s%zu of %zu tests passed", none_failed || l->verbose ? "\n" : "", s->bold,
		none_failed ? unless_failed : s->red, passed, l->n);
	if (skipped)
		fprintf(f, ", %zu skipped", skipped);
	if (undecided)
		fprintf(f, ", %zu without a verdict", undecided);
	const struct assignment *a = course_next_assignment(l->lab, NULL);
	bool may_be_capped = a && a->safety_cap < NO_SAFETY_CAP && points > 0 && report_violation(l);
	if (!lab_has_servers(l->lab))
		fprintf(f, ", %s of %s points%s", points_text(points).s, points_text(all).s,
			may_be_capped ? " before the cap" : "");
	fprintf(f, "%s  %s%.2f s%s%s\n", s->off, s->dim, ns_to_seconds(l->real_ns),
		none_failed || l->verbose ? "" : "  (-v prints every detail)", s->off);
	report_skips(f, s, l);
	const struct test_report *t = report_violation(l);
	if (t && l->is_recorded && (passed > 0 || l->n == 1)) /* an untouched starter needs no warning */
		fprintf(f, "%sThe lab is not passed until the test \"%s\" passes with seed %llu.%s\n", s->red, t->test->id,
			(unsigned long long)t->violated_seed, s->off);
}

/* --- machines --- */

json_t *report_json(const struct lab_report *l)
{
	json_t *tests = json_array();
	for (size_t i = 0; i < l->n; i++) {
		const struct test_report *t = &l->tests[i];
		json_array_append_new(tests, json_pack("{s:s, s:s, s:i, s:b, s:i, s:i, s:O, s:b, s:o, s:o, s:o*, s:o*, s:b}",
			"id", t->test->id,
			"title", t->test->title, "points", (int)t->test->points, "passed", test_report_passed(t), "seeds", (int)t->n,
			"seeds_passed", (int)t->passed, "runs", t->runs, "safety_violation", *t->violated != '\0',
			"situations", situations_to_json(&t->situations), "skipped", t->skipped ? json_incref(t->skipped) : json_array(),
			"depends_on", json_incref(t->faults),
			"rerun_differs", json_string(t->difference), "cannot_run", test_report_cannot_run(t)));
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
	struct lab_report everything = *l;
	everything.verbose = true;
	report_failure(memory, &plain, &everything, t);
	fclose(memory);
	xml_text(f, text);
	free(text);
	fprintf(f, "</%s>", tag);
}

static void junit_skipped(FILE *f, const struct test_report *t)
{
	fputs("<skipped message=\"", f);
	xml_text(f, t->worst->result.seen);
	fputs("\"/>", f);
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

void report_junit(FILE *f, const struct lab_report *l)
{
	size_t failures = 0, errors = 0, skipped = 0;
	for (size_t i = 0; i < l->n; i++) {
		const struct test_report *t = &l->tests[i];
		if (t->done == 0 || test_report_cannot_run(t) || (t->worst && l->is_unfinished))
			skipped++;
		else if (t->worst)
			*(t->worst->result.verdict == VERDICT_WORLD ? &errors : &failures) += 1;
	}
	fprintf(f, " <testsuite name=\"%s\" tests=\"%zu\" failures=\"%zu\" errors=\"%zu\" skipped=\"%zu\" time=\"%.3f\">\n",
		l->lab->id, l->n, failures, errors, skipped, ns_to_seconds(l->real_ns));
	for (size_t i = 0; i < l->n; i++) {
		const struct test_report *t = &l->tests[i];
		fprintf(f, "  <testcase classname=\"%s\" name=\"%s\" time=\"%.3f\">", l->lab->id, t->test->id,
			ns_to_seconds(t->real_ns));
		if (t->done == 0)
			fputs("<skipped/>", f);
		else if (test_report_cannot_run(t) || (t->worst && l->is_unfinished))
			junit_skipped(f, t);
		else if (t->worst)
			junit_problem(f, l, t);
		else
			junit_unchecked(f, t);
		fputs("</testcase>\n", f);
	}
	fputs(" </testsuite>\n", f);
}
