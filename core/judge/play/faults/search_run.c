/* search_run.c - runs the strategies of core/judge/search beside a storm. */
#include "judge/play/play.h"
#include "judge/search/strategy.h"
#include "storm.h"
#include "storm_clock.h"
#include "swarm.h"

struct running_strategy {
	const struct strategy *strategy;
	void *state;
	struct running_strategy *next;
};

struct search_run {
	struct search search;
	int64_t end_ns;                 /* on the storm clock */
	struct running_strategy *first; /* in the order in which they began */
};

static bool is_over(const struct play *p)
{
	return !p->search || storm_now(p) >= p->search->end_ns;
}

static void begin_strategy(struct play *p, struct running_strategy *r)
{
	if (r->strategy->follows_schedule != (p->swarm->schedule != NULL))
		return;
	struct running_strategy **last = &p->search->first;
	for (; *last; last = &(*last)->next)
		if ((*last)->strategy == r->strategy)
			return;
	r->state = r->strategy->begin(p, &p->search->search);
	*last = r->state ? r : NULL;
	if (r->state && r->strategy->does)
		play_note(p, "this seed also %s", r->strategy->does);
}

static struct running_strategy *new_running(struct play *p, const struct strategy *strategy)
{
	struct running_strategy *r = arena_zero(&p->arena, sizeof *r);
	r->strategy = strategy;
	return r;
}

void search_begin(struct play *p, int64_t ms, lane_set may_crash, int (*role)(struct play *))
{
	search_end(p);
	struct err ignored;
	struct search_run *run = p->search = arena_zero(&p->arena, sizeof *run);
	run->end_ns = storm_now(p) + ms * NS_PER_MS;
	run->search = (struct search){ .ms = ms, .faults = p->swarm->faults, .may_crash = may_crash, .role = role,
		.schedule = p->swarm->schedule,
		.has_single_faults = fabric_check_fault(p->ops, &p->cluster, FAULT_HOLD, &ignored) == 0,
		.inject = play_strike, .at = storm_at, .is_over = is_over, .outage_left_ms = storm_outage_left_ms };
	for (const struct strategy *const *s = strategies; *s; s++)
		if (!(*s)->one_in || swarm_pick(p, (*s)->does, (*s)->one_in) == 0)
			begin_strategy(p, new_running(p, *s));
}

static void begin_added(struct play *p, void *running)
{
	if (p->search)
		begin_strategy(p, running);
}

void storm_add_strategy(struct play *p, const struct strategy *strategy)
{
	play_at(p, 0, begin_added, new_running(p, strategy));
}

void search_see(struct play *p, const struct event *e)
{
	for (const struct running_strategy *r = p->search ? p->search->first : NULL; r && p->search; r = r->next)
		if (r->strategy->see)
			r->strategy->see(p, r->state, e);
}

void search_end(struct play *p)
{
	struct search_run *run = p->search;
	if (!run)
		return;
	p->search = NULL;
	for (const struct running_strategy *r = run->first; r; r = r->next)
		if (r->strategy->end)
			r->strategy->end(p, r->state);
	play_release_held(p);
}
