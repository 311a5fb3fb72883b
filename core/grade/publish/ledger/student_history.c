#include "student_data.h"

#include "grade/intake/people/identity.h"
#include "grade/intake/records.h"
#include "grade/publish/class_results.h"
#include "grade/publish/score_changes.h"
#include "grade/score/absences.h"
#include "grade/score/adjustments.h"
#include "grade/score/assignments.h"
#include "grade/score/lateness.h"
#include "grade/score/semester_attempts.h"
#include "grade/score/semester_names.h"
#include "grade/score/semester_scores.h"

#define add_line warning_add

/* Entries that differ only in their facts share their results. */
static int add_gradings(struct semester *t, const struct student_lab *s, const struct attempt *a, json_t *lines,
	struct err *e)
{
	const struct semester_lab *lab = &t->lab[a->lab];
	const json_t *entry, *previous = NULL;
	for (size_t i = 0; (entry = json_array_get(a->entries, i)); i++, previous = entry) {
		if (records_agree(entry, previous, "replays"))
			continue;
		struct grade *g;
		int n = semester_entry_results(t, a->lab, entry, s->adjustments, &t->arena, &g, e), passed = 0;
		if (n < 0)
			return -1;
		for (int k = 0; k < n; k++)
			passed += grade_passed(&g[k]);
		double possible, points = grades_sum(g, n, NULL, NULL, &possible);
		const char *when = json_get_string(entry, "graded", "-");
		bool fresh = strstr(json_text(entry, "digest"), assignment_digest(lab->rubric, lab->name));
		add_line(lines, "    Graded%s with seed %s: %d of %d tests passed, %s",
			*when == '-' ? "" : semester_printf(t, " %s UTC", when), json_get_string(entry, "seed", "unknown"),
			passed, n, !fresh ? "but the tests have changed since" :
			semester_printf(t, "%.9g of %.9g points", grade_round(points), grade_round(possible)));
	}
	return 0;
}

static int add_attempt(struct semester *t, const struct student *student, const struct attempt *a, json_t *lines,
	struct err *e)
{
	const struct student_lab *s = &student->lab[a->lab];
	const json_t *late = lateness_of(t, s, a);
	const char *source = json_text(attempt_first_entry(a), "source");
	if (*a->problem)
		add_line(lines, "  \"%s\" is not graded: %s", a->who, problem_summary(&t->arena, a->problem));
	else if (a == s->counted)
		add_line(lines, "  Attempt %d, \"%s\", counts", attempt_number(s, a), a->who);
	else
		add_line(lines, "  Attempt %d, \"%s\", does not count, because %s", attempt_number(s, a), a->who,
			semester_why_not_counted(t, s, a));
	for (size_t i = 0; i < a->members_n; i++)
		if (&t->student[a->member[i]] != student)
			add_line(lines, "    With %s", semester_student_label(t, &t->student[a->member[i]]));
	if (*source)
		add_line(lines, "    From %s", source);
	if (late)
		add_line(lines, "    %s", json_get_string(late, "calculation", json_text(late, "summary")));
	return *a->problem ? 0 : add_gradings(t, s, a, lines, e);
}

static int add_lab(struct semester *t, const struct student *student, size_t lab, json_t *lines, struct err *e)
{
	const struct student_lab *s = &student->lab[lab];
	const char *item;
	json_t *rows;
	const char *state = s->problem ? "not graded" : !s->scored ? "missing" :
		semester_printf(t, "%.9g of %.9g points", grade_round(s->points), grade_round(t->lab[lab].possible));
	add_line(lines, "%s: %s", t->lab[lab].name, absence_label(s) ? absence_label(s) : state);
	if (s->hold_codes)
		add_line(lines, "  Provisional, held back (%s): %s", s->hold_codes, s->hold_reason);
	for (size_t i = 0; i < s->attempts_n; i++)
		if (add_attempt(t, student, s->attempt[i], lines, e) != 0)
			return -1;
	json_object_foreach(s->adjustments, item, rows)
		add_line(lines, "  By the instructor: %s", adjustment_text(t, item, rows));
	return 0;
}

static int add_student(struct semester *t, const struct student *s, json_t *lines, struct err *e)
{
	json_t *log = score_changes_mark_held(t, score_changes_log(t, e)), *change;
	if (json_array_size(lines))
		json_array_append_new(lines, json_string(""));
	add_line(lines, "%s", semester_student_label(t, s));
	labs_foreach(t, lab)
		if (add_lab(t, s, lab, lines, e) != 0)
			return -1;
	if (t->course && t->course->slip_days)
		add_line(lines, "Slip days: %lld of %lld used", (long long)s->slip_days_used, (long long)t->course->slip_days);
	for (size_t i = 0, shown = 0; (change = json_array_get(log, i)); i++) {
		if (!json_is_object(json_get(change, "person")) ||
		    person_index_find(&t->index, json_get(change, "person")) != (size_t)(s - t->student))
			continue;
		struct buf text = BUF_EMPTY;
		if (!shown++)
			add_line(lines, "Changes:");
		score_change_print(&text, change);
		add_line(lines, "  %s UTC  %s", json_text(change, "recorded"), buf_cstr(&text));
		buf_done(&text);
	}
	return log ? 0 : -1;
}

json_t *student_history(struct semester *t, const char *name, struct err *e)
{
	json_t *lines = semester_array(t);
	const json_t *found = semester_need_students(t, name, e);
	for (size_t i = 0; i < json_array_size(found); i++)
		if (add_student(t, semester_found_student(t, found, i), lines, e) != 0)
			return NULL;
	return found ? lines : NULL;
}
