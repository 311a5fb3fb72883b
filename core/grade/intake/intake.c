#include "intake.h"

#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/files.h"
#include "records.h"

enum { NESTING_MAX = 4, REPAIRS_MAX = 40 };

#define DOCUMENTS ".pdf .doc .docx .pptx .mp4 .mov"
#define ENVIRONMENTS ".venv"
/* A program may need these, so they are left out only if the submission is too large with them. */
#define BULKY ENVIRONMENTS " venv env site-packages node_modules target .gradle .cache"

void intake_repaired(struct intake *in, const char *format, ...)
{
	va_list args;
	va_start(args, format);
	if (in->repairs.n <= REPAIRS_MAX)
		file_list_add(&in->arena, &in->repairs,
			in->repairs.n < REPAIRS_MAX ? arena_vprintf(&in->arena, format, args) : "further repairs are not listed");
	va_end(args);
}

void intake_enter(struct intake *in, const char *root)
{
	in->root = root;
	in->files = file_list_tree(&in->arena, root);
}

const char *intake_path(struct intake *in, const char *below_root)
{
	return path_join(&in->arena, in->root, below_root);
}

const char *intake_find(const struct intake *in, const char *name)
{
	for (size_t i = 0; i < in->files.n; i++)
		if (word_in(path_name(in->files.path[i]), name))
			return in->files.path[i];
	return NULL;
}

static int copy_part(struct intake *in, const struct submission *s, size_t i, struct unpack_budget *b, struct err *e)
{
	const char *from = s->from.path[i], *as = s->as.path[i], *to = path_join(&in->arena, in->tree, as);
	struct stat st;
	if (lstat(from, &st) != 0)
		return err_errno(e, "cannot read it");
	if (!S_ISREG(st.st_mode) && !S_ISDIR(st.st_mode)) /* a link could point to another student's work */
		return err_set(e, "symbolic links and special files are not accepted");
	if (*as && file_exists(to)) /* figure-1.png and figure-2.png both lose their number */
		return word_in(path_extension(as), DOCUMENTS " .png .jpg .jpeg .svg .txt .md .log") ? 0 :
			err_set(e, "the student uploaded several versions of %s; remove all but one", as);
	if (!*as || S_ISDIR(st.st_mode) || path_is_archive(as))
		return submission_unpack(from, s->from.n == 1 ? in->tree : to, b, e);
	return word_in(path_extension(as), DOCUMENTS) ? file_write_new(to, SLICE(""), e) : file_copy_new(from, to, e);
}

/* After `python -m venv .`, the environment's folder also holds the work. */
static bool holds_work(struct intake *in, const char *folder)
{
	struct file_list entries = file_list_entries(&in->arena, folder);
	for (size_t i = 0; i < entries.n; i++)
		if (path_is_source(entries.path[i]))
			return true;
	return submission_is_one(folder);
}

static int remove_environments(struct intake *in, json_t *skipped, struct err *e)
{
	intake_enter(in, in->tree);
	for (size_t i = 0; i < in->files.n; i++) {
		const char *path = in->files.path[i];
		size_t n = path_through(path, "pyvenv.cfg conda-meta");
		if (!n)
			continue;
		const char *folder = path_parent(&in->arena, arena_printf(&in->arena, "%.*s", (int)n, path));
		const char *full = intake_path(in, folder);
		if (!*folder || !file_exists(full) || holds_work(in, full))
			continue;
		keys_add(skipped, folder);
		if (tree_remove(full, e) != 0)
			return -1;
	}
	intake_enter(in, in->tree);
	return 0;
}

/* Returns how many archives were extracted; -1 and an error. */
static int extract_nested(struct intake *in, struct unpack_budget *b, struct err *e)
{
	int extracted = 0;
	for (size_t i = 0; i < in->files.n; i++) {
		const char *name = in->files.path[i];
		if (!path_is_archive(name))
			continue;
		const char *archive = intake_path(in, name);
		const char *folder = arena_printf(&in->arena, "%s.extracted", archive);
		if (submission_unpack(archive, folder, b, e) != 0)
			return err_wrap(e, "%s", name);
		if (unlink(archive) != 0 || rename(folder, archive) != 0)
			return err_errno(e, "cannot extract %s", name);
		intake_repaired(in, "extracted %s", name);
		extracted++;
	}
	return extracted;
}

static int unpack_within(struct intake *in, const struct submission *s, struct unpack_budget *b, struct err *e)
{
	in->repairs.n = 0;
	if ((file_exists(in->tree) && tree_remove(in->tree, e) != 0) || folder_make(in->tree, e) != 0)
		return -1;
	for (size_t i = 0; i < s->from.n; i++)
		if (copy_part(in, s, i, b, e) != 0)
			return err_wrap(e, "%s", path_name(s->from.path[i]));
	for (int depth = 0;; depth++) {
		if (remove_environments(in, b->skipped, e) != 0)
			return -1;
		int extracted = depth == NESTING_MAX || intake_find(in, "dlab.json") ? 0 : extract_nested(in, b, e);
		if (extracted <= 0)
			return extracted;
	}
}

int intake_unpack(struct intake *in, const struct submission *s, struct err *e)
{
	json_t *skipped = json_object();
	struct unpack_budget full = { .bytes_max = SUBMISSION_BYTES, .files_max = SUBMISSION_FILES, .skip = ENVIRONMENTS,
		.skipped = skipped }, lean = full;
	lean.skip = BULKY;
	int rc = unpack_within(in, s, &full, e);
	if (rc != 0 && full.exceeded)
		rc = unpack_within(in, s, &lean, e);
	const char *path;
	json_t *is_folder;
	json_object_foreach(skipped, path, is_folder) {
		in->skipped_links |= json_is_false(is_folder);
		intake_repaired(in, json_is_true(is_folder) ? "skipped %s/ (installed packages or build output)" :
			"skipped %s, because links are not followed", path);
	}
	json_decref(skipped);
	return rc;
}
