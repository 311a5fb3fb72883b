/* prebuild.h - builds a lab at low priority while its lesson is being read, so that the first save finds the
 * compiler's caches filled. It holds the workspace's build lock, and runs no test. */
#ifndef DLAB_PREBUILD_H
#define DLAB_PREBUILD_H

#include "workspace.h"

/* Takes over the process's signals. On SIGTERM, it returns once the whole build has ended. Returns an exit status. */
int prebuild_run(const struct workspace *, const char *lab);

#endif
