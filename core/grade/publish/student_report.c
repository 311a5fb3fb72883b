#include "student_report.h"

#include <stdlib.h>

#include "base/base64.h"
#include "base/compare.h"
#include "base/files.h"
#include "grade/intake/records.h"
#include "grade/score/assignments.h"
#include "grade/score/decisions.h"
#include "grade/score/lab_tests.h"
#include "grade/score/rubric.h"
#include "judge/folder/lab_folder.h"
#include "trace/phase_log.h"
#include "verdict/advice.h"
#include "verdict/claim_table.h"
#include "verdict/code_findings.h"
#include "verdict/explanation.h"
#include "grade_html.h"

static void add_subject(void *facts, const char *about, const char *text)
{
	buf_printf(facts, "%s: %s\n", about, text);
}

struct advice_texts {
	struct buf diagnosis, hint, notes;
};

static void add_advice(void *ctx, const char *label, const char *text)
{
	struct advice_texts *a = ctx;
	if (strcmp(label, "note") == 0 || strcmp(label, CODE_WARNING) == 0)
		buf_printf(&a->notes, "%s%s", a->notes.n ? ". " : "", text);
	else
		buf_str(strcmp(label, "diagnosis") == 0 ? &a->diagnosis : &a->hint, text);
}

/* Empty without a regrade. */
static struct buf regrade_text(const struct grade *g)
{
	struct buf text = BUF_EMPTY;
	if (g->regrade) {
		regrade_print(&text, g->regrade);
		buf_printf(&text, " (%s)", json_text(g->regrade, "reason"));
	}
	return text;
}

enum { CLAIM_COLUMNS = 80 };

/* Calls `add` for each part of a verdict that is not empty. */
static void add_verdict(struct buf *b, const struct grade *g,
	void (*add)(struct buf *, const char *label, const char *text, bool preformatted))
{
	json_t *details = json_loads(g->details, 0, NULL);
	bool build_output = strcmp(g->verdict, "no build") == 0;
	struct phase_label variant = phase_label(json_get(details, "variant"));
	struct phase_label phase = phase_label(json_get(details, "phase"));
	const char *lesson = json_text(details, "lesson");
	struct buf facts = BUF_EMPTY, claims = BUF_EMPTY, code = BUF_EMPTY;
	code_findings_each(json_get(details, "explanation"), CODE_FIRST, add_subject, &code);
	claim_table_print(&claims, json_get(details, "explanation"), CLAIM_COLUMNS);
	struct advice_texts a = { BUF_EMPTY, BUF_EMPTY, BUF_EMPTY };
	advice_each(json_get(details, "explanation"), g->next, advice_events(json_get(details, "explanation")), add_advice,
		&a);
	explanation_each_subject(json_get(details, "explanation"), add_subject, &facts);
	const struct { const char *label, *text; bool preformatted; } parts[] = {
		{ "In the code", buf_cstr(&code), false },
		{ "Variant", variant.s, false },
		{ "Phase", phase.s, false },
		{ "Property", strcmp(g->rule, g->verdict) == 0 ? "" : g->rule, false },
		{ "Lesson", lesson, strchr(lesson, '\n') },
		{ "Source", json_text(details, "source"), false },
		{ "Expected", json_text(details, "expected"), false },
		{ build_output ? "Build output" : g->manual ? "Reason" : "Observed", g->seen,
			build_output || strchr(g->seen, '\n') },
		{ "What each node did", buf_cstr(&claims), true },
		{ "Faults", json_text(details, "faults"), true },
		{ "From the run", buf_cstr(&facts), true },
		{ "Relevant events", json_text(details, "events_that_matter"), true },
		{ "Node log", json_text(details, "stderr"), true },
		{ "Warnings", json_text(details, "warnings"), false },
		{ "Diagnosis", buf_cstr(&a.diagnosis), false },
		{ "To check", buf_cstr(&a.hint), false },
		{ "Note", buf_cstr(&a.notes), false },
		{ "To repeat it", json_text(details, "command"), true },
	};
	for (size_t i = 0; i < ARRAY_LEN(parts); i++)
		if (*parts[i].text)
			add(b, parts[i].label, parts[i].text, parts[i].preformatted);
	buf_done(&facts);
	buf_done(&a.diagnosis);
	buf_done(&a.notes);
	buf_done(&a.hint);
	buf_done(&claims);
	buf_done(&code);
	json_decref(details);
}

