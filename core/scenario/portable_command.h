/* portable_command.h - names a node's program in a scenario file, so that the file also plays on another machine. */
#ifndef DLAB_PORTABLE_COMMAND_H
#define DLAB_PORTABLE_COMMAND_H

#include "base/base.h"

/* Appends `node:` for a Python node that comes with dlab, and otherwise `command:` and perhaps `folder:`.
 * `argv` is resolved, and starts in the absolute folder `cwd`. `path` is that of the scenario. */
void portable_command_print(struct buf *, char *const *argv, const char *cwd, const char *path);

#endif
