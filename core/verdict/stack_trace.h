/* stack_trace.h - reads the stack traces of six languages' runtimes and SDKs, and keeps the learner's frames.
 *
 * The text is untrusted. A frame counts only if its file exists and is no part of an SDK or a library. No file
 * is opened. */
#ifndef DLAB_STACK_TRACE_H
#define DLAB_STACK_TRACE_H

#include "base/json.h"
#include "trace/trace.h"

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

/* --- sanitizer_report.c: puts a report of AddressSanitizer or UBSan into plain words.
 *
 * A report is part of a node's log, so it is untrusted. It counts only if it names a line of the learner's code. */

/* Whether this line of a log is the first of a report. */
bool sanitizer_report_begins(struct slice line);
/* Appends a line of a report. A frame takes a form that address_lines.c resolves, or that stack_trace.h reads. */
void sanitizer_report_add_line(struct buf *, struct slice line, const char *program);

struct sanitizer_finding {
	char text[500];
	char file[300];
	int line;
	bool is_error; /* a memory error or a crash. Otherwise it is undefined behaviour that is often harmless */
	bool is_abort; /* the program ended itself, as in a failed assertion */
};

/* Reads a report whose addresses are resolved. False if it is not understood. */
bool sanitizer_report_read(struct stack_reader *, const char *report, struct sanitizer_finding *);

#endif
