/* course_load.c - reads a course's folder, and binds its assignments to labs and tests. */
#include <stdlib.h>
#include <sys/stat.h>

#include "base/encoding.h"
#include "base/file_list.h"
#include "base/files.h"
#include "base/test_alias.h"
#include "judge/folder/lab_folder.h"
#include "judge/folder/server_lab.h"
#include "judge/lab/registry.h"
#include "judge/play/scenario_test.h"
#include "course.h"
#include "course_copy.h"

int course_file(const struct course *c, const char *relative, struct buf *path, struct err *e)
{
	struct stat st;
	size_t begin = path->n;
	buf_str(path, c->folder);
	for (const char *at = relative; *at; at += *at == '/') {
		size_t n = strcspn(at, "/");
		buf_printf(path, "/%.*s", (int)n, at);
		at += n;
		if (lstat(buf_cstr(path) + begin, &st) != 0)
			return err_errno(e, "cannot read %s", relative);
		if (S_ISLNK(st.st_mode))
			return err_set(e,
				"%.*s is a symbolic link, which a course does not follow; copy it into the course's folder",
				(int)(at - relative), relative);
		if (!*at && !S_ISREG(st.st_mode))
			return err_set(e, "%s is not a regular file", relative);
	}
	return 0;
}

static int read_text(const struct course *c, const char *relative, size_t limit, struct buf *text, struct err *e)
{
	struct buf path = BUF_EMPTY;
	int rc = course_file(c, relative, &path, e) == 0 ? file_read(buf_cstr(&path), limit, text, e) : -1;
	if (rc == 0)
		encoding_to_utf8(text);
	buf_cstr(text);
	buf_done(&path);
	return rc;
}

struct course *course_read(const char *folder, struct err *e)
{
	size_t n = strlen(folder);
	char *path = xasprintf("%s%s" COURSE_FILE, strcmp(folder, ".") == 0 ? "" : folder,
		strcmp(folder, ".") == 0 || (n && folder[n - 1] == '/') ? "" : "/");
	char *absolute = realpath(folder, NULL);
	struct buf text = BUF_EMPTY;
	struct course *c = NULL;
	if (!absolute)
		err_errno(e, "cannot read the course's folder %s", folder);
	else if (!file_is_folder(absolute))
		err_set(e, "%s is a file: give the folder that contains " COURSE_FILE, folder);
	else if (!file_exists(path))
		err_set(e, "%s is not a course, because it has no " COURSE_FILE, absolute);
	else if (read_text(&(struct course){ .folder = absolute }, COURSE_FILE, COURSE_FILE_MAX, &text, e) == 0)
		c = course_parse(path, buf_as_slice(&text), e);
	if (c)
		c->folder = arena_printf(&c->arena, "%s", absolute);
	buf_done(&text);
	free(absolute);
	free(path);
	return c;
}

/* --- labs and their tests --- */

static int load_own_lab(struct course *c, struct assignment *a, const char *folder, struct err *e)
{
	struct buf path = BUF_EMPTY;
	struct err why;
	int rc = course_file(c, arena_printf(&c->arena, "labs/%s/" LAB_FILE, a->lab_id), &path, &why);
	buf_done(&path);
	a->lab = rc == 0 ? lab_folder_load(folder, &why) : NULL;
	if (!a->lab)
		return course_error(c, a->lab_line, e, "%s", why.text);
	if (lab_has_servers(a->lab))
		return course_error(c, a->lab_line, e, "labs/%s tests its own servers, so it cannot be graded", a->lab_id);
	return strcmp(a->lab->id, a->lab_id) == 0 ? 0 :
		course_error(c, a->lab_line, e, "labs/%s has the lab %s; give both the same name", a->lab_id, a->lab->id);
}

static int find_lab(struct course *c, struct assignment *a, struct err *e)
{
	const char *own = arena_printf(&c->arena, "%s/labs/%s", c->folder, a->lab_id);
	if (file_exists(own))
		return load_own_lab(c, a, own, e);
	a->lab = registry_find(a->lab_id);
	return a->lab ? 0 : course_error(c, a->lab_line, e, "there is no lab \"%s\": it is not in `dlab list`, and the "
		"course has no folder labs/%s%s", a->lab_id, a->lab_id,
		a->lab_line == a->line ? ". If the lab has another name than the assignment, add `lab: NAME`" : "");
}

static bool is_of_part(const struct test *t, const char *name)
{
	return t->part && t->part->id && strcmp(t->part->id, name) == 0;
}

/* A part's name means the part, even if a test has the same name. */
static bool word_means(const struct lab *lab, const char *word, const struct test *test)
{
	for (const struct test *t = lab->tests; t->id; t++)
		if (is_of_part(t, word))
			return is_of_part(test, word);
	return strcmp(test->id, test_current_id(lab->id, word)) == 0;
}