static void add_as_html(struct buf *b, const char *label, const char *text, bool preformatted)
{
	grade_html(b, preformatted ? "<dt>%s</dt><dd><pre>%s</pre></dd>\n" : "<dt>%s</dt><dd>%s</dd>\n", label, text);
}

static void add_as_text(struct buf *b, const char *label, const char *text, bool preformatted)
{
	buf_printf(b, "%s:%s%s\n", label, preformatted ? "\n" : " ", text);
}

/* `end` follows the sentence. */
static void add_safety_sentence(struct buf *b, const struct student_report *r, const char *end)
{
	struct buf tests = BUF_EMPTY;
	double capped = 0;
	for (int i = 0; i < r->n; i++)
		capped += r->grades[i].capped;
	if (grades_print_unsafe(&tests, r->grades, r->n)) {
		grade_html(b, "Not passed: a safety property is violated in %s.", buf_cstr(&tests));
		grade_html(b, capped > 0 ? " The rubric caps the score in this case, which deducts %p points." : "", capped);
		buf_str(b, end);
	}
	buf_done(&tests);
}

static void add_late_sentence(struct buf *b, const struct student_report *r)
{
	double total = 0, earned = 0;
	for (const struct grade *g = r->grades; g < r->grades + r->n; g++) {
		earned += g->manual ? 0 : g->earned - g->capped;
		total += g->manual ? 0 : g->points;
	}
	if (r->late_factor < 1)
		grade_html(b, "Late deduction: %p of the %p points earned (%p% for %p day%s late).\n", earned - total, earned,
			100 * (1 - r->late_factor), r->late_days, r->late_days == 1 ? "" : "s");
}

static void add_text(struct buf *b, const char *text, bool html)
{
	if (html)
		grade_html(b, "<p>%s</p>\n", text);
	else
		buf_printf(b, "%s\n", text);
}

/* With a course: for each assignment that has a due date, how its points follow from the time of submission. */
static void add_late_calculations(struct buf *b, const struct student_report *r, bool html)
{
	for (int first = 0, end = 0; first < r->n; first = end) {
		const char *name = r->grades[first].lab;
		struct lateness late = assignment_lateness(r->rubric, r->who, name);
		struct buf text = BUF_EMPTY;
		double earned = 0, points = 0;
		for (; end < r->n && strcmp(r->grades[end].lab, name) == 0; end++) {
			if (r->grades[end].manual)
				continue;
			earned += r->grades[end].earned - r->grades[end].capped;
			points += r->grades[end].points;
		}
		buf_printf(&text, "%s: %s", name, late.calculation);
		if (late.kept < 1)
			grade_html(&text, " Score: %p points earned - %p% = %p points.", earned, 100 * (1 - late.kept), points);
		if (*late.calculation)
			add_text(b, buf_cstr(&text), html);
		buf_done(&text);
	}
}

/* Tests that were not run share one explanation. */
static bool repeats_previous(const struct student_report *r, int i)
{
	const struct grade *g = &r->grades[i];
	return i > 0 && !g->seeds && !g[-1].seeds && strcmp(g->lab, g[-1].lab) == 0 && strcmp(g->seen, g[-1].seen) == 0;
}

