#include "export_rules.h"

#include <math.h>
#include <stdlib.h>

#include "grade/intake/csv.h"
#include "grade/intake/moodle_worksheet.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/people/roster.h"
#include "grade/intake/records.h"
#include "grade/intake/timestamp.h"
#include "grade/publish/score_tables.h"
#include "grade/score/adjustments.h"
#include "grade/score/lateness.h"
#include "grade/score/semester_attempts.h"
#include "grade/score/semester_names.h"
#include "grade/score/semester_scores.h"
#include "grade/score/semester_teams.h"

#define format(c, ...) arena_printf(&(c)->term->arena, __VA_ARGS__)

static const struct semester_lab *lab_of(const struct score_case *c)
{
	return &c->term->lab[c->lab];
}

/* A member of the counted attempt's team; NULL after the last one. */
static const struct student_lab *teammate(const struct score_case *c, size_t index)
{
	const struct student *member = attempt_teammate(c->term, c->in->counted, index);
	return member ? &member->lab[c->lab] : NULL;
}

static int64_t submitted_s(const struct score_case *c, const json_t *record)
{
	return lateness_worksheet_time(c->term, record, "submitted");
}

static bool is_late_in_canvas(const struct score_case *c)
{
	return c->in->counted && json_get(c->in->counted->identity, "late");
}

static void add_name(const struct score_case *c, const char **list, const char *name)
{
	*list = *list ? format(c, "%s, \"%s\"", *list, name) : format(c, "\"%s\"", name);
}

/* Of the names that fit no single student, returns those that could mean a member of this team; or NULL. */
static const char *find_own_strays(const struct score_case *c, json_t *found, struct doubt *d)
{
	const struct attempt *a = c->in->counted;
	const char *name;
	json_t *students;
	bool is_unidentified = json_get(identity_person(a->identity, 0), "anonymous_id"); /* so it could be anyone's */
	json_object_foreach(found, name, students) {
		const struct student *meant = semester_found_student(c->term, students, 0);
		if (meant && (!is_unidentified || meant->lab[c->lab].attempts_n))
			continue;
		add_name(c, &d->former[0], name);
		bool could_mean = false;
		for (size_t i = 0; teammate(c, i) && (is_unidentified || !json_is_false(students)); i++)
			could_mean |= semester_name_could_mean(c->term, name, attempt_teammate(c->term, a, i));
		if (could_mean)
			add_name(c, &d->facts[0], name);
	}
	return d->facts[0];
}

/* --- times --- */

static bool has_given_time(const struct score_case *c)
{
	const struct student_lab *member;
	for (size_t i = 0; (member = teammate(c, i)); i++)
		if (member->has_late_days)
			return true;
	return json_object_size(c->in->counted->given);
}

/* Renamed work is as old as it was under its first name. A time for that name may have meant another student. */
static const struct attempt *first_seen(const struct score_case *c)
{
	const struct attempt *a = attempt_first_as_good(c->in);
	while (a->old_name && !json_object_size(a->old_name->given))
		a = a->old_name;
	return a;
}

/* Work was submitted no later than dlab first saw it. */
static bool could_be_late(const struct score_case *c)
{
	const json_t *first = attempt_first_entry(first_seen(c));
	return late_has_cost(lateness_at(c->term, c->in, timestamp_seconds(first, "graded")));
}

/* Plain folders and repositories have no times. */
static bool lacks_time(const struct score_case *c)
{
	return c->term->course && c->in->counted->submitted.kind == TIME_UNKNOWN && !has_given_time(c) && could_be_late(c);
}

/* After the due date, dlab itself saw worse work of the student, or the instructor gave them a zero. */
static bool changed_after_deadline(const struct score_case *c, struct doubt *d)
{
	const struct attempt *a = attempt_first_as_good(c->in);
	bool has_changed = c->in->had_zero;
	d->problem = "some work has no time, and has appeared or improved since a grading after the due date";
	if (!lacks_time(c))
		return false;
	for (size_t i = 0; c->in->attempt[i] != a; i++)
		has_changed |= timestamp_seconds(c->in->attempt[i]->entry, "graded") > lab_of(c)->assignment->due.last_s;
	return has_changed;
}

