#include "missing_work.h"

#include <strings.h>

#include "csv.h"
#include "forms.h"
#include "identity.h"
#include "push_plan.h"
#include "roster.h"

#define MISSING_FILE "missing.csv"

/* Canvas knows who has left, is excused, or gets the score of a group. */
static bool canvas_expects_work(const struct push_plan *p, const struct student *s)
{
	const json_t *submission = json_get(p->assignment.submissions, person_get(s->person, "canvas_id"));
	for (const struct push_target *t = p->target; t < p->target + p->n; t++)
		if (t->submission == submission && t->row && t->row->student != s)
			return false;
	return submission && !json_is_true(json_get(submission, "excused"));
}

static const char *key_of(struct semester *t, const struct student *s)
{
	const char *id = person_get(s->person, "canvas_id");
	return arena_printf(&t->arena, "%llx", (unsigned long long)hash_bytes(0, id, strlen(id)));
}

/* Those of whom Canvas expected no work when it was last read, as keys. The term owns them. NULL and an error. */
static const json_t *find_exempt(struct semester *t, const struct push_plan *p, size_t lab, struct err *e)
{
	const char *fact = arena_printf(&t->arena, "exempt from %s", t->lab[lab].name);
	json_t *exempt = semester_own(t, json_object());
	if (!p || !p->assignment.is_listed || p->has_other_files || p->other_lab || p->results->assigned_n > 1) {
		const json_t *local = semester_own(t, ledger_facts(&t->ledger, FACT_LOCAL, e));
		json_object_update(exempt, json_get(local, fact));
		return local ? exempt : NULL;
	}
	for (const struct student *s = t->student; s < t->student + t->students_n; s++)
		if (!s->lab[lab].attempts_n && json_get(s->person, "canvas_id") && !canvas_expects_work(p, s))
			json_object_set_new(exempt, key_of(t, s), json_true());
	return ledger_put_fact(&t->ledger, FACT_LOCAL, fact, json_incref(exempt), e) == 0 ? exempt : NULL;
}

static bool has_anonymous_work(const struct semester *t, size_t lab)
{
	for (const struct attempt *a = t->attempt; a < t->attempt + t->attempts_n; a++)
		if (a->lab == lab && json_get(identity_person(a->identity, 0), "anonymous_id"))
			return true;
	return false;
}

/* If the lab has a roster of its own, other students may have left the course, or joined it later. */
static bool is_missing(const struct class_results *r, size_t student, size_t lab)
{
	const struct student *s = &r->term->student[student];
	if (s->lab[lab].attempts_n || s->lab[lab].scored)
		return false;
	if (r->term->lab[lab].own_rows)
		return s->lab[lab].is_enrolled;
	return s->lab[lab].roster_row || (r->row_name[student] && !json_get(s->person, "moodle_id"));
}

/* The team may have handed in its work under another member's name. */
static void warn_of_missing_group(struct semester *t, const struct student *s, size_t lab)
{
	const char *group = person_get(s->lab[lab].roster_row, "group");
	if (*group)
		warning_add(t->warnings, "%s: \"%s\" is in the roster but has no submission, and none is named after the "
			"group \"%s\"", t->lab[lab].name, semester_student_label(t, s), group);
}

static struct file_list list_missing(struct class_results *r, const char *title, size_t lab, const json_t *exempt,
	struct buf *rows)
{
	struct semester *t = r->term;
	const char *name = t->lab[lab].name, *cell = arena_printf(&r->arena, ROSTER_SCORE "%s", title ? title : name);
	struct file_list students = { 0 };
	for (size_t i = 0; i < t->students_n; i++) {
		const struct student *s = &t->student[i];
		bool is_excused = strcasecmp(person_get(s->lab[lab].roster_row, cell), "EX") == 0;
		if (!is_missing(r, i, lab) || is_excused || json_get(exempt, key_of(t, s)))
			continue;
		const char *label = semester_student_label(t, s);
		bool is_like_formula = strchr("=+-@", *label); /* which the file would escape */
		file_list_add(&r->arena, &students, label);
		warn_of_missing_group(t, s, lab);
		csv_add_field(rows, is_like_formula ? student_id(s) : label);
		buf_printf(rows, ",%s,0,not submitted when the class was graded\n", name);
	}
	return students;
}

static void add_finding(struct arena *a, struct export_check *check, const char *lab, struct file_list students)
{
	struct export_finding f = { .effect = "Missing", .students = students,
		.problem = arena_printf(a, "%s: some students have no submission", lab) };
	file_list_add(a, &f.repairs, arena_printf(a, "To give them 0: dlab grade --out %s --labs %s --adjust %s/"
		MISSING_FILE, check->out, lab, check->out));
	check->finding = arena_room(a, check->finding, check->n, &check->cap, sizeof *check->finding);
	check->finding[check->n++] = f;
}

int missing_work_report(struct class_results *r, struct export_check *check, struct err *e)
{
	struct semester *t = r->term;
	struct buf rows = BUF_EMPTY;
	buf_str(&rows, "student,assignment,points,reason\n");
	for (size_t lab = 0; lab < t->labs_n && !check->is_shard && !check->has_pending_work; lab++) {
		if (!t->lab[lab].named || has_anonymous_work(t, lab))
			continue;
		const json_t *exempt = find_exempt(t, check->push, lab, e);
		if (!exempt) {
			buf_done(&rows);
			return -1;
		}
		const struct file_list students = list_missing(r, check->title, lab, exempt, &rows);
		if (students.n)
			add_finding(&r->arena, check, t->lab[lab].name, students);
	}
	return forms_write(t->ledger.folder, MISSING_FILE, &rows, e);
}
