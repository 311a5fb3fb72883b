/* type_sampler.h - picks messages so that each type gets the same share, however rare it is.
 *
 * A type rests for a random time after one of its messages is picked. So heartbeats are picked a few times per second,
 * and a type that is sent once in a run is picked in every second run. */
#ifndef DLAB_TYPE_SAMPLER_H
#define DLAB_TYPE_SAMPLER_H

#include "lab.h"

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
