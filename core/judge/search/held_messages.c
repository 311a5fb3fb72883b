/* held_messages.c - holds single messages, drawn by type, while the messages around them arrive on time.
 *
 * Half are held for a random time. The others are released at a transition of their receiver (transitions.c), so they
 * reach a node that has moved on. No message is duplicated. */
#include "trace/message_fault.h"
#include "strategy.h"
#include "strategy_parts.h"

enum { STREAM_HELD = 70, HOLDS_MOST = 40, HOLD_DOUBLINGS = 7, HOLD_LEAST_MS = 4 };

struct hold {
	struct held_messages *owner;
	const struct event *send;
	struct fault fault;
	bool awaits_release;
};

struct held_messages {
	const struct search *search;
	struct rng rng;
	struct type_sampler sampler;
	struct transitions *transitions;
	struct hold hold[HOLDS_MOST];
	int holds;
};

static void release(struct play *p, void *hold)
{
	struct hold *h = hold;
	struct fault f = h->fault;
	f.kind = FAULT_RELEASE;
	if (h->awaits_release)
		h->owner->search->inject(p, &f, false);
	h->awaits_release = false;
}

static void begin_hold(struct play *p, void *hold)
{
	struct hold *h = hold;
	struct held_messages *s = h->owner;
	if (s->search->is_over(p))
		return;
	int64_t least_ms = (int64_t)HOLD_LEAST_MS << rng_below(&s->rng, HOLD_DOUBLINGS);
	int64_t ms = rng_between(&s->rng, least_ms, 2 * least_ms);
	h->fault = message_fault(play_trace(p), h->send, FAULT_HOLD);
	bool is_timed = rng_below(&s->rng, 2) || play_test(p)->network.in_order; /* a FIFO link would stay blocked */
	h->fault.mean_ns = is_timed ? ms * NS_PER_MS : 0;
	h->awaits_release = search_try(p, s->search, &h->fault) && h->fault.mean_ns == 0;
	if (h->awaits_release)
		play_at(p, model_longest_delay_ms(p), release, h);
}

static void release_to(struct play *p, struct held_messages *s, int node)
{
	for (int i = 0; i < s->holds; i++)
		if (s->hold[i].awaits_release && s->hold[i].send->dst == node && rng_below(&s->rng, 3))
			play_at(p, 0, release, &s->hold[i]);
}

/* A test may wait for its requests before it calls play_calm. */
static void release_all(struct play *p, void *state)
{
	struct held_messages *s = state;
	for (int i = 0; i < s->holds; i++)
		release(p, &s->hold[i]);
}

static void see(struct play *p, void *state, const struct event *e)
{
	struct held_messages *s = state;
	if (transition_is_chosen(transitions_see(s->transitions, e), &s->rng))
		release_to(p, s, e->src);
	if (s->holds < HOLDS_MOST && model_covers_message(p, e) && type_sampler_picks(&s->sampler, &s->rng, e)) {
		s->hold[s->holds] = (struct hold){ .owner = s, .send = e };
		play_at(p, 0, begin_hold, &s->hold[s->holds++]);
	}
}

static void *begin(struct play *p, const struct search *search)
{
	struct held_messages *s = arena_zero(play_arena(p), sizeof *s);
	rng_seed(&s->rng, rng_derive(play_seed(p), STREAM_HELD));
	if (!search->has_single_faults || !model_allows_holding(p))
		return NULL;
	s->search = search;
	s->sampler.rest_ms = rng_between(&s->rng, search->ms / 4, 2 * search->ms);
	s->transitions = transitions_new(p);
	search->at(p, search->ms, release_all, s);
	return s;
}

static void end(struct play *, void *state)
{
	struct held_messages *s = state;
	for (int i = 0; i < s->holds; i++)
		s->hold[i].awaits_release = false;
}

const struct strategy strategy_held_messages = { .does = "holds single messages", .one_in = 2,
	.begin = begin, .see = see, .end = end };