/* One answer settles a whole download: a confirmation, or a times file, which need list only the late students. */
static bool unknown_time(const struct score_case *c, struct doubt *d)
{
	const struct attempt *a = first_seen(c);
	const json_t *entry;
	bool is_asked = lacks_time(c) && !changed_after_deadline(c, d);
	list_foreach(a->entries, entry)
		is_asked &= !json_get(c->timed_runs, json_text(entry, "run"));
	d->problem = "the time of some submissions is missing or unreadable, so they may be late";
	d->scope = format(c, "%s in %s", lab_of(c)->name, json_text(attempt_first_entry(a), "run"));
	d->detail = json_get_string(c->in->roster_row, UNREADABLE_TIME, NULL);
	bool is_unreadable = d->detail || (a->time && a->submitted.kind == TIME_UNKNOWN);
	return is_asked || (is_unreadable && c->term->course && !has_given_time(c));
}

static bool late_in_canvas(const struct score_case *c, struct doubt *d)
{
	d->problem = "Canvas marks some work as late, but its download does not say by how much";
	return is_late_in_canvas(c) && !has_given_time(c) && (!c->in->extension.at_s || could_be_late(c)) &&
		!(c->canvas && (c->canvas->deducts > 0 || push_plan_shows_on_time(c->canvas, c->row, c->in)));
}

/* Without a course there is no --times, and the rubric has the late days. */
static bool late_without_course(const struct score_case *c, struct doubt *d)
{
	return !c->term->course && late_in_canvas(c, d);
}

static bool late_with_course(const struct score_case *c, struct doubt *d)
{
	return c->term->course && late_in_canvas(c, d);
}

static bool borrowed_time(const struct score_case *c, struct doubt *d)
{
	d->problem = "a submission has new files, but still the time of its earlier attempt";
	return c->term->course && attempt_first_as_good(c->in)->borrowed_time;
}

static bool rounded_time(const struct score_case *c, struct doubt *d)
{
	const struct submission_time *time = &c->in->counted->submitted;
	d->problem = "an earlier release rounded Canvas's lateness up to whole days";
	if (time->kind != TIME_DAYS_LATE || !time->value || strcmp(time->source, TIME_CANVAS) != 0)
		return false;
	const struct late_policy *p = &lab_of(c)->assignment->late;
	return p->percent_per_hour > 0 || p->grace_s > (time->value - 1) * DAY_S ||
		(p->cutoff_s > 0 && p->cutoff_s % DAY_S);
}

static bool stray_time(const struct score_case *c, struct doubt *d)
{
	d->problem = "some times or late days match no single student, and could be for these";
	d->detail = has_given_time(c) ? NULL : find_own_strays(c, c->stray_times, d);
	return d->detail;
}

/* --- due dates --- */

static bool stray_extension(const struct score_case *c, struct doubt *d)
{
	d->problem = "an extension matches no single student, and could be for one of these";
	d->detail = lateness_has_cost(c->term, c->in) ? find_own_strays(c, c->stray_extensions, d) : NULL;
	return d->detail;
}

static bool unreadable_due_date(const struct score_case *c, struct doubt *d)
{
	const struct student_lab *member;
	d->problem = "Moodle's worksheet may have extensions that dlab cannot read";
	for (size_t i = 0; !d->detail && (member = teammate(c, i)); i++)
		d->detail = json_get_string(member->roster_row, UNREADABLE_DUE, NULL);
	d->facts[0] = d->detail;
	return c->term->course && d->detail && lateness_has_cost(c->term, c->in);
}

bool due_dates_differ(struct semester *t, const struct student_lab *s, const struct platform_due *due, bool is_later,
	struct doubt *d)
{
	int64_t later_s = t->course ? lateness_date_difference(t, s, due) : 0;
	if (is_later ? later_s <= 0 : later_s >= 0)
		return false;
	const char *range = due->latest_s == INT64_MAX ? " or later" : " or up to an hour later";
	d->former[0] = semester_printf(t, "%s", course_time_at(due->earliest_s, t->course->zone).text);
	d->former[1] = t->lab[s->counted->lab].assignment->due.text;
	d->problem = semester_printf(t, "the due date is %s%s in %s, but %s in your course", d->former[0],
		due->latest_s == due->earliest_s ? "" : range, due->source, d->former[1]);
	d->detail = is_later ? NULL : semester_printf(t, "due %s", d->former[0]); /* sections can have their own */
	d->facts[0] = due->text;
	d->scope = t->lab[s->counted->lab].name;
	return true;
}

