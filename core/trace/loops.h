/* loops.h - loops over the events of a trace and the operations of a history.
 * Each declares its variable, evaluates its other arguments in every round, and also visits what its body adds. */
#ifndef DLAB_TRACE_LOOPS_H
#define DLAB_TRACE_LOOPS_H

#include "history.h"
#include "trace.h"

static inline const struct event *event_or_end(const struct trace *t, uint64_t seq)
{
	return seq <= trace_count(t) ? trace_at(t, seq) : nullptr;
}

static inline const struct op *op_or_end(const struct history *h, size_t i)
{
	return i < history_count(h) ? history_at(h, i) : nullptr;
}

/* From the event with the seq `first` on. A trace begins at 1. */
#define FOR_TRACE(e, trace, first) \
	for (const struct event *(e) = event_or_end(trace, first); (e); (e) = event_or_end(trace, (e)->seq + 1))

/* The outer loop runs once, and only declares the index. */
#define FOR_HISTORY_OPS(name, history) \
	for (size_t name##_index = 0; !name##_index;) \
		for (const struct op *(name); ((name) = op_or_end(history, name##_index++));)

#endif
