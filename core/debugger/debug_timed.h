/* debug_timed.h - replays a node that has its own threads and clock, and so never sends "done".
 *
 * Such a node cannot have virtual time here, because that and the debugger both need ptrace. It runs in real time, and
 * the recording sets the pace: the next input is delivered when the node is idle and has written every message that it
 * had written by then. So a timer that sends a message fires at its recorded place among the inputs, as long as the
 * replay is no slower than the recording. */
#ifndef DLAB_DEBUG_TIMED_H
#define DLAB_DEBUG_TIMED_H

#include "debug_compare.h"
#include "debug_node.h"

/* The pointers are borrowed. */
struct timed_replay {
	const struct trace *trace;
	struct router *router;
	struct debug_node *process;
	int node;
	uint64_t matched;  /* the last recorded output that the node has repeated */
	int64_t offset_ns; /* real time minus the run's time */
	bool diverged;     /* outputs are no longer compared or awaited */
};

/* Before each start of the node. Corrects the environment for the real clock. */
void timed_replay_start(struct timed_replay *, const struct event *init, char **env);
/* After the input was written. False if the node or the session has ended. Fills in the first difference. */
bool timed_replay_step(struct timed_replay *, const struct event *input, struct step_difference *);

#endif
