#include "class_page.h"

#include <stdlib.h>

#include "base/arena_text.h"
#include "base/compare.h"
#include "base/encoding.h"
#include "base/files.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/records.h"
#include "grade/score/adjustments.h"
#include "grade/score/assignments.h"
#include "grade/score/grader.h"
#include "grade/score/semester_attempts.h"
#include "grade/score/semester_scores.h"
#include "forms.h"
#include "grade_html.h"
#include "student_pages.h"

enum { BINS = 10, TESTS_SHOWN = 10, NAMES_SHOWN = 5, DIGEST_BYTES_MAX = 4096 };

#define LINK "<a href=\"students/%u/index.html\">%s</a>"
#define BAR "<td><div class=\"bar\" style=\"width:%d%\"></div></td></tr>\n"
#define TOTALS_VIEW "all.assignments" /* no lab's name has a dot */

/* A student with work in one lab. */
struct lab_row {
	struct student_result result; /* of that lab only */
	const struct student_lab *work;
	bool needs_attention;
};

/* The part of the page for one lab. */
struct view {
	struct arena arena;
	const struct class_results *class;
	const struct semester_lab *lab;
	size_t position; /* of the lab in the term */
	struct lab_row *row;
	size_t n;
};

static bool has_score(const struct lab_row *row)
{
	return row->work->scored && !*row->result.problem;
}

/* Verdicts are read again only for the rows that have something to say about them. */
static int find_rows(struct view *v, struct err *e)
{
	const struct class_results *r = v->class;
	bool chosen[CLASS_LABS_MAX] = { 0 };
	chosen[v->position] = true;
	v->row = arena_alloc(&v->arena, (r->n + 1) * sizeof *v->row);
	rows_foreach(r, s) {
		const struct student_lab *work = &s->student->lab[v->position];
		if (!work->scored && !work->problem && !work->ungraded)
			continue;
		struct lab_row *row = &v->row[v->n++];
		*row = (struct lab_row){ .result = student_in_labs(r, s, chosen, &v->arena), .work = work };
		if (r->term->labs_n == 1 || (!*s->flaky && !*s->unsafe && s->capped == 0))
			continue;
		struct grade *g;
		int n = student_grades(r, &row->result, &v->arena, &g, e);
		if (n < 0)
			return -1;
		student_summarize(&row->result, g, n, &v->arena);
	}
	return 0;
}

/* --- statistics --- */

static void add_summary(struct buf *b, const struct view *v)
{
	double *scores = xcalloc(v->n + 1, sizeof *scores), sum = 0;
	size_t n = 0;
	for (size_t i = 0; i < v->n; i++)
		if (has_score(&v->row[i]))
			sum += scores[n++] = v->row[i].work->points;
	qsort(scores, n, sizeof *scores, compare_double);
	grade_html(b, "<p class=\"about\">%d of %d submissions graded.", (int)n, (int)v->n);
	if (n)
		grade_html(b, " Median %p and mean %p, out of %p points.", (scores[(n - 1) / 2] + scores[n / 2]) / 2,
			sum / (double)n, v->lab->possible);
	buf_str(b, "</p>\n");
	free(scores);
}

static void add_distribution(struct buf *b, const struct view *v)
{
	int count[BINS] = { 0 }, tallest = 1;
	double possible = v->lab->possible;
	for (const struct lab_row *row = v->row; row < v->row + v->n; row++) {
		double tenths = possible > 0 ? grade_round(100 * row->work->points / possible) / 10 : 0;
		int bin = tenths >= BINS ? BINS - 1 : tenths > 0 ? (int)tenths : 0;
		count[bin] += has_score(row);
		tallest = count[bin] > tallest ? count[bin] : tallest;
	}
	buf_str(b, "<section><h3>Score distribution</h3>\n<table class=\"chart\">\n");
	for (int bin = BINS; bin-- > 0;)
		grade_html(b, "<tr><td>%d&ndash;%d%</td><td class=\"n\">%d</td>" BAR, 10 * bin,
			10 * bin + 9 + (bin == BINS - 1), count[bin], 100 * count[bin] / tallest);
	buf_str(b, "</table></section>\n");
}

static void add_tests(struct buf *b, const struct test_result *t, size_t n)
{
	buf_str(b, "<table class=\"chart failures\">\n");
	for (size_t i = 0; i < n; i++)
		grade_html(b, "<tr><td>%s/%s</td><td class=\"n\">%d of %d</td>" BAR, t[i].lab, t[i].test,
			t[i].failed, t[i].graded, 100 * t[i].failed / t[i].graded);
	buf_str(b, "</table>\n");
}