/* If Canvas's download marks some work as late, the assignment has a due date there, which the other work has met.
 * With a token, dlab knows that date. */
static bool later_due_date(const struct score_case *c, struct doubt *d)
{
	const struct attempt *a = c->in->counted;
	const struct platform_due met = { TIME_CANVAS, "", a->submitted.value, INT64_MAX };
	bool is_on_time = c->has_late_marks && json_get(a->identity, "canvas") && !is_late_in_canvas(c) &&
		a->submitted.kind == TIME_EXACT && !json_get(c->in->roster_row, ROSTER_CANVAS_DUE) &&
		strcmp(a->submitted.source, TIME_INSTRUCTOR) == 0;
	return due_dates_differ(c->term, c->in, is_on_time ? &met : &c->in->platform_due, true, d);
}

static bool earlier_due_date(const struct score_case *c, struct doubt *d)
{
	return due_dates_differ(c->term, c->in, &c->in->platform_due, false, d);
}

/* The members of a Moodle group have the same time. */
static bool lost_teammate(const struct score_case *c, struct doubt *d)
{
	struct semester *t = c->term;
	const json_t *own = c->in->roster_row;
	d->problem = "a student with an extension submitted together with a group, but is not in it";
	if (!json_get(own, "group") || !lateness_has_cost(t, c->in))
		return false;
	students_foreach(t, s) {
		const struct student_lab *other = &s->lab[c->lab];
		if (other->extension.at_s && !other->attempts_n &&
		    records_agree(other->roster_row, own, "submitted"))
			d->detail = semester_student_label(t, s);
	}
	return d->detail;
}

static bool unknown_slip_days(const struct score_case *c, struct doubt *d)
{
	const struct course *course = c->term->course;
	for (size_t i = 0; record_int(c->in->late, "slip_days") && i < course->n && !d->facts[0]; i++) {
		const struct assignment *a = &course->assignments[i];
		if (a->due.at_s && a->due.at_s < lab_of(c)->assignment->due.at_s &&
		    semester_lab_named(c->term, a->name) == c->term->labs_n)
			d->facts[0] = a->name;
	}
	if (d->facts[0])
		d->problem = format(c, "this folder has no results for %s, which may have used up the slip days", d->facts[0]);
	return d->facts[0];
}

/* --- whose work it is, and which --- */

static bool ambiguous_group(const struct score_case *c, struct doubt *d)
{
	d->problem = "a submission's name fits several groups in the roster";
	return json_is_string(json_get(json_array_get(c->in->counted->people, 0), "unmatched"));
}

static bool group_has_attempt(const struct score_case *c, const char *group)
{
	students_foreach(c->term, s) {
		const struct student_lab *other = &s->lab[c->lab];
		if (other->attempts_n && strcasecmp(person_get(other->roster_row, "group"), group) == 0)
			return true;
	}
	return false;
}

/* A total counts missing work as 0, but this student may be in a group whose work has another member's name. */
static bool unknown_group(const struct score_case *c, struct doubt *d)
{
	const char *group = person_get(c->in->roster_row, "group");
	d->problem = "Canvas's download names one member of each group, so these totals may lack a group's score";
	return c->has_unnamed_members && c->row->assigned_n && !c->in->scored && !c->in->attempts_n && !c->in->excuse &&
		!json_get(c->in->roster_row, ROSTER_CANVAS_FILES) && (!*group || group_has_attempt(c, group));
}

/* Numbers are valid in one assignment, and two groups can have the same name. */
static bool other_submitter(const struct score_case *c, struct doubt *d)
{
	const struct attempt *a = c->in->counted;
	const json_t *submitter = identity_person(a->identity, 0), *first = json_array_get(a->people, 0);
	d->problem = "Moodle's worksheet and its download disagree about who submitted";
	if (!json_get(submitter, "moodle_id"))
		return false;
	for (size_t i = 1; i < a->members_n; i++) {
		const json_t *member = json_array_get(a->people, i);
		if (submitted_s(c, member) != submitted_s(c, first) ||
		    !records_agree(member, first, "group"))
			return true;
	}
	return moodle_names_other_person(person_get(submitter, "name"), first);
}

