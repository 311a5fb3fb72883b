/* handler_lines.h - the function that handled each step of a rerun, from what the SDK recorded.
 *
 * An SDK reports a handler's definition where its language can tell. Otherwise it reports the stack of the call that
 * registered the handler, and the handler's name. A function that gets several types of message is a dispatcher, so it
 * gives way to the function that it called, if the stack of one of the step's outputs shows that. */
#ifndef DLAB_HANDLER_LINES_H
#define DLAB_HANDLER_LINES_H

#include "stack_rerun.h"

/* Each row of the handlers gets a stack of one frame, which is appended to `stacks`. */
void handler_lines_resolve(struct raw_stacks *, json_t *stacks, const struct trace *);

#endif