static void add_most_failed(struct buf *b, struct view *v)
{
	const struct class_results *r = v->class;
	struct test_result *test = arena_alloc(&v->arena, (r->tests_n + 1) * sizeof *test);
	size_t n = 0, shown = 0;
	for (size_t i = 0; i < r->tests_n; i++)
		if (strcmp(r->test[i].lab, v->lab->name) == 0)
			test[n++] = r->test[i];
	while (shown < n && shown < TESTS_SHOWN && test[shown].failed)
		shown++;
	buf_printf(b, "<section><h3>Most-failed tests</h3>\n%s", shown ? "" : "<p>No test failed.</p>\n");
	add_tests(b, test, shown);
	if (shown < n) {
		buf_str(b, "<details><summary>Other tests</summary>\n");
		add_tests(b, test + shown, n - shown);
		buf_str(b, "</details>\n");
	}
	buf_str(b, "</section>\n");
}

/* --- what needs attention: each reason once, with its students --- */

static void add_to_group(json_t *groups, const char *key, const char *member)
{
	json_array_append_new(record_list(groups, key), json_string_nocheck(member));
}

static const char *why_not_graded(const struct lab_row *row)
{
	const struct student_lab *work = row->work;
	return work->problem || !work->ungraded ? work->problem : work->ungraded->problem;
}

static struct file_list reasons_to_review(struct view *v, const struct lab_row *row)
{
	struct arena *a = &v->arena;
	const struct student_result *s = &row->result;
	struct file_list reasons = student_notes(v->class, s, NOTE_ATTENTION | NOTE_COPY, a);
	if (s->similar[v->position])
		file_list_add(a, &reasons, arena_printf(a, "%s: %s", v->lab->name, s->similar[v->position]));
	if (*s->flaky)
		file_list_add(a, &reasons, arena_printf(a, "passes with only some seeds: %s", s->flaky));
	if (has_score(row) && row->work->points == 0 && v->lab->possible > 0)
		file_list_add(a, &reasons, row->work->attempts_n ? "scored 0 points" : "0 points for missing work");
	return reasons;
}

static void add_reasons(struct buf *b, struct view *v, json_t *names_by_reason, const char *label)
{
	const char *reason, *who;
	json_t *names;
	json_object_foreach(names_by_reason, reason, names) {
		bool folded = json_array_size(names) > NAMES_SHOWN;
		grade_html(b, folded ? "<tr><td><details><summary>%d submissions</summary>" : "<tr><td>",
			(int)json_array_size(names));
		for (size_t i = 0; (who = list_text(names, i)); i++)
			grade_html(b, i ? ", " LINK : LINK, who, encoding_name(&v->arena, who));
		buf_printf(b, "%s</td><td>%s", folded ? "</details>" : "", label);
		grade_html(b, "%s</td></tr>\n", reason);
	}
}

static void add_attention(struct buf *b, struct view *v)
{
	json_t *ungraded = json_object(), *others = json_object();
	for (struct lab_row *row = v->row; row < v->row + v->n; row++) {
		const struct file_list reasons = reasons_to_review(v, row);
		const char *problem = why_not_graded(row);
		if (problem)
			add_to_group(ungraded, problem_summary(&v->arena, problem), row->result.who);
		for (size_t i = 0; i < reasons.n; i++)
			add_to_group(others, reasons.path[i], row->result.who);
		row->needs_attention = problem || reasons.n || student_held_work(v->class, &row->result, v->lab->name);
	}
	buf_str(b, "<h3>Needs attention</h3>\n<table class=\"attention\">\n");
	add_reasons(b, v, ungraded, "<strong class=\"failed\">Not graded:</strong> ");
	add_reasons(b, v, others, "");
	buf_str(b, "</table>\n");
	if (!json_object_size(ungraded) && !json_object_size(others))
		buf_str(b, "<p>No submission needs attention.</p>\n");
	json_decref(ungraded);
	json_decref(others);
}

/* Its first quoted part, with the quotes; empty if it has none. */
static struct slice quoted_part(const char *text)
{
	const char *start = strchr(text, '"'), *end = start ? strchr(start + 1, '"') : NULL;
	return end ? (struct slice){ start, (size_t)(end - start) + 1 } : (struct slice){ text, 0 };
}

