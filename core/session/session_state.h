/* session_state.h - the answer to `state`: a live run's nodes, and the faults and messages that affect them now. */
#ifndef DLAB_SESSION_STATE_H
#define DLAB_SESSION_STATE_H

#include "live_command.h"

/* Appends lines, which may quote what nodes have sent. */
void session_state_print(struct buf *, struct live_commands *);
/* Appends a line for each fault that still waits for its message, and that this heal or release is about to end. */
void session_state_print_missed(struct buf *, const struct trace *, const struct fault *repair);

#endif
