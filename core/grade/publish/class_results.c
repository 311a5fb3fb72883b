#include "class_results.h"

#include <stdlib.h>

#include "base/buf_take.h"
#include "grade/intake/csv.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/people/roster.h"
#include "grade/intake/records.h"
#include "grade/score/absences.h"
#include "grade/score/adjustments.h"
#include "grade/score/lab_tests.h"
#include "grade/score/semester_scores.h"
#include "grade/score/semester_teams.h"

uint64_t semester_named_labs(const struct semester *t)
{
	uint64_t labs = 0;
	labs_foreach(t, lab)
		labs |= t->lab[lab].named ? LAB_BIT(lab) : 0;
	return labs;
}

const struct attempt *student_shown_attempt(const struct student_lab *s)
{
	return s->counted && !(s->problem && s->ungraded) ? s->counted : s->ungraded;
}

const char *student_platform_score(struct semester *t, size_t lab, const struct student_lab *s)
{
	const char *cell = person_get(s->roster_row, "grade");
	cell = json_get_string(s->roster_row, semester_printf(t, ROSTER_SCORE "%s", t->lab[lab].name), cell);
	cell = json_get_string(s->roster_row, semester_printf(t, ROSTER_ENTERED "%s", t->lab[lab].name), cell);
	return !s->attempts_n && !s->scored && csv_decimal(cell) > 0 ? cell : NULL;
}

const char *problem_summary(struct arena *a, const char *problem)
{
	return grader_error_summary(problem) ? arena_printf(a, "%.*s", grader_error_summary(problem), problem) : problem;
}

/* A row without a grade shows the tests that were run before grading stopped. */
static int add_lab_grades(struct semester *t, const struct student_result *row, size_t lab, struct arena *a,
	struct buf *grades, struct err *e)
{
	const struct student_lab *s = &row->student->lab[lab];
	const struct attempt *shown = student_shown_attempt(s);
	struct grade *g = NULL;
	bool has_tests = shown && !shown->stale && (s->scored || *row->problem);
	int n = has_tests ? semester_entry_results(t, lab, shown->entry, s->adjustments, a, &g, e) : 0;
	double points = 0;
	for (int i = 0; i < n; i++) {
		points += g[i].points *= late_share(s->late);
		buf_add(grades, &g[i], sizeof *g);
	}
	if (s->scored || (!s->attempts_n && !absence_label(s)))
		adjustments_apply(t, lab, s, has_tests ? &points : NULL, grades);
	return n < 0 ? -1 : 0;
}

int student_grades(const struct class_results *r, const struct student_result *row, struct arena *a, struct grade **g,
	struct err *e)
{
	struct semester *t = r->term;
	struct buf grades = BUF_EMPTY;
	int rc = 0;
	for (size_t lab = 0; lab < t->labs_n && rc == 0; lab++)
		rc = add_lab_grades(t, row, lab, a, &grades, e);
	int n = (int)(grades.n / sizeof **g);
	*g = memcpy(arena_alloc(a, grades.n + sizeof **g), buf_cstr(&grades), grades.n);
	for (int i = 0; i < n; i++)
		(*g)[i].who = row->who;
	buf_done(&grades);
	return rc == 0 ? n : -1;
}

struct student_result student_in_labs(const struct class_results *r, const struct student_result *row,
	const bool *chosen, struct arena *a)
{
	struct student_result part = *row;
	struct student *student = memcpy(arena_alloc(a, sizeof *student), row->student, sizeof *student);
	student->lab = arena_zero(a, (r->term->labs_n + 1) * sizeof *student->lab);
	labs_foreach(r->term, lab)
		if (chosen[lab])
			student->lab[lab] = row->student->lab[lab];
	part.student = student;
	return part;
}