static bool newer_work(const struct score_case *c, struct doubt *d)
{
	int64_t latest_s = submitted_s(c, c->in->roster_row);
	d->problem = "Moodle's worksheet shows later work than was graded";
	d->facts[0] = d->detail = person_get(c->in->roster_row, "submitted");
	for (size_t i = 0; latest_s && i < c->in->attempts_n; i++) {
		int64_t known_s = submitted_s(c, c->in->attempt[i]->time);
		if (!known_s || known_s >= latest_s)
			return false;
	}
	return latest_s && !adjustment_of(c->in, "score") && !adjustment_of(c->in, "attempt") &&
		semester_later_work_could_count(c->term, c->in, json_get(c->in->roster_row, UNREADABLE_DUE) ? 0 : latest_s);
}

static bool earlier_attempt(const struct score_case *c, struct doubt *d)
{
	const json_t *unseen = unseen_attempt_that_could_count(c->term, c->in);
	d->problem = "the platform lists attempts that could count, but that were in no download";
	if (!unseen || adjustment_of(c->in, "attempt"))
		return false;
	d->facts[0] = json_text(unseen, "submitted");
	d->detail = format(c, "submitted %s",
		course_time_at(timestamp_seconds(unseen, "submitted"), c->term->course->zone).text);
	const json_t *upload;
	for (size_t i = 0; (upload = json_array_get(json_get(unseen, "uploads"), i)); i++)
		d->detail = format(c, "%s, %s%s_%s_FILE", d->detail, i ? "" : "as ", c->in->counted->who,
			json_string_value(upload));
	return true;
}

static bool lost_choice(const struct score_case *c, struct doubt *d)
{
	d->problem = "the attempt that you chose is no longer in the gradebook";
	return semester_lost_choice(c->in);
}

static bool outdated_rival(const struct score_case *c, struct doubt *d)
{
	const struct assignment *a = lab_of(c)->assignment;
	d->problem = "the best attempt counts, but another one has no valid results: its tests have changed, or one of "
		"them had no reliable verdict";
	for (size_t i = 0; a && a->best_attempt && i < c->in->attempts_n && !d->detail; i++) {
		const struct attempt *rival = c->in->attempt[i];
		if (rival->stale && semester_could_beat(c->in, lateness_of(c->term, c->in, rival)))
			d->detail = format(c, "from %s", json_text(rival->entry, "source"));
	}
	return d->detail && !adjustment_of(c->in, "attempt");
}

/* --- points --- */

static bool students_copy(const struct score_case *c, struct doubt *d)
{
	d->problem = "the students' copy of the course leaves out hidden tests, extensions and manual points";
	return c->term->course && c->term->course->audience == COURSE_FOR_STUDENTS;
}

/* A confirmation that was given before the marking of an item began ends with its first mark. */
static bool missing_mark(const struct score_case *c, struct doubt *d)
{
	const struct assignment *a = lab_of(c)->assignment;
	bool has_work = c->in->counted;
	d->problem = "some manually graded points have not been entered";
	for (size_t k = 0; a && k < a->manual_n; k++) {
		const char *item = a->manual[k].name;
		bool has_begun = false;
		if (adjustment_of(c->in, item)) {
			has_work = true;
			continue;
		}
		d->facts[0] = d->detail = d->detail ? format(c, "%s, %s", d->detail, item) : item;
		for (size_t i = 0; !has_begun && i < c->term->students_n; i++)
			has_begun = adjustment_of(&c->term->student[i].lab[c->lab], item);
		if (!has_begun)
			d->facts[1] = format(c, "%s %s", d->facts[1] ? d->facts[1] : "", item);
	}
	return d->detail && has_work && !c->in->excuse && !adjustment_of(c->in, "score") &&
		c->term->course->audience == COURSE_ORIGINAL;
}

/* Says how to make the exported labs worth `total` points together. */
static const char *advise_on_points(const struct score_case *c, double total)
{
	const struct class_results *r = c->results;
	const char *labs = "";
	for (size_t i = 0, left = r->assigned_n; i < r->labs_n && left; i++) {
		if (!r->assigned[i])
			continue;
		double share = grade_round(total / (double)left--);
		total -= share;
		labs = format(c, "%s\"%s\": %.9g%s", labs, r->lab[i], share, left ? ", " : "");
	}
	return c->term->course ? "`points:` in course.txt" :
		format(c, "{\"labs\": {%s}} in ./grade.json (or your --rubric file)", labs);
}

