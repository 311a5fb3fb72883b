#include "lab_search.h"

#include <dirent.h>
#include <stdlib.h>

#include "base/files.h"
#include "judge/folder/lab_folder.h"
#include "judge/folder/server_lab.h"
#include "judge/lab/registry.h"
#include "scenario/lesson_files.h"

#define RESTRICTED_VARIABLE "DLAB_ONLY_NAMED_LABS"

typedef void warn_fn(const struct err *);

/* The nearest folder, from the current one upwards, that has this file. Owned; or NULL. */
static char *folder_with(const char *file)
{
	char *folder = realpath(".", NULL);
	for (char *slash = folder ? strchr(folder, '\0') : NULL; slash; slash = strrchr(folder, '/')) {
		*slash = '\0';
		char *path = xasprintf("%s/%s", folder, file);
		bool found = file_exists(path);
		free(path);
		if (found)
			return folder;
	}
	free(folder);
	return NULL;
}

char *lab_search_folder(void)
{
	char *root = folder_with("dlab.json"), *folder = root ? xasprintf("%s/labs", root) : xstrdup("labs");
	free(root);
	return folder;
}

static void load(const char *folder, warn_fn *warn)
{
	struct err e;
	if (!lab_folder_load(folder, &e))
		warn(&e);
}

static void load_below(const char *parent, warn_fn *warn)
{
	struct dirent **entries = NULL;
	int n = scandir(parent, &entries, NULL, alphasort);
	for (int i = 0; i < n; i++) {
		char *folder = xasprintf("%s/%s", parent, entries[i]->d_name);
		if (entries[i]->d_name[0] != '.' && lab_folder_exists(folder))
			load(folder, warn);
		free(folder);
		free(entries[i]);
	}
	free((void *)entries);
}

/* Makes the variable's paths absolute, because a child dlab may start in another folder. */
static void load_from_environment(warn_fn *warn)
{
	const char *value = getenv(LABS_VARIABLE);
	if (!value)
		return;
	struct buf absolute = BUF_EMPTY;
	char *list = xstrdup(value), *rest;
	for (const char *folder = strtok_r(list, ":", &rest); folder; folder = strtok_r(NULL, ":", &rest)) {
		char *path = realpath(folder, NULL);
		load(folder, warn);
		if (path)
			buf_printf(&absolute, "%s%s", absolute.n ? ":" : "", path);
		free(path);
	}
	setenv(LABS_VARIABLE, buf_cstr(&absolute), 1);
	buf_done(&absolute);
	free(list);
}

int lab_search_restrict(const char *const *folders, struct err *e)
{
	struct buf list = BUF_EMPTY;
	for (; *folders && !strchr(*folders, ':'); folders++)
		buf_printf(&list, "%s%s", list.n ? ":" : "", *folders);
	setenv(LABS_VARIABLE, buf_cstr(&list), 1);
	setenv(RESTRICTED_VARIABLE, "1", 1);
	buf_done(&list);
	return *folders ? err_set(e, "the path of a lab cannot contain a colon: %s", *folders) : 0;
}

bool lab_search_pass_on(const char *folder)
{
	const char *before = getenv(LABS_VARIABLE);
	if (strchr(folder, ':'))
		return false;
	char *list = xasprintf("%s:%s", folder, before ? before : "");
	setenv(LABS_VARIABLE, list, 1);
	free(list);
	return true;
}

bool lab_search_is_restricted(void)
{
	return getenv(RESTRICTED_VARIABLE) != NULL;
}

/* A lab with servers has nothing to solve, so it is not on the roadmap. */
static void unlist_server_labs(void)
{
	size_t n = 0;
	while (registry_listed()[n])
		n++;
	const struct lab **kept = xcalloc(n + 1, sizeof(const struct lab *)), **end = kept;
	for (const struct lab *const *lab = registry_listed(); *lab; lab++)
		if (!lab_has_servers(*lab))
			*end++ = *lab;
	registry_set_listed(kept);
	free((void *)kept);
}

/* Last, so that a lab of the user's keeps its name. */
static void load_case_studies(void)
{
	glob_t folders;
	struct err ignored;
	if (lesson_files_find(&folders, "case-studies", "*", &ignored) != 0)
		return;
	for (size_t i = 0; i < folders.gl_pathc; i++)
		lab_folder_load(folders.gl_pathv[i], &ignored);
	globfree(&folders);
}

void lab_search(const char *command, warn_fn *warn)
{
	static const char *const exempt[] = { "grade", "course", "site", "new", "check-lab" };
	for (size_t i = 0; i < ARRAY_LEN(exempt); i++)
		if (strcmp(command, exempt[i]) == 0)
			return;
	load_from_environment(warn);
	if (lab_search_is_restricted())
		return;
	char *folder = lab_search_folder();
	load_below(folder, warn);
	if (lab_folder_exists("."))
		load(".", warn);
	load_case_studies();
	unlist_server_labs();
	free(folder);
}
