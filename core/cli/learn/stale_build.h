/* stale_build.h - makes sure that the next build sees a saved file.
 *
 * make, Cargo and Python's bytecode cache compare timestamps. They can miss a save that came during the last build, or
 * in the same second on a file system with coarse timestamps, and the tests would then run the previous code. */
#ifndef DLAB_STALE_BUILD_H
#define DLAB_STALE_BUILD_H

#include "workspace.h"

/* `saved` is a path from the workspace's root. No build may be running. */
void stale_build_invalidate(const struct workspace *, const char *lab, const char *saved);

#endif
