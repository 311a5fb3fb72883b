#include "writes.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/files.h"

enum { FILES_MOST = 64, BYTES_MOST = 1 << 20 };

struct file {
	char *name;       /* owned */
	struct buf before;/* owned */
	bool existed;
	int first;        /* its first change in this step; 0: it was not touched */
	bool is_gone;     /* its latest change removed it */
	bool alone_at_first, alone_at_last; /* after that change, no other file differed from before the step */
	struct file *temporary; /* its first change in this step was a rename of that file; or NULL */
	bool saved_again;       /* its second change was another such rename */
	int changes;            /* in this step */
	bool is_reused;         /* a temporary file that has served two saves of one file in some step */
	int held;               /* the descriptor of its placeholder; -1: none */
	int renamed_at;         /* the change that renamed the placeholder; 0: none yet; -1: it was deleted or replaced */
};

struct writes {
	char *folder;     /* owned */
	int watch;        /* in the shared inotify instance */
	struct writes *next;
	struct file file[FILES_MOST];
	int files;
	int changes;      /* in this step */
	bool unclear;     /* more has happened in this step than is told here */
	bool is_unreliable; /* for good: a file could not be kept, or changes may have been missed */
	bool watches_saves;
	struct file *moved; /* the source of the latest rename; or NULL */
	uint32_t cookie;    /* of that rename */
};

/* One inotify instance serves all nodes and all runs. Closing an instance blocks for several milliseconds, and a user
 * may have only 128 of them, fewer than the nodes of all workers on a large machine. */
static _Thread_local struct {
	pid_t owner; /* a forked worker opens its own */
	int fd;
	struct writes *watched;
} inotify;

static _Thread_local struct {
	bool are_forbidden, were_created, were_needed;
} placeholders;

void writes_allow_placeholders(bool allowed)
{
	placeholders.are_forbidden = !allowed;
	placeholders.were_created = placeholders.were_needed = false;
}

bool writes_has_placeholders(void)
{
	return !placeholders.are_forbidden;
}

bool writes_placeholders_are_suspect(void)
{
	return placeholders.were_created && !placeholders.were_needed;
}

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
	w->file[w->files] = (struct file){ .name = xstrdup(name), .before = BUF_EMPTY, .held = -1 };
	return &w->file[w->files++];
}

/* Writes below a folder, or through another link, cause no event under this name. */
static bool read_plain_file(const char *path, struct buf *to)
{
	struct stat st;
	to->n = 0;
	return lstat(path, &st) == 0 && S_ISREG(st.st_mode) && st.st_nlink == 1 &&
		file_read(path, BYTES_MOST, to, &(struct err){ "" }) == 0;
}

static void file_keep(struct writes *w, struct file *f)
{
	char *path = path_of(w, f);
	f->existed = file_exists(path);
	w->is_unreliable |= !read_plain_file(path, &f->before) && f->existed;
	free(path);
}

/* A file without events must still be as it was, which one that is written through mmap is not. */
static bool is_restorable(const struct writes *w, const struct file *f)
{
	if (f->first ? f->is_gone : !f->existed)
		return true;
	struct buf now = BUF_EMPTY;
	char *path = path_of(w, f);
	bool ok = read_plain_file(path, &now) && (f->first || slice_eq(buf_as_slice(&now), buf_as_slice(&f->before)));
	free(path);
	buf_done(&now);
	return ok;
}

/* It may differ from what it was before the step. A file that came and went differs only in between. */
static bool is_changed(const struct file *f)
{
	return f->first && (f->existed || !f->is_gone);
}

static bool others_are_changed(const struct writes *w, const struct file *f)
{
	for (const struct file *other = w->file; other < w->file + w->files; other++)
		if (other != f && is_changed(other))
			return true;
	return false;
}

static void follow_renames(struct writes *w, struct file *f, const struct inotify_event *e)
{
	struct file *source = (e->mask & IN_MOVED_TO) && e->cookie == w->cookie ? w->moved : NULL;
	if (!f->renamed_at && (e->mask & (IN_MOVED_FROM | IN_MOVED_TO | IN_DELETE)))
		f->renamed_at = e->mask & IN_MOVED_FROM ? w->changes : -1;
	if (e->mask & IN_MOVED_FROM) {
		w->moved = f;
		w->cookie = e->cookie;
	}
	if (++f->changes == 1)
		f->temporary = source;
	else if (f->changes == 2 && source && source == f->temporary)
		f->saved_again = source->is_reused = true;
}

static void take_change(struct writes *w, const struct inotify_event *e)
{
	struct file *f = e->len ? file_named(w, e->name) : NULL;
	if (f && !f->first && (e->mask & IN_CLOSE_WRITE))
		return; /* not a write: a crash also closes the files that the step has left alone */
	w->changes++;
	w->is_unreliable |= (e->mask & IN_Q_OVERFLOW) != 0;
	if (!f || (e->mask & IN_ISDIR)) {
		w->unclear = true;
		return;
	}
	f->is_gone = e->mask & (IN_MOVED_FROM | IN_DELETE);
	f->alone_at_last = !(e->mask & IN_MOVED_FROM) && !others_are_changed(w, f); /* a rename is atomic */
	if (!f->first) {
		f->first = w->changes;
		f->alone_at_first = f->alone_at_last;
	}
	follow_renames(w, f, e);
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
		if (strcmp(e->d_name, ".") == 0 || strcmp(e->d_name, "..") == 0)
			continue;
		struct file *f = file_named(w, e->d_name);
		if (f)
			file_keep(w, f);
		w->is_unreliable |= !f;
	}
	closedir(d);
	return w;
}