static void add_table(struct buf *b, const struct student_report *r)
{
	buf_str(b, "<h2>Tests</h2>\n<table>\n<tr><th>Test</th><th class=\"n\">Points earned</th>"
		"<th class=\"n\">Seeds passed</th><th>Result</th></tr>\n");
	for (int i = 0, section = 0; i < r->n; i++) {
		const struct grade *g = &r->grades[i];
		const char *rule = strcmp(g->rule, g->verdict) == 0 ? "" : g->rule;
		section = repeats_previous(r, i) ? section : i;
		grade_html(b, "<tr><td>%s/%s</td><td class=\"n\">", g->lab, g->test);
		if (g->manual && g->of == 0)
			grade_html(b, g->earned > 0 ? "+%p" : "%p", g->earned);
		else
			grade_html(b, "%p of %p", g->earned, g->of);
		buf_str(b, "</td><td class=\"n\">");
		if (g->manual) {
			grade_html(b, "</td><td>%s</td></tr>\n", g->seen);
			continue;
		}
		grade_html(b, g->seeds ? "%d of %d" : "not run", (int)g->passed, (int)g->seeds);
		grade_html(b, grade_passed(g) ? "</td><td class=\"passed\">passed" :
			"</td><td class=\"failed\"><a href=\"#test-%d\">%s%s%s</a>", section,
			strcmp(g->verdict, "unknown") == 0 ? "inconclusive" : g->verdict, *rule ? " \xe2\x80\x93 " : "", rule);
		struct buf regrade = regrade_text(g);
		grade_html(b, regrade.n ? "<div>Regrade: %s</div></td></tr>\n" : "</td></tr>\n",
			buf_cstr(&regrade));
		buf_done(&regrade);
	}
	buf_str(b, "</table>\n");
}

/* What a test that passed has not checked (situation.h). Owned by the caller; empty if it checked everything. */
static char *unreached_text(const struct grade *g)
{
	json_t *details = json_loads(g->details, 0, NULL);
	char *text = xstrdup(json_text(details, "unreached"));
	json_decref(details);
	return text;
}

static bool passed_in_real_time(const struct student_report *r)
{
	bool found = false;
	for (int i = 0; i < r->n && !found; i++) {
		json_t *details = json_loads(r->grades[i].details, 0, NULL);
		found = json_get(details, "real_time");
		json_decref(details);
	}
	return found;
}

static void group_unreached(json_t *tests_by_sentence, const struct grade *g)
{
	char *text = unreached_text(g);
	for (char *rest = *text ? text : NULL; rest;) {
		const char *sentence = strsep(&rest, "\n"), *others = json_text(tests_by_sentence, sentence);
		json_object_set_new(tests_by_sentence, sentence,
			json_sprintf("%s%s%s/%s", others, *others ? ", " : "", g->lab, g->test));
	}
	free(text);
}

static void add_unreached(struct buf *b, const struct student_report *r)
{
	if (passed_in_real_time(r))
		buf_str(b, "<p>These tests ran in real time, where a pass proves less than in the simulator: there are fewer "
			"runs and checks, and a bug that depends on exact timing may not show.</p>\n");
	json_t *tests_by_sentence = json_object(), *tests;
	for (const struct grade *g = r->grades; g < r->grades + r->n; g++)
		group_unreached(tests_by_sentence, g);
	const char *sentence;
	json_object_foreach(tests_by_sentence, sentence, tests)
		grade_html(b, "<p><strong>%s:</strong> %s</p>\n", json_string_value(tests), sentence);
	json_decref(tests_by_sentence);
}

/* A replay has its own script, so it is embedded as a file to save, not as a part of the page. */
static void add_replay(struct buf *b, const struct student_report *r, const struct grade *g)
{
	char *path = xasprintf("%s/%s-%s.html", r->folder, g->lab, g->test);
	struct buf replay = BUF_EMPTY;
	size_t room = r->replay_room ? *r->replay_room : 0;
	if (!r->replay_room && file_exists(path)) {
		grade_html(b, "<dt>Replay</dt><dd><a href=\"%u-%u.html\">Watch this run</a></dd>\n", g->lab, g->test);
	} else if (room && file_read(path, room, &replay, IGNORED_ERROR) == 0) {
		*r->replay_room -= replay.n;
		grade_html(b, "<dt>Replay</dt><dd><a download=\"%s-%s.html\" href=\"data:text/html;base64,", g->lab, g->test);
		buf_base64(b, buf_as_slice(&replay));
		buf_str(b, "\">Save this run</a>, and open it in a browser</dd>\n");
	}
	buf_done(&replay);
	free(path);
}

