/* disk.h - what a power loss can do to a node's data folder.
 *
 * The real folder plays the page cache: it holds what the node sees. The model holds what is certain to be on the
 * disk: each file's contents at its last sync, and a journal of the directory changes that no sync has covered.
 *
 *   - Syncing a file makes its contents and its current name durable, as on ext4, XFS and Btrfs.
 *   - Syncing a directory makes its entries durable, but not the contents of its files.
 *   - A power loss undoes a suffix of the journal. It then keeps, drops or tears each file's unsynced writes.
 *
 * The model errs towards durability: whatever it has not seen or cannot hold survives. No process of the node may run
 * during a call. stages/manual/faults.md lists the limits. */
#ifndef DLAB_DISK_H
#define DLAB_DISK_H

#include <limits.h>
#include <sys/stat.h>

#include "base/base.h"

struct disk;
struct disk_file;

/* Everything in the folder starts out durable. Owned: disk_free, which accepts NULL. */
struct disk *disk_new(const char *folder);
void disk_free(struct disk *);

/* --- what the node does. A `path` is any path by which this process reaches the file --- */

/* A directory entry at one moment. Valid until the next change is recorded. */
struct disk_entry {
	struct disk_file *folder; /* borrowed; NULL: outside the data folder */
	char name[NAME_MAX + 1];
	bool exists;
	struct stat st;
};

void disk_look(struct disk *, const char *path, struct disk_entry *);
/* A new file, directory or link is at `path`. */
void disk_created(struct disk *, const char *path);
/* The entries are those from before the call. */
void disk_removed(struct disk *, const struct disk_entry *);
void disk_renamed(struct disk *, const struct disk_entry *from, const struct disk_entry *to, bool exchange);
/* The file may have become shorter. */
void disk_truncated(struct disk *, const char *path);

bool disk_holds(struct disk *, const struct stat *);
/* Syncs a file or directory. False if it is not in the data folder. */
bool disk_sync(struct disk *, const char *path);
/* The same by inode number. */
bool disk_sync_inode(struct disk *, uint64_t inode);
void disk_sync_all(struct disk *);

/* --- faults. Each appends a description of the damage to `report`, or nothing if there was none.
 * After an error, the folder may be in a state that no real disk can have, so the run must end --- */

enum disk_loss { DISK_LOSS_RANDOM, DISK_LOSS_DROP, DISK_LOSS_TEAR, DISK_LOSS_COUNT };

/* What survives is durable afterwards. */
[[nodiscard]] int disk_lose_power(struct disk *, enum disk_loss, uint64_t seed, struct buf *report, struct err *);
/* Flips one bit in the file `name` (relative to the folder), or in any file if that is "". */
[[nodiscard]] int disk_flip_bit(struct disk *, const char *name, uint64_t seed, struct buf *report, struct err *);

#endif
