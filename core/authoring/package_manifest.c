#include "package_manifest.h"

#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/files.h"
#include "grade/publish/score_tables.h"

#define MANIFEST ".manifest"

enum { MANIFEST_MAX = 1 << 20, PACKAGE_FILE_MAX = 1 << 30 };

/* The file's line in a manifest; NULL unless it is a regular file that can be read. */
static const char *manifest_line(struct arena *a, const char *out, const char *name)
{
	const char *path = path_join(a, out, name), *line = NULL;
	struct buf data = BUF_EMPTY;
	struct stat st;
	if (lstat(path, &st) == 0 && S_ISREG(st.st_mode) &&
		file_read(path, PACKAGE_FILE_MAX, &data, &(struct err){ "" }) == 0)
		line = arena_printf(a, "%016llx %s\n", (unsigned long long)hash_bytes(1, data.s, data.n), name);
	buf_done(&data);
	return line;
}

static bool is_listed(const struct file_list *files, const char *name)
{
	for (size_t i = 0; i < files->n; i++)
		if (strcmp(files->path[i], name) == 0)
			return true;
	return false;
}

static int remove_obsolete(struct arena *a, const char *out, const struct file_list *written, const char *previous,
	struct buf *report, struct err *e)
{
	static const struct { const char *folder, *extension; } kinds[] = { { "students", ".yml" },
		{ "gradescope", ".zip" } };
	for (size_t k = 0; k < ARRAY_LEN(kinds); k++) {
		struct file_list files = file_list_entries(a, path_join(a, out, kinds[k].folder));
		for (size_t i = 0; i < files.n; i++) {
			const char *name = path_join(a, kinds[k].folder, files.path[i]), *path = path_join(a, out, name);
			if (strcmp(path_extension(name), kinds[k].extension) != 0 || is_listed(written, name))
				continue;
			const char *line = manifest_line(a, out, name);
			if (!line || !strstr(previous, line))
				buf_printf(report,
					"%s: warning: this run did not write the file. It was kept, since it may be yours\n", path);
			else if (unlink(path) == 0)
				buf_printf(report, "Removed %s, which belongs to an earlier package.\n", path);
			else
				return err_errno(e, "cannot remove %s", path);
		}
	}
	return 0;
}

static int read_manifest(struct arena *a, const char *out, struct buf *text, struct err *e)
{
	const char *path = path_join(a, out, MANIFEST);
	return file_exists(path) ? file_read(path, MANIFEST_MAX, text, e) : 0;
}

int package_put(struct arena *a, const char *from, const char *out, const char *name, struct buf *report, struct err *e)
{
	const char *path = path_join(a, out, name), *old = manifest_line(a, out, name);
	struct buf text = {};
	int rc = read_manifest(a, out, &text, e);
	if (rc == 0 && old && !strstr(buf_cstr(&text), old)) {
		const char *kept = output_keep_edited(a, path, e);
		if (kept)
			buf_printf(report, "%s: warning: it may have had edits of yours. That version is now %s\n", path, kept);
		rc = kept ? 0 : -1;
	}
	if (rc == 0 && rename(from, path) != 0)
		rc = err_errno(e, "cannot write %s", path);
	const char *line = rc == 0 ? manifest_line(a, out, name) : nullptr;
	if (line) {
		buf_str(&text, line);
		rc = file_replace(path_join(a, out, MANIFEST), buf_as_slice(&text), e);
	}
	buf_done(&text);
	return rc;
}

int package_manifest_update(struct arena *a, const char *out, const struct file_list *written, struct buf *report,
	struct err *e)
{
	const char *path = path_join(a, out, MANIFEST);
	struct buf text = BUF_EMPTY;
	int rc = read_manifest(a, out, &text, e);
	if (rc == 0)
		rc = remove_obsolete(a, out, written, buf_cstr(&text), report, e);
	text.n = 0;
	for (size_t i = 0; i < written->n && rc == 0; i++) {
		const char *line = manifest_line(a, out, written->path[i]);
		buf_str(&text, line ? line : "");
	}
	if (rc == 0)
		rc = file_replace(path, buf_as_slice(&text), e);
	buf_done(&text);
	return rc;
}
