/* rebuild.h - builds a failed node again, in a temporary copy of its workspace (core/sdk/debug/rebuild.sh).
 *
 * The build has the isolation of the run's nodes, so under `dlab grade` it can change nothing that is graded. */
#ifndef DLAB_REBUILD_H
#define DLAB_REBUILD_H

#include "base/workspace.h"
#include "judge/play/run.h"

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

/* --- isolated_tool.c: runs a tool on a learner's files, with the isolation that the run's nodes have --- */
/* Runs it in the nodes' folder, which an isolated tool cannot change. Appends at most `limit` bytes of its stdout and
 * stderr. True if it succeeded, and wrote no more than that. */
bool isolated_tool_run(const struct run_spec *, char *const *argv, size_t limit, struct buf *output);

/* --- build_warnings.c: the warnings of a lab's build, for the verdict of a failure (code_findings.h).
 *
 * A build that has nothing to do prints none. So the messages of the last real build are kept in .dlab/builds/LAB, with
 * the modification time of what it made. If the learner has built since, the lab is built again in a copy. */

/* As workspace_build, and keeps the messages. They are printed when the build has ended. */
[[nodiscard]] int build_and_keep_warnings(const struct workspace *, const char *lab, run_command *, struct err *);
/* Fills the cache of `go vet`, whose first run analyzes the standard library. */
void build_warnings_prepare(const char *package_folder, run_command *);
/* Adds the first few to a failure's explanation. For Go they come from `go vet`. */
void build_warnings_add(const struct run_spec *, json_t *explanation);

#endif
