#include "cmd_grade.h"

#include "base/files.h"
#include "base/markdown_source.h"
#include "grade/score/assignments.h"
#include "grade/score/rubric.h"
#include "judge/lab/registry.h"
#include "learner/catalogue/lab_search.h"
#include "learner/lessons/lesson_rules.h"
#include "learner/lessons/lesson_view.h"
#include "process/stranger.h"
#include "runner/trials.h"

enum { LESSON_BYTES = 1 << 20 };

static const char *all_names(struct course *c)
{
	const char *names = c->assignments[0].name;
	for (size_t i = 1; i < c->n; i++)
		names = arena_printf(&c->arena, "%s,%s", names, c->assignments[i].name);
	return names;
}

/* A download belongs to one due date, so grading it for the whole course would deduct points from earlier work. */
int grade_choose_assignments(struct course *c, const char *names, const char *column, const struct lab **labs,
	struct err *e)
{
	if (!names[strspn(names, ",")])
		names = column && course_assignment(c, column) ? column : c->n == 1 ? c->assignments[0].name : "";
	char *list = arena_printf(&c->arena, "%s", names), *save;
	bool chosen[ASSIGNMENTS_MAX] = { false };
	int n = 0;
	for (char *name = strtok_r(list, ",", &save); name; name = strtok_r(NULL, ",", &save)) {
		const struct assignment *a = course_assignment(c, name);
		if (!a)
			return err_set(e, "the course has no assignment \"%s\"; --labs takes any of %s", name, all_names(c));
		if (!chosen[a - c->assignments])
			labs[n++] = assignment_as_lab(c, a);
		chosen[a - c->assignments] = true;
	}
	return n ? n : err_set(e, "name the assignments that this download is for: --labs takes any of %s", all_names(c));
}

bool grade_course_may_have(const char *folder, const char *names)
{
	struct course *c = course_read(folder, &(struct err){ "" });
	if (!c)
		return file_exists(folder); /* loading it will give the error */
	const char *first = arena_printf(&c->arena, "%.*s", (int)strcspn(names, ","), names);
	bool may = course_assignment(c, first) || !registry_find(first);
	course_free(c);
	return may;
}

/* A students' copy lacks the hidden tests that the course's rubric may name. */
static bool is_course_test(const void *course, const char *name)
{
	const struct course *c = course;
	const struct slice prefix = { name, strcspn(name, "/") };
	for (const struct assignment *a = c->assignments; name[prefix.n] && a < c->assignments + c->n; a++)
		for (size_t i = 0; i < a->tests_n && (slice_is(prefix, a->name) || slice_is(prefix, a->lab->id)); i++)
			if (a->withheld > 0 || strcmp(a->tests[i].test->id, name + prefix.n + 1) == 0)
				return true;
	return false;
}

json_t *grade_course_rubric(struct course *c, const char **path, struct err *e)
{
	const char *own = path_join(&c->arena, c->folder, RUBRIC_FILE);
	if (!*path && file_exists(own))
		*path = own;
	json_t *rubric = *path ? rubric_read(*path, is_course_test, c, e) : json_object();
	if (!rubric || course_check_rubric(rubric, e) == 0)
		return rubric;
	err_wrap(e, "rubric %s", *path);
	json_decref(rubric);
	return NULL;
}

const char *grade_late_days_problem(const struct course *c, const json_t *rubric)
{
	if (c->n == 1 || !json_object_size(json_get(json_get(rubric, "late"), "days")))
		return NULL;
	return "late.days applies to every assignment of the course. To give the days for one assignment, remove it, and "
		"pass them to `dlab grade` with --times FILE";
}

json_t *grade_lesson_rules(struct course *c, const struct lab *const *labs)
{
	json_t *rules = json_object();
	for (; *labs; labs++) {
		const struct lab *lab = c ? course_assignment(c, (*labs)->id)->lab : *labs;
		struct buf path = BUF_EMPTY, source = BUF_EMPTY;
		struct err ignored;
		if (c && course_file(c, arena_printf(&c->arena, "lessons/%s.md", lab->id), &path, &ignored) == 0)
			(void)markdown_source_read(buf_cstr(&path), LESSON_BYTES, &source, &ignored);
		else
			(void)lesson_source(lab, &(struct lesson_view){ 0 }, &source, &ignored);
		json_object_set_new(rules, (*labs)->id, lesson_rules_as_text(buf_as_slice(&source)));
		buf_done(&path);
		buf_done(&source);
	}
	return rules;
}

int grade_try_scenarios(const struct assignment *a, struct err *e)
{
	for (const struct course_test *t = a->tests; t < a->tests + a->tests_n; t++)
		if (t->file && scenario_trial_one(&(struct scenario_entry){ t->file->scenario, a->lab, *t->test }, e) < 0)
			return -1;
	return 0;
}

int grade_restrict_labs(const struct course *c, struct err *e)
{
	const char *folders[ASSIGNMENTS_MAX + 1] = { NULL };
	for (size_t i = 0, n = 0; c && i < c->n; i++)
		if (course_opens_lab(c, &c->assignments[i]) && registry_folder(c->assignments[i].lab->id))
			folders[n++] = registry_folder(c->assignments[i].lab->id);
	return lab_search_restrict(folders, e);
}

static bool has_hidden_tests(const struct course *c)
{
	for (const struct assignment *a = c->assignments; a < c->assignments + c->n; a++)
		for (size_t i = 0; i < a->scenarios_n; i++)
			if (a->scenarios[i].hidden)
				return true;
	return false;
}

int grade_check_secrecy(const struct course *c, const struct grading *g, struct err *e)
{
	const char *const folders[] = { c->folder, g->folder };
	if (g->dry_run || !has_hidden_tests(c))
		return 0;
	for (size_t i = 0; g->box == BOX_OWN && i < ARRAY_LEN(folders); i++)
		if (path_through(folders[i], "usr opt") == strlen("/usr"))
			return err_set(e, "the sandbox shows /usr and /opt, so nodes could read the hidden tests in %s; use "
				"another folder", folders[i]);
	if (g->box == BOX_USER && stranger_check(c->folder, &(struct err){ "" }) == 0)
		return err_set(e, "nodes run as other users, who could read the hidden tests; make %s private with `chmod 700`",
			c->folder);
	return 0;
}
