/* stack_rerun.h - repeats a failed run on sim, and collects the stack traces that its nodes write (stack_probe.h).
 *
 * The rerun is compared with the recording, event by event. Logs are left out, because they may hold the time.
 * It ends at the first difference, and then nothing is collected. */
#ifndef DLAB_STACK_RERUN_H
#define DLAB_STACK_RERUN_H

#include "run.h"

/* The rows are those of call_stacks.h, with indexes into `texts`. A handler's row may end with the name of its
 * function. All members are owned. */
struct raw_stacks {
	json_t *texts, *events, *handlers, *writes;
	char *warning;    /* the first of an SDK, which some give only in this rerun; or NULL */
	uint64_t handler; /* that caused it (log_handler) */
};

/* Fills the empty arrays, for the events up to `last`. `exit` is the crash or hang that failed the run, or NULL.
 * Returns the recorded event that shows a node to be nondeterministic, or 0. */
uint64_t stack_rerun(const struct run_spec *, const struct trace *recorded, uint64_t last, const struct event *exit,
	struct raw_stacks *);

#endif