static int refuse_part(struct course *c, const struct assignment *a, const char *word, struct err *e)
{
	const char *names = "";
	for (const struct test *t = a->lab->tests; t->id; t++) {
		const char *name = t->part && t->part->id ? t->part->id : t->id;
		if (!word_in(name, names))
			names = arena_printf(&c->arena, "%s%s%s", names, *names ? " " : "", name);
	}
	if (a->lab->optional && is_of_part(a->lab->optional, word))
		return course_error(c, a->parts_line, e, "the optional part \"%s\" has no points; choose from: %s",
			word, names);
	return course_error(c, a->parts_line, e, "%s has no part or test \"%s\"; choose from: %s", a->lab_id, word, names);
}

static int choose_tests(struct course *c, struct assignment *a, struct err *e)
{
	size_t n = 0;
	assert(a->lab);
	for (size_t i = 0; i < a->parts_n; i++) {
		const struct test *t = a->lab->tests;
		while (t->id && !word_means(a->lab, a->parts[i], t))
			t++;
		if (!t->id)
			return refuse_part(c, a, a->parts[i], e);
	}
	while (a->lab->tests[n].id)
		n++;
	a->tests = arena_zero(&c->arena, (n + a->scenarios_n + 1) * sizeof *a->tests);
	for (const struct test *t = a->lab->tests; t->id; t++) {
		bool chosen = !a->parts_n;
		for (size_t i = 0; i < a->parts_n && !chosen; i++)
			chosen = word_means(a->lab, a->parts[i], t);
		if (chosen)
			a->tests[a->tests_n++].test = t;
	}
	return 0;
}

/* Two assignments of a lab may share a file, if it is visible in both or hidden in both. */
static int check_unique(const struct course *c, const struct assignment *a, const struct course_scenario *f,
	struct err *e)
{
	for (const struct assignment *b = c->assignments; b <= a; b++)
		for (size_t i = 0; b->lab == a->lab && i < b->scenarios_n && &b->scenarios[i] != f; i++) {
			const struct course_scenario *other = &b->scenarios[i];
			bool same_file = strcmp(other->path, f->path) == 0;
			if (same_file && (b == a || other->hidden != f->hidden))
				return err_set(e, "line %d already names this file%s", other->line, other->hidden == f->hidden ? "" :
					", and a test cannot be both visible and hidden");
			if (!same_file && strcmp(other->scenario->name, f->scenario->name) == 0)
				return err_set(e, "line %d already adds a test named \"%s\"; set another `name:` in one of the files",
					other->line, f->scenario->name);
		}
	return 0;
}

static int add_scenario(struct course *c, struct assignment *a, struct course_scenario *f, struct err *e)
{
	struct buf text = BUF_EMPTY;
	struct test *test = arena_zero(&c->arena, sizeof *test);
	if (read_text(c, f->path, SCENARIO_FILE_MAX, &text, e) == 0)
		f->scenario = scenario_parse(path_join(&c->arena, c->folder, f->path), buf_as_slice(&text),
			registry_node_names(), e);
	buf_done(&text);
	if (f->scenario && f->scenario->lab && strcmp(f->scenario->lab, a->lab_id) != 0)
		return err_set(e, "%s tests the lab %s, but this assignment's lab is %s", f->path, f->scenario->lab, a->lab_id);
	if (!f->scenario || !scenario_test_make(f->scenario, test, e) || check_unique(c, a, f, e) != 0)
		return -1;
	a->tests[a->tests_n++] = (struct course_test){ .test = test, .file = f };
	return 0;
}

static int check_points(const struct course *c, const struct assignment *a, struct err *e)
{
	double weight = a->withheld;
	for (size_t i = 0; i < a->tests_n; i++)
		weight += a->tests[i].test->points;
	return weight > 0 || a->points == 0 ? 0 :
		course_error(c, a->line, e, "none of the tests of %s has points", a->name);
}

static int bind_assignment(struct course *c, struct assignment *a, struct err *e)
{
	struct err why;
	if (find_lab(c, a, e) != 0 || choose_tests(c, a, e) != 0)
		return -1;
	for (size_t i = 0; i < a->scenarios_n; i++)
		if (add_scenario(c, a, &a->scenarios[i], &why) != 0)
			return course_error(c, a->scenarios[i].line, e, "%s", why.text);
	return check_points(c, a, e);
}

struct course *course_load(const char *folder, struct err *e)
{
	struct course *c = course_read(folder, e);
	for (size_t i = 0; c && i < c->n; i++)
		if (bind_assignment(c, &c->assignments[i], e) != 0) {
			course_free(c);
			return NULL;
		}
	if (c)
		course_weigh_by_own_rubric(c);
	return c;
}