/* Canvas itself is more recent than its exported gradebook. */
static const char *canvas_field(const struct score_case *c, const char *prefix)
{
	return c->canvas ? "" : person_get(c->in->roster_row, format(c, "%s%s", prefix, c->column));
}

static bool other_maximum(const struct score_case *c, struct doubt *d)
{
	bool in_moodle = json_get(c->in->roster_row, "moodle_id") && !c->spans_worksheets;
	const char *text = in_moodle ? person_get(c->in->roster_row, "maximum") : canvas_field(c, ROSTER_MAXIMUM);
	double theirs = grade_round(csv_decimal(text));
	double ours = grade_round(in_moodle || c->title ? assignment_total(c->results, c->results->possible) :
		lab_of(c)->possible);
	if (!*text || theirs == ours || ours == 0)
		return false;
	if (isnan(theirs)) {
		d->facts[0] = text;
		d->problem = format(c, "cannot read the maximum grade \"%s\" in Moodle's worksheet", text);
		return in_moodle;
	}
	*d = (struct doubt){ .facts = { format(c, "%g", theirs), format(c, "%g", ours) },
		.former = { advise_on_points(c, theirs) } };
	d->problem = format(c, "the %s assignment has a maximum grade of %g, but the scores are out of %g. Set the "
		"points with %s", in_moodle ? "Moodle" : "Canvas", theirs, ours, d->former[0]);
	return true;
}

/* --- what an import would overwrite --- */

static double own_points(const struct score_case *c, bool is_total)
{
	return grade_round(is_total ? assignment_total(c->results, c->row->points) : c->in->points);
}

/* A cell is dlab's own only if dlab has exported that score since it last saw something else there. So a score that
 * was only provisional, or that the platform has shown to be replaced, counts as entered by hand. */
static bool is_entered(const struct score_case *c, const char *field, bool is_total, struct doubt *d)
{
	const json_t *row = c->in->roster_row, *former = is_total ? c->former_totals : c->former_scores;
	const char *cell = person_get(row, field);
	double theirs = grade_round(csv_decimal(cell)), ours = own_points(c, is_total);
	if (!*cell || theirs == ours)
		return false;
	d->detail = format(c, "%s there, %.9g here", cell, ours);
	d->facts[0] = cell;
	d->facts[1] = person_get(row, "modified");
	d->facts[2] = person_get(row, format(c, ROSTER_SINCE "%s", field));
	if (former_scores_last_had(c->term, former, c->student, theirs) <= atoll(d->facts[2]))
		return true;
	int64_t exported_ns = former_scores_last_had(c->term, former, c->student, ours);
	if (exported_ns && exported_ns < atoll(person_get(row, format(c, ROSTER_SAVED "%s", field))))
		warning_add(c->term->warnings, "%s: the platform has an earlier score of %s (%s), which an import replaces. If "
			"someone typed it in again, enter it as the item `score`", lab_of(c)->name, c->row->who, d->detail);
	return false;
}

static bool entered_in_moodle(const struct score_case *c, struct doubt *d)
{
	d->problem = "someone has entered or changed scores in Moodle";
	return !(c->spans_worksheets && c->title) && is_entered(c, "grade", !c->spans_worksheets, d);
}

static const char *canvas_cell(const struct score_case *c)
{
	const char *cell = canvas_field(c, "");
	return strcasecmp(cell, "N/A") == 0 && !c->in->excuse ? "" : cell; /* then the whole column is hidden */
}

static bool excused_in_canvas(const struct score_case *c, struct doubt *d)
{
	d->problem = "some students are excused in Canvas, and a score would remove that";
	return strcasecmp(canvas_cell(c), "EX") == 0;
}

static bool unassigned_in_canvas(const struct score_case *c, struct doubt *d)
{
	d->problem = "Canvas does not assign this work to some students";
	return strcasecmp(canvas_cell(c), "N/A") == 0;
}

