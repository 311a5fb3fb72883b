/* storm_clock.h - the clock of a randomized fault test, which is paused during one long outage.
 *
 * Races need dense traffic, and retry limits and leases need faults that last for seconds. A storm gets both cheaply:
 * once in the run its fault schedule freezes, so the faults of that moment stay in place. The clients go on briefly and
 * then send only a few requests. When the outage ends, the schedule and the clients continue where they stopped.
 *
 * Outside a storm, the storm clock is the run's clock. */
#ifndef DLAB_STORM_CLOCK_H
#define DLAB_STORM_CLOCK_H

#include "judge/lab/lab.h"

typedef void (*storm_action)(struct play *, void *arg);

void storm_clock_begin(struct play *);
/* Ends an outage, and fixes storm_clock_elapsed_ms. */
void storm_clock_end(struct play *);
/* The run's time without the outage, in ns. */
int64_t storm_now(const struct play *);
/* From the beginning of the storm to its end (or to now), with the outage. */
int64_t storm_clock_elapsed_ms(const struct play *);
/* Like play_at, but an action that becomes due during the outage waits for its end. */
void storm_at(struct play *, int64_t ms, storm_action, void *arg);
/* Like play_for, on the storm clock. */
void storm_for(struct play *, int64_t ms);

/* Begins the outage. It ends after `ms`, or earlier if the nodes are so busy that it would be slow to simulate. */
void storm_freeze(struct play *, int64_t ms);
/* How long the outage may still last; 0 outside it. */
int64_t storm_outage_left_ms(const struct play *);
/* A client asks this before it sends. True: it must not send now, and the action is called again later. */
bool storm_defers_client(struct play *, storm_action, void *arg);

#endif
