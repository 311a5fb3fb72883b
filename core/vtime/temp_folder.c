#include "temp_folder.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/files.h"

enum { PRIVATE = 0700 };

struct temp_folder {
	char *root, *tmp, *created, *earlier; /* owned paths */
	int lock;                             /* owned */
	char *const *argv;                    /* borrowed */
};

/* To PATH.1, or the next free number. */
static int rename_aside(const char *path)
{
	for (int n = 1;; n++) {
		struct stat st;
		char *aside = xasprintf("%s.%d", path, n);
		bool is_free = lstat(aside, &st) != 0;
		int rc = is_free ? rename(path, aside) : 0;
		free(aside);
		if (is_free)
			return rc;
	}
}

/* Creates the folder if necessary. -1 if another run has it, or it is not a private folder of this user. */
static int lock_root(const char *path)
{
	struct stat locked, named;
	mkdir(path, PRIVATE);
	int fd = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	if (fd < 0)
		return -1;
	/* The previous holder may have removed it before releasing the lock. */
	if (flock(fd, LOCK_EX | LOCK_NB) == 0 && fstat(fd, &locked) == 0 && lstat(path, &named) == 0 &&
		locked.st_ino == named.st_ino && locked.st_uid == geteuid() && !(locked.st_mode & (S_IWGRP | S_IWOTH)))
		return fd;
	close(fd);
	return -1;
}

static bool make_empty(const char *path)
{
	return (rmdir(path) == 0 || errno == ENOENT || rename_aside(path) == 0) && mkdir(path, PRIVATE) == 0;
}

/* Moves the records in `folder` to f->earlier, and drops those whose file is gone. */
static void archive_records(const struct temp_folder *f, const char *folder)
{
	DIR *records = opendir(folder);
	if (!records)
		return;
	mkdir(f->earlier, PRIVATE);
	for (const struct dirent *entry; (entry = readdir(records));) {
		char *archived = xasprintf("%s/%s", f->earlier, entry->d_name);
		if (faccessat(dirfd(records), entry->d_name, F_OK, 0) != 0)
			unlinkat(dirfd(records), entry->d_name, 0);
		else if (entry->d_name[0] != '.')
			renameat(dirfd(records), entry->d_name, AT_FDCWD, archived);
		free(archived);
	}
	closedir(records);
	rmdir(folder);
}

static void release(struct temp_folder *f)
{
	if (f->lock >= 0)
		close(f->lock);
	free(f->root);
	free(f->tmp);
	free(f->created);
	free(f->earlier);
	free(f);
}

static struct temp_folder *open_slot(const char *parent, uint64_t seed, int slot)
{
	struct temp_folder *f = xcalloc(1, sizeof *f);
	f->root = xasprintf("%s/dlab-warp-%u-%llu%c", parent, (unsigned)geteuid(), (unsigned long long)seed, slot);
	f->tmp = xasprintf("%s/tmp", f->root);
	f->created = xasprintf("%s/created", f->root);
	f->earlier = xasprintf("%s/earlier", f->root);
	f->lock = lock_root(f->root);
	if (f->lock >= 0 && make_empty(f->tmp))
		return f;
	release(f);
	return NULL;
}

struct temp_folder *temp_folder_open(uint64_t seed, char *const *argv)
{
	const char *given = getenv("TMPDIR");
	char *parent = realpath(given && given[0] ? given : "/tmp", NULL);
	struct temp_folder *f = NULL;
	for (int slot = 'a'; parent && !f && slot <= 'z'; slot++)
		f = open_slot(parent, seed, slot);
	free(parent);
	if (!f)
		return NULL;
	f->argv = argv;
	archive_records(f, f->created); /* of an interrupted run */
	return f;
}

const char *temp_folder_path(const struct temp_folder *f)
{
	return f->tmp;
}

/* --- programs that ignore TMPDIR --- */

static bool is_in_shared_folder(const char *path)
{
	static const char *const folders[] = { "/tmp/", "/var/tmp/", "/dev/shm/" };
	for (size_t i = 0; i < ARRAY_LEN(folders); i++)
		if (strncmp(path, folders[i], strlen(folders[i])) == 0)
			return !strchr(path + strlen(folders[i]), '/');
	return false;
}

static bool is_temporary(const struct temp_folder *f, const char *path)
{
	if (!is_in_shared_folder(path))
		return false;
	for (char *const *word = f->argv; *word; word++)
		if (strstr(*word, path))
			return false;
	return true;
}

/* The path of the link that records this file, and not a later one with its name. Owned; NULL if there is no file. */
static char *record_path(const char *folder, const char *path)
{
	struct stat st;
	if (lstat(path, &st) != 0)
		return NULL;
	return xasprintf("%s/%016llx", folder, (unsigned long long)hash_bytes(st.st_ino, path, strlen(path)));
}

/* A file that this run created must still collide, since it may be a lock. */
void temp_folder_before_create(const struct temp_folder *f, const char *path)
{
	char *record = is_temporary(f, path) ? record_path(f->earlier, path) : NULL;
	if (record && unlink(record) == 0)
		rename_aside(path);
	free(record);
}

int temp_folder_after_create(const struct temp_folder *f, const char *path)
{
	char *record = is_temporary(f, path) ? record_path(f->created, path) : NULL;
	if (!record)
		return 0;
	mkdir(f->created, PRIVATE);
	int rc = symlink(path, record);
	free(record);
	return rc;
}

char *temp_folder_close(struct temp_folder *f, bool discard)
{
	struct err ignored; /* the next run renames what cannot be removed */
	if (!f)
		return NULL;
	if (discard)
		tree_remove(f->tmp, &ignored);
	char *kept = rmdir(f->tmp) == 0 || errno == ENOENT ? NULL : xstrdup(f->root);
	archive_records(f, f->created);
	archive_records(f, f->earlier);
	rmdir(f->root);
	release(f);
	return kept;
}
