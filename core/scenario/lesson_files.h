/* lesson_files.h - finds files beside the lessons, in stages/STAGE/LAB/. */
#ifndef DLAB_LESSON_FILES_H
#define DLAB_LESSON_FILES_H

#include <glob.h>

#include "base/base.h"

/* `lab` and `file` are glob patterns. No match is not an error. After success, the caller calls globfree. */
[[nodiscard]] int lesson_files_find(glob_t *, const char *lab, const char *file, struct err *);

/* --- demo_nodes.c: finds a demo's node by the path that it had up to release 0.3.0. Scenario files and stored runs
 * contain those paths --- */

/* The node's path in solutions/demos if it has moved there, and otherwise a copy of `path`. Owned by the caller. */
char *demo_node_path(const char *path);

#endif
