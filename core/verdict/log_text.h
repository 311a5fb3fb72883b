/* log_text.h - what dlab reads in a node's log, and what it ignores there. */
#ifndef DLAB_LOG_TEXT_H
#define DLAB_LOG_TEXT_H

#include "trace/trace.h"

/* The SDKs begin their reports with these words. The first continues as in `"gossip" from n2`. */
#define LOG_NO_HANDLER "dlab: no handler for "
#define LOG_WARNING "dlab: warning: "

/* The event is a log line with that prefix. `rest` is what follows. */
bool log_report(const struct event *, const char *prefix, struct slice *rest);
/* That input, unless it is part of a node's start, when a warning may be about code that never runs; then 0. */
uint64_t log_handler(const struct trace *, uint64_t input);
/* Appends the text without its colour codes (SGR sequences). Other control characters stay. */
void log_add_without_colours(struct buf *, struct slice text);
/* For a phase that ends after a number of events, so that adding a print to a node does not change the run. */
uint64_t trace_count_without_prints(const struct trace *);

#endif