struct file_list student_notes(const struct class_results *r, const struct student_result *row, int kinds,
	struct arena *a)
{
	struct file_list notes = { 0 };
	json_t *seen = json_object(), *note;
	labs_foreach(r->term, lab) {
		const struct attempt *shown = student_shown_attempt(&row->student->lab[lab]);
		for (size_t i = 0; shown && (note = record_element(shown->entry, "notes", i)); i++) {
			const char *text = json_text(note, "text");
			if ((record_int(note, "kind") & kinds) && !json_get(seen, text) && !json_object_set(seen, text, note))
				file_list_add(a, &notes, text);
		}
	}
	json_decref(seen);
	return notes;
}

/* --- totals --- */

static size_t lab_column(struct class_results *r, const char *lab)
{
	size_t i = 0;
	while (i < r->labs_n && strcmp(r->lab[i], lab) != 0)
		i++;
	if (i == r->labs_n)
		r->lab[r->labs_n++] = arena_printf(&r->arena, "%s", lab);
	return i;
}

static struct test_result *test_row(struct class_results *r, const char *lab, const char *test)
{
	for (size_t i = 0; i < r->tests_n; i++)
		if (r->test[i].lab == lab && strcmp(r->test[i].test, test) == 0)
			return &r->test[i];
	r->test = arena_room(&r->arena, r->test, r->tests_n, &r->tests_cap, sizeof *r->test);
	r->test[r->tests_n] = (struct test_result){ .lab = lab, .test = arena_printf(&r->arena, "%s", test) };
	return &r->test[r->tests_n++];
}

static void add_grades(struct class_results *r, struct student_result *s, const struct grade *g, int n)
{
	for (int i = 0; i < n; i++) {
		if (g[i].manual)
			continue;
		struct test_result *t = test_row(r, r->lab[lab_column(r, g[i].lab)], g[i].test);
		t->graded++;
		t->failed += !grade_passed(&g[i]);
	}
	student_summarize(s, g, n, &r->arena);
}

void student_summarize(struct student_result *s, const struct grade *g, int n, struct arena *a)
{
	struct buf flaky = BUF_EMPTY;
	s->capped = 0;
	for (int i = 0; i < n; i++) {
		if (g[i].manual)
			continue;
		s->capped += g[i].capped;
		if (g[i].passed > 0 && g[i].passed < g[i].seeds)
			buf_printf(&flaky, "%s%s/%s (%lld of %lld)", flaky.n ? ", " : "", g[i].lab, g[i].test,
				(long long)g[i].passed, (long long)g[i].seeds);
	}
	s->flaky = buf_take(a, &flaky).s;
	struct buf unsafe = BUF_EMPTY;
	grades_print_unsafe(&unsafe, g, n);
	s->unsafe = buf_take(a, &unsafe).s;
}

/* Work that is not graded takes the row out of the tables, unless that would hide the score of another assignment. */
static void find_problems(struct class_results *r, struct student_result *row)
{
	const struct semester *t = r->term;
	bool scored = false, scored_elsewhere = false;
	labs_foreach(t, lab) {
		const struct student_lab *s = &row->student->lab[lab];
		const char *problem = s->problem ? s->problem : s->ungraded ? s->ungraded->problem : NULL;
		bool of_run = json_object_size(t->download) ? s->ungraded && s->ungraded->current : t->lab[lab].named;
		scored |= s->scored;
		scored_elsewhere |= s->scored && !t->lab[lab].named;
		row->incomplete |= s->problem && t->lab[lab].named;
		if (problem && (!*row->ungraded || (of_run && !row->fails_run))) {
			row->ungraded = problem_summary(&r->arena, problem);
			row->grader_error = grader_error_summary(problem) ? problem : NULL;
			row->fails_run = of_run;
		}
	}
	if (!scored || (row->incomplete && !scored_elsewhere))
		row->problem = row->ungraded;
}

