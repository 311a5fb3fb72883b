#include "cmd_course.h"

#include <stdlib.h>

#include "authoring/authoring_examples.h"
#include "base/files.h"
#include "base/workspace.h"
#include "course/course_copy.h"
#include "course/course_lesson.h"
#include "course/course_text.h"
#include "course/course_view.h"
#include "judge/lab/registry.h"
#include "learner/catalogue/catalogue.h"
#include "learner/catalogue/roadmap.h"
#include "learner/lessons/guide.h"
#include "cmd_grade.h"

/* --- what students see --- */

static void add_assignment(struct buf *b, const struct assignment *a)
{
	size_t visible = 0;
	for (size_t i = 0; i < a->tests_n; i++)
		visible += assignment_test(a, a->tests[i].test->id) != NULL;
	buf_printf(b, "  %s: ", a->name);
	assignment_print_scope(b, a);
	buf_printf(b, ", %zu test%s\n    ", visible, visible == 1 ? "" : "s");
	assignment_print_terms(b, a);
	buf_char(b, '\n');
}

static void add_withheld(struct buf *b, const struct course *c)
{
	buf_str(b, "\nStudents do not get:\n  the comments in " COURSE_FILE ", and files that are not listed above\n");
	char *rubric = xasprintf("%s/" RUBRIC_FILE, c->folder);
	if (file_exists(rubric))
		buf_str(b, "  " RUBRIC_FILE ", apart from the weights of their tests and the safety cap\n");
	free(rubric);
	for (const struct assignment *a = c->assignments; a < c->assignments + c->n; a++) {
		for (const struct course_test *t = a->tests; t < a->tests + a->tests_n; t++)
			if (t->file && t->file->hidden)
				buf_printf(b, "  %s: %s of the %s points of %s\n", t->file->path, points_text(t->points).s,
					points_text(a->points).s, a->name);
		for (const struct extension *x = a->extensions; x < a->extensions + a->extensions_n; x++)
			buf_printf(b, "  the extension of %s for %s, to %s\n", a->name, x->who, x->due.text);
	}
}

int course_review_contents(struct buf *b, const struct course *c, struct err *e)
{
	struct arena arena;
	struct file_list files = { 0 };
	arena_init(&arena);
	int rc = course_copy_files(c, COURSE_FOR_STUDENTS, &arena, &files, e);
	buf_printf(b, "Students see %s: %zu assignment%s, %s points.\n", c->title, c->n, c->n == 1 ? "" : "s",
		points_text(course_total_points(c)).s);
	for (size_t i = 0; i < c->n; i++)
		add_assignment(b, &c->assignments[i]);
	course_print_late(b, c, "  ");
	buf_str(b, "\nStudents get these files:\n  " COURSE_FILE "\n");
	for (size_t i = 0; i < files.n; i++)
		buf_printf(b, "  %s\n", files.path[i]);
	add_withheld(b, c);
	arena_done(&arena);
	return rc;
}

/* --- warnings --- */

struct review {
	const struct course *course;
	struct arena arena;
	struct buf *out;
	int warnings;
};

static void warn(struct review *r, const char *where, const char *text)
{
	buf_printf(r->out, "%s: warning: %s\n", where, text);
	r->warnings++;
}

static const char *line_of(struct review *r, int line)
{
	return arena_printf(&r->arena, "%s:%d", r->course->path, line);
}

static bool is_assigned_by(const struct assignment *last, const struct test *t)
{
	for (const struct assignment *a = NULL; (a = course_next_assignment(last->lab, a)) && a <= last;)
		if (assignment_test(a, t->id))
			return true;
	return false;
}

/* A scenario test has the checks of the lab's storm, which may need any part. */
static void review_scenarios(struct review *r, const struct assignment *a)
{
	const char *missing = "";
	for (const struct test *t = a->lab->tests; a->scenarios_n && t->id; t++)
		if (catalogue_part(t) && !is_assigned_by(a, t) && !word_in(t->part->id, missing))
			missing = arena_printf(&r->arena, "%s%s%s", missing, *missing ? " " : "", t->part->id);
	if (*missing)
		warn(r, line_of(r, a->scenarios[0].line), arena_printf(&r->arena, "a scenario test has the checks of the storm "
			"of %s, which can need parts that are not assigned by then: %s", a->lab_id, missing));
}

static void review_order(struct review *r, const struct assignment *a)
{
	const struct course *c = r->course;
	const struct lab *needed;
	for (const struct assignment *b = c->assignments; a->due.at_s && b < a; b++)
		if (b->due.at_s > a->due.at_s) {
			warn(r, line_of(r, a->line), arena_printf(&r->arena, "%s is due before %s, which students are given first",
				a->name, b->name));
			break;
		}
	for (size_t i = 0; course_opens_lab(c, a) && (needed = roadmap_prerequisite(a->lab, i)); i++)
		if (course_next_assignment(needed, NULL) > a)
			warn(r, line_of(r, a->line), arena_printf(&r->arena, "the lesson of %s builds on %s, which comes later",
				a->lab_id, needed->id));
}

