/* traced_step.h - runs one step of a node in lockstep under ptrace, to kill it right after one of its file writes. */
#ifndef DLAB_TRACED_STEP_H
#define DLAB_TRACED_STEP_H

#include "base/user_ids.h"
#include "process/child.h"
#include "process/step_tracing.h"

struct write_countdown {
	struct write_counter *counter; /* owned */
	uint32_t writes_left;
	bool spares_process; /* set it to keep a process that is slow to start; it is cleared if the process was killed */
};

/* Subtracts the writes since the last call. True if none are left. */
bool write_countdown_is_due(struct write_countdown *, bool step_is_over);

/* Gives the node its input line. 1: it was killed at the write that was due. 0: it has said "done", or runs on
 * untraced. -1: it did not take the line. Its output is left in its buffer.
 * A process that is spared has finished its step, but its files and its buffers are as they were at that write. */
int traced_step_run(struct child *, struct user_ids, struct slice line, struct write_countdown *, int64_t limit_ns);

#endif
