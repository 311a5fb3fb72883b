#include "lateness.h"

#include <math.h>
#include <time.h>

#include "adjustments.h"
#include "identity.h"
#include "roster.h"
#include "rubric.h"
#include "semester_names.h"
#include "semester_scores.h"
#include "semester_teams.h"
#include "timestamp.h"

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

/* 0 if there is no text, and also, with a warning, if it cannot be used. */
static int64_t read_instant(struct semester *t, const char *text, const char *source, const char *who)
{
	struct timestamp parsed;
	bool readable = *text && timestamp_parse(text, &parsed);
	if (readable && (parsed.has_zone || t->course->zone))
		return parsed.has_zone ? parsed.seconds : instant_in_zone(parsed.seconds, t->course->zone);
	if (*text)
		warning_add(t->warnings, "cannot use %s's time \"%s\" of \"%s\": %s", source, text, who,
			readable ? "the course has no `timezone:`" : "it is not a date and time");
	return 0;
}

static struct submission_time time_of(struct semester *t, const struct attempt *a)
{
	const json_t *record = json_object_size(a->given) ? a->given : a->time, *late = json_get(record, "canvas_late");
	const char *source = json_get_string(record, "source", "");
	if (json_get(record, "seconds"))
		return (struct submission_time){ TIME_SECONDS_LATE, json_get_int(record, "seconds", 0), source };
	if (json_get(record, "days"))
		return (struct submission_time){ TIME_DAYS_LATE, json_get_int(record, "days", 0), source };
	if (late)
		return (struct submission_time){ .kind = json_is_true(late) ? TIME_CANVAS_LATE : TIME_CANVAS_ON_TIME };
	int64_t at_s = read_instant(t, json_get_string(record, "submitted", ""), source, a->who);
	return (struct submission_time){ at_s ? TIME_EXACT : TIME_UNKNOWN, at_s, source };
}

/* --- extensions --- */

static bool has_submitted(const struct semester *t, size_t lab, const json_t *students)
{
	return json_array_size(students) && semester_found_student(t, students, 0)->lab[lab].attempts_n;
}

bool lateness_check_name(struct semester *t, size_t lab, const json_t *found, const char *name, const char *where)
{
	bool submitted = has_submitted(t, lab, json_get(found, name));
	bool is_student = json_array_size(json_get(found, name)) || json_is_false(json_get(found, name));
	if (submitted || !t->lab[lab].named)
		return submitted;
	warning_add(t->warnings, "%s%s: \"%s\" matches %s, so it has no effect on %s%s", is_student ? NOTICE : "", where,
		name, json_is_null(json_get(found, name)) ? "several submissions" : "no submission", t->lab[lab].name,
		is_student ? "" : ". If that student has submitted, write their name or ID as term.csv has it");
	return false;
}

static int extend_by_course(struct semester *t, size_t lab, struct err *e)
{
	const struct assignment *a = t->lab[lab].assignment;
	json_t *names = semester_own(t, json_object());
	for (size_t i = 0; i < a->extensions_n; i++)
		json_object_set_new(names, a->extensions[i].who, json_true());
	const json_t *found = semester_find_students_again(t, lab, names, e);
	for (size_t i = 0; found && i < a->extensions_n; i++) {
		const struct extension *x = &a->extensions[i];
		struct student *s;
		bool is_running = time(NULL) <= x->due.last_s + a->late.grace_s; /* so the work is not due yet */
		if (!json_array_size(json_get(found, x->who)) || (!x->standing && !is_running))
			lateness_check_name(t, lab, found, x->who, arena_printf(&t->arena, "%s:%d", t->course->path, x->line));
		for (size_t k = 0; (s = semester_found_student(t, json_get(found, x->who), k)); k++)
			if (x->due.last_s > s->lab[lab].extension.last_s)
				s->lab[lab].extension = x->due;
	}
	return found ? 0 : -1;
}

/* Moodle's times last for their whole minute, like a course's. */
static void extend_by_worksheet(struct semester *t, size_t lab, struct student *s)
{
	static const char *const fields[][2] = { { "extension", "an extension until" }, { "due", "the due date" } };
	struct student_lab *in = &s->lab[lab];
	const char *who = person_label(s->person);
	for (size_t i = 0; i < ARRAY_LEN(fields); i++) {
		int64_t at_s = read_instant(t, person_get(in->roster_row, fields[i][0]), TIME_MOODLE, who);
		if (at_s <= t->lab[lab].assignment->due.last_s || at_s <= in->extension.last_s)
			continue;
		in->extension = course_time_at(at_s, t->course->zone);
		in->extension.last_s = at_s + MINUTE_S - 1;
		if (t->lab[lab].named && in->attempts_n)
			warning_add(t->warnings, NOTICE "%s: Moodle gives %s %s %s, which replaces the course's date",
				t->lab[lab].name, semester_student_label(t, s), fields[i][1], in->extension.text);
	}
	int64_t cutoff_s = read_instant(t, person_get(in->roster_row, "cutoff"), TIME_MOODLE, who);
	in->accepted_until_s = cutoff_s ? cutoff_s + MINUTE_S - 1 : 0;
}

