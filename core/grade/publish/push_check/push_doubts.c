#include "push_doubts.h"

#include <math.h>

#include "adjustments.h"
#include "canvas_feedback.h"
#include "canvas_reply.h"
#include "canvas_times.h"
#include "lateness.h"
#include "semester_scores.h"

#define INDIVIDUALLY "\"Assign grades to each student individually\" in Canvas"
#define format(plan, ...) arena_printf(&(plan)->results->term->arena, __VA_ARGS__)

static const json_t *setting(const struct push_plan *p, const char *key)
{
	return json_get(p->assignment.settings, key);
}

/* --- the assignment --- */

static bool other_assignment(struct push_plan *p, const struct push_target *t, struct push_doubt *d)
{
	(void)t;
	const char *name = json_get_string(p->assignment.settings, "name", NULL);
	d->problem = format(p, "this is probably the address of another assignment%s: %s",
		name ? format(p, " (\"%.100s\")", name) : "", p->other_lab ?
		format(p, "the scores of %s were pushed to it", p->other_lab) : "Canvas has none of the graded files");
	d->facts = "address";
	return p->other_lab || p->has_other_files;
}

static bool other_points(struct push_plan *p, const struct push_target *t, struct push_doubt *d)
{
	(void)t;
	const char *type = json_get_string(p->assignment.settings, "grading_type", "");
	double ours = grade_round(assignment_total(p->results, p->results->possible));
	double theirs = grade_round(json_number_value(setting(p, "points_possible")));
	if (strcmp(type, "pass_fail") == 0 || strcmp(type, "not_graded") == 0)
		d->problem = "the assignment in Canvas is not graded in points";
	else if (json_is_number(setting(p, "points_possible")) && theirs != ours)
		d->problem = format(p, "the assignment has %.9g points in Canvas, but the scores are out of %.9g",
			theirs, ours);
	return d->problem;
}

static bool takes_no_scores(struct push_plan *p, const struct push_target *t, struct push_doubt *d)
{
	(void)t;
	if (json_is_false(setting(p, "published")))
		d->problem = "Canvas takes no scores until the assignment is published";
	return d->problem;
}

/* --- one student --- */

static bool excused(struct push_plan *p, const struct push_target *t, struct push_doubt *d)
{
	(void)p;
	d->problem = "some students are excused in Canvas, and a score would remove that";
	return t->excused;
}

/* Canvas's due dates say nothing about the assignments in a total, except one whose files it has. */
static const struct student_lab *dated_work(struct push_plan *p, const struct push_target *t, size_t lab)
{
	const struct semester *term = p->results->term;
	const struct student_lab *s = &t->row->student->lab[lab];
	if (!term->course || !term->lab[lab].named || !t->submission || !s->counted || !s->late ||
	    adjustment_of(s, "score"))
		return NULL;
	return p->results->assigned_n == 1 || canvas_authors(&p->assignment, s->counted->identity) ? s : NULL;
}

static bool other_lateness(struct push_plan *p, const struct push_target *t, struct push_doubt *d)
{
	struct semester *term = p->results->term;
	d->problem = "Canvas has extensions or late statuses that these scores do not follow";
	for (size_t lab = 0; lab < term->labs_n; lab++) {
		const struct student_lab *s = dated_work(p, t, lab);
		if (!s)
			continue;
		json_t *times = semester_own(term, canvas_times_of(&p->assignment, s->counted->identity, t->submission));
		const json_t *late = lateness_by_canvas(term, s, times);
		if (late_share(late) != late_share(s->late) ||
		    json_get_int(late, "slip_days", 0) != json_get_int(s->late, "slip_days", 0)) {
			d->detail = *json_get_string(late, "summary", "") ? json_get_string(late, "summary", "") : "on time";
			d->facts = format(p, "%lld %s", (long long)t->user, d->detail);
			return true;
		}
	}
	return false;
}

static bool later_class_date(struct push_plan *p, const struct push_target *t, struct push_doubt *d)
{
	const struct semester *term = p->results->term;
	for (size_t lab = 0; lab < term->labs_n; lab++) {
		if (!dated_work(p, t, lab) || !push_target_paid_for_lateness(p, t) ||
		    canvas_class_due_s(&p->assignment) <= term->lab[lab].assignment->due.last_s)
			continue;
		d->problem = format(p, "the class's due date is %s in Canvas, but lateness was counted from %s",
			course_time_at(canvas_class_due_s(&p->assignment), term->course->zone).text,
			term->lab[lab].assignment->due.text);
		return true;
	}
	return false;
}