/* Warnings that differ only in a quoted name are given once. */
static void add_warnings(struct buf *b, const struct class_results *r, const json_t *warnings)
{
	json_t *groups = json_object(), *group;
	const char *text, *key;
	for (size_t i = 0; (text = list_text(warnings, i)); i++) {
		const struct slice name = quoted_part(text);
		key = semester_printf(r->term, "%.*s%s", (int)(name.s - text), text, name.s + name.n);
		add_to_group(groups, key, text);
	}
	buf_str(b, json_object_size(groups) ? "<h2>Warnings</h2>\n<ul class=\"warnings\">\n" : "");
	json_object_foreach(groups, key, group) {
		grade_html(b, "<li>%s", list_text(group, 0));
		for (size_t i = 1; (text = list_text(group, i)); i++)
			grade_html(b, i == 1 ? "\nLikewise: %s" : ", %s", arena_copy(&r->term->arena, quoted_part(text)).s);
		buf_str(b, "</li>\n");
	}
	buf_str(b, json_object_size(groups) ? "</ul>\n" : "");
	json_decref(groups);
	rows_foreach(r, s)
		if (student_new_grader_error(r, s, false))
			grade_html(b, "<pre>%s</pre>\n", s->grader_error);
}

/* --- scores --- */

static void add_lab_notes(struct buf *b, struct semester *t, const struct student_lab *s)
{
	const char *item;
	json_t *rows;
	if (t->course && *json_text(s->late, "summary"))
		grade_html(b, "<div>%s</div>", json_text(s->late, "summary"));
	else if (!t->course && late_share(s->late) < 1)
		grade_html(b, "<div>late: %p% deducted</div>", 100 * (1 - late_share(s->late)));
	else if (!t->course && s->counted && (s->late || json_get(s->counted->identity, "late")))
		buf_str(b, "<div>late, no deduction</div>");
	if (s->counted && s->attempts_n > 1)
		grade_html(b, "<div>attempt %d counts</div>", attempt_number(s, s->counted));
	json_object_foreach(s->adjustments, item, rows)
		if (!json_get(json_array_get(rows, 0), "everyone"))
			grade_html(b, "<div>%s</div>", adjustment_text(t, item, rows));
}

static bool has_hidden_tests(const struct assignment *a)
{
	for (size_t i = 0; a && i < a->scenarios_n; i++)
		if (a->scenarios[i].hidden)
			return true;
	return false;
}

static void add_hidden_link(struct buf *b, const char *folder, const char *who, const char *file, const char *text)
{
	char *hidden = xasprintf("%s/" HIDDEN_FOLDER "/%s/%s", folder, who, file);
	if (file_exists(hidden))
		grade_html(b, "<div><a href=\"" HIDDEN_FOLDER "/%u/%u\">%s</a></div>", who, file, text);
	free(hidden);
}

/* After a resubmission or an undo, the sheet may be about code that does not count. Only a digest's first part depends
 * on the student's files. */
static void add_interview_link(struct buf *b, struct view *v, const char *folder, const struct attempt *counted)
{
	const char *digest = json_text(counted->entry, "digest"), *path = arena_printf(&v->arena,
		"%s/" HIDDEN_FOLDER "/%s/" INTERVIEW_FOLDER "/%s/" INTERVIEW_DIGEST, folder, counted->who, v->lab->name);
	const char *asked = arena_read(&v->arena, path, DIGEST_BYTES_MAX, IGNORED_ERROR).s;
	if (asked) {
		bool is_same = strncmp(asked, digest, strcspn(digest, "+")) == 0;
		add_hidden_link(b, folder, counted->who, INTERVIEW_SHEET,
			is_same ? "interview sheet" : "interview sheet about a different attempt");
	}
}

static void add_name_cell(struct buf *b, const struct student_result *s, struct arena *a)
{
	grade_html(b, "<td>" LINK, s->who, encoding_name(a, s->who));
	for (size_t i = 0; identity_person(s->identity, i); i++) {
		const json_t *person = identity_person(s->identity, i);
		const char *name = person_get(person, "name"), *identifier = person_get(person, "identifier");
		if (!strstr(s->who, name))
			grade_html(b, " <div class=\"when\">%s</div>", encoding_name(a, name));
		if (!strstr(s->who, identifier) && strcmp(identifier, name) != 0 && !json_get(person, "moodle_id"))
			grade_html(b, " <div class=\"when\">%s</div>", identifier);
	}
	buf_str(b, "</td>");
}