const char *lateness_canvas_due(const struct student_lab *s)
{
	for (size_t i = s->attempts_n; i-- > 0;)
		for (size_t k = json_array_size(s->attempt[i]->entries); k-- > 0;) {
			const json_t *due = json_get(json_get(json_array_get(s->attempt[i]->entries, k), "facts"), "due");
			if (json_is_string(due))
				return json_string_value(due);
		}
	return "";
}

/* Canvas's due dates also last for their whole minute. Sets the extension of the terms, if this one is later. */
static void extend_by_canvas(struct semester *t, const struct assignment *a, const char *due, struct late_terms *terms)
{
	struct timestamp time;
	if (!a || !*due || !timestamp_parse(due, &time))
		return;
	int64_t at_s = time.seconds - time.seconds % MINUTE_S;
	if (at_s <= a->due.last_s || (terms->extension && at_s <= terms->extension->last_s))
		return;
	struct course_time *extension = arena_alloc(&t->arena, sizeof *extension);
	*extension = course_time_at(at_s + MINUTE_S - 1, t->course->zone);
	terms->extension = extension;
}

struct course_time lateness_own_due(struct semester *t, size_t lab, const struct student_lab *s)
{
	const struct assignment *a = t->lab[lab].assignment;
	if (*person_get(s->roster_row, ROSTER_CANVAS_NEVER_DUE))
		return (struct course_time){ .at_s = INT64_MAX / 2, .last_s = INT64_MAX / 2, .text = "Canvas sets a date" };
	struct late_terms terms = { .extension = s->extension.at_s ? &s->extension : NULL };
	extend_by_canvas(t, a, person_get(s->roster_row, ROSTER_CANVAS_DUE), &terms);
	return terms.extension ? *terms.extension : a->due;
}

/* --- without a course --- */

static int take_rubric_days(struct semester *t, size_t lab, struct err *e)
{
	json_t *found = semester_find_students_again(t, lab, t->lab[lab].late_days, e), *students;
	const char *name;
	struct student *s;
	json_object_foreach(found, name, students) {
		if (!has_submitted(t, lab, students) && t->lab[lab].named)
			warning_add(t->warnings, "the rubric lists \"%s\" as late, but that name matches %s; nothing was deducted",
				name, json_is_null(students) ? "several submissions" : "no submission");
		for (size_t i = 0; (s = semester_found_student(t, students, i)); i++) {
			struct student_lab *in = &s->lab[lab];
			in->has_late_days = true;
			in->late_days = fmax(in->late_days, json_number_value(json_get(t->lab[lab].late_days, name)));
		}
	}
	return found ? 0 : -1;
}

/* --- results --- */

