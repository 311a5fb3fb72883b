/* node_fingerprint.h - a number that changes when a node's program does.
 *
 * It covers the command, the files that it names, and the scripts and libraries below the working folder, the folders
 * of those files, and the search paths for modules. Logs and reports do not count. It cannot see installed packages. */
#ifndef DLAB_NODE_FINGERPRINT_H
#define DLAB_NODE_FINGERPRINT_H

#include "base/base.h"

/* argv[0] is an absolute path. */
uint64_t node_fingerprint(char *const *argv, const char *cwd);
/* If the command names its program, this leaves out each file and folder whose name the program's code never uses. */
uint64_t node_fingerprint_of_used_files(char *const *argv, const char *cwd);

#endif
