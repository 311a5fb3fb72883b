#include "semester_update.h"

#include <math.h>

#include "grade/intake/people/identity.h"
#include "grade/intake/records.h"
#include "grade/intake/timestamp.h"
#include "decisions.h"
#include "lateness.h"
#include "semester_attempts.h"
#include "semester_names.h"
#include "semester_teams.h"

enum { DAYS_MAX = 10000 };

int given_times_check(const struct course *c, const json_t *times, struct err *e)
{
	const json_t *entry;
	list_foreach(times, entry) {
		const char *name = json_text(entry, "assignment");
		long long row = record_int(entry, "row");
		struct timestamp t;
		if (*name && !course_assignment(c, name))
			return err_set(e, "row %lld: the course has no assignment \"%s\"", row, name);
		if (timestamp_parse(json_text(entry, "submitted"), &t) && !t.has_zone && !c->zone)
			return err_set(e, "row %lld: the time needs an offset such as -05:00, as the course has no `timezone:`",
				row);
	}
	return 0;
}

/* NULL if the student has no attempt. */
static struct attempt *described_attempt(const struct student *s, size_t lab)
{
	struct attempt *best = NULL;
	for (size_t i = 0; s && i < s->lab[lab].attempts_n; i++) {
		struct attempt *a = s->lab[lab].attempt[i];
		if (!best || (a->current != best->current ? a->current : attempt_is_later(a, best)))
			best = a;
	}
	return best;
}

/* Takes ownership of the record. */
static int give(struct semester *t, struct attempt *a, json_t *record, struct err *e)
{
	if (!t->lab[a->lab].assignment->due.at_s)
		warning_add(t->warnings, "%s has no due date, so its times and late days have no effect", t->lab[a->lab].name);
	semester_own(t, json_incref(a->given)); /* a later attempt may have borrowed it */
	a->given = semester_own(t, record);
	json_object_set(json_get(a->entry, "facts"), "given", record);
	return ledger_revise(&t->ledger, a->entry, e);
}

/* The rubric is complete: days that it no longer lists are withdrawn. A team has its members' highest number. */
static int take_rubric_days(struct semester *t, size_t lab, struct err *e)
{
	json_t *found = semester_find_students_again(t, lab, t->lab[lab].late_days, e), *students;
	const char *name;
	int rc = found ? 0 : -1;
	for (size_t i = 0; i < t->students_n && rc == 0; i++) {
		struct attempt *a = described_attempt(&t->student[i], lab);
		if (a && json_get(a->given, "rubric"))
			rc = give(t, a, json_object(), e);
	}
	json_object_foreach(found, name, students) {
		if (rc != 0 || !lateness_check_name(t, lab, found, name, "the rubric's late.days"))
			continue;
		struct attempt *a = described_attempt(semester_found_student(t, students, 0), lab);
		json_int_t n = (json_int_t)fmin(ceil(record_number(t->lab[lab].late_days, name)), DAYS_MAX);
		if (a && (!json_object_size(a->given) ||
		    (json_get(a->given, "rubric") && n > record_int(a->given, "days"))))
			rc = give(t, a, json_pack("{s:s, s:I, s:b}", "source", TIME_INSTRUCTOR, "days", n, "rubric", true), e);
	}
	return rc;
}

static json_t *record_of(const json_t *row)
{
	return json_pack("{s:s, s:O*, s:O*, s:O*}", "source", json_get_string(row, "source", TIME_INSTRUCTOR),
		"submitted", json_get(row, "submitted"), "days", json_get(row, "days"), "seconds", json_get(row, "seconds"));
}

/* An extension is the student's, so it outlasts a new attempt, and a time from the instructor. */
static int take_due_date(struct semester *t, const struct attempt *a, json_t *due, struct err *e)
{
	for (size_t i = 0; json_is_string(due) && i < a->members_n; i++) {
		const struct student_lab *s = &t->student[a->member[i]].lab[a->lab];
		for (size_t k = 0; k < s->attempts_n; k++) {
			json_object_set(json_get(s->attempt[k]->entry, "facts"), "due", due);
			if (ledger_revise(&t->ledger, s->attempt[k]->entry, e) != 0)
				return -1;
		}
	}
	return 0;
}

/* `taken` maps attempts to the rows that describe them; NULL for rows of earlier runs, of which the last counts. */
static int take_row(struct semester *t, struct attempt *a, json_t *row, json_t *taken, struct err *e)
{
	const json_t *other = json_get(taken, attempt_id(a));
	if (other && !t->replaying && !json_equal(a->given, semester_own(t, record_of(row))))
		return err_set(e, "--times: rows %lld and %lld disagree about the submission \"%s\"",
			record_int(other, "row"), record_int(row, "row"), a->who);
	json_object_set(taken, attempt_id(a), row);
	return take_due_date(t, a, json_get(row, "due"), e) == 0 ? give(t, a, record_of(row), e) : -1;
}