int lateness_resolve(struct semester *t, struct err *e)
{
	for (size_t lab = 0; lab < t->labs_n; lab++) {
		if ((t->course ? extend_by_course : take_rubric_days)(t, lab, e) != 0)
			return -1;
		for (size_t i = 0; t->course && t->lab[lab].assignment->due.at_s && i < t->students_n; i++)
			extend_by_worksheet(t, lab, &t->student[i]);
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
	return json_get_int(late, "slip_days", 0) &&
		(earned_nothing || json_number_value(json_get(late, "kept")) == 0 || adjustment_of(s, "score"));
}

/* A team has the latest extension of its members, but each spends their own slip days. `canvas_due`, unless NULL,
 * replaces the extensions that were read from Canvas. */
static json_t *lateness_with(struct semester *t, const struct student_lab *s, const struct attempt *a,
	const char *canvas_due)
{
	const struct semester_lab *lab = &t->lab[a->lab];
	struct late_terms terms = { .slip_days = s->slip_days,
		.waiver = json_get_string(adjustment_of(s, "waiver"), "reason", NULL) };
	const struct student *teammate;
	double days = 0;
	for (size_t i = 0; (teammate = attempt_teammate(t, a, i)); i++) {
		const struct student_lab *member = &teammate->lab[a->lab];
		if (member->extension.last_s > (terms.extension ? terms.extension->last_s : 0))
			terms.extension = &member->extension;
		extend_by_canvas(t, lab->assignment, canvas_due ? canvas_due : lateness_canvas_due(member), &terms);
		if (member->accepted_until_s > terms.accepted_until_s)
			terms.accepted_until_s = member->accepted_until_s;
		days = fmax(days, member->late_days);
	}
	if (t->course && lab->assignment->due.at_s) {
		json_t *late = semester_own(t, late_deduction(t->course, lab->assignment, &terms, &a->submitted));
		if (!slip_days_are_wasted(s, a, late))
			return late;
		terms.slip_days = 0;
		return semester_own(t, late_deduction(t->course, lab->assignment, &terms, &a->submitted));
	}
	double kept = terms.waiver ? 1 : rubric_late_share(lab->rubric, days);
	return days == 0 ? NULL : semester_own(t, json_pack("{s:f, s:f, s:o}", "kept", kept, "days", days, "summary",
		json_sprintf("%g day%s late, %g%% deducted", days, days == 1 ? "" : "s", grade_round(100 * (1 - kept)))));
}

json_t *lateness_of(struct semester *t, const struct student_lab *s, const struct attempt *a)
{
	return lateness_with(t, s, a, NULL);
}

json_t *lateness_by_canvas(struct semester *t, const struct student_lab *s, struct attempt a, json_t *times)
{
	bool has_time = json_get(times, "submitted") || json_get(times, "days");
	if (has_time && strcmp(json_get_string(a.given, "source", ""), TIME_CANVAS) == 0) {
		a.given = times;
		a.submitted = time_of(t, &a);
	}
	return lateness_with(t, s, &a, json_get_string(times, "due", ""));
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
	const struct student *teammate;
	for (size_t i = 0; (teammate = attempt_teammate(t, a, i)); i++)
		if (teammate->lab[a->lab].extension.last_s - MINUTE_S >= due_s)
			return true;
	const struct late_policy *p = &t->lab[a->lab].assignment->late;
	bool has_time = a->submitted.kind != TIME_UNKNOWN && a->submitted.source;
	bool has_penalty = p->percent_per_day > 0 || p->percent_per_hour > 0;
	if (has_time && (has_penalty || a->submitted.value == 0))
		return true;
	return p->free_days || (p->grace_s && late_s && late_s < p->grace_s + MINUTE_S);
}

bool lateness_misses_earlier_date(struct semester *t, const struct student_lab *s, int64_t due_s)
{
	const struct assignment *a = t->lab[s->counted->lab].assignment;
	const struct submission_time *time = &s->counted->submitted;
	if (!due_s || due_s + MINUTE_S > a->due.last_s || s->extension.at_s || adjustment_of(s, "waiver"))
		return false;
	return late_policy_deducts(&a->late) && time->kind == TIME_EXACT &&
		time->value >= due_s + MINUTE_S + a->late.grace_s;
}

int64_t lateness_worksheet_time(const struct semester *t, const json_t *row, const char *field)
{
	struct timestamp time;
	if (!timestamp_parse(person_get(row, field), &time))
		return 0;
	return time.has_zone || !t->course || !t->course->zone ? time.seconds :
		instant_in_zone(time.seconds, t->course->zone);
}

struct sources {
	size_t unknown, from_moodle, given;
	size_t canvas_late, canvas_on_time; /* the latter only in this run's download */
};

static void count_source(const struct attempt *a, struct sources *n)
{
	const struct submission_time *time = &a->submitted;
	n->unknown += time->kind == TIME_UNKNOWN;
	n->from_moodle += time->kind == TIME_EXACT && strcmp(time->source, TIME_MOODLE) == 0;
	n->given += json_object_size(a->given) > 0;
	n->canvas_late += time->kind == TIME_CANVAS_LATE;
	n->canvas_on_time += time->kind == TIME_CANVAS_ON_TIME && a->current;
}

static void warn_of_sources(struct semester *t, size_t lab)
{
	const char *name = t->lab[lab].name;
	json_t *seen = semester_own(t, json_object());
	struct sources n = { 0 };
	for (size_t i = 0; i < t->students_n; i++) {
		const struct attempt *a = t->student[i].lab[lab].counted;
		if (a && !json_get(seen, a->who) && json_object_set_new_nocheck(seen, a->who, json_true()) == 0)
			count_source(a, &n);
	}
	if (n.unknown)
		warning_add(t->warnings, "%s: there is no trustworthy time for %zu submission%s, so nothing was deducted. Give "
			"times or days with --times, or Moodle's grading worksheet with --roster", name, n.unknown,
			n.unknown == 1 ? "" : "s");
	if (n.canvas_late || (n.canvas_on_time && !n.given))
		warning_add(t->warnings, "%s%s: Canvas's download has no times, and marks work as late by Canvas's own due "
			"date. Use Canvas's late policy, or pass the assignment's URL with --times",
			n.canvas_late ? NOTICE : "" /* the check before an export names those students */, name);
	if (n.from_moodle)
		warning_add(t->warnings, "%s: Moodle's worksheet names no time zone, so its times were read as %s. Check that "
			"the Moodle profile that downloaded it has this zone", name, t->course->zone);
}

void lateness_warn(struct semester *t)
{
	for (size_t lab = 0; t->course && lab < t->labs_n; lab++) {
		const struct assignment *a = t->lab[lab].assignment;
		if (t->lab[lab].named && a->due.at_s && late_policy_deducts(&a->late))
			warn_of_sources(t, lab);
	}
}