static int read_verdicts(struct class_results *r, struct student_result *s, struct err *e)
{
	struct arena scratch;
	struct grade *g;
	arena_init(&scratch);
	int n = student_grades(r, s, &scratch, &g, e);
	add_grades(r, s, g, n);
	arena_done(&scratch);
	r->graded++;
	return n < 0 ? -1 : 0;
}

static int most_failed_first(const void *a, const void *b)
{
	const struct test_result *x = a, *y = b;
	return x->failed != y->failed ? y->failed - x->failed : x->lab != y->lab ? strcmp(x->lab, y->lab) :
		strcmp(x->test, y->test);
}

static bool has_named_score(const struct semester *t, const struct student *s)
{
	labs_foreach(t, lab)
		if (t->lab[lab].named && s->lab[lab].scored)
			return true;
	return false;
}

/* Missing work counts towards the points possible. */
static void fill_column(struct class_results *r, size_t lab)
{
	const struct semester_lab *of = &r->term->lab[lab];
	bool used = of->possible > 0;
	for (size_t i = 0; i < r->n; i++)
		used |= r->student[i].student->lab[lab].scored;
	r->assigned_n += of->named;
	if (!used)
		return;
	size_t k = lab_column(r, of->name);
	r->assigned[k] = of->named;
	r->possible[k] = of->possible;
	rows_foreach(r, row) {
		const struct student_lab *s = &row->student->lab[lab];
		if (*row->problem)
			continue;
		bool is_absent = !s->scored &&
			(s->excuse || absence_has_extension(r->term, lab, s) || student_platform_score(r->term, lab, s));
		bool is_in_total = r->is_total && of->named && has_named_score(r->term, row->student);
		row->has_lab[k] = s->scored || (is_in_total && !s->problem && !is_absent);
		row->lacks_grade[k] = s->problem || is_absent;
		row->assigned_n += of->named && row->has_lab[k];
		row->total += row->points[k] = s->points;
		row->possible += row->lacks_grade[k] ? 0 : s->counted && !of->assignment ? s->counted->possible : of->possible;
	}
}

/* A platform's column has the same maximum for everyone. So in a total, an excused lab gets the percentage that the
 * student has in the others. */
static void scale_total(struct class_results *r, struct student_result *row)
{
	const struct semester *t = r->term;
	double earned = 0, possible = 0;
	for (size_t k = 0; k < r->labs_n; k++)
		if (r->assigned[k] && !row->student->lab[semester_lab_named(t, r->lab[k])].excuse) {
			earned += row->points[k];
			possible += r->possible[k];
		}
	for (size_t k = 0; k < r->labs_n && possible > 0; k++) {
		const struct student_lab *s = &row->student->lab[semester_lab_named(t, r->lab[k])];
		if (!r->assigned[k] || !s->excuse || s->problem)
			continue;
		row->total -= row->points[k];
		row->possible -= row->lacks_grade[k] ? 0 : r->possible[k];
		row->assigned_n += !row->has_lab[k];
		row->has_lab[k] = row->lacks_grade[k] = true;
		row->points[k] = r->possible[k] * earned / possible;
	}
}

int class_results_read(struct class_results *r, struct semester *t, bool is_total, struct err *e)
{
	int rc = 0;
	*r = (struct class_results){ .term = t, .is_total = is_total };
	arena_init(&r->arena);
	class_rows_find(r);
	rows_foreach(r, row)
		find_problems(r, row);
	labs_foreach(t, lab)
		fill_column(r, lab);
	for (struct student_result *row = r->student; row < r->student + r->n && rc == 0; row++)
		rc = e && !*row->problem ? read_verdicts(r, row, e) : 0;
	for (size_t i = 0; is_total && i < r->n; i++)
		if (!*r->student[i].problem)
			scale_total(r, &r->student[i]);
	if (r->tests_n)
		qsort(r->test, r->tests_n, sizeof *r->test, most_failed_first);
	return rc;
}

