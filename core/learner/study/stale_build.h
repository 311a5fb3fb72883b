/* stale_build.h - makes a build follow the contents of the sources, whatever their timestamps are.
 *
 * make and Cargo compare timestamps. They miss a source that was restored from a copy, that was saved during the last
 * build, or that is not among their prerequisites. So each build records the hashes of the workspace's sources in
 * .dlab/builds, and the next one backdates what was built from other contents. The sources are never touched. */
#ifndef DLAB_STALE_BUILD_H
#define DLAB_STALE_BUILD_H

#include "workspace.h"

/* As build_and_keep_warnings, for a lab that has a build command. No other build may be running. */
int build_current_sources(const struct workspace *, const char *lab, run_command *, struct err *);
/* Python's cache compares timestamps too. `saved` is a path from the workspace's root. */
void stale_bytecode_remove(const struct workspace *, const char *saved);

#endif
