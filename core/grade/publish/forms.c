#include "forms.h"

#include <stdlib.h>
#include <unistd.h>

#include "base/files.h"
#include "grade/score/assignments.h"
#include "grade/score/grade_ledger.h"
#include "grade/score/lab_tests.h"
#include "grade/score/rubric.h"
#include "judge/lab/registry.h"

enum { REPLAY_BYTES = 1 << 30 };

int forms_write(const char *folder, const char *name, struct buf *b, struct err *e)
{
	char *path = xasprintf("%s/%s", folder, name);
	int rc = b->n ? file_replace(path, buf_as_slice(b), e) : 0;
	if (!b->n && file_exists(path) && !file_is_folder(path))
		rc = tree_remove(path, e);
	free(path);
	buf_done(b);
	return rc;
}

static int write_all(const struct student_report *r, const char *folder, struct err *e)
{
	enum { RESULTS, PAGE, JUNIT, AUTOLAB, CLASSROOM, FORMS };
	static const char *const names[FORMS] = { "results.json", "index.html", "junit.xml", "autolab.json", "result.json" };
	struct buf text[FORMS] = { { 0 } };
	student_report_gradescope(&text[RESULTS], r);
	student_report_page(&text[PAGE], r);
	if (!*r->problem || strcmp(r->problem, GRADING_UNFINISHED) == 0) {
		form_junit(&text[JUNIT], r->grades, r->n);
		if (!r->provisional) /* a platform reads the score from this file, which cannot mark it */
			form_autolab(&text[AUTOLAB], r->grades, r->n);
	}
	if (!*r->problem && !r->provisional)
		form_classroom50(&text[CLASSROOM], r->grades, r->n);
	int rc = 0;
	for (int i = 0; i < FORMS; i++) {
		private_paths_remove(&text[i], folder, r->who);
		rc |= forms_write(r->folder, names[i], &text[i], e);
	}
	return rc;
}

/* The stored mark also covers a test that has since been removed from the course. */
static bool is_hidden_failure(const json_t *rubric, const struct grade *g)
{
	json_t *details = json_loads(g->details, 0, NULL);
	bool hidden = json_get(details, "hidden") || assignment_hides(rubric, g->lab, g->test);
	json_decref(details);
	return hidden && g->seeds && !grade_passed(g);
}

/* Leaves nothing that describes the faults, or that the node could have written. */
static void conceal(struct grade *g, struct arena *a)
{
	json_t *details = json_loads(g->details, 0, NULL);
	json_t *kept = json_pack("{s:O*, s:O*}", "kind", json_get(details, "kind"), "lesson", json_get(details, "lesson"));
	g->details = ledger_json_text(a, kept);
	json_decref(kept);
	json_decref(details);
	g->seen = "This test is hidden, so its run is not shown.";
	g->next = "";
}

/* Writes the full report for the instructor if a hidden test failed, and then conceals such failures. */
static int split_off_hidden(struct student_report r, struct grade *g, const char *folder, struct arena *a,
	struct err *e)
{
	struct grade *hidden = arena_alloc(a, ((size_t)r.n + 1) * sizeof *hidden);
	struct buf page = BUF_EMPTY;
	int n = 0;
	for (int i = 0; i < r.n; i++)
		if (is_hidden_failure(r.rubric, &g[i])) {
			hidden[n++] = g[i];
			conceal(&g[i], a);
		}
	r.folder = arena_printf(a, "%s/" HIDDEN_FOLDER "/%s", folder, r.who);
	r.grades = hidden;
	r.n = n;
	if (n && folder_make(r.folder, e) != 0)
		return -1;
	if (n)
		student_report_failures(&page, &r);
	return forms_write(r.folder, "index.html", &page, e);
}

int forms_report(struct student_report r, struct grade *g, const char *folder, struct err *e)
{
	struct arena a;
	arena_init(&a);
	r.folder = arena_printf(&a, "%s/students/%s", folder, r.who);
	r.grades = g;
	if (grader_error_summary(r.problem))
		r.problem = arena_printf(&a, "%.*s. This is an error in the lab. Please tell your instructor.",
			grader_error_summary(r.problem), r.problem);
	int rc = split_off_hidden(r, g, folder, &a, e);
	if (rc == 0)
		rc = folder_make(r.folder, e) == 0 ? write_all(&r, folder, e) : -1;
	arena_done(&a);
	return rc;
}

void forms_page(struct buf *b, struct student_report r, struct grade *g, const char *folder)
{
	struct arena a;
	arena_init(&a);
	r.folder = arena_printf(&a, "%s/students/%s", folder, r.who);
	r.grades = g;
	for (int i = 0; i < r.n; i++)
		if (is_hidden_failure(r.rubric, &g[i]))
			conceal(&g[i], &a);
	student_report_page(b, &r);
	private_paths_remove(b, folder, r.who);
	arena_done(&a);
}

int forms_student(struct gradebook *book, const char *folder, const char *who, struct err *e)
{
	struct arena a;
	struct grade *g;
	arena_init(&a);
	struct student_report r = { .who = who, .rubric = gradebook_rubric(book) };
	r.n = gradebook_list(book, who, &a, &g, e);
	r.problem = gradebook_problem(book, who, &a, e);
	r.notes = gradebook_notes(book, who, NOTE_REPAIR | NOTE_ATTENTION, &a);
	r.late_factor = rubric_late_factor(r.rubric, who, &r.late_days);
	int rc = r.n >= 0 && r.problem ? forms_report(r, g, folder, e) : -1;
	arena_done(&a);
	return rc;
}

static int replace_replay(struct arena *a, const char *folder, const char *from, const char *name, struct err *e)
{
	const char *source = from ? path_join(a, from, name) : NULL;
	struct buf page = BUF_EMPTY;
	int rc = source && file_exists(source) ? file_read(source, REPLAY_BYTES, &page, e) : 0;
	if (rc == 0 && page.n)
		rc = folder_make(path_parent(a, path_join(a, folder, name)), e);
	return rc | forms_write(folder, name, &page, e);
}

int forms_replace_replays(const json_t *rubric, const char *folder, const char *from, const char *who, const char *name,
	struct err *e)
{
	static const char *const places[] = { "students", HIDDEN_FOLDER };
	const struct lab *lab = registry_find(assignment_lab(rubric, name));
	struct arena a;
	struct file_list tests = { 0 };
	int rc = 0;
	if (!lab)
		return 0;
	arena_init(&a);
	for (const struct test *t = lab->tests; t->id; t++)
		file_list_add(&a, &tests, t->id);
	scenario_grading_list(&a, from ? from : folder, name, &tests);
	for (size_t i = 0; i < tests.n; i++)
		for (size_t k = 0; k < ARRAY_LEN(places) && rc == 0; k++)
			rc = replace_replay(&a, folder, from, arena_printf(&a, "%s/%s/%s-%s.html", places[k], who, name, tests.path[i]), e);
	arena_done(&a);
	return rc;
}
