#include "scenario_files.h"

#include <glob.h>
#include <stdlib.h>

#include "base/encoding.h"
#include "base/files.h"
#include "judge/lab/registry.h"
#include "scenario/lesson_files.h"

static struct scenario *load(const char *path, const json_t *node_names, struct err *e)
{
	struct buf text = BUF_EMPTY;
	struct scenario *s = NULL;
	if (file_read(path, SCENARIO_FILE_MAX, &text, e) == 0) {
		encoding_to_utf8(&text);
		buf_cstr(&text);
		s = scenario_parse(path, buf_as_slice(&text), node_names, e);
	}
	buf_done(&text);
	return s;
}

struct scenario *scenario_load(const char *path, struct err *e)
{
	return load(path, registry_node_names(), e);
}

static int compare_demos(const void *left, const void *right)
{
	const struct scenario *a = *(struct scenario *const *)left, *b = *(struct scenario *const *)right;
	return a->order != b->order ? (a->order > b->order) - (a->order < b->order) : strcmp(a->path, b->path);
}

static void add_demo(struct demo_list *list, const char *path, const json_t *node_names)
{
	struct scenario *s = load(path, node_names, &list->problem);
	const struct scenario *same = s ? demo_list_find(list, s->name) : NULL;
	if (same && s->lab && registry_folder(s->lab) && !same->lab) { /* a copy of the capstone that has kept its name */
		scenario_free(s);
	} else if (same) {
		scenario_error(s, s->line[SETTING_NAME], &list->problem, "%s has the same name", same->path);
		scenario_free(s);
	} else if (s) {
		list->demo[list->n++] = s;
	}
}

/* Only this one file, because the lab's other scenarios may be tests. */
void demo_list_add_folder(struct demo_list *list, const char *folder, const json_t *node_names)
{
	char *path = xasprintf("%s/demo" SCENARIO_EXTENSION, folder);
	if (file_exists(path)) {
		list->demo = xrealloc(list->demo, (list->n + 2) * sizeof(struct scenario *));
		add_demo(list, path, node_names);
	}
	free(path);
}

void demo_list_open_lesson(struct demo_list *list, const char *lesson)
{
	glob_t files;
	*list = (struct demo_list){ 0 };
	if (lesson_files_find(&files, lesson, "*" SCENARIO_EXTENSION, &list->problem) != 0)
		return;
	list->demo = xcalloc(files.gl_pathc + 1, sizeof(struct scenario *));
	for (size_t i = 0; i < files.gl_pathc; i++)
		add_demo(list, files.gl_pathv[i], nullptr);
	for (const struct lab *const *lab = registry_known(); *lab; lab++)
		if (registry_folder((*lab)->id))
			demo_list_add_folder(list, registry_folder((*lab)->id), registry_node_names());
	qsort(list->demo, list->n, sizeof(struct scenario *), compare_demos);
	globfree(&files);
}

void demo_list_open(struct demo_list *list)
{
	demo_list_open_lesson(list, "*");
}

void demo_list_close(struct demo_list *list)
{
	for (size_t i = 0; i < list->n; i++)
		scenario_free(list->demo[i]);
	free(list->demo);
	*list = (struct demo_list){ 0 };
}

const struct scenario *demo_list_find(const struct demo_list *list, const char *name)
{
	for (size_t i = 0; i < list->n; i++)
		if (strcmp(list->demo[i]->name, name) == 0)
			return list->demo[i];
	return NULL;
}

const struct scenario *demo_list_of_lab(const struct demo_list *list, const char *lab)
{
	for (size_t i = 0; i < list->n; i++)
		if (list->demo[i]->lab && !list->demo[i]->goal && strcmp(list->demo[i]->lab, lab) == 0)
			return list->demo[i];
	return NULL;
}

void puzzles_offer(struct buf *b, const char *lab)
{
	struct demo_list list;
	const char *before = b->n ? " Attack a real project's bug with" : "Attack a real project's bug with";
	size_t n = b->n;
	demo_list_open_lesson(&list, lab);
	for (size_t i = 0; i < list.n; i++)
		if (list.demo[i]->story && list.demo[i]->lab && strcmp(list.demo[i]->lab, lab) == 0)
			buf_printf(b, "%s `dlab demo %s`", b->n > n ? " or" : before, list.demo[i]->name);
	buf_str(b, b->n > n ? "." : "");
	demo_list_close(&list);
}
