/* node_clock.h - clock faults for a node that takes its time from dlab: timers, and timestamps on its messages.
 *
 * The router keeps one for each node, and so does each Docker agent. Until the first clock fault, a node's messages
 * and timers are exactly what they would be without this. Times are nanoseconds since the run began. */
#ifndef DLAB_NODE_CLOCK_H
#define DLAB_NODE_CLOCK_H

#include "trace/fault.h"

struct node_clock {
	struct local_clock local;
	bool is_faulty; /* it has had a fault; stays set */
};

/* `is_live`: the node has been reading the machine's clock so far. The caller rescales its pending timers. */
void node_clock_fault(struct node_clock *, int64_t now_ns, const struct fault *, bool is_live);
/* A timer's delay in true time. A negative delay, which cancels a timer, is unchanged. */
static inline int64_t node_clock_delay(const struct node_clock *c, int64_t after_ns)
{
	return drift_true_span(c->local.drift_ppm, after_ns);
}
/* Adds "at_ms" and "wall_ms" to a line from envelope_write that has neither. `true_wall_ns` is the Unix time. */
void node_clock_stamp(const struct node_clock *, int64_t now_ns, int64_t true_wall_ns, struct buf *line);
/* The machine's Unix time. */
int64_t machine_wall_ns(void);

#endif
