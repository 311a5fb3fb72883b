#include "edge_values.h"

int64_t edge_integer(size_t i)
{
	static const int64_t values[EDGE_INTEGERS] = {
		0, -1, TWO_TO_THE_32, TWO_TO_THE_32 / 2, INT32_MIN, LARGEST_EXACT_INT, -LARGEST_EXACT_INT, 1,
	};
	assert(i < EDGE_INTEGERS);
	return values[i];
}

int64_t edge_key(const struct play *p, int64_t index)
{
	static const int64_t keys[] = { 0, -1, TWO_TO_THE_32, -1024, LARGEST_EXACT_INT, 10 * TWO_TO_THE_32 };
	return index >= 0 && index < (int64_t)ARRAY_LEN(keys) && swarm_option(p, "extreme keys") ? keys[index] : index;
}

int64_t edge_value(const struct play *p, int64_t n)
{
	if (n % 2 && swarm_option(p, "extreme values"))
		return n % 4 == 1 ? -n : n % 8 == 3 ? LARGEST_EXACT_INT - n : n - LARGEST_EXACT_INT;
	return n ? 101 + n : 0;
}
