#include "absences.h"

#include <strings.h>
#include <time.h>

#include "grade/intake/people/identity.h"
#include "grade/intake/people/person_name.h"
#include "grade/intake/people/roster.h"
#include "grade/intake/records.h"
#include "adjustments.h"
#include "decisions.h"
#include "lateness.h"

#define NOT_DUE_YET "the work is not due yet"

/* Rosters that releases up to 0.10.0 stored have only the cell of Canvas's gradebook. */
static const char *platform_excuse(struct semester *t, size_t lab, const json_t *row)
{
	const char *cell = person_get(row, semester_printf(t, ROSTER_SCORE "%s", t->lab[lab].name));
	const char *excuse = json_get_string(row, semester_printf(t, ROSTER_EXCUSED "%s", t->lab[lab].name),
		strcasecmp(cell, "EX") == 0 ? cell : "");
	if (strcmp(excuse, ROSTER_NOT_ASSIGNED) == 0)
		return "Canvas does not assign it to them, or they have left the course";
	return *excuse ? EXCUSED_IN_CANVAS : NULL;
}

/* Canvas gives its test student a hash as the login, no student number, and a name in the course's language. */
static bool has_hashed_login(const json_t *person)
{
	enum { SHA1_DIGITS = 40 };
	const char *login = person_get(person, "login");
	return strlen(login) == SHA1_DIGITS && !login[strspn(login, "0123456789abcdef")];
}

/* Some institutions' logins are hashes too, in which case only the English name tells. */
static void find_test_student(struct semester *t)
{
	size_t hashed = 0;
	for (size_t i = 0; i < t->students_n; i++)
		hashed += has_hashed_login(t->student[i].person);
	students_foreach(t, s) {
		bool stands_out = hashed == 1 && t->students_n > 1 && has_hashed_login(s->person);
		s->is_test_student = json_get(s->person, "canvas_id") && !json_get(s->person, "number") &&
			(stands_out || same_name(person_get(s->person, "name"), "Test Student"));
	}
}

/* Leaving the course excuses the student from that lab and all later ones. */
static void excuse_after_leaving(struct semester *t, struct student *student)
{
	json_t *rows = NULL;
	for (struct student_lab *s = student->lab; s < student->lab + t->labs_n; s++) {
		rows = rows ? rows : json_get(s->adjustments, "left");
		if (rows && !s->adjustments)
			s->adjustments = semester_object(t);
		json_object_set(s->adjustments, "excused", rows);
	}
}

static const char *find_excuse(struct semester *t, size_t lab, const struct student *student)
{
	const struct student_lab *s = &student->lab[lab];
	if (adjustment_excuse(s))
		return json_text(adjustment_excuse(s), "reason");
	return student->is_test_student ? "Canvas's test student" : platform_excuse(t, lab, s->roster_row);
}

static bool has_passed(const struct assignment *a, const struct course_time *due)
{
	return time(NULL) > due->last_s + a->late.grace_s;
}

/* Maps each team to the position of its member with the latest due date. */
static const json_t *find_longest_extensions(struct semester *t, size_t lab)
{
	json_t *longest = semester_object(t);
	for (size_t i = 0; i < t->students_n; i++) {
		const struct student_lab *s = &t->student[i].lab[lab];
		if (!s->team)
			continue;
		const struct student_lab *other = &t->student[json_get_int(longest, s->team, (int64_t)i)].lab[lab];
		if (lateness_own_due(t, lab, s).last_s >= lateness_own_due(t, lab, other).last_s)
			record_set_int(longest, s->team, (json_int_t)i);
	}
	return longest;
}

static void find_awaited_work(struct semester *t, size_t lab)
{
	const json_t *longest = find_longest_extensions(t, lab);
	students_foreach(t, student) {
		struct student_lab *s = &student->lab[lab];
		if (s->attempts_n || s->excuse)
			continue;
		const struct student *extended = s->team ? &t->student[record_int(longest, s->team)] : student;
		const struct course_time due = lateness_own_due(t, lab, &extended->lab[lab]);
		if (!has_passed(t->lab[lab].assignment, &due))
			s->due_at = due;
	}
}

bool is_missing_zero(const json_t *row)
{
	return record_has(row, "reason", MISSING_REASON) && record_number(row, "points") == 0;
}

static void drop_lapsed_zero(struct semester *t, size_t lab, struct student_lab *s)
{
	const json_t *rows = json_get(s->adjustments, "adjustment");
	bool has_zero = false;
	json_t *row;
	list_foreach(rows, row)
		has_zero |= is_missing_zero(row);
	if (!has_zero)
		return;
	s->had_zero = s->attempts_n;
	if (s->attempts_n || absence_has_extension(t, lab, s)) {
		decision_drop(t, s, MISSING_REASON);
		person_set(s->withdrawals, "adjustment", s->attempts_n ? "the work has arrived" : NOT_DUE_YET);
	}
}

void absences_find(struct semester *t)
{
	find_test_student(t);
	for (size_t i = 0; i < t->students_n; i++)
		excuse_after_leaving(t, &t->student[i]);
	labs_foreach(t, lab) {
		for (size_t i = 0; i < t->students_n; i++)
			t->student[i].lab[lab].excuse = find_excuse(t, lab, &t->student[i]);
		if (t->course && t->lab[lab].assignment->due.at_s)
			find_awaited_work(t, lab);
		for (size_t i = 0; i < t->students_n; i++)
			drop_lapsed_zero(t, lab, &t->student[i].lab[lab]);
	}
}

bool absence_has_extension(const struct semester *t, size_t lab, const struct student_lab *s)
{
	return s->due_at.at_s && has_passed(t->lab[lab].assignment, &t->lab[lab].assignment->due);
}

bool absence_suspends_zero(const struct student_lab *s)
{
	return record_has(s->withdrawals, "adjustment", NOT_DUE_YET);
}

const char *absence_due_text(struct semester *t, size_t lab, const struct student_lab *s)
{
	bool has_grace = t->lab[lab].assignment->late.grace_s > 0;
	return semester_printf(t, "%s%s", s->due_at.text, has_grace ? " plus the grace period" : "");
}

bool absence_prevents_score(const struct semester *t, size_t lab, const struct student_lab *s)
{
	bool owes_nothing = (s->excuse && !s->attempts_n) || absence_has_extension(t, lab, s);
	return adjustment_excuse(s) || (owes_nothing && !adjustment_of(s, "score"));
}

const char *absence_label(const struct student_lab *s)
{
	if (s->excuse)
		return "excused";
	return s->due_at.at_s && !s->scored ? "not due" : NULL;
}
