/* missing_dependency.h - recognizes a build or a node that failed because this machine lacks something.
 * The same code may work on the student's machine, so such a failure is not a score of 0. A wrong import of the SDK or
 * the standard library gives the same messages, but is the student's mistake. In doubt, a dependency is missing. */
#ifndef DLAB_MISSING_DEPENDENCY_H
#define DLAB_MISSING_DEPENDENCY_H

#include "intake.h"

/* The first line of `output` that reports a missing tool, library, language version or network; NULL if none does.
 * `output` is that of a failed build, or the log of a node that did not start. The line is in the intake's arena. */
const char *missing_dependency(struct intake *, const char *output);
/* The same for the log of a node that crashed later, in which only a failed import counts. */
const char *missing_dependency_after_start(struct intake *, const char *log);

#endif
