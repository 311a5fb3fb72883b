/* full_trace.h - lets a served run go on in bounded memory after its trace has reached the limit.
 *
 * From then on, the trace gets only what a person needs to steer the run: faults, typed requests, logs, and changes of
 * a node's life or role. Other events are handled and forgotten. Their texts are in an arena that is replaced from time
 * to time, and that cluster.arena points to. */
#ifndef DLAB_FULL_TRACE_H
#define DLAB_FULL_TRACE_H

#include "judge/play/play.h"

/* Below the limits that end a run, which leaves room for what is still recorded. */
enum { SERVED_EVENTS_MAX = 4000000, SERVED_TRACE_MB = 700 };

/* Between two events: stops recording, and sets play.full_trace. The fabric must have move_texts. */
struct full_trace *full_trace_begin(struct play *);
/* Between two events: frees the texts that are no longer needed, if they are many. */
void full_trace_collect(struct play *);
/* After the run has ended. NULL is fine. */
void full_trace_free(struct full_trace *);

/* Prepares an event of the fabric for the trace; or returns false, and a service's RECV then has the request's text. */
bool full_trace_keeps(struct play *, struct event *);
/* An empty operation outside of the history, which is valid until it has ended. */
struct op *full_trace_new_op(struct play *, int client);
/* It is such an operation. False while everything is recorded. */
bool full_trace_has_op(const struct play *, const struct op *);
/* The operation that an unrecorded reply completes, or NULL. */
struct op *full_trace_answered(struct play *, const struct event *reply);

#endif