/* An old times file must not backdate a resubmission. Days that are given without a download are a correction. */
static bool is_outdated(struct semester *t, const struct student *s, const struct attempt *a, const json_t *row,
	bool is_new)
{
	const struct student_lab *in = &s->lab[a->lab];
	const json_t *record = semester_own(t, record_of(row));
	bool is_correction = is_new && json_get(row, "days") && !json_object_size(t->download);
	if (a->current || json_equal(a->given, record) || is_correction)
		return false;
	for (size_t i = 0; i < in->attempts_n; i++)
		if (json_equal(in->attempt[i]->given, record))
			return true;
	return false;
}

/* Later work without a time or a known author that is named like this attempt, such as ben_fixed.zip; or NULL. */
static const char *find_stray_work(const struct semester *t, const struct attempt *a)
{
	for (const struct attempt *next = a + 1; !a->current && next < t->attempt + t->attempts_n; next++)
		if (json_get(json_array_get(next->people, 0), next->current ? "folder" : "unmatched") && next->lab == a->lab &&
		    !next->given && strcmp(next->who, a->who) != 0 && strcasestr(next->who, a->who))
			return next->who;
	return NULL;
}

/* A team's name stands for each member's copy of the work, even one that has a time of its own. */
static int take_team_row(struct semester *t, struct attempt *first, const json_t *members, json_t *row, json_t *taken,
	struct err *e)
{
	int rc = take_row(t, first, row, taken, e);
	for (size_t i = 1; rc == 0 && i < json_array_size(members); i++) {
		const struct student *s = semester_found_student(t, members, i);
		struct attempt *a = described_attempt(s, first->lab);
		if (a && a != first && team_has_name(t, &s->lab[a->lab], json_text(row, "student")))
			rc = take_row(t, a, row, taken, e);
	}
	return rc;
}

/* What the times file says about one lab, and what it said when it was last passed. The keys are from time_hash,
 * for each row's name, and for the work that it describes. */
struct file {
	const char *lab;
	json_t *now, *before;
};

static const char *time_hash(struct semester *t, const char *name, const json_t *record)
{
	return ledger_hash(&t->arena, semester_printf(t, "%s %s", name, ledger_json_text(&t->arena, record)));
}

static const char *work_hash(struct semester *t, const struct student *s, size_t lab, const json_t *record)
{
	return time_hash(t, attempt_id(s->lab[lab].attempt[0]), record);
}

/* Whether one version of the file has the time that counts for the student. */
static bool has_time_of(struct semester *t, const json_t *version, const struct student *s, size_t lab)
{
	const struct attempt *a = described_attempt(s, lab);
	return a && a->given && json_get(version, work_hash(t, s, lab, a->given));
}

/* The file now gives the student's time to other work of the same download. */
static bool has_moved(struct semester *t, const struct file *f, const struct student *s, size_t lab)
{
	students_foreach(t, other)
		if (other->lab[lab].attempts_n &&
		    json_equal(described_attempt(other, lab)->given, described_attempt(s, lab)->given) &&
		    has_time_of(t, f->now, other, lab) && !has_time_of(t, f->before, other, lab) &&
		    records_agree(attempt_first_entry(other->lab[lab].attempt[0]), attempt_first_entry(s->lab[lab].attempt[0]),
		    "run"))
			return true;
	return false;
}

static int hold_moved_times(struct semester *t, const struct file *f, size_t lab, struct err *e)
{
	struct file_edit edit = { .moved = semester_array(t) };
	for (const struct student *s = t->student; lab < t->labs_n && s < t->student + t->students_n; s++) {
		bool had = has_time_of(t, f->before, s, lab), has = has_time_of(t, f->now, s, lab);
		edit.rows += has;
		edit.deleted += had && !has;
		edit.repeats |= had && has;
		if (had && !has && has_moved(t, f, s, lab))
			dispute_note_move(t, &edit, GIVEN_TIME, semester_own(t, json_pack("{s:s, s:O, s:O}", "lab", f->lab,
				"person", s->person, "rows", described_attempt(s, lab)->given)));
	}
	return disputes_store_moves(t, &edit, e);
}

/* Notes the row, and returns whether it would take back a correction. `current` is the time that counts, or NULL. */
static bool is_superseded(struct semester *t, const struct file *f, const json_t *row, const json_t *current)
{
	const char *name = json_text(row, "student"), *hash = time_hash(t, name, semester_own(t, record_of(row)));
	keys_add(f->now, hash);
	return json_get(f->before, hash) && record_has(current, "source", TIME_INSTRUCTOR) &&
		!json_get(f->now, time_hash(t, name, current));
}

