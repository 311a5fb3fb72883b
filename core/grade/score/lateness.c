#include "lateness.h"

#include <math.h>
#include <sys/param.h>
#include <time.h>

#include "grade/intake/moodle_worksheet.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/people/roster.h"
#include "grade/intake/records.h"
#include "grade/intake/timestamp.h"
#include "adjustments.h"
#include "rubric.h"
#include "semester_attempts.h"
#include "semester_names.h"
#include "semester_scores.h"
#include "semester_teams.h"

json_t *lateness_platform_time(const json_t *identity)
{
	if (json_get(identity, "submitted"))
		return json_pack("{s:s, s:O}", "source", json_get_string(identity, "source", TIME_GRADESCOPE),
			"submitted", json_get(identity, "submitted"));
	return json_get(identity, "canvas") ? json_pack("{s:b}", "canvas_late", json_get(identity, "late") != NULL) : NULL;
}

/* --- times --- */

/* When the clocks go back, a time of day occurs twice. The student gets the benefit of the doubt. */
static int64_t instant_in_zone(int64_t clock_s, const char *zone)
{
	int before = course_time_at(clock_s - DAY_S, zone).offset_s, after = course_time_at(clock_s + DAY_S, zone).offset_s;
	return clock_s - (course_time_at(clock_s - before, zone).offset_s == before ? before : after);
}

int64_t lateness_worksheet_time(const struct semester *t, const json_t *row, const char *field)
{
	struct timestamp time;
	if (!timestamp_parse(person_get(row, field), &time))
		return 0;
	return time.has_zone || !t->course || !t->course->zone ? time.seconds :
		instant_in_zone(time.seconds, t->course->zone);
}

/* 0 if the record lacks the field, and also, with a warning, if it cannot be used. */
static int64_t read_instant(struct semester *t, const json_t *record, const char *field, const char *source,
	const char *who)
{
	struct timestamp parsed;
	const char *text = json_text(record, field);
	bool readable = timestamp_parse(text, &parsed);
	if (readable && (parsed.has_zone || t->course->zone))
		return lateness_worksheet_time(t, record, field);
	if (*text)
		warning_add(t->warnings, "cannot use %s's time \"%s\" of \"%s\": %s", source, text, who,
			readable ? "the course has no `timezone:`" : "it is not a date and time");
	return 0;
}

static struct submission_time time_of(struct semester *t, const struct attempt *a)
{
	const json_t *record = json_object_size(a->given) ? a->given : a->time, *late = json_get(record, "canvas_late");
	const char *source = json_text(record, "source");
	if (json_get(record, "seconds"))
		return (struct submission_time){ TIME_SECONDS_LATE, record_int(record, "seconds"), source };
	if (json_get(record, "days"))
		return (struct submission_time){ TIME_DAYS_LATE, record_int(record, "days"), source };
	if (late)
		return (struct submission_time){ .kind = json_is_true(late) ? TIME_CANVAS_LATE : TIME_CANVAS_ON_TIME };
	int64_t at_s = read_instant(t, record, "submitted", source, a->who);
	return (struct submission_time){ at_s ? TIME_EXACT : TIME_UNKNOWN, at_s, source };
}

/* --- extensions --- */

bool lateness_check_name(struct semester *t, size_t lab, const json_t *found, const char *name, const char *where)
{
	const json_t *students = json_get(found, name);
	bool submitted = json_array_size(students) && semester_found_student(t, students, 0)->lab[lab].attempts_n;
	bool is_student = json_array_size(students) || json_is_false(students);
	if (submitted || !t->lab[lab].named)
		return submitted;
	warning_add(t->warnings, "%s%s: \"%s\" matches %s, so it has no effect on %s%s", is_student ? NOTICE : "", where,
		name, json_is_null(students) ? "several submissions" : "no submission", t->lab[lab].name,
		is_student ? "" : ". If that student has submitted, write their name or ID as term.csv has it");
	return false;
}

static int extend_by_course(struct semester *t, size_t lab, struct err *e)
{
	const struct assignment *a = t->lab[lab].assignment;
	json_t *names = semester_object(t);
	for (size_t i = 0; i < a->extensions_n; i++)
		keys_add(names, a->extensions[i].who);
	const json_t *found = semester_find_students_again(t, lab, names, e);
	for (size_t i = 0; found && i < a->extensions_n; i++) {
		const struct extension *x = &a->extensions[i];
		struct student *s;
		bool is_running = time(NULL) <= x->due.last_s + a->late.grace_s; /* so the work is not due yet */
		if (!json_array_size(json_get(found, x->who)) || (!x->standing && !is_running))
			lateness_check_name(t, lab, found, x->who, semester_printf(t, "%s:%d", t->course->path, x->line));
		for (size_t k = 0; (s = semester_found_student(t, json_get(found, x->who), k)); k++)
			if (x->due.last_s > s->lab[lab].extension.last_s)
				s->lab[lab].extension = s->lab[lab].course_extension = x->due;
	}
	return found ? 0 : -1;
}

