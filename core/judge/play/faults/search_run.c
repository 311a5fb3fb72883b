/* search_run.c - runs the strategies of core/judge/search beside a storm. */
#include "play.h"
#include "storm_clock.h"
#include "strategy.h"
#include "swarm.h"

struct search_run {
	struct search search;
	int64_t end_ns; /* on the storm clock */
	void **state;   /* by row of `strategies` */
};

static bool is_over(const struct play *p)
{
	return !p->search || storm_now(p) >= p->search->end_ns;
}

void search_begin(struct play *p, int64_t ms, lane_set may_crash, int (*role)(struct play *))
{
	size_t n = 0;
	while (strategies[n])
		n++;
	search_end(p);
	struct err ignored;
	struct search_run *run = p->search = arena_zero(&p->arena, sizeof *run);
	run->state = arena_zero(&p->arena, (n + 1) * sizeof *run->state);
	run->end_ns = storm_now(p) + ms * NS_PER_MS;
	run->search = (struct search){ .ms = ms, .faults = p->swarm->faults, .may_crash = may_crash, .role = role,
		.schedule = p->swarm->schedule,
		.has_single_faults = fabric_check_fault(p->ops, &p->cluster, FAULT_HOLD, &ignored) == 0,
		.inject = play_strike, .at = storm_at, .is_over = is_over, .outage_left_ms = storm_outage_left_ms };
	for (size_t i = 0; i < n; i++)
		if (strategies[i]->follows_schedule == (p->swarm->schedule != NULL))
			run->state[i] = strategies[i]->begin(p, &run->search);
}

void search_see(struct play *p, const struct event *e)
{
	for (size_t i = 0; p->search && strategies[i]; i++)
		if (p->search->state[i] && strategies[i]->see)
			strategies[i]->see(p, p->search->state[i], e);
}

void search_end(struct play *p)
{
	struct search_run *run = p->search;
	if (!run)
		return;
	p->search = NULL;
	for (size_t i = 0; strategies[i]; i++)
		if (run->state[i] && strategies[i]->end)
			strategies[i]->end(p, run->state[i]);
	play_release_held(p);
}
