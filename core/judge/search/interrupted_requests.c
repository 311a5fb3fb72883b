/* interrupted_requests.c - separates a node from some others right after a step, so that what it has just sent is lost.
 *
 * The work then stays half done, on the node and on those that it still reaches, for up to as long as the others need
 * to replace it. Most of these nodes also restart immediately, and some again once they have acted on what they
 * recovered. Steps are of one kind if they have the same types of input and output, and rare kinds are preferred. */
#include "base/log_scale.h"
#include "strategy.h"

enum { STREAM_INTERRUPTED = 74, STEP_KINDS = 251, CUT_LEAST_MS = 5, CUT_MOST_MS = 700, CRASHES_MOST = 6 };

struct step {
	const struct event *input; /* NULL: no step is being watched */
	uint64_t kind;
	bool involves_others;      /* it does more than answer the request that it has received */
};

struct interruption {
	const struct search *search;
	struct rng rng;
	struct step step;
	uint64_t steps_seen[STEP_KINDS];
	bool is_active, has_ended;
	int node, crashes_left;
	lane_set unreachable;
};

static void set_links(struct play *p, const struct interruption *s, uint8_t kind)
{
	lane_set node = lane_bit(s->node);
	s->search->inject(p, &(struct fault){ .kind = kind, .from = node, .to = s->unreachable }, kind == FAULT_CUT);
	s->search->inject(p, &(struct fault){ .kind = kind, .from = s->unreachable, .to = node }, kind == FAULT_CUT);
}

static void resume(struct play *, void *state)
{
	((struct interruption *)state)->is_active = false;
}

static void reconnect(struct play *p, void *state)
{
	struct interruption *s = state;
	if (!s->has_ended)
		set_links(p, s, FAULT_UNCUT);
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
	if (s->search->is_over(p) || !play_is_up(p, s->node) || s->crashes_left == 0)
		return;
	s->crashes_left--;
	s->search->inject(p, &(struct fault){ .kind = FAULT_KILL, .from = lane_bit(s->node) }, true);
	play_at(p, 1, restart, s);
}

/* A pause of up to the same length follows, in which the cluster can make progress. */
static void interrupt(struct play *p, struct interruption *s)
{
	lane_set others = lanes_all_nodes(play_lanes(p)) & ~lane_bit(s->node);
	lane_set reachable = rng_below(&s->rng, 2) ? 0 : (lane_set)rng_next(&s->rng);
	int64_t ms = (int64_t)log_uniform(&s->rng, CUT_LEAST_MS, CUT_MOST_MS);
	s->unreachable = others & ~reachable ? others & ~reachable : others;
	set_links(p, s, FAULT_CUT);
	uint64_t crashes = s->search->may_crash & lane_bit(s->node) ? rng_below(&s->rng, 3) : 0;
	if (crashes > 0)
		crash(p, s);
	if (crashes > 1)
		play_at(p, rng_between(&s->rng, 2, ms - 2), crash, s);
	play_at(p, ms, reconnect, s);
	play_at(p, ms + rng_between(&s->rng, 1, ms), resume, s);
}

/* The nth step of a kind is chosen with a probability of 1 in 2n. The long outage keeps the faults that began it. */
static void step_ended(struct play *p, void *state)
{
	struct interruption *s = state;
	s->step.input = NULL;
	s->is_active = s->step.involves_others && !s->search->is_over(p) && s->search->outage_left_ms(p) == 0 &&
		rng_below(&s->rng, 2 * ++s->steps_seen[s->step.kind % STEP_KINDS]) == 0;
	if (s->is_active)
		interrupt(p, s);
}

static void see(struct play *p, void *state, const struct event *e)
{
	struct interruption *s = state;
	if (s->is_active || (e->kind != EVENT_SEND && e->kind != EVENT_REPLY) || !e->cause ||
		!lane_is_node(play_lanes(p), e->src))
		return;
	const struct event *input = trace_at(play_trace(p), e->cause);
	if (!s->step.input) {
		s->step = (struct step){ .input = input, .kind = input->type };
		s->node = e->src;
		play_at(p, 0, step_ended, s);
	}
	if (input == s->step.input) {
		s->step.kind = rng_derive(s->step.kind, e->type);
		s->step.involves_others |= e->kind == EVENT_SEND || input->kind != EVENT_CALL;
	}
}

static void *begin(struct play *p, const struct search *search)
{
	if (play_nodes(p) < 2 || !search->has_single_faults || (play_test(p)->swarm.without & SWARM_PARTITION))
		return NULL;
	struct interruption *s = arena_zero(play_arena(p), sizeof *s);
	rng_seed(&s->rng, rng_derive(play_seed(p), STREAM_INTERRUPTED));
	s->search = search;
	s->crashes_left = CRASHES_MOST;
	return s;
}

static void end(struct play *, void *state)
{
	((struct interruption *)state)->has_ended = true;
}

const struct strategy strategy_interrupted_requests = { .does = "cuts nodes off in the middle of their work",
	.one_in = 6, .begin = begin, .see = see, .end = end };
