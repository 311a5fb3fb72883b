/* site_folder.c - writes a site. The file .dlab-site lists its files, one per line, so that the next site in the same
 * folder replaces these and no others. */
#include <stdlib.h>
#include <unistd.h>

#include "base/files.h"
#include "site.h"

#define LIST "%s/.dlab-site"

enum { LIST_MAX = 1 << 20 };

int site_check_folder(const char *folder, struct err *e)
{
	char *list = xasprintf(LIST, folder);
	int usable = file_exists(list) ? 1 : folder_is_empty(folder, e);
	free(list);
	if (usable == 0)
		return err_set(e, "%s is not empty, and holds no earlier site; choose a new folder", folder);
	return usable < 0 ? -1 : 0;
}

static bool is_listed(struct buf *list, const char *name)
{
	char *line = xasprintf("\n%s\n", name);
	bool listed = strstr(buf_cstr(list), line) != NULL;
	free(line);
	return listed;
}

static int check_names(const struct site *s, const char *folder, struct buf *before, struct err *e)
{
	int rc = 0;
	for (size_t i = 0; rc == 0 && i < s->files_n; i++) {
		char *path = xasprintf("%s/%s", folder, s->files[i].name);
		if (file_exists(path) && !is_listed(before, s->files[i].name))
			rc = err_set(e, "%s is not from an earlier site, and would be overwritten; move it", path);
		free(path);
	}
	return rc;
}

static int write_files(const struct site *s, const char *folder, struct err *e)
{
	int rc = 0;
	for (size_t i = 0; rc == 0 && i < s->files_n; i++) {
		char *path = xasprintf("%s/%s", folder, s->files[i].name);
		rc = file_replace(path, buf_as_slice(&s->files[i].text), e);
		free(path);
	}
	return rc;
}

static void remove_stale(const char *folder, struct buf *before, struct buf *now)
{
	char *names = xstrdup(buf_cstr(before)), *rest = NULL;
	for (char *name = strtok_r(names, "\n", &rest); name; name = strtok_r(NULL, "\n", &rest)) {
		char *path = xasprintf("%s/%s", folder, name);
		if (!strchr(name, '/') && !is_listed(now, name))
			unlink(path);
		free(path);
	}
	free(names);
}

int site_write(const struct site *s, const char *folder, struct err *e)
{
	struct buf before = BUF_EMPTY, now = BUF_EMPTY;
	char *list = xasprintf(LIST, folder);
	buf_char(&now, '\n');
	for (size_t i = 0; i < s->files_n; i++)
		buf_printf(&now, "%s\n", s->files[i].name);
	int rc = file_exists(list) ? file_read(list, LIST_MAX, &before, e) : folder_make(folder, e);
	char *both = xasprintf("%s%s", buf_cstr(&before), buf_cstr(&now)); /* stays if this command is interrupted */
	if (rc != 0 || check_names(s, folder, &before, e) != 0 || file_replace(list, slice_of(both), e) != 0 ||
	    write_files(s, folder, e) != 0)
		rc = -1;
	if (rc == 0) {
		remove_stale(folder, &before, &now);
		rc = file_replace(list, buf_as_slice(&now), e);
	}
	free(both);
	free(list);
	buf_done(&before);
	buf_done(&now);
	return rc;
}
