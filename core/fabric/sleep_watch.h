/* sleep_watch.h - notices a handler that sleeps or blocks while its node runs in lockstep.
 *
 * The simulator's clock does not advance during a handler, so such a wait has no effect on the run. What is seen here
 * depends on real time, and therefore stays out of the trace. */
#ifndef DLAB_SLEEP_WATCH_H
#define DLAB_SLEEP_WATCH_H

#include "process/child.h"
#include "fabric.h"

struct sleeping_handler {
	struct event input; /* a copy, without its seq */
	int samples;        /* how often any handler was found asleep */
};

/* For a tick that has interrupted the wait for a node's output. Takes a few milliseconds if the node is asleep. */
void sleep_watch_sample(struct sleeping_handler *, const struct child *, const struct event *input);
/* The first such handler of a run on `fabric_sim`; or NULL. Borrowed until the fabric is closed. */
const struct sleeping_handler *sim_sleeping_handler(const struct fabric *);

#endif
