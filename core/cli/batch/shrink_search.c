#include "shrink_search.h"

#include <stdlib.h>

enum { SMALL_ENOUGH = 4, SUBSETS_PER_ITEM = 24, BATCH = 48 };

struct search {
	struct shrink *s;
	ddmin_try try;
	struct rng rng;
	struct candidate batch[BATCH];
	size_t n;
	bool is_stopped;
};

static struct candidate *new_candidate(struct search *x)
{
	x->batch[x->n] = (struct candidate){ xcalloc(x->s->kept_n + 1, sizeof(uint32_t)), 0 };
	return &x->batch[x->n++];
}

/* The index of the first candidate that fails; -1 if none does. */
static int64_t try_batch(struct search *x)
{
	int64_t n = (int64_t)x->n, hit = x->is_stopped ? -1 : x->try(x->s, x->batch, x->n);
	x->is_stopped = hit < 0;
	while (x->n)
		free(x->batch[--x->n].items);
	return hit < n ? hit : -1;
}

static void add_without_block(struct search *x, size_t from, size_t to)
{
	struct candidate *c = new_candidate(x);
	for (size_t i = 0; i < x->s->kept_n; i++)
		if (i < from || i >= to)
			c->items[c->n++] = x->s->kept[i];
}

/* One pass from the end, which goes on from the place of each hit. */
static void remove_blocks(struct search *x, size_t size)
{
	for (size_t end = x->s->kept_n; end && !x->is_stopped;) {
		size_t starts[BATCH];
		while (end && x->n < BATCH) {
			size_t from = starts[x->n] = end > size ? end - size : 0;
			add_without_block(x, from, end);
			end = from;
		}
		int64_t hit = try_batch(x);
		if (hit >= 0)
			end = starts[hit] < x->s->kept_n ? starts[hit] : x->s->kept_n;
	}
}

/* A stream is the faults of one source, or the operations of one client (skip.h). */
static void remove_streams(struct search *x, uint32_t first, uint32_t last)
{
	struct candidate *c = new_candidate(x);
	for (size_t i = 0; i < x->s->kept_n; i++)
		if (x->s->kept[i] % SKIP_STREAMS < first || x->s->kept[i] % SKIP_STREAMS > last)
			c->items[c->n++] = x->s->kept[i];
	if (c->n < x->s->kept_n)
		try_batch(x);
	else
		free(x->batch[--x->n].items);
}

static void add_random_subset(struct search *x)
{
	struct candidate *c = new_candidate(x);
	size_t n = x->s->kept_n, removals = 2 + rng_below(&x->rng, 1 + rng_below(&x->rng, n / 2));
	for (size_t i = 0; i < n; i++)
		if (rng_below(&x->rng, n - i) < removals)
			removals--;
		else
			c->items[c->n++] = x->s->kept[i];
}

static void remove_random_subset(struct search *x)
{
	size_t n = x->s->kept_n;
	for (size_t tried = 0; tried < n * SUBSETS_PER_ITEM && x->s->kept_n == n && !x->is_stopped; tried += BATCH) {
		while (x->n < BATCH)
			add_random_subset(x);
		try_batch(x);
	}
}

int shrink_search(struct shrink *s, ddmin_try try)
{
	struct search x = { .s = s, .try = try };
	rng_seed(&x.rng, s->spec.seed);
	remove_streams(&x, STREAM_CLIENT, SKIP_STREAMS);
	remove_streams(&x, STREAM_PLAY, STREAM_NEMESIS);
	for (size_t before = SIZE_MAX; s->kept_n && s->kept_n < before && !x.is_stopped;) {
		before = s->kept_n;
		for (size_t size = before; size > 1; size = (size + 1) / 2)
			remove_blocks(&x, size);
		for (uint32_t client = STREAM_CLIENT; client < SKIP_STREAMS; client++)
			remove_streams(&x, client, client);
		remove_blocks(&x, 1);
		if (s->kept_n == before && before > SMALL_ENOUGH)
			remove_random_subset(&x);
	}
	return x.is_stopped ? -1 : 0;
}
