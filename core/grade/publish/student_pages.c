#include "student_pages.h"

#include <unistd.h>

#include "base/compare.h"
#include "base/encoding.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/records.h"
#include "grade/score/absences.h"
#include "grade/score/assignments.h"
#include "grade/score/semester_attempts.h"
#include "grade/score/semester_scores.h"
#include "forms.h"

enum { EMBEDDED_REPLAY_BYTES = 1 << 20 /* in one page, so that a class fits an upload limit */ };

static void note_attempts(struct semester *t, const struct student_result *row, size_t lab, struct arena *a,
	struct file_list *notes)
{
	const struct student_lab *s = &row->student->lab[lab];
	const char *name = t->lab[lab].name;
	if (s->excuse && !s->scored)
		file_list_add(a, notes, arena_printf(a, "%s: excused (%s), so it does not count", name, s->excuse));
	else if (s->due_at.at_s && !s->scored)
		file_list_add(a, notes, arena_printf(a, "%s: not due until %s", name, absence_due_text(t, lab, s)));
	if (!*row->problem && (s->problem || s->ungraded))
		file_list_add(a, notes, arena_printf(a, "%s: %s not graded: %s", name, s->problem ? "is" : "a later attempt is",
			problem_summary(a, s->problem ? s->problem : s->ungraded->problem)));
	for (size_t i = 0; s->scored && s->counted && i < s->attempts_n; i++)
		if (!*s->attempt[i]->problem && attempt_is_later(s->attempt[i], s->counted))
			file_list_add(a, notes,
				arena_printf(a, "%s: this is attempt %d. Attempt %d does not count, because %s", name,
				attempt_number(s, s->counted), attempt_number(s, s->attempt[i]),
				semester_why_not_counted(t, s, s->attempt[i])));
}

static int show_replays(struct semester *t, const struct student_result *row, const struct grade *g, int n,
	struct err *e)
{
	for (int i = 0; i < n; i++) {
		const struct attempt *a = student_shown_attempt(&row->student->lab[semester_lab_named(t, g[i].lab)]);
		if (a && !g[i].manual && !grade_passed(&g[i]) &&
		    ledger_show_replay(&t->ledger, a->entry, g[i].test, row->who, e) != 0)
			return -1;
	}
	return 0;
}

static bool is_replay(const struct semester *t, const char *file)
{
	for (const struct semester_lab *lab = t->lab; lab < t->lab + t->labs_n; lab++)
		if (starts_with(file, lab->name) && file[strlen(lab->name)] == '-')
			return word_in(path_extension(file), ".html");
	return false;
}

/* The ledger has the replays. Files that the instructor added stay. */
static void remove_files(const struct semester *t, const char *name, const char *reports, struct arena *a)
{
	static const char *const places[] = { "students", HIDDEN_FOLDER };
	for (size_t k = 0; k < ARRAY_LEN(places); k++) {
		const char *folder = arena_printf(a, "%s/%s/%s", t->ledger.folder, places[k], name);
		struct file_list files = file_list_entries(a, folder);
		for (size_t i = 0; i < files.n; i++)
			if (is_replay(t, files.path[i]) || word_in(files.path[i], reports))
				unlink(path_join(a, folder, files.path[i]));
		rmdir(folder);
	}
}

static const char *const *ungraded_labs(const struct semester *t, const struct student_result *row, struct arena *a)
{
	const char **names = (const char **)arena_zero(a, (t->labs_n + 1) * sizeof *names);
	for (size_t lab = 0, n = 0; lab < t->labs_n; lab++)
		if (row->student->lab[lab].problem)
			names[n++] = t->lab[lab].name;
	return names;
}

/* "" if no name is known. */
static const char *name_of(const json_t *person, struct arena *a)
{
	return encoding_name(a, person_display_name(person));
}

static const char *append(struct arena *a, const char *list, const char *separator, const char *item)
{
	return arena_printf(a, "%s%s%s", list, *list && *item ? separator : "", item);
}

/* Or else the name of the submission. */
static const char *student_names(const struct student_result *row, struct arena *a)
{
	const char *names = "";
	for (size_t i = 0; identity_person(row->identity, i); i++)
		names = append(a, names, "; ", name_of(identity_person(row->identity, i), a));
	return *names ? names : encoding_name(a, row->who);
}

/* Its notes begin with `notes`. The term owns its rubric. */
static struct student_report report_of(const struct class_results *r, const struct student_result *row,
	struct file_list notes, struct grade **g, struct arena *a, struct err *e)
{
	struct semester *t = r->term;
	json_t *rubric = json_copy(semester_rubric(t)), *lateness = json_object(), *by_row = json_object();
	struct student_report report = { .who = row->who, .problem = row->grader_error && *row->problem ?
		row->grader_error : row->problem, .late_factor = 1, .rubric = semester_own(t, rubric),
		.n = student_grades(r, row, a, g, e), .name = student_names(row, a) };
	labs_foreach(t, lab) {
		json_t *late = row->student->lab[lab].late;
		note_attempts(t, row, lab, a, &notes);
		if (t->course) {
			json_object_set(lateness, t->lab[lab].name, late);
		} else if (late_share(late) < report.late_factor) {
			report.late_factor = late_share(late);
			report.late_days = record_number(late, "days");
		}
	}
	json_object_set_new_nocheck(by_row, row->who, lateness);
	json_object_set_new(rubric, "lateness", by_row);
	const char **listed = (const char **)arena_zero(a, (notes.n + 1) * sizeof *listed);
	for (size_t i = 0; i < notes.n; i++)
		listed[i] = notes.path[i];
	report.notes = listed;
	report.ungraded = ungraded_labs(t, row, a);
	return report;
}

