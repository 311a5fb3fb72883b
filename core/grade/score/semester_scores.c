#include "semester_scores.h"

#include <math.h>

#include "grade/intake/people/identity.h"
#include "grade/intake/records.h"
#include "grade/intake/timestamp.h"
#include "absences.h"
#include "adjustments.h"
#include "decisions.h"
#include "lab_tests.h"
#include "lateness.h"
#include "rubric.h"
#include "semester_attempts.h"

double late_share(const json_t *late)
{
	return late ? record_number(late, "kept") : 1;
}

bool late_has_cost(const json_t *late)
{
	return late_share(late) < 1 || record_int(late, "slip_days");
}

int semester_entry_results(struct semester *t, size_t lab, const json_t *entry, const json_t *regrades, struct arena *a,
	struct grade **g, struct err *e)
{
	int n = ledger_results(&t->ledger, entry, a, g, e);
	rubric_apply(t->lab[lab].rubric, regrades, *g, n);
	return n;
}

static int sum_attempt(struct semester *t, struct attempt *a, const json_t *regrades, double *earned, struct err *e)
{
	struct arena scratch;
	struct grade *g;
	if (*a->problem || a->stale)
		return 0;
	arena_init(&scratch);
	int n = semester_entry_results(t, a->lab, a->entry, regrades, &scratch, &g, e);
	const struct semester_lab *lab = &t->lab[a->lab];
	a->stale = a->unreliable = results_are_unreliable(g, n, lab->name, json_text(a->entry, "build"), lab->regrades);
	*earned = grades_sum(g, n, NULL, NULL, &a->possible);
	t->lab[a->lab].possible = fmax(t->lab[a->lab].possible, a->possible);
	arena_done(&scratch);
	return n < 0 ? -1 : 0;
}

/* The members of a team share an attempt, but each has their own regrades. */
static int sum_regraded(struct semester *t, struct student_lab *s, struct err *e)
{
	const char *item;
	json_t *rows;
	json_object_foreach(s->adjustments, item, rows)
		if (item_is_test(item) && !s->regraded)
			s->regraded = arena_zero(&t->arena, (s->attempts_n + 1) * sizeof *s->regraded);
	for (size_t i = 0; s->regraded && i < s->attempts_n; i++)
		if (sum_attempt(t, s->attempt[i], s->adjustments, &s->regraded[i], e) != 0)
			return -1;
	return 0;
}

static void set_possible(const struct semester *t, struct semester_lab *lab)
{
	if (t->course && t->course->audience == COURSE_ORIGINAL) /* an autograder shows only what it can award */
		lab->possible = adjustments_points_possible(lab);
}

/* --- one student in one lab --- */

static bool is_chosen(const struct student_lab *s, const struct attempt *a)
{
	const json_t *id = json_get(adjustment_of(s, "attempt"), "attempt");
	for (size_t i = 0; id && i < json_array_size(a->entries); i++)
		if (json_equal(id, json_get(json_array_get(a->entries, i), "id")))
			return true;
	return false;
}

static bool is_past_cutoff(const json_t *late)
{
	return record_is(late, "past_cutoff");
}

static bool best_counts(const struct semester *t, size_t lab)
{
	return t->course && t->lab[lab].assignment->best_attempt;
}

static bool is_duplicate(const struct attempt *a)
{
	return entry_fact(a->entry, "duplicate") && !json_get(a->identity, "submitted");
}

static bool was_graded_after(const struct attempt *a, const struct attempt *other)
{
	return record_int(a->entry, "position") > record_int(other->entry, "position");
}

static int64_t due_s(const struct semester *t, size_t lab)
{
	return t->course ? t->lab[lab].assignment->due.at_s : 0;
}

/* Students keep working in a Classroom repository, so after a grading past the due date, `next` must score higher to
 * count. The exception is a time for `next` if the counted attempt is itself a later improvement that lacks one. */
static bool must_improve(const struct semester *t, const struct student_lab *s, const struct attempt *next)
{
	const struct attempt *old = s->counted;
	int64_t due = due_s(t, old->lab);
	if (!due || !json_get(identity_person(old->identity, 0), "github"))
		return false;
	for (size_t i = 0; i < s->attempts_n && s->attempt[i] <= old; i++)
		if (!s->attempt[i]->stale && timestamp_seconds(s->attempt[i]->entry, "graded") > due)
			return s->attempt[i] == old || (old->given && !old->borrowed_time) || !next->given || next->borrowed_time;
	return false;
}

