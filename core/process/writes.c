#include "writes.h"

#include <dirent.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/inotify.h>
#include <unistd.h>

#include "files.h"

enum { FILES_MOST = 64, BYTES_MOST = 1 << 20 };

struct file {
	char *name;       /* owned */
	struct buf before;/* owned */
	bool existed;
	bool too_long;    /* it cannot be given back */
	int first, last;  /* of the changes in this step; 0: it was not touched */
};

struct writes {
	char *folder;     /* owned */
	int watch;        /* in the shared inotify instance */
	struct writes *next;
	struct file file[FILES_MOST];
	int files;
	int changes;      /* in this step */
	bool unclear;     /* more has happened than is told here */
};

/* One inotify instance serves all nodes and all runs. Closing an instance blocks for several milliseconds, and a user
 * may have only 128 of them, fewer than the nodes of all workers on a large machine. */
static _Thread_local struct {
	pid_t owner; /* a forked worker opens its own */
	int fd;
	struct writes *watched;
} inotify;

static bool inotify_open(void)
{
	if (inotify.owner == getpid())
		return true;
	inotify.fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
	inotify.watched = NULL;
	inotify.owner = inotify.fd < 0 ? 0 : getpid();
	return inotify.fd >= 0;
}

static char *path_of(const struct writes *w, const struct file *f)
{
	return xasprintf("%s/%s", w->folder, f->name);
}

static struct file *file_named(struct writes *w, const char *name)
{
	for (int i = 0; i < w->files; i++)
		if (strcmp(w->file[i].name, name) == 0)
			return &w->file[i];
	if (w->files == FILES_MOST)
		return NULL;
	w->file[w->files] = (struct file){ .name = xstrdup(name), .before = BUF_EMPTY };
	return &w->file[w->files++];
}

static void file_keep(const struct writes *w, struct file *f)
{
	struct err e;
	char *path = path_of(w, f);
	f->before.n = 0;
	f->existed = file_exists(path);
	f->too_long = f->existed && file_read(path, BYTES_MOST, &f->before, &e) != 0;
	free(path);
}

static void take_change(struct writes *w, const struct inotify_event *e)
{
	struct file *f = e->len ? file_named(w, e->name) : NULL;
	w->changes++;
	if (!f || (e->mask & (IN_ISDIR | IN_Q_OVERFLOW))) {
		w->unclear = true;
		return;
	}
	f->first = f->first ? f->first : w->changes;
	f->last = w->changes;
}

static void take_changes(void)
{
	union {
		struct inotify_event event;
		char room[16 * (sizeof(struct inotify_event) + NAME_MAX + 1)];
	} u;
	for (ssize_t n; (n = read(inotify.fd, u.room, sizeof u.room)) > 0;)
		for (const char *at = u.room; at < u.room + n;) {
			const struct inotify_event *e = (const void *)at;
			for (struct writes *w = inotify.watched; w; w = w->next)
				if (e->wd == w->watch || (e->mask & IN_Q_OVERFLOW))
					take_change(w, e);
			at += sizeof *e + e->len;
		}
}

struct writes *writes_watch(const char *folder)
{
	const uint32_t changes = IN_CREATE | IN_MODIFY | IN_CLOSE_WRITE | IN_MOVED_FROM | IN_MOVED_TO | IN_DELETE;
	DIR *d = opendir(folder);
	int watch = d && inotify_open() ? inotify_add_watch(inotify.fd, folder, changes) : -1;
	if (watch < 0) {
		if (d)
			closedir(d);
		return NULL;
	}
	struct writes *w = xcalloc(1, sizeof *w);
	w->folder = xstrdup(folder);
	w->watch = watch;
	w->next = inotify.watched;
	inotify.watched = w;
	for (const struct dirent *e; (e = readdir(d));) {
		struct file *f = e->d_name[0] == '.' ? NULL : file_named(w, e->d_name);
		if (f)
			file_keep(w, f);
	}
	closedir(d);
	return w;
}

void writes_free(struct writes *w)
{
	if (!w)
		return;
	for (int i = 0; i < w->files; i++) {
		free(w->file[i].name);
		buf_done(&w->file[i].before);
	}
	struct writes **place = &inotify.watched;
	while (*place != w)
		place = &(*place)->next;
	*place = w->next;
	inotify_rm_watch(inotify.fd, w->watch);
	take_changes(); /* leaves the queue empty for the next run */
	free(w->folder);
	free(w);
}

void writes_step(struct writes *w)
{
	take_changes();
	for (int i = 0; i < w->files; i++)
		if (w->file[i].first) {
			file_keep(w, &w->file[i]);
			w->file[i].first = w->file[i].last = 0;
		}
	w->changes = 0;
	w->unclear = false;
}

/* Something to read was written, and it is no file that came and went within the step. */
static bool was_written(const struct writes *w, const struct file *f)
{
	if (!f->first || f->existed)
		return f->first;
	char *path = path_of(w, f);
	bool exists = file_exists(path);
	free(path);
	return exists;
}

static const struct file *first_written(const struct writes *w)
{
	const struct file *first = NULL;
	for (int i = 0; i < w->files; i++)
		if (was_written(w, &w->file[i]) && (!first || w->file[i].first < first->first))
			first = &w->file[i];
	return first;
}

bool writes_several(struct writes *w)
{
	take_changes();
	const struct file *first = first_written(w);
	int others = 0;
	for (int i = 0; first && i < w->files; i++) {
		const struct file *f = &w->file[i];
		if (f == first || !was_written(w, f))
			continue;
		if (f->first < first->last || f->too_long)
			return false;
		others++;
	}
	return others > 0 && !w->unclear;
}

static void file_give_back(const struct writes *w, const struct file *f)
{
	struct err e;
	char *path = path_of(w, f);
	if (f->existed)
		file_replace(path, buf_as_slice(&f->before), &e);
	else
		unlink(path);
	free(path);
}

void writes_tear(struct writes *w, struct buf *what)
{
	const struct file *first = first_written(w);
	const char *between = " but not ";
	buf_printf(what, "`%s`", first->name);
	for (int i = 0; i < w->files; i++)
		if (&w->file[i] != first && was_written(w, &w->file[i])) {
			file_give_back(w, &w->file[i]);
			buf_printf(what, "%s`%s`", between, w->file[i].name);
			between = ", ";
		}
}
