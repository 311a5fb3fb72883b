/* working_folder.h - notices the files that nodes leave in their working folder, where the next run would find them.
 *
 * It compares the folder before and after the tests, so it cannot know who wrote a file. It leaves out what editors and
 * builds write, and files that a process still has open, such as redirected output. A large folder is read only in
 * part, from the top. */
#ifndef DLAB_WORKING_FOLDER_H
#define DLAB_WORKING_FOLDER_H

#include "json.h"

/* `root` is a real path. Owned by the caller. */
json_t *working_folder_snapshot(const char *root);
/* A warning that names what was written since the snapshot, owned by the caller. NULL if there is nothing. */
char *working_folder_warning(const char *root, const json_t *before);
/* The keys of `written` are paths from the root. Removes the files that some process has open, such as its output. */
void working_folder_drop_open_files(json_t *written, const char *root);

#endif
