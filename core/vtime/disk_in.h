/* disk_in.h - shared by disk.c (files and syncs), disk_journal.c (directory changes) and disk_damage.c (faults). */
#ifndef DLAB_DISK_IN_H
#define DLAB_DISK_IN_H

#include <errno.h>

#include "disk.h"

enum {
	DISK_FILE_MAX = 32 << 20,    /* bytes; a larger file never loses data */
	DISK_MEMORY_MAX = 128 << 20, /* for the synced contents of one node's files */
	DISK_JOURNAL_MAX = 256,      /* older changes become durable */
};

/* An inode. It outlives its last name while the journal refers to it. */
struct disk_file {
	uint64_t device, inode; /* inode 0: deleted */
	mode_t mode;
	uid_t owner;
	gid_t group;
	bool is_modelled;  /* it can be restored from `synced` */
	struct buf synced; /* owned; the durable contents, or a symbolic link's target */
	size_t shortest;   /* its smallest length since the last sync */
	int references;
};

struct disk_name {
	struct disk_file *folder; /* a reference; NULL: unused */
	char *name;               /* owned */
};

enum disk_change_kind { CHANGE_CREATE, CHANGE_REMOVE, CHANGE_RENAME, CHANGE_EXCHANGE };

struct disk_change {
	enum disk_change_kind kind;
	struct disk_name at, to;        /* `to`: the second name of a rename or an exchange */
	struct disk_file *file, *other; /* references; `other` was at `to` before, or is NULL */
	bool is_durable;
};

struct disk {
	char *folder; /* owned */
	void *files;  /* tsearch tree of references, by device and inode */
	size_t bytes; /* of all synced contents */
	struct disk_change journal[DISK_JOURNAL_MAX + 1];
	size_t changes;
	int error;    /* the errno of a call that failed during a fault; or 0 */
};

/* Passes on whether a fault's system call succeeded, and remembers a failure. */
static inline bool disk_check(struct disk *d, bool succeeded)
{
	if (!succeeded)
		d->error = errno ? errno : EIO;
	return succeeded;
}

/* --- disk.c --- */

struct disk_file *disk_file_find(struct disk *, const struct stat *);
/* Starts tracking the inode at `path`, with its present contents as the durable ones. */
struct disk_file *disk_file_add(struct disk *, const char *path, const struct stat *);
/* Gives a deleted file the inode that now stands for it. */
void disk_file_attach(struct disk *, struct disk_file *, const struct stat *);
/* One of its names is gone; `before` is its status from before that. */
void disk_file_unlinked(struct disk *, struct disk_file *, const struct stat *before);
void disk_file_release(struct disk *, struct disk_file *);
/* Replaces the buffer's contents. False if the file is unreadable or larger than DISK_FILE_MAX. */
bool disk_read(const char *path, struct buf *);

/* The data folder and everything below it, sorted by name. Symbolic links are not followed. */
struct disk_listing {
	struct disk_item { char *path; struct stat st; } *item; /* owned */
	size_t n, cap;
	int error; /* the errno of a directory that could not be read; or 0 */
};

struct disk_listing disk_list(const struct disk *);
void disk_listing_done(struct disk_listing *);
/* One of the file's paths, owned by the caller; NULL if it has none. */
char *disk_path_of(const struct disk *, const struct disk_file *);
/* Such a path, relative to the data folder. */
const char *disk_relative(const struct disk *, const char *path);

/* --- disk_journal.c --- */

/* Makes the changes durable that name this file or, for a directory, happened in it. NULL: all changes. */
void disk_journal_commit(struct disk *, const struct disk_file *);
/* Undoes the newest change and removes it from the journal. Describes it in `what`, unless it could not be undone. */
void disk_journal_undo(struct disk *, struct buf *what);

#endif
