/* isolated_tool.h - runs a tool on a learner's files, with the isolation that the run's nodes have. */
#ifndef DLAB_ISOLATED_TOOL_H
#define DLAB_ISOLATED_TOOL_H

#include "run.h"

/* Runs it in the nodes' folder, which an isolated tool cannot change. Appends at most `limit` bytes of its stdout and
 * stderr. True if it succeeded, and wrote no more than that. */
bool isolated_tool_run(const struct run_spec *, char *const *argv, size_t limit, struct buf *output);

#endif
