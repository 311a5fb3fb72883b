/* build_warnings.h - the warnings of a lab's build, for the verdict of a failure (code_findings.h).
 *
 * A build that has nothing to do prints none. So the messages of the last real build are kept in .dlab/builds/LAB, with
 * the modification time of what it made. If the learner has built since, the lab is built again in a copy. */
#ifndef DLAB_BUILD_WARNINGS_H
#define DLAB_BUILD_WARNINGS_H

#include "run.h"
#include "workspace.h"

/* As workspace_build, and keeps the messages. They are printed when the build has ended. */
int build_and_keep_warnings(const struct workspace *, const char *lab, run_command *, struct err *);
/* Fills the cache of `go vet`, whose first run analyzes the standard library. */
void build_warnings_prepare(const char *package_folder, run_command *);
/* Adds the first few to a failure's explanation. For Go they come from `go vet`. */
void build_warnings_add(const struct run_spec *, json_t *explanation);

#endif