static void add_points_cell(struct buf *b, bool has_points, bool is_held, double points)
{
	const char *format = is_held ? "<td class=\"n unknown\">%p (held)</td>" : "<td class=\"n\">%p</td>";
	grade_html(b, has_points ? format : "<td class=\"n\">&ndash;</td>", points);
}

static void add_score_row(struct buf *b, struct view *v, const struct lab_row *row, const char *folder)
{
	const struct student_result *s = &row->result;
	const struct file_list repairs = student_notes(v->class, s, NOTE_REPAIR, &v->arena);
	const struct student_lab *held = student_held_work(v->class, s, v->lab->name);
	buf_str(b, row->needs_attention ? "<tr data-attention>" : "<tr>");
	add_name_cell(b, s, &v->arena);
	add_points_cell(b, has_score(row), held, row->work->points);
	buf_printf(b, "<td class=\"when\">%s", has_score(row) ? "" : "<div class=\"failed\">not graded</div>");
	if (held)
		grade_html(b, "<div class=\"unknown\">held back: %s</div>", held->hold_reason);
	if (*s->unsafe)
		grade_html(b, "<div class=\"failed\">safety violation in %s</div>", s->unsafe);
	if (s->capped > 0)
		grade_html(b, "<div>safety cap: %p points deducted</div>", s->capped);
	if (json_get(s->identity, "earlier") && v->lab->named)
		buf_str(b, "<div>from an earlier run</div>");
	add_lab_notes(b, v->class->term, row->work);
	if (row->work->counted && has_hidden_tests(v->lab->assignment))
		add_hidden_link(b, folder, s->who, "index.html", "failures of hidden tests");
	if (row->work->counted)
		add_interview_link(b, v, folder, row->work->counted);
	for (size_t i = 0; i < repairs.n; i++)
		grade_html(b, "<div>%s</div>", repairs.path[i]);
	buf_str(b, "</td></tr>\n");
}

/* Up to the headings of the columns after the first. */
static void begin_scores(struct buf *b, bool has_attention)
{
	buf_printf(b, "<p class=\"filter\" hidden><input type=\"search\" placeholder=\"Filter\" aria-label=\"Filter\">%s"
		"<output></output></p>\n<table class=\"scores\">\n<thead><tr><th><button>Submission</button></th>",
		has_attention ? "<label><input type=\"checkbox\"> only those that need attention</label>" : "");
}

static void begin_view(struct buf *b, const char *name, const char *title, bool is_first)
{
	grade_html(b, is_first ? "<section class=\"view\" data-name=\"%u\" data-first>\n<h2>%s</h2>\n" :
		"<section class=\"view\" data-name=\"%u\">\n<h2>%s</h2>\n", name, title);
}

static int add_lab_view(struct buf *b, struct view *v, bool is_first, const char *folder, struct err *e)
{
	const char *item;
	json_t *rows;
	if (find_rows(v, e) != 0)
		return -1;
	begin_view(b, v->lab->name, v->lab->name, is_first);
	add_summary(b, v);
	json_object_foreach(v->lab->regrades, item, rows)
		grade_html(b, "<p>Regrade: %s</p>\n", adjustment_text(v->class->term, item, rows));
	if (v->class->graded) {
		buf_str(b, "<div class=\"columns\">\n");
		add_distribution(b, v);
		add_most_failed(b, v);
		buf_str(b, "</div>\n");
	}
	add_attention(b, v);
	buf_str(b, "<h3>All submissions</h3>\n");
	begin_scores(b, true);
	buf_str(b, "<th class=\"n\"><button>Score</button></th><th><button>Notes and repairs</button></th></tr></thead>\n"
		"<tbody>\n");
	for (size_t i = 0; i < v->n; i++)
		add_score_row(b, v, &v->row[i], folder);
	buf_str(b, "</tbody></table>\n</section>\n");
	return 0;
}