/* Rows that match no attempt go into `waiting`, by student. The lab is labs_n if nothing of it was graded yet. The file
 * is NULL for rows of earlier runs. */
static int take_rows(struct semester *t, size_t lab, const json_t *rows, const struct file *f, json_t *waiting,
	struct err *e)
{
	bool are_new = f;
	json_t *names = semester_object(t), *taken = are_new ? semester_object(t) : NULL, *row;
	for (size_t i = 0; lab < t->labs_n && (row = json_array_get(rows, i)); i++)
		json_object_set(names, json_text(row, "student"), row);
	const json_t *found = semester_find_students_again(t, lab, names, e);
	int rc = found ? 0 : -1;
	for (size_t i = 0; rc == 0 && (row = json_array_get(rows, i)); i++) {
		const char *name = json_text(row, "student");
		const struct student *s = semester_found_student(t, json_get(found, name), 0);
		struct attempt *a = described_attempt(s, lab);
		if (are_new && lab < t->labs_n)
			lateness_check_name(t, lab, found, name,
				semester_printf(t, "--times, row %lld", record_int(row, "row")));
		const json_t *kept = json_get(waiting, name) ? semester_own(t, record_of(json_get(waiting, name))) : NULL;
		if (f && a)
			keys_add(f->now, work_hash(t, s, lab, semester_own(t, record_of(row))));
		if (f && is_superseded(t, f, row, a ? a->given : kept))
			decisions_warn_of_skipped(t, f->lab, semester_printf(t, "time of %s in --times", name));
		else if (a && is_outdated(t, s, a, row, are_new))
			warning_add(t->warnings, "%s: --times repeats the time of an earlier attempt of %s, so the latest attempt "
				"keeps its own", t->lab[lab].name, semester_student_label(t, s));
		else if (a && !json_equal(a->given, semester_own(t, record_of(row))) && find_stray_work(t, a))
			warning_add(t->warnings, "%s: --times has a row for \"%s\" that could be for \"%s\", so it was not used. "
				"Write the submission's name, or use --join first", t->lab[lab].name, name, find_stray_work(t, a));
		else if (a)
			rc = take_team_row(t, a, json_get(found, name), row, taken, e);
		else
			json_object_set(waiting, name, row);
	}
	return rc;
}

static json_t *rows_for(struct semester *t, const json_t *times, const char *assignment)
{
	json_t *rows = semester_array(t), *row;
	list_foreach(times, row)
		if (record_has(row, "assignment", assignment))
			json_array_append(rows, row);
	return rows;
}

/* Each step overrides the one before it. */
static int store_for(struct semester *t, const char *name, const json_t *times, const json_t *file, json_t *before,
	struct err *e)
{
	const char *key = semester_printf(t, "%s in %s", name, json_text(file, "id"));
	const struct file f = { .lab = name, .now = semester_object(t), .before = json_get(file, key) };
	size_t lab = semester_lab_named(t, name);
	bool named = lab < t->labs_n && t->lab[lab].named;
	json_t *waiting = semester_object(t), *earlier = semester_array(t), *row;
	const char *student;
	json_object_foreach(before, student, row)
		json_array_append(earlier, row);
	if ((named && take_rubric_days(t, lab, e) != 0) || take_rows(t, lab, earlier, NULL, waiting, e) != 0 ||
	    (named && take_rows(t, lab, rows_for(t, times, ""), &f, waiting, e) != 0) ||
	    take_rows(t, lab, rows_for(t, times, name), &f, waiting, e) != 0 ||
	    (f.before && hold_moved_times(t, &f, lab, e) != 0) ||
	    (file && json_object_size(f.now) && ledger_put_fact(&t->ledger, "times", key, json_incref(f.now), e) != 0))
		return -1;
	return before || json_object_size(waiting) ? ledger_put_fact(&t->ledger,
		"times", name, json_incref(waiting), e) : 0;
}

json_t *given_times_recall(const struct ledger *l, const char *path, struct arena *a, struct err *e)
{
	const char *id = decisions_file_id(a, path), *key;
	json_t *stored = ledger_facts(l, "times", e), *file = stored ? json_pack("{s:s}", "id", id) : NULL, *rows;
	json_object_foreach(stored, key, rows)
		if (strstr(key, id))
			json_object_set(file, key, rows);
	json_decref(stored);
	return file;
}

int given_times_store(struct semester *t, const json_t *times, const json_t *file, struct err *e)
{
	const json_t *waiting = semester_facts(t, "times", e);
	int rc = waiting ? 0 : -1;
	for (size_t i = 0; t->course && i < t->course->n && rc == 0; i++) {
		const char *name = t->course->assignments[i].name;
		rc = store_for(t, name, times, file, json_get(waiting, name), e);
	}
	return rc;
}
