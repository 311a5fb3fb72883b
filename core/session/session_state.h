/* session_state.h - the answer to `state`: a live run's nodes, and the faults and messages that affect them now. */
#ifndef DLAB_SESSION_STATE_H
#define DLAB_SESSION_STATE_H

#include "judge/play/live/live_command.h"

/* Appends lines, which may quote what nodes have sent. */
void session_state_print(struct buf *, struct live_commands *);
/* Appends a line for each fault that still waits for its message, and that this heal or release is about to end. */
void session_state_print_missed(struct buf *, const struct trace *, const struct fault *repair);

/* --- pending_events.c: what could happen next in a run: the messages in flight and the timers that are set --- */
enum { PENDING_MESSAGES_MAX = 40, PENDING_TIMERS_MAX = 8 };

struct pending_message {
	uint64_t seq, msg; /* of its SEND */
	struct fault name; /* a DELIVER of this message; its kind can be changed to another fault on one message */
};

struct pending_messages {
	struct pending_message message[PENDING_MESSAGES_MAX]; /* the newest, in the order in which they were sent */
	int n;
	size_t omitted;
};

struct pending_timers {
	char word[PENDING_TIMERS_MAX][FAULT_TYPE_MAX]; /* as `fire` names them; the most recently set first */
	int n;
};

/* The messages between nodes and services that were sent in the last RUN_STATE_LOOK_BACK events, and have not arrived.
 * If there are any, it reads the whole run to number them. */
void pending_messages_find(struct pending_messages *, const struct run_state *);
/* Whether such a message matches a fault's links and type. */
bool pending_message_matches(const struct run_state *, const struct fault *);
/* Appends "n1 > n2 request_vote term=2 ...". */
void pending_message_print(struct buf *, const struct run_state *, const struct pending_message *);
/* Without the SDK's own timer. With a `word` that is not "", only the timer of that name. */
void pending_timers_find(struct pending_timers *, const struct run_state *, int node, const char *word);

#endif
