/* rebuild.h - builds a failed node again, in a temporary copy of its workspace (core/sdk/debug/rebuild.sh).
 *
 * The build has the isolation of the run's nodes, so under `dlab grade` it can change nothing that is graded. */
#ifndef DLAB_REBUILD_H
#define DLAB_REBUILD_H

#include "run.h"

/* The lab's entry in dlab.json, if it has a build command and the run started its "run" command on this machine.
 * Owned by the caller; otherwise NULL. */
json_t *rebuild_entry(const struct run_spec *);
/* The file that the entry's build makes, relative to the workspace. Borrowed from it; NULL if that is not known. */
const char *rebuild_product(const json_t *entry);

/* Both append what the build gave, and return false if it failed. */
bool rebuild_with_sanitizers(const struct run_spec *, const json_t *entry, struct buf *program);
bool rebuild_for_warnings(const struct run_spec *, const json_t *entry, struct buf *messages);
/* The same for C with -Wconversion. */
bool rebuild_for_conversions(const struct run_spec *, const json_t *entry, struct buf *messages);

#endif
