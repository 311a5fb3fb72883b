/* demo_clock.h - lets time pass in a demo on sim.
 *
 * A demo looks at its run at fixed virtual times: every 20 ms, and at the end of a `go`. It sends commands only then,
 * and only after it has seen every event up to that time. So the run does not depend on the screen, the keys or the
 * machine. */
#ifndef DLAB_DEMO_CLOCK_H
#define DLAB_DEMO_CLOCK_H

#include "model/live.h"
#include "demo.h"

/* Lets the run advance to the demo's next look, unless it has been told so already. */
void demo_grant_time(struct demo_run *, struct live *);
/* Waits until the file has all events of the granted time. False if the run has ended, or at `deadline_ns`, a value of
 * clock_ns. */
bool demo_catch_up(struct live *, struct source *, int64_t deadline_ns);
/* After demo_catch_up: the look. Returns what demo_see does. */
bool demo_look(struct demo_run *, struct live *, struct source *);

#endif
