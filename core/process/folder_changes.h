/* folder_changes.h - tells which of many folders have been written to.
 *
 * One inotify instance serves them all, because a user may have only 128. Any change of a file or a name counts, at any
 * depth.
 *
 * A write through a memory mapping causes no event, so it is found by comparing the files' contents. That is slow, so
 * it happens only now and then until it has found such a write. The folder's first few may therefore be missed. */
#ifndef DLAB_FOLDER_CHANGES_H
#define DLAB_FOLDER_CHANGES_H

#include "base/base.h"

struct folder_changes;

/* For folders that are numbered from 0 to `count` - 1. NULL and an error if nothing can be watched. */
struct folder_changes *folder_changes_open(int count, struct err *);
/* Accepts NULL. */
void folder_changes_close(struct folder_changes *);
/* Watching a folder again is harmless. */
[[nodiscard]] int folder_changes_watch(struct folder_changes *, int number, const char *path, struct err *);
/* Forgets the folder's changes so far. `now_ns` is the run's time. */
void folder_changes_forget(struct folder_changes *, int number, int64_t now_ns);
/* Whether the folder has changed since then. */
bool folder_changes_take(struct folder_changes *, int number);

#endif
