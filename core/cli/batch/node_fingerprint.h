/* node_fingerprint.h - a number that changes when a node's program does.
 *
 * It covers the files that the command names, and the files that an interpreter or a loader could read: those with the
 * suffix of a script or a library, below the working folder and the folders of those files. Logs and reports do not
 * count. It cannot see installed packages, and gives up on a folder tree with many thousands of entries. */
#ifndef DLAB_NODE_FINGERPRINT_H
#define DLAB_NODE_FINGERPRINT_H

#include "base.h"

/* argv[0] is an absolute path. */
uint64_t node_fingerprint(char *const *argv, const char *cwd);

#endif
