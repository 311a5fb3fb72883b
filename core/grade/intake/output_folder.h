/* output_folder.h - how several runs and accounts use one output folder of `dlab grade`. */
#ifndef DLAB_OUTPUT_FOLDER_H
#define DLAB_OUTPUT_FOLDER_H

#include "base/base.h"

/* --- folder_lock.c: lets one `dlab grade` at a time use an output folder, also from different hosts.
 *
 * An NFS client does not send a lock on a folder to the server: nfs_dir_operations in Linux has no flock. So the lock
 * is on a file in the folder. The folder is locked too, because 0.6.0 and earlier releases lock only that. A file
 * system without locks goes unprotected. */

#define GRADES_LOCK_FILE ".grades.lock"

struct folder_lock {
	int folder, file; /* descriptors; or -1 */
};

/* Waits for any other run, and says so under the folder's `name`. Call it after shared_folder_enter. */
[[nodiscard]] int folder_lock_take(struct folder_lock *, const char *folder, const char *name, struct err *);
/* Keeps runs out while the folder is read, and writes nothing to it. False if one is running. */
bool folder_lock_share(struct folder_lock *, const char *folder);
/* Needed after a failure too. */
void folder_lock_release(struct folder_lock *);
/* Deletes the lock's file, so that a folder without results can be removed. The caller holds the lock. */
void folder_lock_discard(const struct folder_lock *);

/* --- shared_folder.c: an output folder in which several accounts grade. It is shared if its group may write to
 * it --- */

/* If the folder is shared, gives the group the owner's rights on all files that this process creates from now on. */
void shared_folder_enter(const char *folder);
/* Makes a subfolder that only the owner and, if its parent is shared, the group can read. */
[[nodiscard]] int shared_folder_make_private(const char *path, struct err *);
/* Moves away a scratch folder that another account left, and deletes those of this account that were moved. */
void shared_folder_claim_scratch(const char *scratch);
/* Whether that call set this folder aside, and could not remove it. */
bool shared_folder_is_left_scratch(const char *path);

#endif
