/* node_steps.h - one node's part of a recorded run, as a sequence of steps.
 *
 * On sim, a lockstep node takes one input (a message or a timer), writes its outputs and then waits. That is a step,
 * and the sequence number of its input names it. The inputs alone determine what a deterministic node does.
 * For a node with its own threads and clock, a step is all that it does from one input to the next. */
#ifndef DLAB_NODE_STEPS_H
#define DLAB_NODE_STEPS_H

#include "trace/store/store.h"

#define STORE_SERVERS "servers" /* a key of the run file: "1" if the nodes host a lab's servers */

/* The node that receives this event as an input; LANE_NONE if it is no input. */
int step_receiver(const struct lanes *, const struct event *);
/* The node that wrote this message, timer setting or graded report; LANE_NONE for other events. */
int step_writer(const struct lanes *, const struct event *);

/* Whether the lab sent this event's message in a node's name (inject.h). That is no output of the node. */
bool message_is_forged(const struct trace *, const struct event *);

/* 0 if the run consists of steps; otherwise -1 and the reason. Reads only the start of the file. */
[[nodiscard]] int steps_check(struct store_run *, struct err *);
/* Whether its nodes wrote only at the time of their last input, as those do that send "done". The step of a slow node
 * may end later. */
bool steps_are_lockstep(const struct trace *);

/* Whether a slow node in lockstep paid for this input's step, whose outputs thus have a later time. */
bool step_takes_time(const struct trace *, const struct event *input);
/* The step that handles or produces an event. With a `node` that the event does not involve, that node's last step
 * before it. `node` may be LANE_NONE. 0 if there is none. */
uint64_t step_of_event(const struct trace *, uint64_t seq, int node);
/* The step in which the lane handled or produced an event. 0 if it is no node, or if the lab caused the event. */
uint64_t step_behind(const struct trace *, uint64_t seq, int lane);
/* The last step of `node`, or of any node, up to an event. 0 if there is none. */
uint64_t step_before(const struct trace *, uint64_t seq, int node);

#endif