static bool replaces_counted(const struct semester *t, const struct student_lab *s, const struct attempt *a,
	const json_t *late)
{
	const struct attempt *old = s->counted;
	if (!old || is_chosen(s, a) || is_chosen(s, old))
		return !old || is_chosen(s, a);
	if (is_past_cutoff(late) != is_past_cutoff(s->late))
		return !is_past_cutoff(late);
	if (is_duplicate(a) && !is_duplicate(old) && strcmp(a->who, old->who) != 0 && was_graded_after(old, a))
		return false; /* of two submissions in one download, the instructor then passed only `old` */
	double gain = grade_round(student_earned(s, a) * late_share(late)) -
		grade_round(student_earned(s, old) * late_share(s->late));
	if (!best_counts(t, a->lab))
		return must_improve(t, s, a) ? a->stale || gain > 0 : attempt_is_later(a, old);
	int64_t cost = record_int(late, "slip_days") - record_int(s->late, "slip_days");
	return a->stale != old->stale ? old->stale : gain != 0 ? gain > 0 : cost ? cost < 0 : attempt_is_later(a, old);
}

bool semester_could_beat(const struct student_lab *s, const json_t *late)
{
	double counted = student_earned(s, s->counted) * late_share(s->late);
	return grade_round(s->counted->possible * late_share(late)) > grade_round(counted);
}

bool semester_later_work_could_count(struct semester *t, const struct student_lab *s, int64_t at_s)
{
	if (!t->course || !s->counted || t->untested)
		return true;
	const json_t *late = at_s ? lateness_at(t, s, at_s) : NULL;
	return best_counts(t, s->counted->lab) ? semester_could_beat(s, late) : !is_past_cutoff(late);
}

static void choose_attempt(struct semester *t, struct student_lab *s)
{
	for (size_t i = 0; i < s->attempts_n; i++) {
		struct attempt *a = s->attempt[i];
		json_t *late = *a->problem ? NULL : lateness_of(t, s, a);
		if (!*a->problem && replaces_counted(t, s, a, late)) {
			s->counted = a;
			s->late = late;
		}
	}
	for (size_t i = 0; i < s->attempts_n; i++) {
		struct attempt *a = s->attempt[i];
		if (*a->problem && (!s->counted || a->current || attempt_is_later(a, s->counted)))
			s->ungraded = a;
	}
}

static void score_lab(struct semester *t, struct student *student, size_t lab)
{
	struct student_lab *s = &student->lab[lab];
	struct buf unused = BUF_EMPTY;
	s->slip_days = t->course ? t->course->slip_days - student->slip_days_used : 0;
	if (absence_prevents_score(t, lab, s))
		return;
	choose_attempt(t, s);
	student->slip_days_used += s->excuse ? 0 : record_int(s->late, "slip_days");
	bool valid = s->counted && !s->counted->stale;
	if (adjustment_of(s, "score") || (valid && is_chosen(s, s->counted)))
		s->ungraded = NULL;
	else if (!valid && s->attempts_n)
		s->problem = s->ungraded ? s->ungraded->problem : semester_printf(t, "its results for %s %s",
			t->lab[lab].name, s->counted && s->counted->unreliable ? "include a test without a reliable verdict" :
			"belong to other tests than the course now has");
	s->scored = !s->problem && (valid || decisions_give_points(s));
	double tested = valid ? student_earned(s, s->counted) * late_share(s->late) : 0;
	if (s->scored)
		s->points = adjustments_apply(t, lab, s, &tested, &unused);
	buf_done(&unused);
}

/* A student has their own attempts, in order, and at most one of them counts. */
static void assert_scored(const struct semester *t, const struct student *student, size_t lab)
{
	const struct student_lab *s = &student->lab[lab];
	bool has_counted = !s->counted;
	for (size_t i = 0; i < s->attempts_n; i++) {
		assert(s->attempt[i]->lab == lab && !s->attempt[i]->dropped);
		assert(i == 0 || s->attempt[i - 1] <= s->attempt[i]);
		has_counted |= s->attempt[i] == s->counted;
	}
	assert(has_counted && (!s->counted || !*s->counted->problem));
	assert(!s->scored || !s->problem);
	assert(!(s->points < 0) || adjustment_of(s, "score")); /* an edited gradebook can set any score */
	assert(student->slip_days_used >= 0 && student->slip_days_used <= (t->course ? t->course->slip_days : 0));
}

int semester_scores_compute(struct semester *t, struct err *e)
{
	size_t by_due[SEMESTER_LABS_MAX] = { 0 };
	absences_find(t);
	attempts_foreach(t, a)
		if (sum_attempt(t, a, NULL, &a->earned, e) != 0)
			return -1;
	students_foreach(t, s)
		labs_foreach(t, lab)
			if (sum_regraded(t, &s->lab[lab], e) != 0)
				return -1;
	labs_foreach(t, lab) {
		size_t at = lab;
		for (; at > 0 && due_s(t, by_due[at - 1]) > due_s(t, lab); at--)
			by_due[at] = by_due[at - 1];
		by_due[at] = lab;
		set_possible(t, &t->lab[lab]);
	}
	for (size_t i = 0; i < t->students_n; i++)
		labs_foreach(t, k) {
			score_lab(t, &t->student[i], by_due[k]);
			assert_scored(t, &t->student[i], by_due[k]);
		}
	return 0;
}

