/* handler_lines.h - finds the function that handled each step of a rerun.
 *
 * An SDK reports a handler's definition where its language can tell, and otherwise the line that registered it. The
 * source text leads from there to the function that the line names, and from a dispatcher to its branch for a type.
 * If the text is unclear, the reported line stays. */
#ifndef DLAB_HANDLER_LINES_H
#define DLAB_HANDLER_LINES_H

#include "json.h"
#include "trace.h"

/* `rows` are the "handlers" of call_stacks.h. Each gets a stack of one frame, which is appended to `stacks`.
 * All frames get their `owner`. */
void handler_lines_resolve(json_t *rows, json_t *stacks, const struct trace *, const char *cwd);
/* Owners are large, so they are not stored. */
void handler_lines_drop_owners(json_t *stacks);

#endif
