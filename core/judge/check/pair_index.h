/* pair_index.h - numbers distinct pairs of integers 0, 1, 2, ... in order of first use, to index arrays by them. */
#ifndef DLAB_PAIR_INDEX_H
#define DLAB_PAIR_INDEX_H

#include "base/arena.h"

/* Start with { .arena = a }. */
struct pair_index {
	struct arena *arena;
	int64_t (*pair)[2];
	uint32_t *slot;
	size_t n, cap, slots;
};

constexpr uint32_t PAIR_ABSENT = UINT32_MAX;

uint32_t pair_number(struct pair_index *, int64_t first, int64_t second);
/* The number that the pair already has, or PAIR_ABSENT. */
uint32_t pair_find(const struct pair_index *, int64_t first, int64_t second);

#endif
