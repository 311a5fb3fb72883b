/* debug_replay.h - gives one node its recorded inputs again, and compares its outputs with the recording.
 *
 * The other nodes do not run. Each restart starts a new process on the same data folder, so the node rebuilds its own
 * disk state. The lines and the environment come from the same router as in a real run. */
#ifndef DLAB_DEBUG_REPLAY_H
#define DLAB_DEBUG_REPLAY_H

#include "base/style.h"
#include "fabric/route.h"
#include "debug_node.h"

/* All borrowed. */
struct replay_spec {
	const struct trace *trace;
	uint64_t seed;
	bool has_disks;          /* the run had disk faults, which decides a Python node's hash seed */
	bool as_maelstrom;       /* a message may name another "src", whose lane is then the `arg` of its RECV */
	uint64_t target;         /* the step to stop in (node_steps.h) */
	char *const *argv;       /* the node's usual command, which decides the protocol version */
	const char *command;     /* "dlab debug RUN", for advice */
	const char *origin;      /* of a run that another build made (store_origin.c); otherwise NULL */
	const struct style *style;
};

/* Prints its progress. 0 when the session has ended, 1 if the node exited before the target, or -1 and an error. */
[[nodiscard]] int debug_replay(const struct replay_spec *, struct debug_node *, struct err *);

/* --- debug_compare.c: compares what a replayed node writes in one step with what the recording has --- */
/* The first pair of outputs that differ, as text for a terminal. */
struct step_difference {
	struct buf recorded, now;
};

/* Takes the new outputs from the router's queue. Logs and `show` reports are not compared, so that adding a print
 * changes nothing. Nor are the messages of a Byzantine node, which dlab altered before it recorded them. */
bool step_differs(const struct trace *, uint64_t step, struct router *, bool is_byzantine, struct step_difference *);
/* Compares one pair. `now` is NULL if the node wrote nothing. */
bool output_differs(const struct lanes *, const struct event *recorded, const struct event *now,
	struct step_difference *);
/* The recorded exit, if the node crashed or hung in that step; otherwise NULL. */
const struct event *step_crash(const struct trace *, uint64_t step);
/* The same for a node with its own clock, whose step lasts until its next input. */
const struct event *timed_step_crash(const struct trace *, uint64_t step);
/* Whether the lab crashed the node during that step, after one of its file writes. */
bool step_is_interrupted(const struct trace *, uint64_t step);

/* --- debug_timed.c: replays a node that has its own threads and clock, and so never sends "done".
 *
 * Such a node cannot have virtual time here, because that and the debugger both need ptrace. It runs in real time, and
 * the recording sets the pace: the next input is delivered when the node is idle and has written every message that it
 * had written by then. So a timer that sends a message fires at its recorded place among the inputs, as long as the
 * replay is no slower than the recording. */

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
