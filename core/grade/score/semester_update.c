#include "semester_update.h"

#include "grade/intake/records.h"
#include "adjustments.h"
#include "lateness.h"
#include "semester_attempts.h"
#include "semester_scores.h"
#include "semester_teams.h"

static int forget_in_entry(struct semester *t, json_t *entry, const char *kinds, struct err *e)
{
	json_t *facts = json_get(entry, "facts");
	if (word_in("times", kinds)) {
		json_object_del(facts, "given");
		json_object_del(facts, "due");
	}
	if (word_in("roster", kinds)) {
		json_object_del(facts, "people");
		json_object_del(facts, "duplicate");
		if (record_has(json_get(facts, "time"), "source", TIME_MOODLE))
			json_object_del(facts, "time");
	}
	return ledger_revise(&t->ledger, entry, e);
}

/* The key of a fact begins with its lab. */
static int forget(struct semester *t, const char *lab, const char *kinds, struct err *e)
{
	int rc = gradebook_run(t->ledger.book, "DELETE FROM facts "
		"WHERE instr(lower(?2), kind) AND instr(key || ' ', ?1 || ' ') = 1", SQL_TEXTS(lab, kinds), e);
	json_t *entry;
	for (size_t i = 0; rc == 0 && (entry = json_array_get(t->entries, i)); i++)
		if (record_has(entry, "lab", lab))
			rc = forget_in_entry(t, entry, kinds, e);
	return rc;
}

static bool any_row_lacks(const json_t *rows, const char *field)
{
	json_t *row;
	list_foreach(rows, row)
		if (!*json_text(row, field))
			return true;
	return false;
}

/* Teams and Moodle's worksheet belong to one assignment. */
static bool is_for_one_lab(const json_t *roster)
{
	json_t *row;
	list_foreach(roster, row)
		if (json_get(row, "group") || json_get(row, "moodle_id"))
			return true;
	return false;
}

/* With a course, only a rubric's late days belong to one assignment. */
static bool changes_default_rubric(struct semester *t, const json_t *rubric)
{
	const json_t *stored = semester_facts(t, "rubric", IGNORED_ERROR);
	for (const struct semester_lab *lab = t->lab; rubric && lab < t->lab + t->labs_n; lab++) {
		const json_t *before = json_get(json_get(stored, lab->name), "rubric");
		const json_t *old = t->course ? lab->late_days : before;
		const json_t *new = t->course ? json_get(json_get(rubric, "late"), "days") : rubric;
		if (lab->named && !json_is_false(json_get(json_get(stored, lab->name), "default")) && (old || new) &&
		    !json_equal(old, new))
			return true;
	}
	return false;
}

const char *semester_inputs_need_labs(struct semester *t, const struct semester_inputs *in)
{
	if (in->forget)
		return "--forget";
	if (in->rubric && !in->rubric_is_default)
		return "--rubric";
	if (is_for_one_lab(in->roster))
		return "--roster";
	if (any_row_lacks(in->times, "assignment"))
		return "--times";
	if (any_row_lacks(in->adjustments, "assignment"))
		return "--adjust";
	return changes_default_rubric(t, in->rubric) ? "the changed grade.json" : NULL;
}

/* The run stored its inputs before it tested anything. */
static void reopen_entries(struct semester *t)
{
	json_t *entry;
	list_foreach(t->entries, entry)
		if (record_has(entry, "run", t->ledger.run)) {
			json_object_set_new(entry, "problem", json_string(GRADING_UNFINISHED));
			json_object_set_new(entry, "digest", json_string(""));
		}
}

int semester_update(struct semester *t, const struct semester_inputs *in, struct err *e)
{
	int rc = semester_open(t, e);
	if (t->replaying)
		reopen_entries(t);
	for (size_t i = 0; in->forget && i < t->labs_n && rc == 0; i++)
		if (t->lab[i].named)
			rc = forget(t, t->lab[i].name, in->forget, e);
	if (rc != 0 || semester_store_rubric(t, in->rubric, in->rubric_path, in->rubric_is_default, e) != 0 ||
	    semester_rosters_load(t, in, e) != 0 || semester_rosters_apply(t, e) != 0)
		return -1;
	semester_attempts_find(t);
	if (adjustments_load(t, e) != 0 || lateness_resolve(t, e) != 0 ||
	    given_times_store(t, in->times, in->times_file, e) != 0)
		return -1;
	if (adjustments_store(t, in->adjustments, in->adjustments_path, e) == 0)
		return 0;
	err_wrap(e, "%s", in->adjustments_path);
	return SEMESTER_BAD_INPUT;
}

int semester_compute(struct semester *t, struct err *e)
{
	if (semester_open(t, e) != 0 || semester_rosters_load(t, &(struct semester_inputs){ 0 }, e) != 0)
		return -1;
	json_t *warnings = t->warnings;
	/* semester_update has given these, and has seen the other shards too */
	t->warnings = semester_array(t);
	semester_attempts_find(t);
	semester_teams_share_times(t);
	int rc = adjustments_load(t, e) == 0 && lateness_resolve(t, e) == 0 ? semester_scores_compute(t, e) : -1;
	t->warnings = warnings;
	return rc;
}

/* Assignments that are graded together share the slip days. */
static json_t *member_lateness(struct semester *t, const struct attempt *a, size_t member, json_t *of_submission)
{
	const struct student *student = &t->student[a->member[member]];
	struct student_lab s = student->lab[a->lab];
	const char *name;
	json_t *late;
	json_object_foreach(of_submission, name, late)
		if (!student->lab[semester_lab_named(t, name)].counted)
			s.slip_days -= record_int(late, "slip_days");
	s.slip_days = s.slip_days > 0 ? s.slip_days : 0;
	return lateness_of(t, &s, attempt_expected(&s, a));
}

/* That of the first member. Slip days and waivers can give the others another deduction. */
static json_t *interim_lateness(struct semester *t, const struct attempt *a, json_t *of_submission)
{
	json_t *late = member_lateness(t, a, 0, of_submission);
	for (size_t i = 1; late && i < a->members_n; i++) {
		double kept = late_share(member_lateness(t, a, i, of_submission));
		if (kept != late_share(late))
			json_object_set_new(late, "summary", json_sprintf("%s; %g%% deducted for %s",
				json_text(late, "summary"), grade_round(100 * (1 - kept)),
				semester_student_label(t, &t->student[a->member[i]])));
	}
	return late;
}

json_t *semester_interim_rubric(struct semester *t)
{
	json_t *rubric = json_deep_copy(semester_rubric(t)), *all = json_object();
	attempts_foreach(t, a) {
		if (!a->current || !a->members_n)
			continue;
		if (t->course && !json_get(all, a->who))
			json_object_set_new_nocheck(all, a->who, json_object());
		json_t *late = interim_lateness(t, a, json_get(all, a->who));
		if (t->course)
			json_object_set(json_get(all, a->who), t->lab[a->lab].name, late);
		else if (late_share(late) < 1)
			json_object_set_nocheck(all, a->who, json_get(late, "days"));
	}
	json_object_set_new(t->course ? rubric : json_get(rubric, "late"), t->course ? "lateness" : "days", all);
	json_object_set_new(rubric, "regrades", json_object());
	labs_foreach(t, lab)
		json_object_update(json_get(rubric, "regrades"), t->lab[lab].regrades);
	return rubric;
}
