/* host_command.h - finds the host (runtime_pool.h) that can stand in for a node's command. */
#ifndef DLAB_HOST_COMMAND_H
#define DLAB_HOST_COMMAND_H

#include <stdbool.h>

/* The files of the JavaScript host, below dlab's home. */
#define NODE_HOST_FOLDER "/core/sdk/node_host"

/* argv[0] is an absolute path. `node_host` is where the node sees NODE_HOST_FOLDER; NULL: where it is.
 * The result is owned by the caller (command_free); NULL if there is no such host. */
char **host_command(char *const *argv, const char *cwd, const char *node_host);
/* Whether the path is that of a JavaScript or TypeScript file. */
bool is_node_script(const char *path);

#endif