static void add_failures(struct buf *b, const struct student_report *r)
{
	const char *heading = "<h2>Failures</h2>\n";
	for (int i = 0; i < r->n; i++) {
		const struct grade *g = &r->grades[i];
		if (grade_passed(g) || g->manual || repeats_previous(r, i))
			continue;
		buf_str(b, heading);
		heading = "";
		grade_html(b, g->seeds ? "<h3 id=\"test-%d\">%s/%s</h3>\n<dl>\n" :
			"<h3 id=\"test-%d\">%s: tests that were not run</h3>\n<dl>\n", i, g->lab, g->test);
		add_verdict(b, g, add_as_html);
		add_replay(b, r, g);
		buf_str(b, "</dl>\n");
	}
}

static void begin_page(struct buf *b, const struct student_report *r)
{
	grade_html_begin(b, r->name ? r->name : r->who, r->about, NULL);
}

void student_report_page(struct buf *b, const struct student_report *r)
{
	begin_page(b, r);
	if (*r->problem) {
		grade_html(b, "<p><strong class=\"failed\">Not graded:</strong> %s</p>\n", r->problem);
	} else {
		if (r->provisional)
			grade_html(b, "<p><strong class=\"unknown\">Provisional:</strong> %s</p>\n", r->provisional);
		score_summary_add(b, r->grades, r->n, r->ungraded);
		buf_str(b, "<p>");
		add_safety_sentence(b, r, "<br>\n");
		add_late_sentence(b, r);
		buf_str(b, "</p>\n");
		add_late_calculations(b, r, true);
	}
	buf_str(b, *r->notes ? "<h2>Notes from the grader</h2>\n<ul>\n" : "");
	for (const char *const *note = r->notes; *note; note++)
		grade_html(b, note[1] ? "<li>%s</li>\n" : "<li>%s</li>\n</ul>\n", *note);
	if (r->n)
		add_table(b, r);
	add_unreached(b, r);
	add_failures(b, r);
	buf_str(b, "</body>\n</html>\n");
}

void student_report_failures(struct buf *b, const struct student_report *r)
{
	begin_page(b, r);
	add_failures(b, r);
	buf_str(b, "</body>\n</html>\n");
}

/* Frees the buffer. json_print replaces bytes that are not UTF-8. */
static json_t *take_string(struct buf *text)
{
	json_t *string = json_string_nocheck(buf_cstr(text));
	buf_done(text);
	return string;
}

static json_t *test_json(const struct grade *g)
{
	struct buf output = BUF_EMPTY, regrade = regrade_text(g);
	if (regrade.n)
		add_as_text(&output, "Regrade", buf_cstr(&regrade), false);
	buf_done(&regrade);
	add_verdict(&output, g, add_as_text);
	buf_str(&output, output.n ? "" : g->verdict);
	char *unreached = unreached_text(g);
	buf_printf(&output, "%s%s", *unreached ? "\n" : "", unreached);
	free(unreached);
	return json_pack("{s:f, s:f, s:s, s:o, s:o, s:s}", "score", grade_round(g->points), "max_score", grade_round(g->of),
		"status", grade_passed(g) ? "passed" : "failed", "name", json_sprintf("%s %s", g->lab, g->test),
		"output", take_string(&output), "visibility", "visible");
}

static void add_problem(struct buf *output, const struct student_report *r)
{
	if (strcmp(r->problem, GRADING_UNFINISHED) == 0)
		buf_printf(output, "Grading stopped after %d test%s, so there is no score yet. A score needs all tests, and "
			"the first %d runs of each storm. Please tell your instructor.\n", r->n, r->n == 1 ? "" : "s",
			STORMS_MINIMUM);
	else if (*r->problem)
		add_as_text(output, "Not graded", r->problem, false);
}

