/* locked_folder.h - a temporary folder for the life of one command.
 *
 * It has a shared lock while it is in use, and a marker that proves that dlab created it. `dlab clean` removes the
 * marked folders that it can lock, which are those of processes that were killed. */
#ifndef DLAB_LOCKED_FOLDER_H
#define DLAB_LOCKED_FOLDER_H

#include "base.h"

struct locked_folder {
	char *path; /* owned; absolute; NULL until it is opened */
	int lock;
};

/* Returns the path, owned by the caller, and the descriptor that holds the lock; or NULL and errno. */
char *locked_folder_create(const char *parent, int *lock);
bool locked_folder_is_marked(const char *path);

[[nodiscard]] int locked_folder_open(struct locked_folder *, const char *parent, struct err *);
/* For a command that Ctrl-C kills: a detached process removes the folder as soon as its lock is released. */
void locked_folder_remove_on_exit(const struct locked_folder *);
/* Removes the folder and its contents. Does nothing if it was never opened. */
void locked_folder_close(struct locked_folder *);

/* Waits for an exclusive lock on any folder, and returns the descriptor that holds it, or -1. A file system without
 * locks goes unprotected. */
int folder_wait_for_lock(const char *path);

#endif
