#include "workspace_course.h"

#include <stdlib.h>

#include "base/compare.h"
#include "base/files.h"
#include "base/workspace.h"
#include "grade/intake/records.h"
#include "judge/lab/mit_course.h"
#include "course_copy.h"
#include "course_text.h"
#include "course_view.h"

#define README_BEGIN "<!-- `dlab course update` rewrites this section. -->\n"
#define README_END "<!-- End of the section. -->\n"

enum { README_MAX = 1 << 20, COPY_NUMBER_MAX = 1000000000 };

static bool courses_are_off(void)
{
	const char *value = getenv(NO_COURSE_VARIABLE);
	return value && *value;
}

static char *installed_folder(void)
{
	char *home = dlab_home(IGNORED_ERROR);
	char *folder = home ? xasprintf("%s/" COURSE_INSTALLED, home) : NULL;
	free(home);
	return folder;
}

char *course_installed(void)
{
	char *folder = courses_are_off() ? NULL : installed_folder();
	char *file = folder ? xasprintf("%s/" COURSE_FILE, folder) : NULL;
	bool found = file && file_exists(file);
	free(file);
	if (found)
		return folder;
	free(folder);
	return NULL;
}

struct course *course_load_source(const char *folder, struct err *e)
{
	struct course *c = course_read(folder, e);
	struct err why;
	if (!c)
		return NULL;
	bool is_copy = c->audience != COURSE_ORIGINAL;
	course_free(c);
	if (!is_copy || course_copy_verify(folder, &why) == 0)
		return course_load(folder, e);
	err_set(e, "the course in %s is damaged: %s. Download or install it again", folder, why.text);
	return NULL;
}

/* --- the copy --- */

bool workspace_has_course(const json_t *doc)
{
	return json_is_object(json_get(doc, "course"));
}

/* N of ".course/N"; 0 if dlab.json names no such folder. */
static int64_t copy_number(const json_t *doc)
{
	static const char prefix[] = COURSE_COPIES "/";
	const char *copy = json_text(json_get(doc, "course"), "copy");
	int64_t number;
	bool valid = starts_with(copy, prefix) && slice_int(slice_of(copy + strlen(prefix)), &number);
	return valid && number > 0 && number < COPY_NUMBER_MAX ? number : 0;
}

char *workspace_course_copy(const char *root, const json_t *doc, struct err *e)
{
	long long number = copy_number(doc);
	char *folder = xasprintf("%s/" COURSE_COPIES "/%lld", root, number);
	struct err why;
	if (!number)
		err_set(e, "\"course\" in dlab.json names no folder in " COURSE_COPIES "/");
	else if (!file_is_folder(folder))
		err_set(e, COURSE_COPIES "/%lld is missing", number);
	else if (course_copy_verify(folder, &why) != 0)
		err_set(e, "in " COURSE_COPIES "/%lld, %s", number, why.text);
	else
		return folder;
	free(folder);
	return NULL;
}

int workspace_course_follow(const char *root, const json_t *doc, struct err *e)
{
	struct err why;
	if (!workspace_has_course(doc) || courses_are_off())
		return 0;
	char *folder = workspace_course_copy(root, doc, &why);
	if (!folder)
		return err_set(e, "this workspace's copy of the course is damaged: %s.\nRun `dlab course update` to repair it. "
			"Your code and your progress are not affected", why.text);
	struct course *c = course_load(folder, &why);
	free(folder);
	if (!c)
		return err_set(e, "this dlab cannot use the workspace's course: %s.\nInstall the dlab release that your course "
			"uses, or get a newer version of the course with `dlab course update`", why.text);
	course_follow(c);
	return 0;
}

static int follow_installed(struct err *e)
{
	char *folder = course_installed();
	struct course *c = folder ? course_load_source(folder, e) : NULL;
	int rc = folder && !c ? -1 : 0;
	if (c)
		course_follow(c);
	free(folder);
	return rc;
}

int course_follow_here(bool or_installed, bool has_own_node, struct err *e)
{
	struct workspace w;
	if (workspace_open(&w, IGNORED_ERROR) != 0) /* the command reports it */
		return 0;
	if (workspace_is_mit(w.doc)) {
		char *ignored = xasprintf("%s/.gitignore", w.state);
		file_write_new(ignored, SLICE("*\n"), IGNORED_ERROR);
		free(ignored);
		if (!has_own_node && !courses_are_off())
			mit_course_follow();
	}
	int rc = w.doc ? workspace_course_follow(w.root, w.doc, e) : or_installed ? follow_installed(e) : 0;
	workspace_close(&w);
	return rc;
}

static bool is_installed(const struct course *c)
{
	char *installed = installed_folder();
	bool same = installed && path_same_file(installed, c->folder);
	free(installed);
	return same;
}

int workspace_course_stage(const char *root, json_t *doc, const struct course *c, struct err *e)
{
	char *copy = xasprintf(COURSE_COPIES "/%lld", (long long)(copy_number(doc) % (COPY_NUMBER_MAX - 1)) + 1);
	char *folder = xasprintf("%s/%s", root, copy);
	int rc = file_exists(folder) ? tree_remove(folder, e) : 0; /* from an interrupted update */
	if (rc == 0)
		rc = course_copy_write(c, COURSE_FOR_STUDENTS, folder, e);
	if (rc == 0) {
		json_t *entry = json_pack("{s:s}", "copy", copy);
		if (!is_installed(c) && slice_utf8(slice_of(c->folder)))
			json_object_set_new(entry, "source", json_string(c->folder));
		json_object_set_new(doc, "course", entry);
	}
	free(folder);
	free(copy);
	return rc;
}

void workspace_course_prune(const char *root, const json_t *doc)
{
	struct arena a;
	arena_init(&a);
	const char *copies = path_join(&a, root, COURSE_COPIES);
	struct file_list entries = file_list_entries(&a, copies);
	for (size_t i = 0; i < entries.n; i++) {
		const char *name = path_name(entries.path[i]);
		int64_t number;
		if (slice_int(slice_of(name), &number) && number != copy_number(doc))
			tree_remove(path_join(&a, copies, name), IGNORED_ERROR);
	}
	arena_done(&a);
}

/* --- the README --- */

void course_readme_section(struct buf *b, const struct course *c)
{
	buf_str(b, README_BEGIN "\n## Assignments\n\n");
	course_print_table(b, c);
	buf_str(b, "\n" README_END);
}

int course_readme_update(const char *root, const struct course *c, struct err *e)
{
	char *path = xasprintf("%s/README.md", root);
	struct buf old = BUF_EMPTY, text = BUF_EMPTY;
	bool readable = file_read(path, README_MAX, &old, IGNORED_ERROR) == 0;
	const char *begin = readable ? strstr(buf_cstr(&old), README_BEGIN) : NULL;
	const char *end = begin ? strstr(begin, README_END) : NULL;
	int rc = 0;
	if (end) {
		end += strlen(README_END);
		buf_add(&text, old.s, (size_t)(begin - old.s));
		course_readme_section(&text, c);
		buf_add(&text, end, old.n - (size_t)(end - old.s));
		if (!slice_eq(buf_as_slice(&old), buf_as_slice(&text)))
			rc = file_replace(path, buf_as_slice(&text), e);
	}
	buf_done(&old);
	buf_done(&text);
	free(path);
	return rc;
}
