/* pair_index.c - an open-addressing table whose slots hold 1 + a pair's number. */
#include "pair_index.h"

static uint32_t *find_slot(const struct pair_index *x, const int64_t pair[2])
{
	for (size_t i = (size_t)hash_bytes(0, pair, sizeof *x->pair);; i++) {
		uint32_t *slot = &x->slot[i & (x->slots - 1)];
		if (!*slot || memcmp(x->pair[*slot - 1], pair, sizeof *x->pair) == 0)
			return slot;
	}
}

uint32_t pair_number(struct pair_index *x, int64_t first, int64_t second)
{
	const int64_t pair[2] = { first, second };
	if (x->n >= x->slots / 2) {
		x->slots = x->slots ? x->slots * 4 : 64;
		x->slot = arena_zero(x->arena, x->slots * sizeof *x->slot);
		for (uint32_t i = 0; i < x->n; i++)
			*find_slot(x, x->pair[i]) = i + 1;
	}
	uint32_t *slot = find_slot(x, pair);
	if (!*slot) {
		x->pair = arena_room(x->arena, x->pair, x->n, &x->cap, sizeof *x->pair);
		memcpy(x->pair[x->n++], pair, sizeof pair);
		*slot = (uint32_t)x->n;
	}
	return *slot - 1;
}

uint32_t pair_find(const struct pair_index *x, int64_t first, int64_t second)
{
	const int64_t pair[2] = { first, second };
	return x->slots ? *find_slot(x, pair) - 1 : PAIR_ABSENT;
}