/* --- the platform's dates --- */

/* A platform's date lasts for its whole minute, like a course's. Returns whether it is later than `due`. */
static bool extend(struct semester *t, struct course_time *due, int64_t at_s)
{
	at_s -= at_s % MINUTE_S;
	if (at_s <= due->last_s)
		return false;
	*due = course_time_at(at_s, t->course->zone);
	due->last_s = at_s + MINUTE_S - 1;
	return true;
}

/* Moodle gives a delay in its two largest units, so one of a day or more has lost its minutes. */
static struct platform_due due_from_delay(int64_t submitted_s, int64_t late_s)
{
	int64_t due_s = submitted_s - late_s + late_s % MINUTE_S;
	return (struct platform_due){ TIME_MOODLE, "", due_s - (late_s < DAY_S ? 0 : HOUR_S - MINUTE_S),
		late_s ? due_s : INT64_MAX };
}

/* `dates` is a record as lateness.h describes it. */
static void take_dates(struct semester *t, size_t lab, struct student *s, const json_t *dates, const char *source)
{
	struct student_lab *in = &s->lab[lab];
	const char *who = person_label(s->person);
	int64_t own_s = read_instant(t, dates, "due", source, who);
	int64_t class_s = lateness_worksheet_time(t, dates, "class_due");
	int64_t extended_s = read_instant(t, dates, "extension", source, who);
	int64_t cutoff_s = read_instant(t, dates, "cutoff", source, who);
	int64_t course_s = t->lab[lab].assignment->due.last_s;
	if (own_s > class_s && own_s > course_s && own_s > extended_s)
		extended_s = own_s;
	if (extended_s > course_s && extend(t, &in->extension, extended_s) && t->lab[lab].named && in->attempts_n)
		warning_add(t->warnings, NOTICE "%s: %s gives %s until %s, which replaces the course's date",
			t->lab[lab].name, source, semester_student_label(t, s), in->extension.text);
	if (cutoff_s)
		in->accepted_until_s = cutoff_s + MINUTE_S - 1;
	if (own_s && !extended_s)
		in->platform_due = (struct platform_due){ source, json_text(dates, "due"), own_s, own_s };
	else if (!own_s && json_get(dates, MOODLE_DELAY) && t->course->zone)
		in->platform_due = due_from_delay(lateness_worksheet_time(t, dates, "submitted"),
			record_int(dates, MOODLE_DELAY));
}

/* Each delay in Moodle's worksheet narrows down the class's date. Rows of an older worksheet may disagree. */
static void narrow_class_date(struct semester *t, size_t lab)
{
	struct platform_due all = { TIME_MOODLE, "", 0, INT64_MAX };
	for (int pass = 0; pass < 2; pass++)
		students_foreach(t, s) {
			struct platform_due *own = &s->lab[lab].platform_due;
			if (!own->source || *own->text || own->earliest_s > all.latest_s || own->latest_s < all.earliest_s)
				continue;
			all.earliest_s = MAX(all.earliest_s, own->earliest_s);
			all.latest_s = MIN(all.latest_s, own->latest_s);
			*own = all;
		}
}

/* The extension that --times has read from Canvas, also for anonymous work, which has no roster row; or "". */
static const char *extension_from_times(const struct student_lab *s)
{
	const char *due = "";
	const json_t *entry;
	for (size_t i = 0; i < s->attempts_n; i++)
		list_foreach(s->attempt[i]->entries, entry)
			due = json_get_string(json_get(entry, "facts"), "due", due);
	return due;
}

static void take_platform_dates(struct semester *t, size_t lab)
{
	students_foreach(t, s) {
		const struct student_lab *in = &s->lab[lab];
		take_dates(t, lab, s, in->roster_row, json_get(in->roster_row, "moodle_id") ? TIME_MOODLE : TIME_CANVAS);
		take_dates(t, lab, s, semester_own(t, json_pack("{s:s}", "extension", extension_from_times(in))), TIME_CANVAS);
		if (in->attempts_n)
			take_dates(t, lab, s, json_get(attempt_latest(in)->identity, "dates"), TIME_GRADESCOPE);
	}
	narrow_class_date(t, lab);
}

