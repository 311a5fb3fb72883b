#include "folder_changes.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/array.h"

enum {
	DEPTH_MAX = 32, CHUNK_BYTES = 4096, CHUNKS_MAX = 8192,
	/* The time between two comparisons is one part in so many of the time since the watch began, up to a limit. */
	COMPARISON_PARTS = 16, COMPARISON_MAX_MS = 1000
};

struct folder {
	bool has_changed;
	bool is_mapped;    /* its contents have changed without an event */
	bool is_compared;  /* at the next call of folder_changes_take */
	bool has_hash;     /* and has had no event since */
	uint64_t hash;
	int64_t first_ns, next_ns; /* of its comparisons; 0: there has been none */
};

struct watch {
	int descriptor;
	int number; /* of the folder that it is, or that it is in */
	int depth;
	char *path; /* owned */
};

struct folder_changes {
	int fd;
	int count;
	struct folder *folder; /* owned; by number */
	struct watch *watches; /* owned */
	size_t watches_n, watches_cap;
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
	c->folder = xcalloc((size_t)count, sizeof *c->folder);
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
	free(c->folder);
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
		c->watches = heap_room(c->watches, c->watches_n, &c->watches_cap, sizeof *c->watches);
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
		char *path = w->path;
		*w = c->watches[--c->watches_n];
		c->watches[c->watches_n].path = NULL;
		free(path);
		return;
	}
	c->folder[w->number].has_changed = true;
	c->folder[w->number].has_hash = false;
	if ((event->mask & IN_ISDIR) && (event->mask & (IN_CREATE | IN_MOVED_TO))) {
		char *below = xasprintf("%s/%s", w->path, event->name);
		watch_tree(c, w->number, w->depth + 1, below);
		free(below);
	}
}

static void read_events(struct folder_changes *c)
{
	union {
		struct inotify_event event;
		char room[16 * (sizeof(struct inotify_event) + NAME_MAX + 1)];
	} u;
	for (ssize_t n; (n = read(c->fd, u.room, sizeof u.room)) > 0;)
		for (const char *at = u.room; at < u.room + n;) {
			const struct inotify_event *event = (const void *)at;
			see_event(c, event);
			at += sizeof *event + event->len;
		}
}

/* Zeroes count as holes do, because reading through a mapping can fill a hole. */
static uint64_t hash_contents(int fd, int *chunks_left)
{
	static const char zeroes[CHUNK_BYTES];
	char chunk[CHUNK_BYTES];
	uint64_t hash = 0;
	ssize_t n;
	for (off_t at = 0; (at = lseek(fd, at, SEEK_DATA)) >= 0 && --*chunks_left > 0; at += n) {
		if ((n = pread(fd, chunk, sizeof chunk, at)) <= 0)
			break;
		if (memcmp(chunk, zeroes, (size_t)n) != 0)
			hash = hash_bytes(hash + (uint64_t)at, chunk, (size_t)n);
	}
	return hash;
}

static uint64_t hash_files_in(const char *path, int *chunks_left)
{
	uint64_t hash = 0;
	DIR *d = opendir(path);
	for (const struct dirent *entry; d && --*chunks_left > 0 && (entry = readdir(d));) {
		struct stat st;
		if (fstatat(dirfd(d), entry->d_name, &st, AT_SYMLINK_NOFOLLOW) != 0 || !S_ISREG(st.st_mode))
			continue;
		int fd = openat(dirfd(d), entry->d_name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
		if (fd < 0)
			continue;
		hash += hash_contents(fd, chunks_left);
		close(fd);
	}
	if (d)
		closedir(d);
	return hash;
}

static void compare_contents(struct folder_changes *c, int number)
{
	struct folder *f = &c->folder[number];
	int chunks_left = CHUNKS_MAX;
	uint64_t hash = 0;
	for (const struct watch *w = c->watches; w < c->watches + c->watches_n; w++)
		hash += w->number == number ? hash_files_in(w->path, &chunks_left) : 0;
	if (f->has_hash && hash != f->hash)
		f->is_mapped = f->has_changed = true;
	f->hash = hash;
	f->has_hash = true;
}

void folder_changes_forget(struct folder_changes *c, int number, int64_t now_ns)
{
	assert(number >= 0 && number < c->count);
	struct folder *f = &c->folder[number];
	read_events(c);
	f->is_compared = f->is_mapped || now_ns >= f->next_ns;
	if (f->is_compared) {
		f->first_ns = f->first_ns ? f->first_ns : now_ns;
		int64_t pause_ns = (now_ns - f->first_ns) / COMPARISON_PARTS, most_ns = COMPARISON_MAX_MS * NS_PER_MS;
		f->next_ns = now_ns + (pause_ns < most_ns ? pause_ns : most_ns);
		compare_contents(c, number);
	}
	f->has_changed = false;
}

bool folder_changes_take(struct folder_changes *c, int number)
{
	struct folder *f = &c->folder[number];
	read_events(c);
	if (f->is_compared && !f->has_changed)
		compare_contents(c, number);
	return f->has_changed;
}
