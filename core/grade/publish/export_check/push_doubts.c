#include "export_rules.h"

#include <math.h>

#include "grade/intake/records.h"
#include "grade/intake/timestamp.h"
#include "grade/score/adjustments.h"
#include "grade/score/lateness.h"
#include "grade/score/semester_attempts.h"
#include "grade/score/semester_names.h"
#include "grade/score/semester_scores.h"

#define READ_AGAIN "Check the address and the token's permissions, and run the same command again."
#define INDIVIDUALLY "\"Assign grades to each student individually\" in Canvas"
#define format(plan, ...) arena_printf(&(plan)->term->arena, __VA_ARGS__)

static const json_t *setting(const struct push_plan *p, const char *key)
{
	return json_get(p->assignment.settings, key);
}

static const char *number(struct push_plan *p, double value)
{
	return format(p, "%.9g", value);
}

static const char *integer(struct push_plan *p, int64_t value)
{
	return format(p, "%lld", (long long)value);
}

/* --- the assignment --- */

static bool unread(struct push_plan *p, const struct push_target *, struct doubt *d)
{
	const char *why = *p->error.text ? p->error.text : p->assignment.unread;
	d->problem = why ? format(p, "the scores could not be checked: %s", why) : NULL;
	d->facts[0] = format(p, "%d %d %d %d", *p->error.text != 0, json_object_size(p->assignment.settings) > 0,
		p->assignment.is_listed, p->assignment.groups != NULL);
	d->former[0] = why;
	return why;
}

static bool other_assignment(struct push_plan *p, const struct push_target *, struct doubt *d)
{
	const char *name = json_get_string(p->assignment.settings, "name", NULL);
	d->problem = format(p, "this is probably the address of another assignment%s: %s",
		name ? format(p, " (\"%.100s\")", name) : "", p->other_lab ?
		format(p, "the scores of %s were pushed to it", p->other_lab) : "Canvas has none of the graded files");
	return p->other_lab || p->has_other_files;
}

static bool not_in_points(struct push_plan *p, const struct push_target *, struct doubt *d)
{
	const char *type = json_text(p->assignment.settings, "grading_type");
	d->problem = "the assignment in Canvas is not graded in points";
	return strcmp(type, "pass_fail") == 0 || strcmp(type, "not_graded") == 0;
}

static bool other_points(struct push_plan *p, const struct push_target *t, struct doubt *d)
{
	double ours = grade_round(assignment_total(p->results, p->results->possible));
	double theirs = grade_round(json_number_value(setting(p, "points_possible")));
	if (not_in_points(p, t, d) || !json_is_number(setting(p, "points_possible")) || theirs == ours)
		return false;
	*d = (struct doubt){ .facts = { number(p, theirs), number(p, ours) } };
	d->problem = format(p, "the assignment has %.9g points in Canvas, but the scores are out of %.9g", theirs, ours);
	return true;
}

static bool takes_no_scores(struct push_plan *p, const struct push_target *, struct doubt *d)
{
	if (json_is_false(setting(p, "published")))
		d->problem = "Canvas takes no scores until the assignment is published";
	return d->problem;
}

/* --- one student --- */

static bool excused(struct push_plan *, const struct push_target *t, struct doubt *d)
{
	d->problem = "some students are excused in Canvas, and a score would remove that";
	return t->excused;
}

static bool left_course(struct push_plan *, const struct push_target *t, struct doubt *d)
{
	d->problem = "Canvas no longer lists some students, who have probably left the course";
	return t->has_left;
}

/* Canvas's due dates say nothing about the assignments in a total, except one whose files it has. */
static const struct student_lab *dated_work(struct push_plan *p, const struct push_target *t, size_t lab)
{
	const struct semester *term = p->term;
	const struct student_lab *s = &t->row->student->lab[lab];
	if (!term->course || !term->lab[lab].named || !t->submission || !s->counted || !s->late ||
	    adjustment_of(s, "score"))
		return NULL;
	return p->results->assigned_n == 1 || canvas_authors(&p->assignment, s->counted->identity) ? s : NULL;
}