struct course_time lateness_own_due(struct semester *t, size_t lab, const struct student_lab *s)
{
	if (*person_get(s->roster_row, ROSTER_CANVAS_NEVER_DUE))
		return (struct course_time){ .at_s = INT64_MAX / 2, .last_s = INT64_MAX / 2, .text = "Canvas sets a date" };
	struct course_time due = s->extension.at_s ? s->extension : t->lab[lab].assignment->due;
	extend(t, &due, MAX(s->platform_due.earliest_s, timestamp_seconds(s->roster_row, ROSTER_CANVAS_DUE)));
	return due;
}

/* --- without a course --- */

static int take_rubric_days(struct semester *t, size_t lab, struct err *e)
{
	json_t *found = semester_find_students_again(t, lab, t->lab[lab].late_days, e), *students;
	const char *name;
	struct student *s;
	json_object_foreach(found, name, students) {
		lateness_check_name(t, lab, found, name, "the rubric's late.days");
		for (size_t i = 0; (s = semester_found_student(t, students, i)); i++) {
			struct student_lab *in = &s->lab[lab];
			in->has_late_days = true;
			in->late_days = fmax(in->late_days, record_number(t->lab[lab].late_days, name));
		}
	}
	return found ? 0 : -1;
}

/* --- results --- */

int lateness_resolve(struct semester *t, struct err *e)
{
	labs_foreach(t, lab) {
		if ((t->course ? extend_by_course : take_rubric_days)(t, lab, e) != 0)
			return -1;
		if (t->course && t->lab[lab].assignment->due.at_s)
			take_platform_dates(t, lab);
	}
	for (struct attempt *a = t->attempt; t->course && a < t->attempt + t->attempts_n; a++)
		if (t->lab[a->lab].assignment->due.at_s)
			a->submitted = time_of(t, a);
	return 0;
}

/* They save no points if the tests earned none, the rest of the delay costs all, or the instructor set the score. */
static bool slip_days_are_wasted(const struct student_lab *s, const struct attempt *a, const json_t *late)
{
	bool earned_nothing = a->possible > 0 && student_earned(s, a) == 0;
	return record_int(late, "slip_days") &&
		(earned_nothing || record_number(late, "kept") == 0 || adjustment_of(s, "score"));
}

/* A team has the latest extension of its members, but each spends their own slip days. `canvas_s`, unless negative,
 * replaces the extensions that were read from a platform. */
static json_t *lateness_with(struct semester *t, const struct student_lab *s, const struct attempt *a, int64_t canvas_s)
{
	const struct semester_lab *lab = &t->lab[a->lab];
	struct late_terms terms = { .slip_days = s->slip_days,
		.waiver = json_get_string(adjustment_of(s, "waiver"), "reason", NULL) };
	struct course_time extension = { 0 };
	const struct student *teammate;
	double days = 0;
	for (size_t i = 0; (teammate = attempt_teammate(t, a, i)); i++) {
		const struct student_lab *member = &teammate->lab[a->lab];
		const struct course_time *own = canvas_s < 0 ? &member->extension : &member->course_extension;
		if (own->last_s > extension.last_s)
			extension = *own;
		terms.accepted_until_s = MAX(terms.accepted_until_s, member->accepted_until_s);
		days = fmax(days, member->late_days);
	}
	if (t->course && lab->assignment->due.at_s) {
		if (canvas_s > lab->assignment->due.last_s)
			extend(t, &extension, canvas_s);
		terms.extension = extension.at_s ? &extension : NULL;
		json_t *late = semester_own(t, late_deduction(t->course, lab->assignment, &terms, &a->submitted));
		terms.slip_days = 0;
		return !slip_days_are_wasted(s, a, late) ? late :
			semester_own(t, late_deduction(t->course, lab->assignment, &terms, &a->submitted));
	}
	double kept = terms.waiver ? 1 : rubric_late_share(lab->rubric, days);
	return days == 0 ? NULL : semester_own(t, json_pack("{s:f, s:f, s:o}", "kept", kept, "days", days, "summary",
		json_sprintf("%g day%s late, %g%% deducted", days, days == 1 ? "" : "s", grade_round(100 * (1 - kept)))));
}

json_t *lateness_of(struct semester *t, const struct student_lab *s, const struct attempt *a)
{
	return lateness_with(t, s, a, -1);
}

json_t *lateness_by_canvas(struct semester *t, const struct student_lab *s, struct attempt a, json_t *times)
{
	bool has_time = json_get(times, "submitted") || json_get(times, "days");
	if (has_time && record_has(a.given, "source", TIME_CANVAS)) {
		a.given = times;
		a.submitted = time_of(t, &a);
	}
	return lateness_with(t, s, &a, timestamp_seconds(times, "due"));
}

