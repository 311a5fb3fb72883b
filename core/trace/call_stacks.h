/* call_stacks.h - where the learner's code handled each input of a failed run, made each message, report and file
 * write, and crashed or hung. A rerun collects them, so they are no part of the trace.
 *
 * A table is a JSON object. A run file has the whole table under the key STORE_CALL_STACKS. An explanation has, under
 * the same key, the part for the events that it cites.
 *
 *   "stacks"  [[{file, line, function}]]: the learner's frames, innermost first; relative paths start at STORE_CWD.
 *             A frame has `is_helper` if messages of several types pass through it, so that it identifies none.
 *   "exit"    the seq of the crash or hang that failed the run, if any
 *   "events"  [[seq, stack]]: SEND, REPLY, STATE, APPLY and EXIT events in order, each with an index into "stacks"
 *   "handlers" [[step, stack]]: the function that handled each input, as one frame; absent before 0.9.0
 *   "writes"  [[handler, stack, name]]: the files that were saved, in order; `handler` is the seq of the arrival,
 *             request or timer that the node was handling
 *
 * The functions accept NULL and malformed tables, because a run file is untrusted. Strings are borrowed from the
 * table, and come from the node: escape them as any other text of a node. */
#ifndef DLAB_CALL_STACKS_H
#define DLAB_CALL_STACKS_H

#include "base/json.h"

#define STORE_CALL_STACKS "call_stacks"

enum { STACK_FRAMES_MAX = 16 };

struct stack_frame {
	const char *file, *function; /* never NULL; the function may be "" */
	int line;
};

struct call_stack {
	struct stack_frame frame[STACK_FRAMES_MAX]; /* innermost first */
	int n;                                      /* 0: unknown */
	int site;                                   /* the first frame that is no shared helper */
};

struct file_write {
	const char *name;
	struct call_stack stack;
};

/* The table inside an explanation; or NULL. */
const json_t *call_stacks_of(const json_t *explanation);
struct call_stack call_stack_at(const json_t *table, uint64_t seq);
/* `step` is the seq of a node's input. */
struct call_stack call_stack_of_handler(const json_t *table, uint64_t step);
/* Without its class or package. Empty if the function is anonymous. */
struct slice stack_frame_name(const struct stack_frame *);
/* Without its folder. */
const char *stack_frame_file(const struct stack_frame *);
/* Appends "on_vote raft.py:21", or only the file and line if the function is anonymous. */
void stack_frame_print(struct buf *, const struct stack_frame *);
/* The index'th file that a handler saved. False if there is none. */
bool call_stacks_write(const json_t *table, uint64_t handler, size_t index, struct file_write *);

#endif