/* Gradescope hides the total while any test is hidden. But the summary and capped scores would still give the results
 * away, so the summary becomes a hidden entry, and each test shows its points before any deduction. */
static void withhold_hidden_results(json_t *all, const struct student_report *r, const char *visibility)
{
	json_t *tests = json_get(all, "tests");
	struct buf output = BUF_EMPTY;
	buf_printf(&output, "The hidden tests and your total are shown %s.\n",
		strcmp(visibility, "after_due_date") == 0 ? "after the due date" : "when the grades are published");
	for (int i = 0; i < r->n; i++) {
		const struct grade *g = &r->grades[i];
		const char *late = assignment_lateness(r->rubric, r->who, g->lab).calculation;
		json_t *test = json_array_get(tests, (size_t)i);
		json_object_set_new(test, "score", json_real(grade_round(g->earned)));
		if (assignment_hides(r->rubric, g->lab, g->test))
			json_object_set_new(test, "visibility", json_string(visibility));
		if (*late && (i == 0 || strcmp(g->lab, g[-1].lab) != 0))
			add_as_text(&output, g->lab, late, false);
	}
	add_problem(&output, r);
	for (const char *const *note = r->notes; *note; note++)
		if (!strstr(*note, HIDDEN_TEST))
			add_as_text(&output, "Note", *note, false);
	if (*json_text(all, "output"))
		json_array_append_new(tests, json_pack("{s:s, s:O, s:s}", "name", "Summary", "output", json_get(all, "output"),
			"visibility", visibility));
	json_object_set_new(all, "output", take_string(&output));
}

static bool has_hidden_results(const struct student_report *r)
{
	for (int i = 0; i < r->n; i++)
		if (assignment_hides(r->rubric, r->grades[i].lab, r->grades[i].test))
			return true;
	return false;
}

/* Any score would blame the student, or reward a node for being slow. */
static bool needs_instructor(const char *problem)
{
	return strcmp(problem, GRADING_UNFINISHED) == 0 || starts_with(problem, GRADER_ERROR) ||
		starts_with(problem, MACHINE_ERROR) || starts_with(problem, MISSING_TOOL);
}

void student_report_gradescope(struct buf *b, const struct student_report *r)
{
	struct buf output = BUF_EMPTY;
	double seconds = 0, possible, total = grades_sum(r->grades, r->n, NULL, NULL, &possible);
	json_t *tests = json_array();
	for (int i = 0; i < r->n; i++) {
		json_array_append_new(tests, test_json(&r->grades[i]));
		seconds += r->grades[i].seconds;
	}
	add_problem(&output, r);
	if (r->provisional)
		add_as_text(&output, "Provisional", r->provisional, false);
	add_safety_sentence(&output, r, "\n");
	add_late_sentence(&output, r);
	add_late_calculations(&output, r, false);
	for (const char *const *note = r->notes; *note; note++)
		add_as_text(&output, "Note", *note, false);
	json_t *all = json_pack("{s:f, s:o, s:o, s:i, s:s, s:s}", "score", grade_round(total),
		"output", take_string(&output),
		"tests", tests, "execution_time", (int)seconds, "visibility", "visible", "stdout_visibility", "hidden");
	/* These fields quote the student's file names and output. By default, Gradescope renders the first as HTML. */
	static const char *const formats[] = { "output_format", "test_output_format", "test_name_format" };
	for (size_t i = 0; i < ARRAY_LEN(formats); i++)
		json_object_set_new(all, formats[i], json_string("text"));
	const char *visibility = json_get_string(r->rubric, "hidden_results", "visible");
	if (strcmp(visibility, "visible") != 0 && has_hidden_results(r))
		withhold_hidden_results(all, r, visibility);
	if (needs_instructor(r->problem)) { /* Gradescope would add up the tests */
		json_object_del(all, "score");
		json_object_del(all, "tests");
	}
	json_print(b, all);
	json_decref(all);
}