json_t *lateness_at(struct semester *t, const struct student_lab *s, int64_t at_s)
{
	struct attempt a = *s->counted;
	a.possible = 0; /* its points are unknown, so it may spend slip days */
	a.submitted = (struct submission_time){ TIME_EXACT, at_s, "" };
	return lateness_of(t, s, &a);
}

bool lateness_has_cost(struct semester *t, const struct student_lab *s)
{
	for (size_t i = 0; i < s->attempts_n; i++)
		if (!*s->attempt[i]->problem && late_has_cost(lateness_of(t, s, s->attempt[i])))
			return true;
	return false;
}

bool lateness_is_forgiven(const struct semester *t, const struct student_lab *s, int64_t due_s, int64_t late_s)
{
	const struct attempt *a = s->counted;
	if (!a || s->points <= 0 || late_has_cost(s->late))
		return false;
	if (adjustment_of(s, "waiver") || !s->late || !t->course)
		return adjustment_of(s, "waiver") || s->has_late_days;
	if (record_int(s->late, "extended_s") - MINUTE_S >= due_s)
		return true;
	const struct late_policy *p = &t->lab[a->lab].assignment->late;
	bool has_time = a->submitted.kind != TIME_UNKNOWN && a->submitted.source;
	bool has_penalty = p->percent_per_day > 0 || p->percent_per_hour > 0;
	if (has_time && (has_penalty || a->submitted.value == 0))
		return true;
	return p->free_days || (p->grace_s && late_s && late_s < p->grace_s + MINUTE_S);
}

bool lateness_would_change(struct semester *t, const struct student_lab *s, const struct attempt *a, const json_t *late)
{
	const json_t *ours = lateness_of(t, s, a);
	if (*a->problem || (!t->lab[a->lab].assignment->best_attempt && attempt_is_later(s->counted, a)))
		return false;
	return late_share(late) != late_share(ours) ||
		record_int(late, "slip_days") != record_int(ours, "slip_days");
}

/* Moving the due date has the effect of moving the attempts the other way. The nearest date of a range decides. */
int64_t lateness_date_difference(struct semester *t, const struct student_lab *s, const struct platform_due *due)
{
	int64_t ours_s = t->lab[s->counted->lab].assignment->due.at_s / MINUTE_S * MINUTE_S;
	int64_t later_s = MIN(MAX(ours_s, due->earliest_s), due->latest_s) / MINUTE_S * MINUTE_S - ours_s;
	if (!due->earliest_s || (later_s < 0 && record_int(s->late, "extended_s")))
		return 0;
	for (size_t i = 0; later_s && i < s->attempts_n; i++) {
		struct attempt moved = *s->attempt[i];
		moved.submitted.value -= later_s;
		if (moved.submitted.kind == TIME_EXACT && lateness_would_change(t, s, s->attempt[i], lateness_of(t, s, &moved)))
			return later_s;
	}
	return 0;
}

/* The gradebook notes the zone, so that the instructor is asked to check it only once. */
static void warn_of_moodle_zone(struct semester *t)
{
	static const char key[] = "zone of Moodle";
	struct err e = { "" };
	const char *checked = gradebook_get(t->ledger.book, key, &t->arena, &e);
	if (checked && strcmp(checked, t->course->zone) == 0)
		return;
	warning_add(t->warnings, "Moodle's worksheet names no time zone, so its times were read as %s. Check that the "
		"Moodle profile that downloaded it has this zone", t->course->zone);
	gradebook_set(t->ledger.book, key, t->course->zone, &e);
}

void lateness_warn(struct semester *t)
{
	for (size_t lab = 0; t->course && lab < t->labs_n; lab++) {
		bool has_only_marks = false, is_addressed = false; /* by the instructor's times, or by a hold */
		if (!t->lab[lab].named || !late_policy_deducts(&t->lab[lab].assignment->late))
			continue;
		attempts_foreach(t, a) {
			if (a->lab != lab)
				continue;
			has_only_marks |= a->submitted.kind == TIME_CANVAS_ON_TIME && a->current;
			is_addressed |= a->given || a->submitted.kind == TIME_CANVAS_LATE;
			if (a->submitted.kind == TIME_EXACT && strcmp(a->submitted.source, TIME_MOODLE) == 0 && t->course->zone)
				warn_of_moodle_zone(t);
		}
		if (has_only_marks && !is_addressed)
			warning_add(t->warnings, "%s: Canvas's download has no times, and marks work as late by Canvas's own due "
				"date. Use Canvas's late policy, or pass the assignment's URL with --times", t->lab[lab].name);
	}
}
