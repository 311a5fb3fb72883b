#include "folder_changes.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/inotify.h>
#include <unistd.h>

enum { DEPTH_MAX = 32 };

struct watch {
	int descriptor;
	int number; /* of the folder that it is, or that it is in */
	int depth;
	char *path; /* owned */
};

struct folder_changes {
	int fd;
	int count;
	bool *has_changed;     /* owned; by number */
	struct watch *watches; /* owned */
	size_t watches_n;
};

struct folder_changes *folder_changes_open(int count, struct err *e)
{
	int fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
	if (fd < 0) {
		err_set(e, "cannot watch files (inotify): %s", strerror(errno));
		return NULL;
	}
	struct folder_changes *c = xcalloc(1, sizeof *c);
	c->fd = fd;
	c->count = count;
	c->has_changed = xcalloc((size_t)count, sizeof *c->has_changed);
	return c;
}

void folder_changes_close(struct folder_changes *c)
{
	if (!c)
		return;
	close(c->fd);
	for (size_t i = 0; i < c->watches_n; i++)
		free(c->watches[i].path);
	free(c->watches);
	free(c->has_changed);
	free(c);
}

static struct watch *watch_find(const struct folder_changes *c, int descriptor)
{
	for (size_t i = 0; i < c->watches_n; i++)
		if (c->watches[i].descriptor == descriptor)
			return &c->watches[i];
	return NULL;
}

static bool watch_add(struct folder_changes *c, int number, int depth, const char *path)
{
	const uint32_t mask = IN_CREATE | IN_MODIFY | IN_MOVE | IN_DELETE | IN_ONLYDIR | (depth ? IN_DONT_FOLLOW : 0);
	int descriptor = inotify_add_watch(c->fd, path, mask);
	if (descriptor < 0)
		return false;
	struct watch *w = watch_find(c, descriptor);
	if (w) { /* it may have been renamed */
		free(w->path);
	} else {
		c->watches = xrealloc(c->watches, (c->watches_n + 1) * sizeof *c->watches);
		w = &c->watches[c->watches_n++];
	}
	*w = (struct watch){ descriptor, number, depth, xstrdup(path) };
	return true;
}

static bool may_be_subfolder(const struct dirent *entry)
{
	return (entry->d_type == DT_DIR || entry->d_type == DT_UNKNOWN) && strcmp(entry->d_name, ".") != 0 &&
		strcmp(entry->d_name, "..") != 0;
}

static bool watch_tree(struct folder_changes *c, int number, int depth, const char *path)
{
	if (depth > DEPTH_MAX || !watch_add(c, number, depth, path))
		return false;
	DIR *d = opendir(path);
	for (const struct dirent *entry; d && (entry = readdir(d));) {
		if (!may_be_subfolder(entry))
			continue;
		char *below = xasprintf("%s/%s", path, entry->d_name);
		watch_tree(c, number, depth + 1, below);
		free(below);
	}
	if (d)
		closedir(d);
	return true;
}

int folder_changes_watch(struct folder_changes *c, int number, const char *path, struct err *e)
{
	return watch_tree(c, number, 0, path) ? 0 : err_set(e, "cannot watch %s: %s", path, strerror(errno));
}

static void see_event(struct folder_changes *c, const struct inotify_event *event)
{
	struct watch *w = watch_find(c, event->wd);
	if (!w)
		return;
	if (event->mask & IN_IGNORED) { /* the folder is gone */
		free(w->path);
		*w = c->watches[--c->watches_n];
		return;
	}
	c->has_changed[w->number] = true;
	if ((event->mask & IN_ISDIR) && (event->mask & (IN_CREATE | IN_MOVED_TO))) {
		char *below = xasprintf("%s/%s", w->path, event->name);
		watch_tree(c, w->number, w->depth + 1, below);
		free(below);
	}
}

bool folder_changes_take(struct folder_changes *c, int number)
{
	union {
		struct inotify_event event;
		char room[16 * (sizeof(struct inotify_event) + NAME_MAX + 1)];
	} u;
	assert(number >= 0 && number < c->count);
	for (ssize_t n; (n = read(c->fd, u.room, sizeof u.room)) > 0;)
		for (const char *at = u.room; at < u.room + n;) {
			const struct inotify_event *event = (const void *)at;
			see_event(c, event);
			at += sizeof *event + event->len;
		}
	bool has_changed = c->has_changed[number];
	c->has_changed[number] = false;
	return has_changed;
}
