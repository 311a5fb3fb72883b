/* disk.c - the files of the disk model, and their contents at the last sync. */
#include "disk_in.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <search.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/array.h"
#include "base/out_of_memory.h"

/* --- the folder --- */

static int by_name(const struct dirent **a, const struct dirent **b)
{
	return strcmp((*a)->d_name, (*b)->d_name);
}

static int is_child(const struct dirent *e)
{
	return strcmp(e->d_name, ".") != 0 && strcmp(e->d_name, "..") != 0;
}

/* Takes ownership of the path. */
static void list_tree(struct disk_listing *l, char *path)
{
	struct stat st;
	struct dirent **children = NULL;
	if (lstat(path, &st) != 0) {
		free(path);
		return;
	}
	HEAP_APPEND(l->item, l->n, l->cap, (struct disk_item){ path, st });
	int n = S_ISDIR(st.st_mode) ? scandir(path, &children, is_child, by_name) : 0;
	if (n < 0 && errno != EACCES) /* the model never saw what the node keeps unreadable */
		l->error = errno;
	for (int i = 0; i < n; i++) {
		list_tree(l, xasprintf("%s/%s", path, children[i]->d_name));
		free(children[i]);
	}
	free(children);
}

struct disk_listing disk_list(const struct disk *d)
{
	struct disk_listing l = { 0 };
	list_tree(&l, xstrdup(d->folder));
	return l;
}

void disk_listing_done(struct disk_listing *l)
{
	for (size_t i = 0; i < l->n; i++)
		free(l->item[i].path);
	free(l->item);
}

static bool is_same(const struct disk_file *f, const struct stat *st)
{
	return f->device == st->st_dev && f->inode == st->st_ino;
}

char *disk_path_of(const struct disk *d, const struct disk_file *f)
{
	struct stat top;
	char *path = NULL;
	if (!f->inode)
		return NULL;
	if (lstat(d->folder, &top) == 0 && is_same(f, &top))
		return xstrdup(d->folder);
	struct disk_listing l = disk_list(d);
	for (size_t i = 0; i < l.n && !path; i++)
		if (is_same(f, &l.item[i].st))
			path = xstrdup(l.item[i].path);
	disk_listing_done(&l);
	return path;
}

const char *disk_relative(const struct disk *d, const char *path)
{
	const char *rest = path + strlen(d->folder);
	return rest + (*rest == '/');
}

static bool read_whole(int fd, size_t size, struct buf *b)
{
	buf_room(b, size + 1);
	while (b->n < size) {
		ssize_t got = read(fd, b->s + b->n, size - b->n);
		if (got == 0 || (got < 0 && errno != EINTR))
			return false;
		b->n += got > 0 ? (size_t)got : 0;
	}
	return true;
}

bool disk_read(const char *path, struct buf *b)
{
	struct stat st;
	int fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	b->n = 0;
	if (fd < 0)
		return false;
	bool ok = fstat(fd, &st) == 0 && S_ISREG(st.st_mode) && st.st_size <= DISK_FILE_MAX &&
		read_whole(fd, (size_t)st.st_size, b);
	close(fd);
	return ok;
}

/* --- files --- */

static int by_inode(const void *a, const void *b)
{
	return memcmp(a, b, offsetof(struct disk_file, mode));
}

struct disk_file *disk_file_find(struct disk *d, const struct stat *st)
{
	struct disk_file key = { .device = st->st_dev, .inode = st->st_ino }, **found = tfind(&key, &d->files, by_inode);
	return found ? *found : NULL;
}

void disk_file_release(struct disk *d, struct disk_file *f)
{
	if (!f || --f->references > 0)
		return;
	d->bytes -= f->synced.n;
	buf_done(&f->synced);
	free(f);
}

static void detach(struct disk *d, struct disk_file *f)
{
	if (!f || !f->inode)
		return;
	tdelete(f, &d->files, by_inode);
	f->inode = 0;
	disk_file_release(d, f);
}

