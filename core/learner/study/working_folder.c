#include "changes.h"

#include <dirent.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <glob.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/compare.h"
#include "base/text.h"

enum { SCANNED_ENTRIES_MAX = 600, SHOWN_NAME_COLUMNS = 60 };

#define WRITTEN_BY_TOOLS "@(.*|*~|*#|*.md|*.o|*.class|bin|build|target|node_modules|__pycache__|venv|dlab-*)"

struct folder_scan {
	const char *root;
	json_t *folders; /* a queue of paths from the root; each is "" or ends in a slash */
	json_t *files;   /* the time of each path's last write, in nanoseconds */
	int entries;
};

static void scan_entry(struct folder_scan *s, DIR *dir, const char *folder, const char *name)
{
	struct stat st;
	if (fnmatch(WRITTEN_BY_TOOLS, name, FNM_EXTMATCH) == 0 || is_source_file(name) ||
		fstatat(dirfd(dir), name, &st, AT_SYMLINK_NOFOLLOW) != 0)
		return;
	char *path = xasprintf("%s%s%s", folder, name, S_ISDIR(st.st_mode) ? "/" : "");
	if (S_ISDIR(st.st_mode))
		json_array_append_new(s->folders, json_string_nocheck(path));
	else if (S_ISREG(st.st_mode))
		json_object_set_new_nocheck(s->files, path, json_integer(st.st_ctim.tv_sec * NS_PER_S + st.st_ctim.tv_nsec));
	free(path);
}

static void scan_folder(struct folder_scan *s, const char *folder)
{
	char *path = xasprintf("%s/%s", s->root, folder);
	DIR *dir = opendir(path);
	free(path);
	if (!dir)
		return;
	for (const struct dirent *x; s->entries < SCANNED_ENTRIES_MAX && (x = readdir(dir)); s->entries++)
		scan_entry(s, dir, folder, x->d_name);
	closedir(dir);
}

/* The folders in a shared one, such as /tmp, belong to other programs. */
json_t *working_folder_snapshot(const char *root)
{
	struct folder_scan s = { .root = root, .folders = json_pack("[s]", ""), .files = json_object() };
	struct stat st;
	size_t most = stat(root, &st) == 0 && st.st_mode & S_ISVTX ? 1 : SIZE_MAX;
	for (size_t i = 0; i < json_array_size(s.folders) && i < most && s.entries < SCANNED_ENTRIES_MAX; i++)
		scan_folder(&s, json_string_value(json_array_get(s.folders, i)));
	json_decref(s.folders);
	json_int_t unseen_until_ns = s.entries < SCANNED_ENTRIES_MAX ? 0 : time(NULL) * NS_PER_S;
	return json_pack("{s:o, s:I}", "files", s.files, "unseen_until_ns", unseen_until_ns);
}

/* An old file can be missing from an incomplete snapshot. */
static json_t *written_between(const json_t *before, const json_t *after)
{
	json_t *written = json_object(), *files = json_get(after, "files"), *time_ns;
	const char *path;
	json_object_foreach(files, path, time_ns) {
		const json_t *old = json_object_get(json_get(before, "files"), path);
		json_int_t unseen_until_ns = json_integer_value(json_get(before, "unseen_until_ns"));
		if (old ? !json_equal(old, time_ns) : json_integer_value(time_ns) >= unseen_until_ns)
			json_object_set_new_nocheck(written, path, json_true());
	}
	return written;
}

static void drop_open_files(json_t *written, const char *root, const char *descriptors)
{
	glob_t links;
	if (!json_object_size(written) || glob(descriptors, GLOB_NOSORT, NULL, &links) != 0)
		return;
	for (size_t i = 0; i < links.gl_pathc; i++) {
		char target[PATH_MAX] = "";
		if (readlink(links.gl_pathv[i], target, sizeof target - 1) > 0 && starts_with(target, root) &&
			target[strlen(root)] == '/')
			json_object_del(written, target + strlen(root) + 1);
	}
	globfree(&links);
}

void working_folder_drop_open_files(json_t *written, const char *root)
{
	drop_open_files(written, root, "/proc/self/fd/*"); /* the usual case, and faster */
	drop_open_files(written, root, "/proc/[0-9]*/fd/*");
}

char *working_folder_warning(const char *root, const json_t *before)
{
	json_t *after = working_folder_snapshot(root), *written = written_between(before, after);
	working_folder_drop_open_files(written, root);
	size_t n = json_object_size(written);
	struct buf b = BUF_EMPTY;
	if (n) {
		text_add(&b, slice_of(json_object_iter_key(json_object_iter(written))), SHOWN_NAME_COLUMNS, false);
		if (n > 1)
			buf_printf(&b, " and %zu other file%s", n - 1, n == 2 ? "" : "s");
		buf_str(&b, " changed during the tests. A node should write only to its data folder (see `dlab guide sdk`). "
			"All nodes and runs share the working folder, and in grading it is read-only");
		buf_cstr(&b);
	}
	json_decref(written);
	json_decref(after);
	return b.s;
}
