/* student_files.c - the allow-list of a lab's files that students get. */
#include <dirent.h>
#include <stdlib.h>
#include <strings.h>
#include <sys/stat.h>

#include "folder_lab.h"
#include "lab_folder.h"

enum { FILES_MAX = 2000 };

struct listing {
	const char *folder;
	struct arena arena;
	const char *paths[FILES_MAX];
	size_t n;
};

static bool begins_with_folder(const char *path, const char *folder)
{
	size_t n = strlen(folder);
	return strncasecmp(path, folder, n) == 0 && (!path[n] || path[n] == '/');
}

const char *student_path(struct arena *a, const char *path)
{
	char *plain = arena_printf(a, "%s", strncmp(path, "./", 2) == 0 ? path + 2 : path);
	size_t n = strlen(plain);
	if (n > 1 && plain[n - 1] == '/')
		plain[n - 1] = '\0';
	bool escapes = !*plain || *plain == '/' || *plain == '.' || strstr(plain, "/.") || strstr(plain, "//");
	return escapes || begins_with_folder(plain, LAB_SOLUTION) || begins_with_folder(plain, LAB_WRONG) ? NULL : plain;
}

/* The file type of a path; S_IFLNK if any part of it is a link, and 0 if it does not exist. */
static mode_t type_of(struct listing *l, const char *path)
{
	struct stat st;
	for (const char *end = path;; end++) {
		end += strcspn(end, "/");
		if (lstat(arena_printf(&l->arena, "%s/%.*s", l->folder, (int)(end - path), path), &st) != 0)
			return 0;
		if (!*end || S_ISLNK(st.st_mode))
			return st.st_mode & S_IFMT;
	}
}

static int add_file(struct listing *l, const char *path, struct err *e)
{
	for (size_t i = 0; i < l->n; i++)
		if (strcmp(l->paths[i], path) == 0)
			return 0;
	if (l->n == FILES_MAX)
		return err_set(e, "%s has more than %d files for students", l->folder, FILES_MAX);
	l->paths[l->n++] = path;
	return 0;
}

static int is_visible(const struct dirent *entry)
{
	return entry->d_name[0] != '.' && strcmp(entry->d_name, "__pycache__") != 0;
}

static int add_tree(struct listing *l, const char *path, struct err *e)
{
	mode_t type = type_of(l, path);
	if (type != S_IFDIR)
		return type == S_IFREG ? add_file(l, path, e) : 0;
	struct dirent **entries;
	int n = scandir(arena_printf(&l->arena, "%s/%s", l->folder, path), &entries, is_visible, alphasort), rc = 0;
	if (n < 0)
		return err_errno(e, "cannot read %s/%s", l->folder, path);
	for (int i = 0; i < n; i++) {
		rc = rc != 0 ? rc : add_tree(l, arena_printf(&l->arena, "%s/%s", path, entries[i]->d_name), e);
		free(entries[i]);
	}
	free((void *)entries);
	return rc;
}

static int add_required(struct listing *l, const char *path, struct err *e)
{
	mode_t type = type_of(l, path);
	if (type == S_IFREG || type == S_IFDIR)
		return add_tree(l, path, e);
	return err_set(e, "students need %s/%s, but it %s", l->folder, path,
		type == S_IFLNK ? "is a link, which dlab does not follow" : "does not exist");
}

static int list(struct listing *l, const struct folder_lab *f, struct err *e)
{
	static const char *const lesson[] = {
		"guide.md", "hints.md", "start.txt", "scenario-limits.json", "figures", "start",
	};
	int rc = add_required(l, LAB_FILE, e);
	for (size_t i = 0; i < ARRAY_LEN(lesson) && rc == 0; i++)
		rc = add_tree(l, lesson[i], e);
	if (rc == 0 && type_of(l, "demo.db") == S_IFREG) /* a recording, which plays without the reference */
		rc = add_tree(l, "demo.db", e) == 0 ? add_tree(l, "demo.scenario", e) : -1;
	for (char *const *word = f->grader; word && *word && rc == 0; word++) {
		const char *path = student_path(&l->arena, *word);
		mode_t type = path ? type_of(l, path) : 0;
		rc = type == S_IFREG || type == S_IFLNK ? add_required(l, path, e) : 0;
	}
	for (size_t i = 0; i < f->includes_n && rc == 0; i++)
		rc = add_required(l, f->includes[i], e);
	return rc;
}

int lab_folder_student_files(const struct lab *lab, int (*visit)(void *ctx, const char *path, struct err *), void *ctx,
	struct err *e)
{
	struct listing *l = xcalloc(1, sizeof *l);
	l->folder = folder_lab_of(lab)->folder;
	arena_init(&l->arena);
	int rc = list(l, folder_lab_of(lab), e);
	for (size_t i = 0; i < l->n && rc == 0; i++)
		rc = visit(ctx, l->paths[i], e);
	arena_done(&l->arena);
	free(l);
	return rc;
}
