/* prebuild.h - builds a lab at low priority while its lesson is being read, so that the first save finds the
 * compiler's caches filled. It runs no test, and stops as soon as another command wants to build. */
#ifndef DLAB_PREBUILD_H
#define DLAB_PREBUILD_H

#include "workspace.h"

/* On SIGTERM, it interrupts the build and waits for all of its processes. Returns an exit status. */
int prebuild_run(const struct workspace *, const char *lab);

#endif