static bool other_lateness(struct push_plan *p, const struct push_target *t, struct doubt *d)
{
	struct semester *term = p->term;
	d->problem = "Canvas has extensions or late statuses that these scores do not follow";
	labs_foreach(term, lab) {
		const struct student_lab *s = dated_work(p, t, lab);
		for (size_t i = 0; s && i < s->attempts_n; i++) {
			const struct attempt *a = s->attempt[i];
			json_t *times = semester_own(term, canvas_times_of(&p->assignment, a->identity, t->submission));
			const json_t *late = lateness_by_canvas(term, s, *a, times);
			if (!lateness_would_change(term, s, a, late))
				continue;
			d->detail = d->former[0] = *json_text(late, "summary") ? json_text(late, "summary") : "on time";
			d->facts[0] = integer(p, t->user);
			d->facts[1] = number(p, late_share(late));
			d->facts[2] = integer(p, record_int(late, "slip_days"));
			d->ends_with_new_basis = true;
			return true;
		}
	}
	return false;
}

/* A confirmation covers the class, unless the date is the student's own. */
static bool other_due_date(struct push_plan *p, const struct push_target *t, bool is_later, struct doubt *d)
{
	struct semester *term = p->term;
	int64_t due_s = canvas_own_due_s(t->submission), class_s = canvas_class_due_s(&p->assignment);
	const struct platform_due due = { TIME_CANVAS, "", due_s, due_s };
	d->ends_with_new_basis = true;
	for (size_t lab = 0; lab < term->labs_n && (!is_later || due_s == class_s); lab++) {
		const struct student_lab *s = dated_work(p, t, lab);
		if (!s || !due_dates_differ(term, s, &due, is_later, d))
			continue;
		d->facts[0] = integer(p, due_s == class_s ? due_s : t->user);
		d->facts[1] = integer(p, due_s == class_s ? term->lab[lab].assignment->due.at_s : due_s);
		return true;
	}
	return false;
}

static bool later_due_date(struct push_plan *p, const struct push_target *t, struct doubt *d)
{
	return other_due_date(p, t, true, d);
}

static bool earlier_due_date(struct push_plan *p, const struct push_target *t, struct doubt *d)
{
	return other_due_date(p, t, false, d);
}

static bool is_late(const struct push_target *t)
{
	return record_is(t->submission, "late");
}

static bool paid_for_lateness(const struct push_plan *p, const struct push_target *t)
{
	labs_foreach(p->term, lab)
		if (p->term->lab[lab].named && late_has_cost(t->row->student->lab[lab].late))
			return true;
	return false;
}

/* A grader who sets the status in Canvas has decided how late the work is. */
static bool is_forgiven(struct push_plan *p, const struct push_target *t)
{
	struct semester *term = p->term;
	int64_t due_s = *json_text(t->submission, "late_policy_status") ? INT64_MAX : canvas_own_due_s(t->submission);
	int64_t late_s = (int64_t)json_number_value(json_get(t->submission, "seconds_late"));
	labs_foreach(term, lab) {
		bool class_has_longer = dated_work(p, t, lab) && due_s && due_s == canvas_class_due_s(&p->assignment) &&
			due_s + MINUTE_S < term->lab[lab].assignment->due.at_s;
		if (class_has_longer ||
		    (term->lab[lab].named && lateness_is_forgiven(term, &t->row->student->lab[lab], due_s, late_s)))
			return t->points > 0 && !paid_for_lateness(p, t);
	}
	return false;
}

static bool forgiven_lateness(struct push_plan *p, const struct push_target *t, struct doubt *d)
{
	d->problem = "Canvas's late policy would deduct points for lateness that your course forgives";
	d->facts[0] = integer(p, t->user);
	return p->deducts > 0 && is_late(t) && is_forgiven(p, t);
}

static bool deducted_twice(struct push_plan *p, const struct push_target *t, struct doubt *d)
{
	d->problem = "Canvas has a late policy too, so late work would lose points twice";
	return p->deducts > 0 && is_late(t) && paid_for_lateness(p, t);
}

static bool unread_policy(struct push_plan *p, const struct push_target *t, struct doubt *d)
{
	d->problem = format(p, "Canvas did not show its late policy (HTTP %ld), so late work may lose points there",
		p->policy_status);
	d->facts[0] = integer(p, p->policy_status);
	return p->deducts < 0 && is_late(t) && (paid_for_lateness(p, t) || is_forgiven(p, t));
}