/* --- warnings --- */

const char *semester_why_not_counted(struct semester *t, const struct student_lab *s, const struct attempt *a)
{
	if (adjustment_excuse(s))
		return "the student is excused";
	if (*a->problem || !s->counted)
		return "it was not graded";
	if (is_chosen(s, s->counted))
		return "the instructor chose another attempt";
	if (is_past_cutoff(lateness_of(t, s, a)))
		return "it is past the cutoff";
	if (!best_counts(t, a->lab) && attempt_is_later(s->counted, a))
		return "there is a later attempt";
	if (a->unreliable)
		return "a test had no reliable verdict";
	return a->stale ? "the tests have changed since it was graded" : "another attempt is at least as good";
}

const struct attempt *semester_rival_attempt(const struct student_lab *s)
{
	if (!s->counted || !is_duplicate(s->counted) || is_chosen(s, s->counted) || adjustment_of(s, "score"))
		return NULL;
	for (size_t i = 0; i < s->attempts_n; i++)
		if (is_duplicate(s->attempt[i]) && strcmp(s->attempt[i]->who, s->counted->who) != 0)
			return s->attempt[i];
	return NULL;
}

bool semester_lost_choice(const struct student_lab *s)
{
	return s->counted && adjustment_of(s, "attempt") && !is_chosen(s, s->counted);
}

static void warn_of_attempt(struct semester *t, const struct student *student, const struct attempt *a)
{
	const struct student_lab *s = &student->lab[a->lab];
	const char *lab = t->lab[a->lab].name;
	if (a == s->counted || !s->counted || !s->scored || a == semester_rival_attempt(s))
		return;
	bool is_routine = best_counts(t, a->lab) || (must_improve(t, s, a) && a->earned == s->counted->earned && !a->given);
	if (!t->untested && (a->current || a == s->ungraded || (a->stale && best_counts(t, a->lab))))
		warning_add(t->warnings, "%s%s: an attempt of %s does not count, because %s. The score is %.9g, from "
			"attempt %d", is_routine && !*a->problem ? NOTICE : "", lab, semester_student_label(t, student),
			semester_why_not_counted(t, s, a), grade_round(s->points), attempt_number(s, s->counted));
	else if (s->counted->current && strcmp(a->who, s->counted->who) != 0)
		warning_add(t->warnings, NOTICE "\"%s\" replaces \"%s\", which an earlier run graded for the same student",
			s->counted->who, a->who);
}

static void warn_of_student(struct semester *t, const struct student *student, size_t lab)
{
	const struct student_lab *s = &student->lab[lab];
	for (size_t i = 0; i < s->attempts_n; i++)
		warn_of_attempt(t, student, s->attempt[i]);
	if (s->counted && t->lab[lab].named && json_get(s->roster_row, "draft"))
		warning_add(t->warnings, "%s: the work of %s is a draft in Moodle, and was never submitted. It was graded all "
			"the same", t->lab[lab].name, semester_student_label(t, student));
	if (t->labs_n > 1 && !s->attempts_n && json_get(student->person, "moodle_id") &&
	    strcmp(student_id(student), person_get(student->person, "moodle_id")) == 0)
		warning_add(t->warnings, "Moodle numbers its participants anew for each assignment, so a student may have "
			"several rows. Pass each assignment's worksheet, with email addresses, as --roster");
}

static void warn_of_different_tests(struct semester *t, size_t lab)
{
	json_t *students = semester_object(t), *n;
	struct buf list = BUF_EMPTY;
	const char *setup;
	for (size_t i = 0; i < t->students_n; i++) {
		const struct attempt *a = t->student[i].lab[lab].counted;
		if (a && (setup = json_get_string(a->entry, "setup", NULL)))
			record_set_int(students, setup, record_int(students, setup) + 1);
	}
	json_object_foreach(students, setup, n)
		buf_printf(&list, "%s%lld with %s", list.n ? "; " : "", (long long)json_integer_value(n), setup);
	if (json_object_size(students) > 1)
		warning_add(t->warnings, "%s: students were tested with different seeds or runs (%s). To give all the same "
			"tests, grade their downloads again into this folder", t->lab[lab].name, buf_cstr(&list));
	buf_done(&list);
}

void semester_scores_warn(struct semester *t)
{
	lateness_warn(t);
	labs_foreach(t, lab) {
		for (size_t i = 0; i < t->students_n; i++)
			warn_of_student(t, &t->student[i], lab);
		if (!t->untested)
			warn_of_different_tests(t, lab);
	}
}
