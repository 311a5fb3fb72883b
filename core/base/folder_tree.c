/* folder_tree.c - the functions of files.h that measure and remove a tree, which an untrusted program may have made.
 *
 * The tree may be deeper than PATH_MAX and the limit on open files, which nftw and fts_accpath cannot handle. Links are
 * not followed and mounted folders are not entered. A folder that its owner has made unreadable is made readable. */
#include "files.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

/* `name` is relative to the descriptor `folder`. Returns false to end the walk. */
typedef bool tree_visit(void *ctx, int folder, const char *name, const struct stat *);

struct tree_visitor {
	tree_visit *before; /* each entry, including the top; a folder before its contents */
	tree_visit *after;  /* each folder, after its contents; or NULL */
	void *ctx;
	bool writable;      /* folders are also made writable */
};

/* A folder on the way from the top to the current one. */
struct level {
	struct level *parent;
	const char *name; /* borrowed from the parent's names */
	struct stat st;
	struct buf names; /* of its entries, each ended by NUL */
	size_t next;      /* offset in names */
};

struct walk {
	const struct tree_visitor *visitor;
	struct level *level; /* owned; NULL above the top */
	int fd;              /* of that level, and the only one that stays open */
	int error;
	bool ended;
};

static void note_error(struct walk *w, int error)
{
	w->error = w->error ? w->error : error;
}

static bool is_same(int fd, const struct stat *st)
{
	struct stat now;
	return fstat(fd, &now) == 0 && now.st_dev == st->st_dev && now.st_ino == st->st_ino;
}

/* Goes through a descriptor, because the name may have been replaced with a link. */
static void add_permissions(int parent, const char *name, mode_t mode)
{
	char path[32];
	int fd = openat(parent, name, O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	if (fd < 0)
		return;
	snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
	chmod(path, mode);
	close(fd);
}

static void read_names(struct walk *w)
{
	int copy = fcntl(w->fd, F_DUPFD_CLOEXEC, 0);
	DIR *folder = copy < 0 ? NULL : fdopendir(copy);
	if (!folder) {
		note_error(w, errno);
		if (copy >= 0)
			close(copy);
		return;
	}
	for (const struct dirent *entry; (entry = readdir(folder));)
		if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0)
			buf_add(&w->level->names, entry->d_name, strlen(entry->d_name) + 1);
	closedir(folder);
}

static void move_to(struct walk *w, int fd)
{
	if (w->fd >= 0)
		close(w->fd);
	w->fd = fd;
}

static bool enter(struct walk *w, const char *name, const struct stat *st)
{
	mode_t needed = S_IRUSR | S_IXUSR | (w->visitor->writable ? S_IWUSR : 0);
	if ((st->st_mode & needed) != needed)
		add_permissions(w->fd, name, (st->st_mode & ALLPERMS) | needed);
	int fd = openat(w->fd, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	if (fd < 0)
		return false;
	struct level *level = xcalloc(1, sizeof *level);
	*level = (struct level){ .parent = w->level, .name = name, .st = *st };
	w->level = level;
	move_to(w, fd);
	read_names(w);
	return true;
}

static void call(struct walk *w, tree_visit *visit, const char *name, const struct stat *st)
{
	if (visit && !w->ended)
		w->ended = !visit(w->visitor->ctx, w->fd, name, st);
}

/* If the folder has been moved, ".." is somewhere else, perhaps outside the tree. */
static void leave(struct walk *w)
{
	struct level *level = w->level;
	w->level = level->parent;
	if (!w->level) {
		move_to(w, AT_FDCWD);
	} else if (!w->ended) {
		move_to(w, openat(w->fd, "..", O_RDONLY | O_DIRECTORY | O_CLOEXEC));
		w->ended = w->fd < 0 || !is_same(w->fd, &w->level->st);
		if (w->ended)
			note_error(w, w->fd < 0 ? errno : ESTALE);
	}
	call(w, w->visitor->after, level->name, &level->st);
	buf_done(&level->names);
	free(level);
}

static void visit_entry(struct walk *w, const char *name)
{
	struct stat st;
	if (fstatat(w->fd, name, &st, AT_SYMLINK_NOFOLLOW) != 0) {
		if (errno != ENOENT || !w->level)
			note_error(w, errno);
		return;
	}
	if (S_ISDIR(st.st_mode) && w->level && st.st_dev != w->level->st.st_dev)
		return;
	call(w, w->visitor->before, name, &st);
	if (S_ISDIR(st.st_mode) && !w->ended && !enter(w, name, &st))
		note_error(w, errno);
}

/* Skips what it cannot open, and ends early if a folder is moved while it is inside. Returns 0 or the first errno. */
static int tree_walk(const char *path, const struct tree_visitor *visitor)
{
	struct walk w = { .visitor = visitor, .fd = AT_FDCWD };
	visit_entry(&w, path);
	while (w.level) {
		if (w.ended || w.level->next == w.level->names.n) {
			leave(&w);
			continue;
		}
		const char *name = w.level->names.s + w.level->next;
		w.level->next += strlen(name) + 1;
		visit_entry(&w, name);
	}
	return w.error;
}

/* --- sizes --- */

struct tree_sum {
	int64_t bytes, most;
};

static bool add_blocks(void *ctx, int, const char *, const struct stat *st)
{
	enum { BLOCK = 4096 };
	struct tree_sum *sum = ctx;
	sum->bytes += st->st_blocks * 512 > BLOCK ? (int64_t)st->st_blocks * 512 : BLOCK;
	return sum->bytes <= sum->most;
}

int64_t tree_bytes(const char *path, int64_t most)
{
	struct tree_sum sum = { .most = most };
	tree_walk(path, &(struct tree_visitor){ .before = add_blocks, .ctx = &sum });
	return sum.bytes;
}

static bool add_length(void *ctx, int, const char *, const struct stat *st)
{
	int64_t *bytes = ctx, length = S_ISREG(st->st_mode) ? (int64_t)st->st_size : 0;
	if (ckd_add(bytes, *bytes, length)) /* sparse files can be that long */
		*bytes = INT64_MAX;
	return true;
}

int64_t tree_length(const char *path)
{
	int64_t bytes = 0;
	int error = tree_walk(path, &(struct tree_visitor){ .before = add_length, .ctx = &bytes });
	return error && !bytes ? -1 : bytes;
}

/* --- removal --- */

static bool remove_entry(void *ctx, int folder, const char *name, const struct stat *st)
{
	int *error = ctx;
	if (unlinkat(folder, name, S_ISDIR(st->st_mode) ? AT_REMOVEDIR : 0) != 0 && errno != ENOENT && !*error)
		*error = errno;
	return true;
}

static bool remove_unless_folder(void *ctx, int folder, const char *name, const struct stat *st)
{
	return S_ISDIR(st->st_mode) || remove_entry(ctx, folder, name, st);
}

int tree_remove(const char *path, struct err *e)
{
	int removal = 0;
	int walk = tree_walk(path, &(struct tree_visitor){ remove_unless_folder, remove_entry, &removal, true });
	errno = walk ? walk : removal;
	return errno ? err_errno(e, "cannot remove %s", path) : 0;
}
