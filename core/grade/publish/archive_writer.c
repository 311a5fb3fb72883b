#include "archive_writer.h"

#include <fnmatch.h>
#include <time.h>
#include <unistd.h>

#include "base/file_list.h"
#include "base/files.h"

enum { FILE_MAX = 1 << 28 };

static int cannot_write(const struct archive_writer *w, struct err *e)
{
	return err_set(e, "cannot write %s: %s", w->path, w->lib.archive_error_string(w->archive));
}

int archive_writer_open(struct archive_writer *w, const char *path, struct err *e)
{
	if (archives_load(&w->lib, e) != 0)
		return -1;
	w->path = path;
	w->archive = w->lib.archive_write_new();
	if (word_in(path_extension(path), ".zip")) {
		w->lib.archive_write_set_format_zip(w->archive);
	} else {
		w->lib.archive_write_set_format_gnutar(w->archive);
		w->lib.archive_write_add_filter_gzip(w->archive);
	}
	if (w->lib.archive_write_open_filename(w->archive, path) != ARCHIVE_OK) {
		cannot_write(w, e);
		w->lib.archive_write_free(w->archive);
		return -1;
	}
	arena_init(&w->arena);
	return 0;
}

int archive_writer_close(struct archive_writer *w, int rc, struct err *e)
{
	if (rc == 0 && w->lib.archive_write_close(w->archive) != ARCHIVE_OK)
		rc = cannot_write(w, e);
	w->lib.archive_write_free(w->archive);
	if (rc != 0)
		unlink(w->path);
	arena_done(&w->arena);
	return rc == 0 ? 0 : -1;
}

int archive_add_text(struct archive_writer *w, const char *name, struct slice text, bool executable, struct err *e)
{
	const struct archives *lib = &w->lib;
	struct archive_entry *entry = lib->archive_entry_new();
	lib->archive_entry_set_pathname(entry, name);
	lib->archive_entry_set_filetype(entry, AE_IFREG);
	lib->archive_entry_set_perm(entry, executable ? 0755 : 0644);
	lib->archive_entry_set_size(entry, (la_int64_t)text.n);
	lib->archive_entry_set_mtime(entry, time(NULL), 0);
	bool whole = lib->archive_write_header(w->archive, entry) == ARCHIVE_OK &&
		lib->archive_write_data(w->archive, text.s, text.n) == (la_ssize_t)text.n;
	lib->archive_entry_free(entry);
	return whole ? 0 : err_set(e, "cannot add %s to the archive: %s", name, lib->archive_error_string(w->archive));
}

int archive_add_file(struct archive_writer *w, const char *name, const char *path, struct err *e)
{
	struct buf text = BUF_EMPTY;
	int rc = file_read(path, FILE_MAX, &text, e);
	if (rc == 0)
		rc = archive_add_text(w, name, buf_as_slice(&text), access(path, X_OK) == 0, e);
	buf_done(&text);
	return rc;
}

static bool is_left_out(const char *path)
{
	return path_through(path, "__pycache__") || fnmatch("*/case-studies/*/solution/*", path, 0) == 0;
}

int archive_add_tree(struct archive_writer *w, const char *name, const char *path, struct err *e)
{
	struct arena *a = &w->arena;
	if (!file_is_folder(path))
		return file_exists(path) ? archive_add_file(w, name, path, e) : 0;
	struct file_list files = file_list_tree(a, path);
	for (size_t i = 0; i < files.n; i++)
		if (!is_left_out(files.path[i]) &&
		    archive_add_file(w, path_join(a, name, files.path[i]), path_join(a, path, files.path[i]), e) != 0)
			return -1;
	return 0;
}
