/* counter_sums.h - the values that a counter may have, when some additions count for certain and others may. */
#ifndef DLAB_COUNTER_SUMS_H
#define DLAB_COUNTER_SUMS_H

#include "base/arena.h"

struct counter_delta {
	int64_t delta; /* small: memory is one bit per unit of the uncertain deltas */
	bool certain;
};

struct counter_sums {
	int64_t least, most;
	uint64_t *bits; /* in the arena; bit i: least + i is possible */
};

/* The sum of the certain deltas plus any subset of the others. */
struct counter_sums counter_sums_of(struct arena *, const struct counter_delta *, size_t n);
bool counter_sums_contain(const struct counter_sums *, int64_t value);
/* For each possible sum in `bits`, makes that sum plus `shift` possible too. */
void counter_sums_add(uint64_t *bits, size_t words, uint64_t shift);

#endif
