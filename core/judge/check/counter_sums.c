/* counter_sums.c - subset sums as a bit set. Counting from the least sum, leaving out a negative delta adds its
 * magnitude, so every step is a shift to the left. */
#include "counter_sums.h"

#include <stdlib.h>

/* bits |= bits << shift, from the top down, so that no word is read after it has changed. */
void counter_sums_add(uint64_t *bits, size_t words, uint64_t shift)
{
	size_t jump = (size_t)(shift / 64);
	unsigned rest = (unsigned)(shift % 64);
	for (size_t i = words; i-- > jump;)
		bits[i] |= bits[i - jump] << rest | (rest && i > jump ? bits[i - jump - 1] >> (64 - rest) : 0);
}

struct counter_sums counter_sums_of(struct arena *a, const struct counter_delta *d, size_t n)
{
	struct counter_sums s = { 0 };
	for (size_t i = 0; i < n; i++) {
		s.least += d[i].certain || d[i].delta < 0 ? d[i].delta : 0;
		s.most += d[i].certain || d[i].delta > 0 ? d[i].delta : 0;
	}
	size_t words = (size_t)(s.most - s.least) / 64 + 1;
	s.bits = arena_zero(a, words * sizeof *s.bits);
	s.bits[0] = 1;
	for (size_t i = 0; i < n; i++)
		if (!d[i].certain)
			counter_sums_add(s.bits, words, (uint64_t)llabs(d[i].delta));
	return s;
}

bool counter_sums_contain(const struct counter_sums *s, int64_t value)
{
	if (value < s->least || value > s->most)
		return false;
	return s->bits[(value - s->least) / 64] >> ((value - s->least) % 64) & 1;
}