/* Canvas's gradebook was exported before dlab first saw the student's work, so it has no score from dlab. */
static bool export_predates_work(const struct score_case *c)
{
	const json_t *first = c->in->attempts_n ? attempt_first_entry(c->in->attempt[0]) : NULL;
	return json_get(c->runs_after_roster, json_text(first, "run"));
}

/* Canvas's policy for missing work gives 0 at the due date, and that stays until the work is graded. */
static bool was_missing_in_canvas(const struct score_case *c)
{
	return csv_decimal(canvas_cell(c)) == 0 && (is_late_in_canvas(c) || c->in->extension.at_s) &&
		export_predates_work(c);
}

/* The export shows a score after Canvas's late deduction, which looks the same as one that was lowered by hand. While
 * dlab's score has not changed, Canvas's is right in both cases. */
static bool lowered_in_canvas(const struct score_case *c, struct doubt *d)
{
	const json_t *former = c->title ? c->former_totals : c->former_scores;
	double theirs = csv_decimal(canvas_cell(c)), ours = own_points(c, c->title);
	if (late_has_cost(c->in->late) || lateness_is_forgiven(c->term, c->in, 0, 0)) /* Canvas must not deduct */
		return false;
	d->problem = "Canvas has lowered the scores of some late work, probably by its late policy, and keeps them";
	return is_late_in_canvas(c) && theirs > 0 && theirs < ours && !export_predates_work(c) &&
		json_object_size(json_array_get(former, (size_t)(c->student - c->term->student))) == 1 &&
		former_scores_last_had(c->term, former, c->student, ours) && is_entered(c, c->column, c->title, d);
}

static bool entered_in_canvas(const struct score_case *c, struct doubt *d)
{
	if (!*canvas_cell(c) || excused_in_canvas(c, d) || unassigned_in_canvas(c, d) || lowered_in_canvas(c, d) ||
	    !is_entered(c, c->column, c->title, d))
		return false;
	if (was_missing_in_canvas(c)) {
		warning_add(c->term->warnings, "Canvas has a 0 for %s, probably for missing work, which the new score "
			"replaces. To keep the 0, use --adjust", c->row->who);
		return false;
	}
	d->problem = "someone has entered or changed scores in Canvas";
	if (is_late_in_canvas(c))
		d->detail = format(c, "%s; the work is late, so Canvas may have deducted points", d->detail);
	return true;
}

static bool unmatched_in_canvas(const struct score_case *c, struct doubt *d)
{
	struct score_case other = *c;
	d->problem = "some work matches nobody in Canvas's gradebook, which has scores or excuses for others without work";
	if (!json_get(json_array_get(c->in->counted->people, 0), "unmatched") || c->in->roster_row)
		return false;
	for (size_t i = 0; i < c->term->students_n; i++) {
		other.in = &c->term->student[i].lab[c->lab];
		if (!other.in->attempts_n && *canvas_cell(&other) &&
		    !people_have_other_ids(c->student->person, c->term->student[i].person))
			return true;
	}
	return false;
}

#define KEEP "To keep these scores"
#define DOWNLOAD_AGAIN "Download the submissions and the worksheet again", "DOWNLOAD --roster WORKSHEET"
#define KEEP_THEIRS "To keep them, enter each as the item `score`", "--adjust FILE", "To overwrite them"