/* When the one attempt that was not graded was made; 0 if there are several, or Canvas has other terms for it. */
static int64_t newer_attempt_s(struct push_plan *p, const struct push_target *t, size_t lab)
{
	const struct assignment *a = p->term->lab[lab].assignment;
	if (a && canvas_class_due_s(&p->assignment) > a->due.last_s)
		return 0;
	bool is_usual = canvas_own_due_s(t->submission) == canvas_class_due_s(&p->assignment) &&
		!*json_text(t->submission, "late_policy_status") && record_int(t->submission, "attempt") == t->attempt + 1;
	return is_usual ? timestamp_seconds(t->submission, "submitted_at") : 0;
}

static bool newer_attempt(struct push_plan *p, const struct push_target *t, struct doubt *d)
{
	struct semester *term = p->term;
	int64_t latest = record_int(t->submission, "attempt");
	d->problem = "Canvas has later attempts than those that were graded";
	d->facts[0] = integer(p, t->user);
	d->facts[1] = integer(p, latest);
	d->ends_with_new_basis = true;
	bool could_count = false, has_work = false;
	labs_foreach(term, lab) {
		const struct student_lab *s = &t->row->student->lab[lab];
		if (term->lab[lab].named && (adjustment_of(s, "score") || adjustment_of(s, "attempt")))
			return false;
		for (size_t i = 0; i < s->attempts_n; i++)
			if (canvas_is_latest(&p->assignment, t->submission, s->attempt[i]->identity))
				return false;
		has_work |= term->lab[lab].named && s->attempts_n;
		could_count |= term->lab[lab].named && semester_later_work_could_count(term, s, newer_attempt_s(p, t, lab));
	}
	return could_count && (t->attempt || !has_work) && t->attempt < latest;
}

static int64_t last_had(const struct push_plan *p, const struct push_target *t, double points)
{
	return former_scores_last_had(p->term, p->former_scores, t->row->student, points);
}

/* The latest page tells what was last pushed, from whichever gradebook. A score that this gradebook has had since then
 * came by an import, or lost its page to an error. The score that Canvas's policy gives missing work has no grader. */
static bool is_changed(struct push_plan *p, const struct push_target *t)
{
	double now = canvas_submission_score(t->submission), pushed = canvas_feedback_score(&p->assignment, t->submission);
	if (canvas_submission_confirms(t->submission, t->points) || canvas_submission_confirms(t->submission, pushed))
		return false;
	if (isnan(pushed))
		return !isnan(now) && !json_is_null(json_get(t->submission, "grader_id")) && !last_had(p, t, now);
	int64_t pushed_at = last_had(p, t, pushed);
	return !pushed_at || last_had(p, t, now) < pushed_at;
}

static bool changed_score(struct push_plan *p, const struct push_target *t, struct doubt *d)
{
	double now = canvas_submission_score(t->submission);
	d->problem = "someone has entered or changed scores in Canvas";
	d->facts[0] = integer(p, t->user);
	d->facts[1] = json_text(t->submission, "graded_at");
	d->facts[2] = d->ends_with_score = number(p, grade_round(now));
	d->facts[3] = number(p, t->points);
	d->former[0] = isnan(now) ? "deleted" : d->facts[2];
	d->detail = format(p, "%s in Canvas, %.9g here", d->former[0], t->points);
	return is_changed(p, t);
}

/* --- several students --- */

static bool others_slip_days(struct push_plan *p, const struct push_target *t, struct doubt *d)
{
	const struct course *course = p->term->course;
	d->problem = "the download names one member of each group, and only that member's slip days were counted";
	return !t->person && course && course->slip_days && paid_for_lateness(p, t);
}

/* A name that fits nobody may be misspelled, or the roster may lack the member. */
static bool is_unnamed_member(struct push_plan *p, const struct student_result *row, const char *name)
{
	struct semester *term = p->term;
	targets_foreach(p, t) {
		if (t->row != row || t->person)
			continue;
		const struct student *meant = semester_need_student(term, name, IGNORED_ERROR);
		const struct student *member = semester_need_student(term, integer(p, t->user), IGNORED_ERROR);
		if (meant ? meant == member : !member || semester_name_could_mean(term, name, member))
			return true;
	}
	return false;
}