/* The reasons are for the instructor only. NULL if the row's scores are final. */
static const char *provisional_text(const struct class_results *r, const struct student_result *row, struct arena *a)
{
	const char *labs = "";
	for (size_t k = 0; k < r->labs_n; k++)
		labs = append(a, labs, ", ", student_held_work(r, row, r->lab[k]) ? r->lab[k] : "");
	return *labs ? arena_printf(a, "the score for %s is held until your instructor has reviewed it.", labs) : NULL;
}

static int write_row(const struct class_results *r, const struct student_result *row, struct arena *a, struct err *e)
{
	struct semester *t = r->term;
	struct grade *g;
	struct student_report report = report_of(r, row, student_notes(r, row, NOTE_REPAIR | NOTE_ATTENTION, a), &g, a, e);
	const char *submission = encoding_name(a, row->who), *about = t->course ? t->course->title : "";
	if (strcmp(submission, report.name) != 0)
		about = append(a, about, ", ", arena_printf(a, "submission %s", submission));
	report.about = *about ? about : NULL;
	report.provisional = provisional_text(r, row, a);
	remove_files(t, row->who, "", a);
	return report.n < 0 || show_replays(t, row, g, report.n, e) != 0 ? -1 :
		forms_report(report, g, t->ledger.folder, e);
}

/* The submission's name is left out, because it may be that of another assignment or of a team. */
static struct student_report feedback_report(const struct class_results *r, const struct student_result *row,
	const json_t *person, struct grade **g, struct arena *a, struct err *e)
{
	const struct semester *t = r->term;
	bool named[CLASS_LABS_MAX] = { 0 };
	labs_foreach(t, lab)
		named[lab] = t->lab[lab].named;
	const struct student_result part = student_in_labs(r, row, named, a);
	const struct file_list notes = student_notes(r, &part, NOTE_REPAIR | NOTE_ATTENTION, a);
	const char *about = t->course ? t->course->title : "";
	labs_foreach(t, lab)
		about = append(a, about, ", ", named[lab] ? t->lab[lab].name : "");
	struct student_report report = report_of(r, &part, notes, g, a, e);
	int kept = 0;
	for (int i = 0; i < report.n; i++) /* the other labs now look like missing work */
		if (named[semester_lab_named(t, (*g)[i].lab)])
			(*g)[kept++] = (*g)[i];
	report.n = report.n < 0 ? -1 : kept;
	report.name = *name_of(person, a) ? name_of(person, a) : encoding_name(a, person_label(person));
	report.about = about;
	return report;
}

int student_feedback_page(const struct class_results *r, const struct student_result *row, const json_t *person,
	struct buf *page, uint64_t *version, struct err *e)
{
	struct arena a;
	struct grade *g;
	size_t room = 0;
	arena_init(&a);
	struct student_report report = feedback_report(r, row, person, &g, &a, e);
	report.replay_room = &room;
	if (report.n >= 0 && version) {
		forms_page(page, report, g, r->term->ledger.folder);
		*version = hash_bytes(0, page->s, page->n);
		page->n = 0;
	}
	room = EMBEDDED_REPLAY_BYTES;
	if (report.n >= 0)
		forms_page(page, report, g, r->term->ledger.folder);
	arena_done(&a);
	return report.n < 0 ? -1 : 0;
}

static int remove_outdated(struct semester *t, json_t *names, struct err *e)
{
	json_t *local = semester_facts(t, FACT_LOCAL, e);
	json_t *former = semester_object(t), *value;
	const char *name;
	json_object_update(former, json_get(local, "pages"));
	list_foreach(t->entries, value)
		keys_add(former, json_text(value, "who"));
	json_object_foreach(former, name, value)
		if (!json_get(names, name) && *name && *name != '.' && !strchr(name, '/'))
			remove_files(t, name, STUDENT_FILES, &t->arena);
	return local ? ledger_put_fact(&t->ledger, FACT_LOCAL, "pages", json_incref(names), e) : -1;
}

int student_pages_write(const struct class_results *r, struct err *e)
{
	json_t *names = semester_object(r->term);
	for (size_t i = 0; i < r->n; i++)
		keys_add(names, r->student[i].who);
	int rc = remove_outdated(r->term, names, e);
	for (size_t i = 0; i < r->n && rc == 0; i++) {
		struct arena a;
		arena_init(&a);
		rc = write_row(r, &r->student[i], &a, e);
		arena_done(&a);
	}
	return rc;
}