const struct score_rule score_rules[] = {
	{ excused_in_canvas, RULE_RECIPIENT, { .is_expected = true } },
	{ unassigned_in_canvas, RULE_RECIPIENT, { .is_expected = true } },
	{ lowered_in_canvas, RULE_RECIPIENT, { .is_expected = true, .keeps_score = true } },
	{ students_copy, RULE_WORK, { "Grade the download again, with your own folder as --course.", .confirm = KEEP,
	  .code = "students-copy" } },
	{ ambiguous_group, RULE_WORK, { .repair = "Rename one of the groups, undo this run, and download again." } },
	{ unknown_group, RULE_SCORE, { "Give the roster a Group column, spelled as in the download's file names",
	  "DOWNLOAD --roster FILE", "If they submitted nothing", .code = "unknown-group" } },
	{ other_submitter, RULE_WORK, { DOWNLOAD_AGAIN, KEEP, .code = "other-submitter" } },
	{ newer_work, RULE_SCORE, { DOWNLOAD_AGAIN, KEEP, .code = "later-attempt" } },
	{ earlier_attempt, RULE_WORK, { "In Gradescope, activate that attempt and export again. From Canvas, save its "
	  "files in a folder under these names, and add --times URL", "DOWNLOAD", KEEP, .code = "earlier-attempt" } },
	{ lost_choice, RULE_WORK, { "Choose again, or withdraw the choice", "--adjust FILE", KEEP,
	  .code = "lost-choice" } },
	{ outdated_rival, RULE_WORK, { "Pass that download again", "DOWNLOAD", KEEP, .code = "outdated-attempt" } },
	{ unknown_time, RULE_LATENESS, { "Pass Moodle's worksheet with --roster, or list the late work",
	  "--times FILE", "If all of it was on time", .code = "unknown-time" } },
	{ changed_after_deadline, RULE_LATENESS, { "Give their times or days late", "--times FILE", "To deduct nothing",
	  .code = "changed-after-deadline" } },
	{ late_with_course, RULE_LATENESS, { "Pass the download again with --times URL, or give their times or days late",
	  "--times FILE", "To deduct nothing here", .code = "late-in-canvas" } },
	{ late_without_course, RULE_LATENESS, { "Add their days to late.days in the rubric.",
	  .confirm = "To deduct nothing here", .code = "late-in-canvas" } },
	{ borrowed_time, RULE_LATENESS, { "Pass the download again with a current --times or Moodle worksheet.",
	  .confirm = KEEP, .code = "old-time" } },
	{ rounded_time, RULE_LATENESS, { "Read it again", "DOWNLOAD --times URL", KEEP, .code = "rounded-time" } },
	{ stray_time, RULE_LATENESS, { "Correct the name in the rubric, or pass all times again with --forget times.",
	  .confirm = "If it is none of these", .code = "unmatched-time" } },
	{ stray_extension, RULE_LATENESS, { "In course.txt, write the student's ID as term.csv has it, or pass a --roster "
	  "with both.", .confirm = "If it is none of these", .code = "unmatched-extension" } },
	{ unreadable_due_date, RULE_LATENESS, { "Download it again, with your profile in English", "--roster WORKSHEET",
	  "To keep the deductions", .code = "unreadable-due-date" } },
	{ later_due_date, RULE_LATENESS, { DUE_DATE_ADVICE, .code = "later-due-date" } },
	{ earlier_due_date, RULE_LATENESS, { DUE_DATE_ADVICE, .code = "earlier-due-date" } },
	{ lost_teammate, RULE_LATENESS, { DOWNLOAD_AGAIN, KEEP, .code = "lost-teammate" } },
	{ unknown_slip_days, RULE_WORK, { "Grade that assignment here, or add its folder", "--merge FOLDER", KEEP,
	  .code = "unknown-slip-days" } },
	{ missing_mark, RULE_SCORE, { "Enter them", "--adjust FILE", "To count them as 0", .code = "missing-points" } },
	{ other_maximum, RULE_SCORE, { "After a change on the platform, pass its new worksheet or export", "--roster FILE",
	  "To export the scores unscaled", .code = "other-maximum" } },
	{ unmatched_in_canvas, RULE_WORK, { "Export that gradebook again", "--roster FILE", KEEP,
	  .code = "unmatched-work" } },
	{ entered_in_canvas, RULE_RECIPIENT, { KEEP_THEIRS, .code = "entered-in-canvas" } },
	{ entered_in_moodle, RULE_RECIPIENT, { KEEP_THEIRS, .code = "entered-in-moodle" } },
	{ 0 },
};

/* --- where the rules apply --- */

static bool lateness_matters(const struct score_case *c)
{
	const struct assignment *a = lab_of(c)->assignment;
	bool deducts = a ? a->due.at_s && late_policy_deducts(&a->late) : json_get(lab_of(c)->rubric, "late") != NULL;
	bool has_points = c->term->untested || c->in->attempts_n > 1 || student_earned(c->in, c->in->counted) > 0;
	return deducts && has_points && !adjustment_of(c->in, "waiver");
}

bool score_case_passes_on_slip_days(const struct score_case *c, size_t lab)
{
	struct semester *t = c->term;
	return t->course && t->course->slip_days && t->lab[lab].assignment->due.at_s >= lab_of(c)->assignment->due.at_s &&
		lateness_has_cost(t, &c->student->lab[lab]);
}

