/* truncation_watch.h - finds out whether a node has rewritten a file in place, by truncating it to nothing first.
 *
 * A crash right after the truncation leaves that file empty. The watch reports it only if nothing else in the data
 * folder has changed, so that emptying the file gives exactly the state of such a crash. One watch runs at a time. */
#ifndef DLAB_TRUNCATION_WATCH_H
#define DLAB_TRUNCATION_WATCH_H

#include "judge/lab/lab.h"

/* False if the folder cannot be watched, or has subfolders or many files. */
bool truncation_watch_begin(struct play *, int node);
/* The name of that file; or NULL. Call it once. Borrowed until the watch ends. */
const char *truncation_watch_find(void);
/* Empties the file that was found. The node must be down. */
bool truncation_watch_empty_file(void);
void truncation_watch_end(void);

#endif
