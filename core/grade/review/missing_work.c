#include "download_review.h"

#include <stdlib.h>
#include <strings.h>

#include "grade/intake/csv.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/people/roster.h"
#include "grade/intake/records.h"
#include "grade/publish/forms.h"
#include "grade/score/absences.h"
#include "grade/score/adjustments.h"
#include "grade/score/semester_attempts.h"
#include "grade/score/semester_teams.h"

static bool has_anonymous_work(const struct semester *t, size_t lab)
{
	attempts_foreach(t, a)
		if (a->lab == lab && json_get(identity_person(a->identity, 0), "anonymous_id"))
			return true;
	return false;
}

static bool is_missing(const struct class_results *r, size_t student, size_t lab)
{
	const struct student *s = &r->term->student[student];
	if (s->lab[lab].attempts_n || s->lab[lab].scored)
		return false;
	return s->lab[lab].roster_row || (r->row_of[student] && !json_get(s->person, "moodle_id"));
}

static bool teammate_has_work(const struct semester *t, const struct student_lab *s, size_t lab)
{
	for (size_t i = 0; team_is_from_roster(s) && i < t->students_n; i++) {
		const struct student_lab *other = &t->student[i].lab[lab];
		if (other->attempts_n && other->team && strcmp(other->team, s->team) == 0 && other->attempt[0]->members_n == 1)
			return true;
	}
	return false;
}

/* The students of a lab who have no score, by the reason. */
struct absentees {
	struct file_list missing, not_due, excused, with_teammate, unseen, unlisted, entered;
};

static void add_zero(struct buf *rows, struct semester *t, const struct student *s, size_t lab)
{
	const char *label = semester_student_label(t, s);
	bool is_like_formula = strchr("=+-@", *label); /* which the file would escape */
	csv_add_field(rows, is_like_formula ? student_id(s) : label);
	buf_printf(rows, ",%s,0," MISSING_REASON "\n", t->lab[lab].name);
}

static struct absentees find_absentees(struct class_results *r, const char *title, size_t lab, struct buf *rows)
{
	struct semester *t = r->term;
	struct arena *a = &r->arena;
	const char *cell = title ? arena_printf(a, ROSTER_SCORE "%s", title) : "";
	const char *excused_there = arena_printf(a, ROSTER_EXCUSED "%s", t->lab[lab].name);
	struct absentees found = { 0 };
	for (size_t i = 0; i < t->students_n; i++) {
		const struct student *s = &t->student[i];
		const struct student_lab *in = &s->lab[lab];
		const char *label = semester_student_label(t, s);
		if (adjustment_excuse(in) && !*person_get(in->roster_row, excused_there))
			file_list_add(a, &found.excused, label);
		bool is_excused = in->excuse || strcasecmp(person_get(in->roster_row, cell), "EX") == 0;
		if (!is_missing(r, i, lab) || is_excused)
			continue;
		const char *entered = student_platform_score(t, lab, in);
		if (has_only_unseen_work(in)) {
			file_list_add(a, &found.unseen, label);
		} else if (entered) {
			file_list_add(a, &found.entered, arena_printf(a, "%s (%s there)", label, entered));
		} else if (t->lab[lab].own_rows && !in->is_enrolled) {
			if (in->roster_row)
				file_list_add(a, &found.unlisted, label);
		} else if (in->due_at.at_s) {
			file_list_add(a, &found.not_due, arena_printf(a, "%s until %s", label, absence_due_text(t, lab, in)));
		} else if (teammate_has_work(t, in, lab)) {
			file_list_add(a, &found.with_teammate, label);
		} else {
			file_list_add(a, &found.missing, label);
			add_zero(rows, t, s, lab);
		}
	}
	return found;
}

static void report_absentees(struct arena *a, struct export_check *check, const char *lab, struct absentees found)
{
	const char *adjust = arena_printf(a, "dlab grade --out %s --labs %s --adjust", check->out, lab);
	const struct { struct file_list students; const char *effect, *problem, *advice; } reasons[] = {
		{ found.not_due, "Not due", "some students still have time to submit", NULL },
		{ found.excused, "Left out", "you have excused some students",
		  "Excuse them on your platform too, which may still have a score for them." },
		{ found.with_teammate, "Left out", "some students have no submission, but a member of their group has",
		  arena_printf(a, "If that is the team's work, write `teams: yes` in course.txt, or name the work after the "
			"group. Otherwise write `teams: no`, or give them 0 points: %s FILE", adjust) },
		{ found.unseen, "Not graded", "the platform lists work that was in no download",
		  "Download the submissions again, and grade them." },
		{ found.entered, "Left as they are", "the platform has scores for some students without a submission",
		  arena_printf(a, "To count them in totals, enter each as the item `score`: %s FILE", adjust) },
		{ found.unlisted, "Not listed", "its roster lacks some students, whose work term.csv counts as missing",
		  arena_printf(a, "If one has a new name or address, join the two rows of term.csv: dlab grade --out %s --join "
			"OLD,NEW\n  If they owe nothing, enter the item `left` or `excused`: %s FILE", check->out, adjust) },
		{ found.missing, "Missing", "some students have no submission",
		  arena_printf(a, "To give them 0: %s %s/" MISSING_FILE, adjust, check->out) },
	};
	for (size_t i = 0; i < ARRAY_LEN(reasons); i++) {
		struct export_finding f = { arena_printf(a, "%s: %s", lab, reasons[i].problem), reasons[i].effect,
			.students = reasons[i].students };
		if (reasons[i].advice)
			file_list_add(a, &f.repairs, reasons[i].advice);
		if (f.students.n)
			export_check_add_finding(check, a, f);
	}
}

int missing_work_report(struct class_results *r, struct export_check *check, const json_t *unused, struct err *e)
{
	struct semester *t = r->term;
	struct buf rows = BUF_EMPTY;
	buf_str(&rows, "student,assignment,points,reason\n");
	for (size_t lab = 0; lab < t->labs_n && !check->is_shard && !check->has_pending_work; lab++) {
		if (t->lab[lab].named && !has_anonymous_work(t, lab))
			report_absentees(&r->arena, check, t->lab[lab].name, find_absentees(r, check->title, lab, &rows));
	}
	const json_t *row;
	list_foreach(unused, row) {
		csv_add_field(&rows, json_text(row, "student"));
		buf_printf(&rows, ",%s,0," MISSING_REASON "\n", json_text(row, "assignment"));
	}
	return forms_write(t->ledger.folder, MISSING_FILE, &rows, e);
}

static bool lists_any(const char *list, const json_t *labs)
{
	char *names = xstrdup(list), *rest = names;
	bool found = false;
	for (const char *name; !found && (name = strsep(&rest, ","));)
		found = json_get(labs, name) != NULL;
	free(names);
	return found;
}

bool missing_work_select(json_t *rows, const json_t *labs, const char *last_labs, json_t *unused)
{
	for (size_t i = json_array_size(rows); i-- > 0;) {
		json_t *row = json_array_get(rows, i);
		const char *lab = json_text(row, "assignment");
		if (is_missing_zero(row) && *lab && !json_get(labs, lab)) {
			json_array_insert(unused, 0, row);
			json_array_remove(rows, i);
		}
	}
	return json_array_size(rows) || (*last_labs ? lists_any(last_labs, labs) : !json_array_size(unused));
}