static void review_figures(struct review *r, const char *where, const struct lab *lab, const char *lesson)
{
	char *home = dlab_home(&(struct err){ "" }), *original = home ? catalogue_folder(home, lab->id) : NULL;
	for (const char *at = lesson; (at = strstr(at, "](figures/"));) {
		at += strlen("](");
		const char *figure = arena_printf(&r->arena, "%.*s", (int)strcspn(at, ") \n"), at);
		char *own = course_lesson_file(figure);
		if (!own && !(original && file_exists(path_join(&r->arena, original, figure))))
			warn(r, where, arena_printf(&r->arena, "there is no lessons/%s", figure));
		free(own);
	}
	free(original);
	free(home);
}

static void review_lesson(struct review *r, const struct assignment *a)
{
	const struct lab *lab = course_lab(a->lab_id);
	const char *where = arena_printf(&r->arena, "lessons/%s.md", lab->id);
	struct buf text = BUF_EMPTY;
	if (course_lesson_read(lab, &text, &(struct err){ "" }) == 1) {
		review_figures(r, where, lab, buf_cstr(&text));
		for (const struct part *p = NULL; (p = catalogue_next_part(lab, p));)
			if (!guide_part(buf_as_slice(&text), p->id).n)
				warn(r, where, arena_printf(&r->arena, "there is no heading \"## Part N, %s: TITLE\", so `dlab guide "
					"%s %s` shows the whole lesson", p->id, lab->id, p->id));
		if (strstr(buf_cstr(&text), "\n**Assignment "))
			warn(r, where, "dlab adds the lines that begin with **Assignment itself; remove them from the file");
	}
	buf_done(&text);
}

static void review_reference(struct review *r, const struct lab *lab)
{
	char *home = dlab_home(&(struct err){ "" });
	if (home && example_lab_has_same_reference(home, lab))
		warn(r, arena_printf(&r->arena, "labs/%s", lab->id), "the reference is still the example from `dlab new-lab`, "
			"which students get with dlab; change the lab before you assign it");
	free(home);
}

static bool is_used(const struct course *c, struct arena *arena, const char *path)
{
	for (const struct assignment *a = c->assignments; a < c->assignments + c->n; a++) {
		if (strcmp(path, arena_printf(arena, "lessons/%s.md", a->lab_id)) == 0 ||
		    strcmp(path, arena_printf(arena, "labs/%s/lab.txt", a->lab_id)) == 0)
			return true;
		for (size_t i = 0; i < a->scenarios_n; i++)
			if (strcmp(path, a->scenarios[i].path) == 0)
				return true;
	}
	return false;
}

static void review_unused_files(struct review *r)
{
	static const struct { const char *folder, *ending; } kinds[] = {
		{ "lessons", ".md" }, { "tests", SCENARIO_EXTENSION }, { "hidden", SCENARIO_EXTENSION }, { "labs", "/lab.txt" },
	};
	for (size_t k = 0; k < ARRAY_LEN(kinds); k++) {
		struct file_list files = file_list_tree(&r->arena, path_join(&r->arena, r->course->folder, kinds[k].folder));
		for (size_t i = 0; i < files.n; i++) {
			const char *path = path_join(&r->arena, kinds[k].folder, files.path[i]);
			size_t n = strlen(path), ending = strlen(kinds[k].ending);
			if (n > ending && strcmp(path + n - ending, kinds[k].ending) == 0 && !is_used(r->course, &r->arena, path))
				warn(r, path, "no assignment uses this file");
		}
	}
}

static void review_rubric(struct review *r, struct course *c)
{
	const char *path = NULL;
	struct err why;
	json_t *rubric = grade_course_rubric(c, &path, &why);
	const char *problem = rubric ? grade_late_days_problem(c, rubric) : why.text;
	if (problem)
		warn(r, RUBRIC_FILE, problem);
	json_decref(rubric);
}

int course_review_warnings(struct buf *b, struct course *c)
{
	struct review r = { .course = c, .out = b };
	arena_init(&r.arena);
	for (const struct assignment *a = c->assignments; a < c->assignments + c->n; a++) {
		review_order(&r, a);
		review_scenarios(&r, a);
		if (course_opens_lab(c, a))
			review_lesson(&r, a);
		if (course_opens_lab(c, a) && registry_folder(a->lab_id))
			review_reference(&r, a->lab);
	}
	review_rubric(&r, c);
	review_unused_files(&r);
	arena_done(&r.arena);
	return r.warnings;
}
