/* interrupted_requests.c - separates a node from some others as it begins a client's request, drawn by type.
 *
 * The request then stays half done, on the node and on those that it still reaches, for about as long as the others
 * need to replace it. Half of these nodes also restart meanwhile. */
#include "strategy.h"
#include "strategy_parts.h"

enum { STREAM_INTERRUPTED = 74, REST_MS = 500, CUT_LEAST_MS = 20, CUT_MOST_MS = 700 };

struct interruption {
	const struct search *search;
	struct rng rng;
	struct type_sampler sampler;
	bool is_active, has_ended;
	int node;
	lane_set unreachable;
};

static void set_links(struct play *p, const struct interruption *s, uint8_t kind)
{
	lane_set node = lane_bit(s->node);
	s->search->inject(p, &(struct fault){ .kind = kind, .from = node, .to = s->unreachable }, kind == FAULT_CUT);
	s->search->inject(p, &(struct fault){ .kind = kind, .from = s->unreachable, .to = node }, kind == FAULT_CUT);
}

static void reconnect(struct play *p, void *state)
{
	struct interruption *s = state;
	if (s->has_ended)
		return;
	set_links(p, s, FAULT_UNCUT);
	s->is_active = false;
}

static void restart(struct play *p, void *state)
{
	struct interruption *s = state;
	if (!s->has_ended)
		s->search->inject(p, &(struct fault){ .kind = FAULT_START, .from = lane_bit(s->node) }, false);
}

static void crash(struct play *p, void *state)
{
	struct interruption *s = state;
	if (s->search->is_over(p) || !play_is_up(p, s->node))
		return;
	s->search->inject(p, &(struct fault){ .kind = FAULT_KILL, .from = lane_bit(s->node) }, true);
	play_at(p, 1, restart, s);
}

static void interrupt(struct play *p, void *state)
{
	struct interruption *s = state;
	if (s->search->is_over(p))
		return;
	lane_set others = lanes_all_nodes(play_lanes(p)) & ~lane_bit(s->node);
	lane_set reachable = rng_below(&s->rng, 2) ? 0 : (lane_set)rng_next(&s->rng);
	int64_t ms = rng_between(&s->rng, CUT_LEAST_MS, CUT_MOST_MS);
	s->unreachable = others & ~reachable ? others & ~reachable : others;
	set_links(p, s, FAULT_CUT);
	if ((s->search->may_crash & lane_bit(s->node)) && rng_below(&s->rng, 2))
		play_at(p, rng_between(&s->rng, 1, ms - 2), crash, s);
	play_at(p, ms, reconnect, s);
}

/* A request that is refused in the same step starts nothing, so this waits for the node's first message. */
static void see(struct play *p, void *state, const struct event *e)
{
	struct interruption *s = state;
	if (s->is_active || e->kind != EVENT_SEND || !e->cause || !lane_is_node(play_lanes(p), e->src))
		return;
	const struct event *request = trace_at(play_trace(p), e->cause);
	if (request->kind != EVENT_CALL || !type_sampler_picks(&s->sampler, &s->rng, request))
		return;
	s->is_active = true;
	s->node = e->src;
	play_at(p, 0, interrupt, s);
}

static void *begin(struct play *p, const struct search *search)
{
	if (play_nodes(p) < 2 || (play_test(p)->swarm.without & SWARM_PARTITION))
		return NULL;
	struct interruption *s = arena_zero(play_arena(p), sizeof *s);
	rng_seed(&s->rng, rng_derive(play_seed(p), STREAM_INTERRUPTED));
	s->search = search;
	s->sampler.rest_ms = REST_MS;
	return s;
}

static void end(struct play *, void *state)
{
	((struct interruption *)state)->has_ended = true;
}

const struct strategy strategy_interrupted_requests = { .begin = begin, .see = see, .end = end };