void writes_watch_saves(const char *folder)
{
	for (struct writes *w = inotify.watched; w; w = w->next)
		w->watches_saves |= strcmp(w->folder, folder) == 0;
}

/* The node may run as another user, who owns the folder. */
static void create_placeholder(const struct writes *w, struct file *f)
{
	struct stat folder;
	placeholders.were_created = true;
	char *path = path_of(w, f);
	f->held = stat(w->folder, &folder) == 0 ? open(path, O_RDONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666) : -1;
	if (f->held >= 0 && (fchmod(f->held, 0666) != 0 || fchown(f->held, folder.st_uid, (gid_t)-1) != 0)) {
		unlink(path);
		close(f->held);
		f->held = -1;
	}
	free(path);
}

static void remove_placeholders(struct writes *w)
{
	take_changes();
	for (struct file *f = w->file; f < w->file + w->files; f++) {
		if (f->held < 0)
			continue;
		char *path = path_of(w, f);
		if (!f->first)
			unlink(path);
		free(path);
		close(f->held);
		f->held = -1;
		take_changes();
	}
}

void writes_free(struct writes *w)
{
	if (!w)
		return;
	remove_placeholders(w);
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

static void forget_changes(struct writes *w)
{
	for (struct file *f = w->file; f < w->file + w->files; f++) {
		f->first = f->changes = f->renamed_at = 0;
		f->saved_again = false;
	}
	w->changes = 0;
	w->unclear = false;
}

void writes_start(struct writes *w)
{
	remove_placeholders(w);
	for (struct file *f = w->file; f < w->file + w->files; f++) {
		if (f->first)
			file_keep(w, f);
		else if (!w->is_unreliable)
			w->is_unreliable = !is_restorable(w, f);
	}
	forget_changes(w);
}

void writes_step(struct writes *w)
{
	writes_start(w);
	for (int i = 0; w->watches_saves && i < w->files; i++)
		if (w->file[i].is_reused) {
			create_placeholder(w, &w->file[i]);
			take_changes();
			forget_changes(w);
		}
}

static const struct file *first_changed(const struct writes *w)
{
	const struct file *first = NULL;
	for (const struct file *f = w->file; f < w->file + w->files; f++)
		if (is_changed(f) && (!first || f->first < first->first))
			first = f;
	return first;
}

static bool all_are_restorable(const struct writes *w)
{
	for (const struct file *f = w->file; f < w->file + w->files; f++)
		if (!is_restorable(w, f))
			return false;
	return !w->unclear && !w->is_unreliable;
}

/* There was a moment when this file had its final content and all others were as before, and the step went on. */
static bool was_complete_before_others(const struct writes *w, const struct file *f)
{
	return f->alone_at_last && others_are_changed(w, f);
}

/* Reads what the first of several saves wrote. False unless that save used the placeholder. */
static bool read_first_save(const struct file *f, struct buf *to)
{
	struct stat st;
	if (!f->saved_again || f->temporary->held < 0 || f->temporary->renamed_at != f->first - 1 ||
		fstat(f->temporary->held, &st) != 0 || st.st_size > BYTES_MOST)
		return false;
	buf_room(to, (size_t)st.st_size + 1);
	to->n = (size_t)st.st_size;
	return pread(f->temporary->held, to->s, to->n, 0) == st.st_size;
}

bool writes_several(struct writes *w)
{
	take_changes();
	const struct file *first = first_changed(w);
	struct buf saved = BUF_EMPTY;
	bool several = first &&
		(was_complete_before_others(w, first) || (first->alone_at_first && read_first_save(first, &saved)));
	buf_done(&saved);
	return several && all_are_restorable(w);
}

static bool restore_first_save(const struct writes *w, const struct file *f, struct err *e)
{
	struct buf saved = BUF_EMPTY;
	char *path = path_of(w, f);
	bool is_restored = read_first_save(f, &saved) && file_replace(path, buf_as_slice(&saved), e) == 0;
	buf_done(&saved);
	free(path);
	return is_restored;
}

static bool file_give_back(const struct writes *w, const struct file *f, struct err *e)
{
	char *path = path_of(w, f);
	int rc = f->existed ? file_replace(path, buf_as_slice(&f->before), e) : tree_remove(path, e);
	free(path);
	return rc == 0;
}

bool writes_tear(struct writes *w, struct buf *what, struct err *failure)
{
	struct err why = { "a file cannot be read" };
	bool is_restored = true;
	const struct file *first = first_changed(w);
	const char *between = " but not ";
	buf_printf(what, "`%s`", first->name);
	bool separates_saves = !was_complete_before_others(w, first);
	if (separates_saves) {
		placeholders.were_needed = true;
		is_restored = restore_first_save(w, first, &why);
		buf_str(what, " once, but not a second time");
		between = ", nor ";
	}
	for (int i = 0; i < w->files; i++)
		if (&w->file[i] != first && is_changed(&w->file[i])) {
			is_restored &= file_give_back(w, &w->file[i], &why);
			buf_printf(what, "%s`%s`", between, w->file[i].name);
			between = ", ";
		}
	if (!is_restored)
		err_set(failure, "cannot undo the last writes of a crashed node: %s", why.text);
	return separates_saves;
}
