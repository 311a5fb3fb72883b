#include "demo_clock.h"

#include <time.h>

enum { LOOK_EVERY_MS = 20, RETRY_FIRST_US = 100, RETRY_MOST_US = 2000 };

void demo_grant_time(struct demo_run *r, struct live *live)
{
	if (r->granted)
		return;
	int64_t now = live_granted_ns(live), next = now + LOOK_EVERY_MS * NS_PER_MS, go_ends = demo_go_ends_ns(r);
	if (go_ends >= 0 && go_ends < next)
		next = go_ends > now ? go_ends : now + 1; /* only a later time shows that the commands have been carried out */
	live_time_exactly(live, next);
	r->granted = true;
	r->granted_ns = next;
}

bool demo_catch_up(struct live *live, struct source *source, int64_t deadline_ns)
{
	for (long us = RETRY_FIRST_US; source_reached_ns(source) < live_granted_ns(live);) {
		if (live_over(live) || clock_ns() >= deadline_ns)
			return false;
		nanosleep(&(struct timespec){ .tv_nsec = us * 1000 }, NULL); /* nothing signals that a file has grown */
		us = 2 * us < RETRY_MOST_US ? 2 * us : RETRY_MOST_US;
		source_refresh(source);
	}
	live_set_granted(live, source_reached_ns(source));
	return true;
}

bool demo_look(struct demo_run *r, struct live *live, struct source *source)
{
	if (r->granted && demo_go_ends_ns(r) >= 0 && r->demo->line[SETTING_CLIENTS])
		r->began_ns += live_granted_ns(live) - r->granted_ns; /* a `go` begins after the requests before it */
	r->granted = false;
	return demo_see(r, source, source_count(source), live_granted_ns(live));
}
