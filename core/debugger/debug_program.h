/* debug_program.h - which debugger suits a node's command, and the command to run under it. */
#ifndef DLAB_DEBUG_PROGRAM_H
#define DLAB_DEBUG_PROGRAM_H

#include "debug_node.h"
#include "workspace.h"

/* If dlab.json has a build command for `argv`, builds the program without optimization in `folder`, and never in the
 * workspace. Returns the command that runs the result, or a copy of `argv`. Owned by the caller (command_free); NULL
 * and an error if the build fails. */
char **debug_program_build(const struct workspace *, char *const *argv, const char *folder, const char *scripts,
	struct err *);
/* Sets spec->debugger and spec->argv for a command. The caller owns the result, which is spec->argv (command_free).
 * NULL and an error if the debugger is missing, or if there is none and spec->external is not set. */
char **debug_program_choose(struct debug_spec *spec, char *const *argv, struct err *);

#endif
