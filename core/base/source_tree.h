/* source_tree.h - which files below a folder belong to a node's code.
 *
 * `test --changed`, the quiz, the builds and the lesson screen all ask here, so that they mean the same files. Symbolic
 * links are followed, as they are when the node runs. Hidden files, what editors leave beside a file, and what a build
 * makes (bin/, target/, *.o) are left out. */
#ifndef DLAB_SOURCE_TREE_H
#define DLAB_SOURCE_TREE_H

#include <sys/stat.h>

#include "file_list.h"

/* The path is relative to the root, and borrowed for the call. */
typedef void source_visitor(void *ctx, const char *path, const struct stat *);

/* Visits the regular files below `subfolder` of the root, which may be "". An unreadable folder counts as empty. */
void source_tree_walk(const char *root, const char *subfolder, source_visitor *, void *ctx);
/* The same files, sorted. */
struct file_list source_tree_list(struct arena *, const char *root);
/* Whether its name is that of source code or of a build configuration. */
bool is_source_file(const char *path);

#endif