static void add_totals_view(struct buf *b, const struct class_results *r)
{
	begin_view(b, TOTALS_VIEW, "Totals", false);
	begin_scores(b, false);
	for (size_t k = 0; k <= r->labs_n; k++)
		grade_html(b, "<th class=\"n\"><button>%s</button></th>", k < r->labs_n ? r->lab[k] : "Total");
	buf_str(b, "</tr></thead>\n<tbody>\n");
	rows_foreach(r, s) {
		buf_str(b, "<tr>");
		add_name_cell(b, s, &r->term->arena);
		bool has_hold = false;
		for (size_t k = 0; k < r->labs_n; k++) {
			bool is_held = student_held_work(r, s, r->lab[k]);
			add_points_cell(b, !*s->problem && s->has_lab[k] && !s->lacks_grade[k], is_held, s->points[k]);
			has_hold |= is_held;
		}
		add_points_cell(b, !*s->problem, has_hold, s->total);
		buf_str(b, "</tr>\n");
	}
	buf_str(b, "</tbody></table>\n</section>\n");
}

/* --- the page --- */

static bool has_work(const struct semester *t, size_t lab)
{
	students_foreach(t, s)
		if (s->lab[lab].scored || s->lab[lab].attempts_n)
			return true;
	return false;
}

/* The page opens with the last lab that the run is about. */
static int add_views(struct buf *b, const struct class_results *r, const char *folder, struct err *e)
{
	const struct semester *t = r->term;
	size_t shown[CLASS_LABS_MAX], n = 0, first = 0;
	int rc = 0;
	labs_foreach(t, lab)
		if (has_work(t, lab)) {
			first = t->lab[lab].named ? n : first;
			shown[n++] = lab;
		}
	buf_str(b, n > 1 ? "<nav>" : "");
	for (size_t i = 0; n > 1 && i < n; i++)
		grade_html(b, "<a href=\"#%u\">%s</a>", t->lab[shown[i]].name, t->lab[shown[i]].name);
	buf_str(b, n > 1 ? "<a href=\"#" TOTALS_VIEW "\">Totals</a></nav>\n" : "");
	for (size_t i = 0; i < n && rc == 0; i++) {
		struct view v = { .class = r, .lab = &t->lab[shown[i]], .position = shown[i] };
		arena_init(&v.arena);
		rc = add_lab_view(b, &v, i == first, folder, e);
		arena_done(&v.arena);
	}
	if (n > 1)
		add_totals_view(b, r);
	return rc;
}

/* Links those of the files that exist. */
static void add_links(struct buf *b, const struct class_results *r, const char *purpose, const char *prefix,
	struct file_list names)
{
	for (size_t i = 0; i < names.n; i++) {
		const char *name = semester_printf(r->term, "%s%s", prefix, names.path[i]);
		if (file_exists_in(r->term->ledger.folder, name))
			grade_html(b, "%s <a href=\"%u\">%s</a>", i ? "," : purpose, name, name);
	}
}

static void add_files(struct buf *b, const struct class_results *r, const char *folder)
{
	add_links(b, r, "<p class=\"about\">Import", "canvas", r->imports);
	if (file_exists_in(folder, "moodle-worksheet.csv"))
		add_links(b, r, " into Canvas, or", "",
			(struct file_list){ .path = (const char *[]){ "moodle-worksheet.csv", MOODLE_FEEDBACK }, .n = 2 });
	else
		add_links(b, r, " into Canvas, or", "moodle", r->imports);
	buf_str(b, " into Moodle. Read <a href=\"grades.csv\">grades.csv</a>, <a href=\"term.csv\">term.csv</a> or "
		"<a href=\"changes.csv\">changes.csv</a> in a spreadsheet, and enter corrections with "
		"<code>--adjust</code>.</p>\n");
}

/* The script's nonce is a hash of the body: the body cannot contain it, and the same results give the same file. */
int class_page_write(const struct class_results *r, const json_t *warnings, const char *folder, struct err *e)
{
	struct semester *t = r->term;
	struct buf body = BUF_EMPTY, page = BUF_EMPTY;
	if (r->graded)
		add_files(&body, r, folder);
	add_warnings(&body, r, warnings);
	int rc = add_views(&body, r, folder, e);
	if (rc == 0) {
		const char *text = buf_cstr(&body);
		const char *nonce = semester_printf(t, "%016llx", (unsigned long long)hash_bytes(0, text, body.n));
		grade_html_begin(&page, "Grades", t->course ? t->course->title : NULL, nonce);
		buf_printf(&page, "<style>%s</style>\n%s<script nonce=\"%s\">\n%s</script>\n</body>\n</html>\n", CLASS_PAGE_CSS,
			text, nonce, CLASS_PAGE_SCRIPT);
		rc = forms_write(folder, "index.html", &page, e);
	}
	buf_done(&body);
	return rc;
}
