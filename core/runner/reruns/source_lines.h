/* source_lines.h - adds call stacks (call_stacks.h) to a failure that is about to be reported. */
#ifndef DLAB_SOURCE_LINES_H
#define DLAB_SOURCE_LINES_H

#include "judge/play/run.h"

/* Updates the result and its run file. If it `repeats`, it runs the spec up to the failure. Otherwise only a crash gets
 * a stack, from the node's log. Whatever goes wrong, the verdict stays as it is. */
void source_lines_add(const struct run_spec *, bool repeats, struct result *, const char *run_file);

/* --- stack_rerun.c: repeats a failed run on sim, and collects the stack traces that its nodes write (stack_probe.h).
 *
 * The rerun is compared with the recording, event by event. Logs are left out, because they may hold the time.
 * It ends at the first difference, and then nothing is collected. */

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

/* --- handler_lines.c: the function that handled each step of a rerun, from what the SDK recorded.
 *
 * An SDK reports a handler's definition where its language can tell. Otherwise it reports the stack of the call that
 * registered the handler, and the handler's name. A function that gets several types of message is a dispatcher, so it
 * gives way to the function that it called, if the stack of one of the step's outputs shows that. */

/* Each row of the handlers gets a stack of one frame, which is appended to `stacks`. */
void handler_lines_resolve(struct raw_stacks *, json_t *stacks, const struct trace *);

/* --- address_lines.c: turns the code addresses in a compiled node's stack traces into source lines, with
 * addr2line --- */

/* In each string of the array, replaces the lines "0xADDRESS" by frames that stack_trace.h reads. An address is that
 * of the program's file. Without addr2line or debug information, such lines are dropped. addr2line parses a file that
 * the learner made, so it gets the isolation of the run's nodes. */
void address_lines_resolve(json_t *texts, const struct run_spec *);

/* --- source_slips.c: slips (slips.h) that neither an SDK nor the trace can see, found in the learner's source files.
 *
 * This is no linter. It has only expressions that cannot do what they seem to do in a node that runs in lockstep
 * (source_traps.c), and it reads only the functions that the failed run's stacks contain. */

/* The stacks are those of stack_trace.h. Returns the first slip with its line, which the caller owns; or NULL. */
char *source_slip_find(const struct run_spec *, const struct result *, const json_t *stacks);
/* Appends a file that a stack names. Nothing if it is too large, or no regular file. */
void source_file_read(struct buf *, const char *cwd, const char *file);

/* --- source_traps.c: each language's well-known traps, as patterns for one line of source (source_slips.c) --- */
struct source_trap {
	const char *suffix;
	/* Or NULL. Its second group is a name. The pattern then applies only in that name's scope, and has @ for it. */
	const char *declaration;
	const char *pattern, *advice;
	bool needs_wait; /* it can be harmless, so it counts only for a failure of liveness */
};

/* Ends with a row whose suffix is NULL. */
extern const struct source_trap source_traps[];

#endif
