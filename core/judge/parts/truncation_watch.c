/* inotify reports a truncation and an overwrite alike. But only a truncation discards the pages of a private mapping,
 * so each file is mapped, and a marker is written into the mapping's first page. */
#include "truncation_watch.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/inotify.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "judge/play/play.h"

enum { FILES_MAX = 16, HASHED_BYTES_MAX = 32 << 20 };

static const char marker[] = "\xff\x01marker";

struct watched_file {
	char name[NAME_MAX + 1];
	int fd;
	void *page; /* NULL if the file was empty */
	uint64_t hash;
};

/* Not in the run's arena: a test can fail at any time, and the next watch then releases these. */
static _Thread_local struct {
	bool is_active;
	int events;
	struct watched_file file[FILES_MAX];
	int files;
	const struct watched_file *found;
} watch;

/* Through a pipe, because direct access raises SIGBUS if the file has become empty. */
static bool copy_marker(void *to, const void *from)
{
	int ends[2];
	if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0)
		return false;
	bool copied = write(ends[1], from, sizeof marker) == (ssize_t)sizeof marker &&
		read(ends[0], to, sizeof marker) == (ssize_t)sizeof marker;
	close(ends[0]);
	close(ends[1]);
	return copied;
}

static uint64_t hash_file(int fd)
{
	char chunk[BUFSIZ];
	uint64_t hash = 0;
	ssize_t n;
	for (off_t at = 0; at < HASHED_BYTES_MAX && (n = pread(fd, chunk, sizeof chunk, at)) > 0; at += n)
		hash = hash_bytes(hash, chunk, (size_t)n);
	return hash;
}

static bool watch_file(int folder, const char *name)
{
	int fd = watch.files < FILES_MAX ? openat(folder, name, O_RDWR | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC) : -1;
	if (fd < 0)
		return false;
	struct watched_file *file = &watch.file[watch.files++];
	*file = (struct watched_file){ .fd = fd };
	snprintf(file->name, sizeof file->name, "%s", name);
	struct stat st;
	/* A file with several names may belong to another user. */
	if (fstat(fd, &st) != 0 || !S_ISREG(st.st_mode) || st.st_nlink != 1)
		return false;
	file->hash = hash_file(fd);
	if (st.st_size == 0)
		return true;
	void *page = mmap(NULL, sizeof marker, PROT_READ | PROT_WRITE, MAP_PRIVATE, fd, 0);
	if (page == MAP_FAILED)
		return false;
	file->page = page;
	return copy_marker(page, marker);
}

static bool watch_files(const char *path)
{
	DIR *folder = opendir(path);
	if (!folder)
		return false;
	bool ok = true;
	for (const struct dirent *entry = readdir(folder); ok && entry; entry = readdir(folder))
		if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0)
			ok = watch_file(dirfd(folder), entry->d_name);
	closedir(folder);
	return ok;
}

bool truncation_watch_begin(struct play *p, int node)
{
	const uint32_t changes = IN_MODIFY | IN_CREATE | IN_DELETE | IN_MOVE | IN_ONLYDIR | IN_DONT_FOLLOW;
	truncation_watch_end();
	watch.events = p->cluster.data_root ? inotify_init1(IN_NONBLOCK | IN_CLOEXEC) : -1;
	if (watch.events < 0)
		return false;
	watch.is_active = true;
	const char *path = play_text(p, "%s/%s", p->cluster.data_root, play_node_name(p, node));
	if (inotify_add_watch(watch.events, path, changes) >= 0 && watch_files(path))
		return true;
	truncation_watch_end();
	return false;
}

static bool has_changed_only(const char *name)
{
	union {
		struct inotify_event event;
		char room[4 * (sizeof(struct inotify_event) + NAME_MAX + 1)];
	} buffer;
	for (;;) {
		ssize_t n = read(watch.events, buffer.room, sizeof buffer.room);
		if (n <= 0)
			return true;
		for (const char *at = buffer.room; at < buffer.room + n;) {
			const struct inotify_event *e = (const void *)at;
			if (e->mask != IN_MODIFY || !e->len || strcmp(e->name, name) != 0)
				return false;
			at += sizeof *e + e->len;
		}
	}
}

/* A write through mmap causes no event. */
static bool others_have_same_content(const struct watched_file *file)
{
	for (const struct watched_file *other = watch.file; other < watch.file + watch.files; other++)
		if (other != file && hash_file(other->fd) != other->hash)
			return false;
	return true;
}

static bool was_truncated(const struct watched_file *file)
{
	char now[sizeof marker] = "";
	return file->page && copy_marker(now, file->page) && memcmp(now, marker, sizeof marker) != 0;
}

const char *truncation_watch_find(void)
{
	for (int i = 0; i < watch.files; i++) {
		if (!was_truncated(&watch.file[i]))
			continue;
		if (has_changed_only(watch.file[i].name) && others_have_same_content(&watch.file[i]))
			watch.found = &watch.file[i];
		break;
	}
	return watch.found ? watch.found->name : NULL;
}

bool truncation_watch_empty_file(void)
{
	return watch.found && ftruncate(watch.found->fd, 0) == 0;
}

void truncation_watch_end(void)
{
	if (!watch.is_active)
		return;
	for (int i = 0; i < watch.files; i++) {
		if (watch.file[i].page)
			munmap(watch.file[i].page, sizeof marker);
		close(watch.file[i].fd);
	}
	close(watch.events);
	memset(&watch, 0, sizeof watch);
}