static bool others_extension(struct push_plan *p, const struct push_target *t, struct doubt *d)
{
	struct semester *term = p->term;
	d->problem = "the download names one member of each group, so another member's extension was not applied";
	d->ends_with_new_basis = true;
	labs_foreach(term, lab) {
		const struct student_lab *s = dated_work(p, t, lab);
		const struct assignment *a = term->lab[lab].assignment;
		for (size_t i = 0; s && i < a->extensions_n; i++) {
			const struct extension *x = &a->extensions[i];
			bool pays = lateness_has_cost(term, s) || (p->deducts > 0 && is_late(t));
			if (pays && x->due.last_s > s->extension.last_s && is_unnamed_member(p, t->row, x->who))
				d->facts[0] = d->detail = x->who;
		}
	}
	return d->detail;
}

static bool overwrites_other(struct push_plan *p, const struct push_target *t, struct doubt *d)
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

static bool same_student(struct push_plan *p, const struct push_target *t, struct doubt *d)
{
	d->problem = "different scores belong to the same student in Canvas";
	d->ends_with_new_basis = true;
	for (const struct push_target *other = p->target; t->user && other < p->target + p->n; other++)
		if (other->user == t->user && other->points != t->points && student_is_exported(p->results, other->row))
			return true;
	return false;
}

const struct push_rule push_rules[] = {
	{ excused, .advice = { .is_expected = true } },
	{ left_course, .advice = { .is_expected = true } },
	{ unread, .advice = { READ_AGAIN, .confirm = "To go on without the check", .code = "unread" } },
	{ takes_no_scores, { .repair = "Push again after that." }, .only_push = true },
	{ other_assignment, { .confirm = "If it is the right one", .code = "other-assignment" }, .only_push = true },
	{ not_in_points, { "Set its \"Display Grade as\" to Points.", .confirm = "To send the scores anyway",
	  .code = "not-in-points" }, .only_push = true },
	{ other_points, { "Set the same points in Canvas and in your course or rubric.",
	  .confirm = "To send the scores unscaled", .code = "other-maximum" }, .only_push = true },
	{ newer_attempt, .advice = { "Download the submissions again", "DOWNLOAD", "To keep these scores",
	  .code = "later-attempt" } },
	{ other_lateness, .advice = { "Add `extension:` to the course, or pass Canvas's download again",
	  "DOWNLOAD --times URL", "To ignore them", .code = "other-lateness" } },
	{ later_due_date, .advice = { DUE_DATE_ADVICE, .code = "later-due-date" } },
	{ earlier_due_date, .advice = { DUE_DATE_ADVICE, .code = "earlier-due-date" } },
	{ deducted_twice, .advice = { "Turn it off in the settings of Canvas's gradebook, which affects all assignments.",
	  .confirm = "To apply both", .code = "deducted-twice" } },
	{ forgiven_lateness, .advice = { "In Canvas, give them the same due date or the status \"None\", and push again.",
	  .confirm = "To let Canvas deduct them", .code = "forgiven-lateness" } },
	{ unread_policy, .advice = { READ_AGAIN, .confirm = "If Canvas deducts nothing", .code = "unread-policy" } },
	{ changed_score, .advice = { "To keep Canvas's, enter each as the item `score`", "--adjust FILE",
	  "To overwrite them", .code = "entered-in-canvas" } },
	{ others_extension, .advice = { "In course.txt, give it to the ID in the submission's name too.",
	  .confirm = "To keep the deductions", .code = "group-extension" } },
	{ others_slip_days, { "To count everyone's, choose " INDIVIDUALLY ", and download again.",
	  .confirm = "To give them that member's score", .code = "group-slip-days" }, .only_push = true },
	{ same_student, .advice = { "To make them one student", .arguments = "--join ONE,OTHER" } },
	{ overwrites_other, { .repair = "Make them equal with --adjust, or choose " INDIVIDUALLY "." }, .only_push = true },
	{ 0 },
};
