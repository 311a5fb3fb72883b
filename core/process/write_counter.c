#include "step_tracing.h"

#include <dirent.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/inotify.h>
#include <unistd.h>

enum { FOLDERS_MAX = 64, FILES_MAX = 64 };

/* A file that the present step has touched. */
struct touched {
	int watch;
	char name[NAME_MAX + 1];
	int opened;   /* how often, less the closes */
	bool is_new;
	bool changed; /* and not yet counted */
};

struct write_counter {
	int fd;
	struct { int watch; char *path; /* owned */ } folder[FOLDERS_MAX];
	int folders;
	struct touched file[FILES_MAX];
	int files;
	uint32_t writes;
	char last[NAME_MAX + 1];
};

/* Closing an inotify instance blocks for several milliseconds, so one is kept for the next counter. */
static _Thread_local struct {
	pid_t owner; /* a forked worker opens its own; 0: there is none */
	int fd;
} spare;

/* Takes the path. */
static void watch_tree(struct write_counter *c, char *path)
{
	const uint32_t mask = IN_OPEN | IN_CLOSE | IN_CREATE | IN_MODIFY | IN_MOVE | IN_DELETE |
		IN_ONLYDIR | IN_DONT_FOLLOW;
	int watch = c->folders < FOLDERS_MAX ? inotify_add_watch(c->fd, path, mask) : -1;
	if (watch < 0) {
		free(path);
		return;
	}
	c->folder[c->folders].watch = watch;
	c->folder[c->folders++].path = path;
	DIR *d = opendir(path);
	for (const struct dirent *e; d && (e = readdir(d));)
		if ((e->d_type == DT_DIR || e->d_type == DT_UNKNOWN) && strcmp(e->d_name, ".") != 0 &&
			strcmp(e->d_name, "..") != 0)
			watch_tree(c, xasprintf("%s/%s", path, e->d_name));
	if (d)
		closedir(d);
}

static void watch_new_folder(struct write_counter *c, const struct inotify_event *e)
{
	for (int i = 0, n = c->folders; i < n; i++)
		if (c->folder[i].watch == e->wd) {
			watch_tree(c, xasprintf("%s/%s", c->folder[i].path, e->name));
			return;
		}
}

static void count(struct write_counter *c, struct touched *f)
{
	c->writes++;
	f->changed = f->is_new = false;
	snprintf(c->last, sizeof c->last, "%s", f->name);
}

/* New files that were closed before this write are no temporary files of it. */
static void count_write(struct write_counter *c, struct touched *f)
{
	for (struct touched *other = c->file; other < c->file + c->files; other++)
		if (other != f && other->changed && other->is_new && !other->opened)
			count(c, other);
	count(c, f);
}

static struct touched *file_of(struct write_counter *c, const struct inotify_event *e)
{
	struct touched *unused = NULL;
	for (struct touched *f = c->file; f < c->file + c->files; f++) {
		if (f->watch == e->wd && strcmp(f->name, e->name) == 0)
			return f;
		unused = f->opened || f->changed ? unused : f;
	}
	if (!unused)
		unused = c->files < FILES_MAX ? &c->file[c->files++] : c->file;
	if (unused->changed)
		count(c, unused);
	*unused = (struct touched){ .watch = e->wd };
	snprintf(unused->name, sizeof unused->name, "%s", e->name);
	return unused;
}

static void see_file(struct write_counter *c, const struct inotify_event *e)
{
	struct touched *f = file_of(c, e);
	f->opened += (e->mask & IN_OPEN) != 0;
	f->opened -= (e->mask & IN_CLOSE) && f->opened;
	f->is_new |= (e->mask & IN_CREATE) != 0;
	f->changed |= (e->mask & (IN_CREATE | IN_MODIFY)) != 0;
	if ((e->mask & IN_MOVED_TO) || ((e->mask & IN_DELETE) && !f->is_new))
		count_write(c, f);
	if (e->mask & (IN_MOVED_FROM | IN_DELETE))
		*f = (struct touched){ .watch = -1 };
}

static void read_events(struct write_counter *c, bool counts)
{
	union {
		struct inotify_event event;
		char room[16 * (sizeof(struct inotify_event) + NAME_MAX + 1)];
	} u;
	for (ssize_t n; (n = read(c->fd, u.room, sizeof u.room)) > 0;)
		for (const char *at = u.room; at < u.room + n;) {
			const struct inotify_event *e = (const void *)at;
			if ((e->mask & IN_ISDIR) && (e->mask & (IN_CREATE | IN_MOVED_TO)))
				watch_new_folder(c, e);
			else if (counts && e->len && !(e->mask & IN_ISDIR))
				see_file(c, e);
			at += sizeof *e + e->len;
		}
}

struct write_counter *write_counter_new(const char *folder)
{
	int fd = spare.owner == getpid() ? spare.fd : inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
	if (fd < 0)
		return NULL;
	struct write_counter *c = xcalloc(1, sizeof *c);
	spare.owner = 0;
	c->fd = fd;
	watch_tree(c, xstrdup(folder));
	if (c->folders)
		return c;
	write_counter_free(c);
	return NULL;
}

void write_counter_free(struct write_counter *c)
{
	if (!c)
		return;
	for (int i = 0; i < c->folders; i++) {
		inotify_rm_watch(c->fd, c->folder[i].watch);
		free(c->folder[i].path);
	}
	c->folders = 0;
	read_events(c, false);
	if (spare.owner == getpid())
		close(spare.fd);
	spare.owner = getpid();
	spare.fd = c->fd;
	free(c);
}

void write_counter_skip(struct write_counter *c)
{
	read_events(c, false);
}

/* Files are counted after all events are read, because an open with O_TRUNC can report its change first. */
uint32_t write_counter_take(struct write_counter *c, bool step_is_over)
{
	c->writes = 0;
	read_events(c, true);
	for (struct touched *f = c->file; f < c->file + c->files; f++)
		if (f->changed && (step_is_over || (!f->opened && !f->is_new)))
			count_write(c, f);
	c->files = step_is_over ? 0 : c->files;
	return c->writes;
}

const char *write_counter_last(const struct write_counter *c)
{
	return c->last;
}
