/* debug_replay.h - gives one node its recorded inputs again, and compares its outputs with the recording.
 *
 * The other nodes do not run. Each restart starts a new process on the same data folder, so the node rebuilds its own
 * disk state. The lines and the environment come from the same router as in a real run. */
#ifndef DLAB_DEBUG_REPLAY_H
#define DLAB_DEBUG_REPLAY_H

#include "debug_node.h"
#include "style.h"
#include "trace.h"

/* All borrowed. */
struct replay_spec {
	const struct trace *trace;
	uint64_t seed;
	bool has_disks;          /* the run had disk faults, which decides a Python node's hash seed */
	bool as_maelstrom;       /* a message may name another "src", whose lane is then the `arg` of its RECV */
	uint64_t target;         /* the step to stop in (node_steps.h) */
	char *const *argv;       /* the node's usual command, which decides the protocol version */
	const char *command;     /* "dlab debug RUN", for advice */
	const char *origin;      /* of a run that another build made (store_origin.h); otherwise NULL */
	const struct style *style;
};

/* Prints its progress. 0 when the session has ended, 1 if the node exited before the target, or -1 and an error. */
int debug_replay(const struct replay_spec *, struct debug_node *, struct err *);

#endif
