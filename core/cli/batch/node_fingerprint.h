/* node_fingerprint.h - a number that changes when a node's program does.
 *
 * It covers the command, the files that it names, and files below the working folder, the folders of those files, and
 * the search paths for modules. It cannot see installed packages, or other files that the node opens elsewhere. */
#ifndef DLAB_NODE_FINGERPRINT_H
#define DLAB_NODE_FINGERPRINT_H

#include "base.h"

enum fingerprint_scope {
	FINGERPRINT_CODE,   /* scripts and libraries, so that logs and reports do not count */
	FINGERPRINT_FILES,  /* all files but those of editors and caches; 0 if there are too many, or one is unreadable */
	FINGERPRINT_WRITES, /* likewise, but by their times of change: cheap, and an edit counts even if it was undone */
};

/* argv[0] is an absolute path. */
uint64_t node_fingerprint(char *const *argv, const char *cwd, enum fingerprint_scope);

#endif
