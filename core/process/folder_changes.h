/* folder_changes.h - tells which of many folders have been written to.
 *
 * One inotify instance serves them all, because a user may have only 128. Any change of a file or a name counts, at any
 * depth. Writes through a memory mapping are not seen. */
#ifndef DLAB_FOLDER_CHANGES_H
#define DLAB_FOLDER_CHANGES_H

#include "base.h"

struct folder_changes;

/* For folders that are numbered from 0 to `count` - 1. NULL and an error if nothing can be watched. */
struct folder_changes *folder_changes_open(int count, struct err *);
/* Accepts NULL. */
void folder_changes_close(struct folder_changes *);
/* Watching a folder again is harmless. */
int folder_changes_watch(struct folder_changes *, int number, const char *path, struct err *);
/* Whether the folder has changed since the last call for it. */
bool folder_changes_take(struct folder_changes *, int number);

#endif
