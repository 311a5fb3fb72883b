/* imports.h - which neighbouring folders a lab's code imports, as raft-kv may import the learner's Raft.
 *
 * It reads the forms of all languages without parsing them, and knows only whole folders. The lesson screen, the quiz,
 * grading and `dlab reset` all ask here. */
#ifndef DLAB_IMPORTS_H
#define DLAB_IMPORTS_H

#include "file_list.h"

/* The folders beside `folder` that its code imports, directly or through each other. All paths are relative to the
 * root. */
struct file_list imported_folders(struct arena *, const char *root, const char *folder);
/* Whether the path is one of those folders, or is inside one. */
bool imports_include(struct file_list imports, const char *path);

#endif
