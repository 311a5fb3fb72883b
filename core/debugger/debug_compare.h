/* debug_compare.h - compares what a replayed node writes in one step with what the recording has. */
#ifndef DLAB_DEBUG_COMPARE_H
#define DLAB_DEBUG_COMPARE_H

#include "route.h"
#include "trace.h"

/* The first pair of outputs that differ, as text for a terminal. */
struct step_difference {
	struct buf recorded, now;
};

/* Takes the new outputs from the router's queue. Logs and `show` reports are not compared, so that adding a print
 * changes nothing. Nor are the messages of a Byzantine node, which dlab altered before it recorded them. */
bool step_differs(const struct trace *, uint64_t step, struct router *, bool is_byzantine, struct step_difference *);
/* Compares one pair. `now` is NULL if the node wrote nothing. */
bool output_differs(const struct lanes *, const struct event *recorded, const struct event *now,
	struct step_difference *);
/* The recorded exit, if the node crashed or hung in that step; otherwise NULL. */
const struct event *step_crash(const struct trace *, uint64_t step);
/* The same for a node with its own clock, whose step lasts until its next input. */
const struct event *timed_step_crash(const struct trace *, uint64_t step);
/* Whether the lab crashed the node during that step, after one of its file writes. */
bool step_is_interrupted(const struct trace *, uint64_t step);

#endif
