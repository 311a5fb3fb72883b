/* host_command.h - finds the host (runtime_pool.h) that can stand in for a node's command. */
#ifndef DLAB_HOST_COMMAND_H
#define DLAB_HOST_COMMAND_H

/* argv[0] is an absolute path. The result is owned by the caller (command_free); NULL if there is no such host. */
char **host_command(char *const *argv, const char *cwd);

#endif
