#include "package.h"

#include <ctype.h>

#include "base/file_list.h"
#include "base/files.h"
#include "base/markdown_source.h"
#include "base/subprocess.h"
#include "grade/intake/records.h"
#include "judge/lab/registry.h"
#include "judge/play/live/scenario_files.h"
#include "scenario/lesson_files.h"

enum { LESSON_BYTES_MAX = 1 << 22 };

int demo_record(const char *scenario, const char *to, const char *scratch, struct err *e)
{
	const char *argv[] = { "dlab", "demo", scenario, "--record", to, NULL };
	return dlab_run_quietly(argv, scratch, e) == 0 ? 0 : err_set(e, "cannot record the demo %s", scenario);
}

/* Appends the course's own version of a lesson, or else the original. A lab need not have either. */
static void read_lesson(struct course *c, const char *lab, struct buf *text)
{
	glob_t original;
	const char *own = arena_printf(&c->arena, "%s/lessons/%s.md", c->folder, lab);
	if (!file_exists(own) && registry_folder(lab))
		own = path_join(&c->arena, registry_folder(lab), "guide.md");
	if (markdown_source_read(own, LESSON_BYTES_MAX, text, IGNORED_ERROR) == 0 ||
	    lesson_files_find(&original, lab, "guide.md", IGNORED_ERROR) != 0)
		return;
	if (original.gl_pathc)
		file_read(original.gl_pathv[0], LESSON_BYTES_MAX, text, IGNORED_ERROR);
	globfree(&original);
}

static bool is_assigned(struct course *c, const char *lessons, const struct scenario *demo)
{
	if (!demo->lab || registry_folder(demo->lab)) /* it brings its own node or recording */
		return false;
	for (size_t i = 0; i < c->n; i++)
		if (strcmp(c->assignments[i].lab_id, demo->lab) == 0)
			return true;
	const char *command = arena_printf(&c->arena, "dlab demo %s", demo->name);
	for (const char *at = lessons; (at = strstr(at, command));) {
		at += strlen(command);
		if (!isalnum((unsigned char)*at) && *at != '-')
			return true;
	}
	return false;
}

static int add_recording(struct arena *a, const struct scenario *demo, const char *home, const char *folder,
	const char *scratch, struct err *e)
{
	const char *installed = arena_printf(a, "%s/recordings/%s.db", home, demo->name);
	const char *to = path_join(a, folder, path_name(installed));
	if (file_exists(installed))
		return file_copy_new(installed, to, e);
	return file_exists_in(home, "solutions") ? demo_record(demo->name, to, scratch, e) : 0;
}

int demo_recordings_make(struct course *c, const char *home, const char *folder, const char *scratch, struct err *e)
{
	struct demo_list demos;
	struct buf lessons = BUF_EMPTY;
	for (size_t i = 0; i < c->n; i++)
		read_lesson(c, c->assignments[i].lab_id, &lessons);
	demo_list_open(&demos);
	int rc = folder_make(folder, e);
	for (size_t i = 0; i < demos.n && rc == 0; i++)
		if (is_assigned(c, buf_cstr(&lessons), demos.demo[i]))
			rc = add_recording(&c->arena, demos.demo[i], home, folder, scratch, e);
	demo_list_close(&demos);
	buf_done(&lessons);
	return rc;
}
