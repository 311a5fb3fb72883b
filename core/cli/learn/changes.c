#include "changes.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <sys/inotify.h>
#include <unistd.h>

#include "files.h"

enum { EVENTS = IN_CLOSE_WRITE | IN_MOVED_TO | IN_CREATE | IN_ONLYDIR | IN_DONT_FOLLOW, DEPTH_MAX = 12 };

struct folder {
	int watch;  /* its number for inotify */
	char *path; /* owned; from root; "" is root */
};

struct changes {
	int fd;
	char *root;             /* owned */
	struct folder *folders; /* owned */
	size_t folders_n;
	_Alignas(struct inotify_event) char buf[4096]; /* what was read */
	size_t at, n;
};

static bool ends_in(const char *name, const char *end)
{
	size_t n = strlen(name), m = strlen(end);
	return n >= m && strcmp(name + n - m, end) == 0;
}

/* These are not part of a node's source. */
static bool is_left_out(const char *name, bool folder)
{
	static const char *const folders[] = { "bin", "build", "target", "node_modules", "__pycache__" };
	static const char *const ends[] = { "~", ".o", ".pyc", ".tmp", ".swp", "#", ".md", "dlab-screen.txt" };
	for (size_t i = 0; i < ARRAY_LEN(folders); i++)
		if (folder && strcmp(name, folders[i]) == 0)
			return true;
	for (size_t i = 0; i < ARRAY_LEN(ends); i++)
		if (!folder && ends_in(name, ends[i]))
			return true;
	return name[0] == '.' || strcmp(name, "4913") == 0; /* vim looks with that file whether it may write */
}

static char *join(const char *folder, const char *name)
{
	return xasprintf("%s%s%s", folder, *folder ? "/" : "", name);
}

static void add_folder(struct changes *c, const char *path, int depth);

static void add_folders_in(struct changes *c, const char *full, const char *path, int depth)
{
	DIR *d = opendir(full);
	for (struct dirent *x = d ? readdir(d) : NULL; x; x = readdir(d)) {
		char *inner = join(path, x->d_name), *inner_full = join(full, x->d_name);
		if (!is_left_out(x->d_name, true) && file_is_folder(inner_full))
			add_folder(c, inner, depth + 1);
		free(inner);
		free(inner_full);
	}
	if (d)
		closedir(d);
}

/* One that is gone by now, or that may not be read, is none. */
static void add_folder(struct changes *c, const char *path, int depth)
{
	char *full = *path ? join(c->root, path) : xstrdup(c->root);
	int watch = inotify_add_watch(c->fd, full, EVENTS);
	if (watch >= 0) {
		c->folders = xrealloc(c->folders, (c->folders_n + 1) * sizeof *c->folders);
		c->folders[c->folders_n++] = (struct folder){ watch, xstrdup(path) };
		if (depth < DEPTH_MAX)
			add_folders_in(c, full, path, depth);
	}
	free(full);
}

struct changes *changes_open(const char *root, struct err *e)
{
	struct changes *c = xcalloc(1, sizeof *c);
	c->root = xstrdup(root);
	c->fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
	if (c->fd >= 0)
		add_folder(c, "", 0);
	if (c->folders_n > 0)
		return c;
	err_errno(e, "cannot watch the files in %s", root);
	changes_close(c);
	return NULL;
}

void changes_close(struct changes *c)
{
	if (!c)
		return;
	if (c->fd >= 0)
		close(c->fd);
	for (size_t i = 0; i < c->folders_n; i++)
		free(c->folders[i].path);
	free(c->folders);
	free(c->root);
	free(c);
}

int changes_fd(const struct changes *c)
{
	return c->fd;
}

/* The file that an event is about; NULL: none that counts. */
static char *file_of(struct changes *c, const struct inotify_event *event)
{
	const char *folder = NULL;
	for (size_t i = 0; i < c->folders_n && !folder; i++)
		if (c->folders[i].watch == event->wd)
			folder = c->folders[i].path;
	bool is_folder = event->mask & IN_ISDIR;
	if (!folder || event->len == 0 || is_left_out(event->name, is_folder))
		return NULL;
	char *path = join(folder, event->name);
	if (!is_folder && event->mask & (IN_CLOSE_WRITE | IN_MOVED_TO))
		return path;
	if (is_folder)
		add_folder(c, path, 0);
	free(path);
	return NULL;
}

char *changes_next(struct changes *c)
{
	char *path = NULL;
	while (!path) {
		if (c->at == c->n) {
			ssize_t n = read(c->fd, c->buf, sizeof c->buf);
			if (n <= 0)
				return NULL;
			c->n = (size_t)n;
			c->at = 0;
		}
		const struct inotify_event *event = (const void *)(c->buf + c->at);
		c->at += sizeof *event + event->len;
		path = file_of(c, event);
	}
	return path;
}
