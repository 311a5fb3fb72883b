#include "shrink.h"

#include <stdlib.h>

enum { SMALL_ENOUGH = 4, SUBSETS_PER_ITEM = 24, BATCH = 48 };

/* A stream is the faults of one source, or the operations of one client (skip.h). */
struct streams {
	uint32_t first, last;
};

static const struct streams faults = { STREAM_PLAY, STREAM_NEMESIS }, operations = { STREAM_CLIENT, SKIP_STREAMS - 1 },
	everything = { 0, SKIP_STREAMS - 1 };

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

static bool is_in(struct streams streams, uint32_t item)
{
	return item % SKIP_STREAMS >= streams.first && item % SKIP_STREAMS <= streams.last;
}

static size_t count_items(const struct search *x, struct streams streams)
{
	size_t n = 0;
	for (size_t i = 0; i < x->s->kept_n; i++)
		n += is_in(streams, x->s->kept[i]);
	return n;
}

/* `from` and `to` count only the items of these streams. */
static void add_without_block(struct search *x, struct streams streams, size_t from, size_t to)
{
	struct candidate *c = new_candidate(x);
	for (size_t i = 0, place = 0; i < x->s->kept_n; i++) {
		bool counts = is_in(streams, x->s->kept[i]);
		if (!counts || place < from || place >= to)
			c->items[c->n++] = x->s->kept[i];
		place += counts;
	}
}

/* One pass from the end, which goes on from the place of each hit. */
static void remove_blocks(struct search *x, struct streams streams, size_t size)
{
	for (size_t end = count_items(x, streams); end && !x->is_stopped;) {
		size_t starts[BATCH];
		while (end && x->n < BATCH) {
			size_t from = starts[x->n] = end > size ? end - size : 0;
			add_without_block(x, streams, from, end);
			end = from;
		}
		int64_t hit = try_batch(x);
		if (hit >= 0)
			end = starts[hit];
	}
}

/* Bisects for the shortest prefix that fails. */
static void remove_tail(struct search *x)
{
	for (size_t low = 0; low < x->s->kept_n && !x->is_stopped;) {
		size_t middle = (low + x->s->kept_n) / 2;
		add_without_block(x, everything, middle, SIZE_MAX);
		if (try_batch(x) < 0)
			low = middle + 1;
	}
}

/* Tries to remove each client's operations: all of them, or else the later half. */
static void remove_clients(struct search *x)
{
	for (uint32_t next = operations.first; next <= operations.last && !x->is_stopped;) {
		uint32_t clients[BATCH];
		for (; next <= operations.last && x->n + 2 <= BATCH; next++) {
			struct streams client = { next, next };
			size_t n = count_items(x, client);
			for (size_t halves = 0; halves < 2 && halves < n; halves++) {
				clients[x->n] = next;
				add_without_block(x, client, halves * n / 2, n);
			}
		}
		int64_t hit = x->n ? try_batch(x) : -1;
		if (hit >= 0)
			next = clients[hit];
	}
}

/* Ends early when a quarter of the list is gone, because large removals may then succeed again. */
static void remove_ever_smaller_blocks(struct search *x)
{
	size_t before = x->s->kept_n;
	for (size_t size = before; size && 4 * x->s->kept_n > 3 * before; size /= 2) {
		remove_blocks(x, faults, size);
		remove_blocks(x, operations, size);
	}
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

/* Without fixed times the operations may move closer together, and the command that repeats the run is shorter. */
static bool release_times(struct search *x)
{
	if (!x->s->fixes_times)
		return false;
	x->s->fixes_times = false;
	add_without_block(x, everything, 0, 0);
	x->s->fixes_times = try_batch(x) < 0;
	return !x->s->fixes_times;
}

static bool improve(struct search *x)
{
	size_t before = x->s->kept_n;
	remove_tail(x);
	remove_clients(x);
	remove_ever_smaller_blocks(x);
	if (x->s->kept_n < before || release_times(x))
		return true;
	if (before > SMALL_ENOUGH)
		remove_random_subset(x);
	return x->s->kept_n < before;
}

int shrink_search(struct shrink *s, ddmin_try try)
{
	struct search x = { .s = s, .try = try };
	rng_seed(&x.rng, s->spec.seed);
	remove_blocks(&x, operations, SIZE_MAX);
	remove_blocks(&x, faults, SIZE_MAX);
	while (s->kept_n && !x.is_stopped && improve(&x))
		continue;
	return x.is_stopped ? -1 : 0;
}
