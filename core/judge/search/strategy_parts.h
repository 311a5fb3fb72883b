/* strategy_parts.h - what the strategies (strategy.h) share: which messages they may disturb, and which they pick. */
#ifndef DLAB_STRATEGY_PARTS_H
#define DLAB_STRATEGY_PARTS_H

#include "judge/lab/lab.h"

/* --- message_model.c: what a lab's fault model allows a storm to do to single messages.
 *
 * All of it follows from test.swarm and test.network, so a lab needs no further declaration. Only messages to nodes
 * are touched, replies from services included: a service never executes a request late or again because of this. */

/* A message may be late on its own: either others may overtake it, or the link is FIFO and they wait behind it. */
bool model_allows_holding(const struct play *);
/* A copy of a message may arrive after later messages. */
bool model_allows_redelivery(const struct play *);
/* How late a message may be. */
int64_t model_longest_delay_ms(const struct play *);
/* True for the SEND of a message to a node, from another node or a service. */
bool model_covers_message(const struct play *, const struct event *);

/* --- transitions.c: the moments at which a node is most likely to mistake an old message for a current one.
 *
 * Labs differ in what nodes report, so besides a restart and a reported change of role or term, there is a sign that
 * needs no report: the node sends a message type that it has not sent for a long time. */

enum transition { TRANSITION_NONE, TRANSITION_RESTART, TRANSITION_ROLE, TRANSITION_NEW_TYPE };

struct transitions;

/* In the run's arena. */
struct transitions *transitions_new(struct play *);
/* Takes every event in order. A transition is that of the event's `src`. */
enum transition transitions_see(struct transitions *, const struct event *);
/* Draws whether to act on a transition. The more frequent kinds have a lower probability. */
bool transition_is_chosen(enum transition, struct rng *);

/* --- picks messages so that each type gets the same share, however rare it is.
 *
 * A type rests for a random time after one of its messages is picked. So heartbeats are picked a few times per second,
 * and a type that is sent once in a run is picked in every second run. */

enum { SAMPLER_TYPES = 64 };

struct type_sampler {
	int64_t rest_ms; /* the longest rest */
	int64_t rests_until_ns[SAMPLER_TYPES];
};

static inline bool type_sampler_picks(struct type_sampler *s, struct rng *rng, const struct event *e)
{
	int64_t *until_ns = &s->rests_until_ns[e->type % SAMPLER_TYPES];
	if (e->t_ns < *until_ns || rng_below(rng, 2))
		return false;
	*until_ns = e->t_ns + rng_between(rng, 0, s->rest_ms) * NS_PER_MS;
	return true;
}

#endif
