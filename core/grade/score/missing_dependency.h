/* missing_dependency.h - recognizes a build or a node that failed because this machine lacks something.
 * The same code may work on the student's machine, so such a failure is not a score of 0. */
#ifndef DLAB_MISSING_DEPENDENCY_H
#define DLAB_MISSING_DEPENDENCY_H

#include "arena.h"

/* The first line of `output` that reports a missing tool, library, language version or network; NULL if none does. */
const char *missing_dependency(struct arena *, const char *output);

#endif