static bool deducted_twice(struct push_plan *p, const struct push_target *t, struct push_doubt *d)
{
	d->problem = "Canvas has a late policy too, so late work would lose points twice";
	return p->deducts_too && json_is_true(json_get(t->submission, "late")) && push_target_paid_for_lateness(p, t);
}

/* The latest page tells what was last pushed, from whichever gradebook. A score that this gradebook has had since then
 * came by an import, or lost its page to an error. The score that Canvas's policy gives missing work has no grader. */
static bool is_changed(struct push_plan *p, const struct push_target *t)
{
	double now = canvas_submission_score(t->submission), pushed = canvas_feedback_score(&p->assignment, t->submission);
	if (canvas_submission_confirms(t->submission, t->points) || canvas_submission_confirms(t->submission, pushed))
		return false;
	if (isnan(pushed))
		return !isnan(now) && !json_is_null(json_get(t->submission, "grader_id")) && !push_target_last_had(p, t, now);
	int64_t pushed_at = push_target_last_had(p, t, pushed);
	return !pushed_at || push_target_last_had(p, t, now) < pushed_at;
}

static bool changed_score(struct push_plan *p, const struct push_target *t, struct push_doubt *d)
{
	double now = canvas_submission_score(t->submission);
	d->problem = "someone has entered or changed scores in Canvas";
	d->detail = format(p, "%s in Canvas, %.9g here", isnan(now) ? "deleted" : format(p, "%.9g", grade_round(now)),
		t->points);
	d->facts = format(p, "%lld %s %s", (long long)t->user, json_get_string(t->submission, "graded_at", ""), d->detail);
	return is_changed(p, t);
}

/* --- several students --- */

static bool others_slip_days(struct push_plan *p, const struct push_target *t, struct push_doubt *d)
{
	const struct course *course = p->results->term->course;
	d->problem = "the download names one member of each group, and only that member's slip days were counted";
	return !t->person && course && course->slip_days && push_target_paid_for_lateness(p, t);
}

static bool overwrites_other(struct push_plan *p, const struct push_target *t, struct push_doubt *d)
{
	bool together = t->group && canvas_grades_groups_together(&p->assignment);
	d->problem = "Canvas gives one score to a whole group, but the members' scores differ, or one is not sent";
	d->detail = format(p, "%.9g points", t->points);
	for (const struct push_target *other = p->target; together && other < p->target + p->n; other++)
		if (other->group == t->group && !other->excused &&
		    (!push_target_is_ready(p, other) || other->points != t->points))
			return true;
	return false;
}

static bool same_student(struct push_plan *p, const struct push_target *t, struct push_doubt *d)
{
	d->problem = "different scores belong to the same student in Canvas";
	for (const struct push_target *other = p->target; t->user && other < p->target + p->n; other++)
		if (other->user == t->user && other->points != t->points && student_is_exported(p->results, other->row))
			return true;
	return false;
}

const struct push_rule push_rules[] = {
	{ excused, .is_expected = true },
	{ takes_no_scores, .advice = "Push again after that." },
	{ other_assignment, .confirm = "If it is the right one" },
	{ other_points, "Set the same points in Canvas and in your course or rubric.",
	  .confirm = "To send the scores unscaled" },
	{ other_lateness, "Add `extension:` to the course, or pass Canvas's download again", "DOWNLOAD --times URL",
	  .confirm = "To ignore them" },
	{ later_class_date, "If you have moved it, change `due:` in course.txt.", .confirm = "To keep the deductions" },
	{ deducted_twice, "Turn it off in the settings of Canvas's gradebook.", .confirm = "To apply both" },
	{ changed_score, "To keep Canvas's, enter each as the item `score`", "--adjust FILE",
	  .confirm = "To overwrite them" },
	{ others_slip_days, "To count everyone's, choose " INDIVIDUALLY ", and download again.",
	  .confirm = "To give them that member's score" },
	{ same_student, "To make them one student", "--join ONE,OTHER", .is_expected = false },
	{ overwrites_other, .advice = "Make them equal with --adjust, or choose " INDIVIDUALLY "." },
	{ 0 },
};
