/* fork_request.h - what dlab and fork_server.py exchange over a server's socket.
 *
 * A node's environment may begin with the variables of rough_clock_env, and ends with the node's own variables, from
 * DLAB_NODE on. The rest is the same for all nodes of a command. */
#ifndef DLAB_FORK_REQUEST_H
#define DLAB_FORK_REQUEST_H

#include "base.h"

/* The text of fork_server.py, for the server's stdin; static. */
struct slice fork_server_program(void);

/* True if the library of rough_clock.h is loaded. */
bool fork_env_has_clock(char *const *env);
/* When that clock begins; 0 without the library. */
int64_t fork_env_clock_ns(char *const *env);
/* Appends the variables that differ between starts, each with a zero byte: those of the clock, and the node's own. */
void fork_add_variables(struct buf *, char *const *env);
/* What all nodes of a server have in common. The array is owned by the caller; its strings are borrowed. */
char **fork_server_env(char *const *env);

/* Sends one message with up to three descriptors, without waiting. */
bool fork_send(int control, struct slice text, const int *fds, size_t count);
/* Sends a node's own variables and its three pipes. */
bool fork_send_request(int control, char *const *env, const int fds[3]);
/* The next number that the server or its new node sends; -1 if none comes. */
int64_t fork_receive_number(int control);

#endif
