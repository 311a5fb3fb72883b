/* quick_restarts.c - crashes a node right after it sends a message, drawn by type, and restarts it within milliseconds.
 *
 * No other node notices the crash, and the replies to the old incarnation reach the new one. Half of these nodes crash
 * again soon, once they have acted on what they recovered. If the test has KILL_THEN_POWER_LOSS, the second crash is a
 * power loss, which removes what the first one left unsynced. */
#include "strategy.h"
#include "strategy_parts.h"

enum { STREAM_RESTARTS = 73, CRASHES_MOST = 3, DOWN_MOST_MS = 3, SECOND_CRASH_SENDS = 8 };

enum phase { RESTING, AWAITING_SEND, CRASHING, AWAITING_SECOND_CRASH };

struct quick_restarts {
	const struct search *search;
	struct rng rng;
	struct type_sampler sampler;
	enum phase phase;
	int node, crashes_left;
	bool is_second;
	int64_t sends_left; /* before the second crash */
};

static void arm(struct play *, void *state)
{
	struct quick_restarts *s = state;
	s->phase = AWAITING_SEND;
}

static void rest(struct play *p, struct quick_restarts *s)
{
	s->phase = RESTING;
	if (s->crashes_left > 0)
		s->search->at(p, rng_between(&s->rng, 0, s->search->ms / 2), arm, s);
}

static void restart(struct play *p, void *state)
{
	struct quick_restarts *s = state;
	s->search->inject(p, &(struct fault){ .kind = FAULT_START, .from = lane_bit(s->node) }, false);
	s->sends_left = rng_between(&s->rng, 1, SECOND_CRASH_SENDS);
	if (!s->is_second && rng_below(&s->rng, 2))
		s->phase = AWAITING_SECOND_CRASH;
	else
		rest(p, s);
}

static void crash(struct play *p, void *state)
{
	struct quick_restarts *s = state;
	if (s->search->is_over(p) || !play_is_up(p, s->node)) {
		rest(p, s);
		return;
	}
	bool loses_power = s->is_second && (play_test(p)->disk & KILL_THEN_POWER_LOSS);
	struct fault f = { .kind = loses_power ? FAULT_POWERLOSS : FAULT_KILL, .from = lane_bit(s->node) };
	s->search->inject(p, &f, true);
	s->crashes_left--;
	play_at(p, rng_between(&s->rng, 1, DOWN_MOST_MS), restart, s);
}

static bool is_trigger(struct quick_restarts *s, const struct event *e)
{
	bool is_picked = (s->search->may_crash & lane_bit(e->src)) && type_sampler_picks(&s->sampler, &s->rng, e);
	if (s->phase == AWAITING_SECOND_CRASH)
		return e->src == s->node && --s->sends_left == 0;
	return s->phase == AWAITING_SEND && is_picked;
}

static void see(struct play *p, void *state, const struct event *e)
{
	struct quick_restarts *s = state;
	if ((e->kind != EVENT_SEND && e->kind != EVENT_REPLY) || !lane_is_node(play_lanes(p), e->src) || !is_trigger(s, e))
		return;
	s->is_second = s->phase == AWAITING_SECOND_CRASH;
	s->phase = CRASHING;
	s->node = e->src;
	play_at(p, 0, crash, s);
}

static void *begin(struct play *p, const struct search *search)
{
	struct quick_restarts *s = arena_zero(play_arena(p), sizeof *s);
	rng_seed(&s->rng, rng_derive(play_seed(p), STREAM_RESTARTS));
	if (!search->may_crash || !play_time_is_exact(p))
		return NULL;
	s->search = search;
	s->sampler.rest_ms = search->ms;
	s->crashes_left = CRASHES_MOST;
	rest(p, s);
	return s;
}

const struct strategy strategy_quick_restarts = { .does = "restarts nodes within milliseconds", .one_in = 3,
	.begin = begin, .see = see };