static void keep_status(struct disk_file *f, const struct stat *st)
{
	f->mode = st->st_mode;
	f->owner = st->st_uid;
	f->group = st->st_gid;
}

void disk_file_attach(struct disk *d, struct disk_file *f, const struct stat *st)
{
	detach(d, disk_file_find(d, st)); /* the file system has reused the number */
	f->device = st->st_dev;
	f->inode = st->st_ino;
	f->references++;
	if (!tsearch(f, &d->files, by_inode))
		out_of_memory();
}

void disk_file_unlinked(struct disk *d, struct disk_file *f, const struct stat *before)
{
	keep_status(f, before);
	if (S_ISDIR(before->st_mode) || before->st_nlink <= 1)
		detach(d, f);
}

static bool read_link(const char *path, struct buf *b)
{
	buf_room(b, PATH_MAX + 1);
	ssize_t n = readlink(path, b->s, PATH_MAX);
	b->n = n > 0 ? (size_t)n : 0;
	b->s[b->n] = '\0';
	return n > 0;
}

static void take_snapshot(struct disk *d, struct disk_file *f, const char *path)
{
	d->bytes -= f->synced.n;
	if (S_ISREG(f->mode))
		f->is_modelled = disk_read(path, &f->synced) && d->bytes + f->synced.n <= DISK_MEMORY_MAX;
	else
		f->is_modelled = S_ISDIR(f->mode) || (S_ISLNK(f->mode) && read_link(path, &f->synced));
	if (!f->is_modelled || f->synced.n == 0) {
		buf_done(&f->synced);
		f->synced = BUF_EMPTY;
	}
	d->bytes += f->synced.n;
	f->shortest = f->synced.n;
}

struct disk_file *disk_file_add(struct disk *d, const char *path, const struct stat *st)
{
	struct disk_file *f = xcalloc(1, sizeof *f);
	keep_status(f, st);
	disk_file_attach(d, f, st);
	take_snapshot(d, f, path);
	return f;
}

void disk_truncated(struct disk *d, const char *path)
{
	struct stat st;
	struct disk_file *f = stat(path, &st) == 0 ? disk_file_find(d, &st) : NULL;
	if (f && (size_t)st.st_size < f->shortest)
		f->shortest = (size_t)st.st_size;
}

/* --- syncs --- */

bool disk_holds(struct disk *d, const struct stat *st)
{
	return disk_file_find(d, st) != NULL;
}

bool disk_sync(struct disk *d, const char *path)
{
	struct stat st;
	struct disk_file *f = stat(path, &st) == 0 ? disk_file_find(d, &st) : NULL;
	if (!f)
		return false;
	take_snapshot(d, f, path);
	disk_journal_commit(d, f);
	return true;
}

bool disk_sync_inode(struct disk *d, uint64_t inode)
{
	struct disk_listing l = disk_list(d);
	bool synced = false;
	for (size_t i = 0; i < l.n && !synced; i++)
		synced = l.item[i].st.st_ino == inode && S_ISREG(l.item[i].st.st_mode) && disk_sync(d, l.item[i].path);
	disk_listing_done(&l);
	return synced;
}

static void forget_all(struct disk *d)
{
	disk_journal_commit(d, NULL);
	while (d->files)
		detach(d, *(struct disk_file **)d->files); /* a tree node starts with its key */
}

void disk_sync_all(struct disk *d)
{
	struct disk_listing l = disk_list(d);
	forget_all(d);
	for (size_t i = 0; i < l.n; i++)
		disk_file_add(d, l.item[i].path, &l.item[i].st);
	disk_listing_done(&l);
}

struct disk *disk_new(const char *folder)
{
	struct disk *d = xcalloc(1, sizeof *d);
	d->folder = xstrdup(folder);
	disk_sync_all(d);
	return d;
}

void disk_free(struct disk *d)
{
	if (!d)
		return;
	forget_all(d);
	free(d->folder);
	free(d);
}