const struct student_lab *student_held_work(const struct class_results *r, const struct student_result *row,
	const char *lab)
{
	size_t position = semester_lab_named(r->term, lab);
	for (size_t i = 0; i < row->members_n; i++)
		if (r->term->student[row->member[i]].lab[position].hold_codes)
			return &r->term->student[row->member[i]].lab[position];
	return NULL;
}

static const char *shown_entry(const struct student_result *row, size_t lab)
{
	const struct attempt *a = student_shown_attempt(&row->student->lab[lab]);
	return a ? json_text(a->entry, "id") : "";
}

/* As look_similar takes them. */
static json_t *shown_entries(struct class_results *r, size_t lab)
{
	json_t *entries = semester_object(r->term);
	rows_foreach(r, row) {
		const struct attempt *a = student_shown_attempt(&row->student->lab[lab]);
		if (!a || a->new_name)
			continue;
		json_t *authors = json_object();
		const struct student *author;
		for (size_t i = 0; (author = attempt_teammate(r->term, a, i)); i++)
			keys_add(authors, arena_printf(&r->arena, "%td", author - r->term->student));
		json_object_set_new(entries, shown_entry(row, lab),
			json_pack("{s:O, s:o, s:O}", "who", json_get(a->entry, "who"), "authors", authors, "notes",
			json_get(a->entry, "notes")));
	}
	return entries;
}

int class_results_find_similar(struct class_results *r, struct err *e)
{
	struct semester *t = r->term;
	int rows = 0;
	labs_foreach(t, lab) {
		const json_t *similar = semester_own(t,
			look_similar(t->ledger.book, t->lab[lab].name, shown_entries(r, lab), e));
		if (!similar)
			return -1;
		rows_foreach(r, row) {
			row->similar[lab] = json_get_string(similar, shown_entry(row, lab), NULL);
			bool is_first = row->similar[lab];
			for (size_t earlier = 0; earlier < lab; earlier++)
				is_first &= !row->similar[earlier];
			rows += is_first;
		}
	}
	return rows;
}

void class_results_check(const struct class_results *r, json_t *warnings)
{
	for (size_t k = 0; k < r->labs_n; k++)
		if (!r->assigned[k] && !r->term->course)
			warning_add(warnings, "the output folder also has results for %s. The reports include them, but the totals "
				"for the platform do not", r->lab[k]);
}

const char *student_new_grader_error(const struct class_results *r, const struct student_result *s, bool of_run)
{
	for (const struct student_result *other = r->student; s->grader_error && other < s; other++)
		if (strcmp(other->ungraded, s->ungraded) == 0 && (!of_run || other->fails_run))
			return NULL;
	return s->grader_error;
}

double assignment_total(const struct class_results *r, const double *points)
{
	double total = 0;
	for (size_t k = 0; k < r->labs_n; k++)
		total += r->assigned[k] ? points[k] : 0;
	return total;
}

void class_results_done(struct class_results *r)
{
	arena_done(&r->arena);
}

uint64_t student_exported_labs(const struct class_results *r, size_t student)
{
	uint64_t labs = 0;
	labs_foreach(r->term, lab) {
		const struct student_lab *s = &r->term->student[student].lab[lab];
		if (r->term->lab[lab].named && s->scored && !s->excuse && !s->hold_codes)
			labs |= LAB_BIT(lab);
	}
	return labs & ~r->withheld[student];
}

bool student_is_exported(const struct class_results *r, const struct student_result *s)
{
	return !s->held && student_has_whole_score(r, s);
}

bool student_has_whole_score(const struct class_results *r, const struct student_result *s)
{
	return !*s->problem && s->assigned_n == r->assigned_n;
}

const json_t *student_recipient(const struct class_results *r, const struct student_result *s, size_t index)
{
	const json_t *person;
	for (size_t i = 0; student_is_exported(r, s) && (person = identity_person(s->identity, i)); i++)
		if (!json_get(person, "held") && index-- == 0)
			return person;
	return NULL;
}
