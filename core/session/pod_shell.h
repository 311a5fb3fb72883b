/* pod_shell.h - a user's shell in the container of a node's agent, which owns the node's network. */
#ifndef DLAB_POD_SHELL_H
#define DLAB_POD_SHELL_H

#include <sys/types.h>

#include "base/base.h"

/* Runs `docker exec` on this terminal until the user leaves. `owner` is the dlab process that runs the cluster. */
[[nodiscard]] int pod_shell(pid_t owner, const char *node, struct err *);

#endif