static bool reaches_export(const struct score_case *c)
{
	labs_foreach(c->term, lab)
		if (c->term->lab[lab].named && (lab == c->lab || score_case_passes_on_slip_days(c, lab)))
			return true;
	return false;
}

bool score_rule_finds(const struct score_rule *rule, const struct score_case *c, struct doubt *d)
{
	bool tested = c->in->counted && !adjustment_of(c->in, "score");
	if (rule->kind == RULE_LATENESS)
		return tested && lateness_matters(c) && rule->finds(c, d) && reaches_export(c);
	if (c->term->untested && rule->kind == RULE_RECIPIENT)
		return false;
	return lab_of(c)->named && (tested || rule->kind != RULE_WORK) && rule->finds(c, d);
}

static json_t *find_runs_after_roster(const struct score_case *c, struct err *e)
{
	json_t *rows = semester_select(c->term, "SELECT id FROM runs WHERE recorded >= "
		"(SELECT runs.recorded FROM facts JOIN runs ON id = run WHERE kind = 'roster' AND key = ?1)",
		SQL_TEXTS(lab_of(c)->name), e);
	json_t *ids = semester_object(c->term);
	for (size_t i = 0; i < json_array_size(rows); i++)
		keys_add(ids, json_text(json_array_get(rows, i), "id"));
	return rows ? ids : NULL;
}

static int find_stray_names(struct score_case *c, struct err *e)
{
	struct semester *t = c->term;
	const struct semester_lab *lab = lab_of(c);
	const json_t *waiting = semester_facts(t, "times", e);
	json_t *extended = semester_object(t), *timed = semester_object(t);
	for (size_t i = 0; lab->assignment && i < lab->assignment->extensions_n; i++)
		keys_add(extended, lab->assignment->extensions[i].who);
	json_object_update(timed, json_get(waiting, lab->name));
	json_object_update(timed, lab->late_days);
	c->stray_extensions = semester_find_students_again(t, c->lab, extended, e);
	c->stray_times = semester_find_students_again(t, c->lab, timed, e);
	return waiting && c->stray_extensions && c->stray_times ? 0 : -1;
}

/* NULL unless the instructor has given the attempt's time, or an earlier release has taken its download as on time. */
static const char *first_timed_run(const struct attempt *a, bool is_first)
{
	const json_t *entry, *author = identity_person(a->identity, 0);
	is_first &= !json_get(author, "moodle_id") && !json_get(author, "email");
	list_foreach(a->entries, entry) {
		const json_t *facts = json_get(entry, "facts");
		if (record_has(json_get(facts, "given"), "source", TIME_INSTRUCTOR) ||
		    (is_first && !json_get(facts, "checked")))
			return json_text(entry, "run");
	}
	return NULL;
}

int score_case_prepare(struct score_case *c, struct err *e)
{
	struct semester *t = c->term;
	c->timed_runs = semester_object(t);
	for (size_t i = 0, seen = 0; i < t->attempts_n; i++)
		if (t->attempt[i].lab == c->lab) {
			json_object_set_new(c->timed_runs, first_timed_run(&t->attempt[i], !seen++), json_true());
			c->has_late_marks |= json_get(t->attempt[i].identity, "late") != NULL;
		}
	const json_t *local = semester_facts(t, FACT_LOCAL, e);
	if (!local)
		return -1;
	c->has_unnamed_members = json_get(local, format(c, FACT_UNNAMED_MEMBERS "%s", lab_of(c)->name));
	c->column = format(c, ROSTER_SCORE "%s",
		c->title ? c->title : labs_title(t, local, LAB_BIT(c->lab), lab_of(c)->name));
	if (lab_of(c)->named && lab_of(c)->roster) {
		c->spans_worksheets = score_tables_span_worksheets(t);
		c->former_scores = former_scores_find(t, local, LAB_BIT(c->lab), e);
		c->former_totals = former_scores_find(t, local, semester_named_labs(t), e);
		c->runs_after_roster = find_runs_after_roster(c, e);
		if (!c->former_scores || !c->former_totals || !c->runs_after_roster)
			return -1;
	}
	return find_stray_names(c, e);
}
