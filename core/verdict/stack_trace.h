/* stack_trace.h - reads the stack traces of six languages' runtimes and SDKs, and keeps the learner's frames.
 *
 * The text is untrusted. A frame counts only if its file exists and is no part of an SDK or a library. No file
 * is opened. */
#ifndef DLAB_STACK_TRACE_H
#define DLAB_STACK_TRACE_H

#include "json.h"
#include "trace.h"

struct stack_reader;

/* The node's folder and command are borrowed until stack_reader_free. An isolated node must not learn which
 * files exist outside its folder, so those never count. */
struct stack_reader *stack_reader_new(const char *cwd, char *const *argv, bool is_isolated);
void stack_reader_free(struct stack_reader *);

/* The frames of the last stack trace in a text, as in call_stacks.h; owned by the caller, and maybe empty. */
json_t *stack_trace_read(struct stack_reader *, struct slice text);
/* The exception of the text that was read last, such as "KeyError: 'x'"; or "". Borrowed until the next read. */
const char *stack_trace_exception(const struct stack_reader *);
/* The last lines of that text that are no part of a stack trace, safe for a terminal. Owned by the caller. */
json_t *stack_trace_other_lines(const struct stack_reader *, size_t most);
/* Appends " at echo.py:12" for the innermost frame, if there is one. */
void stack_trace_print_place(struct buf *, const json_t *frames);

/* Appends the lines that a node logged in the handler that its EXIT ended. */
void crash_log(struct buf *, const struct trace *, const struct event *exit, bool on_sim);

#endif
