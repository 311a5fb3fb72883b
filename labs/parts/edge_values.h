/* edge_values.h - integer keys and values for key-value workloads.
 *
 * Half of the storms use integers that a careless node mishandles: negative ones, and those that need more than 32
 * bits. All are below 2^53, so that a JSON parser with floating-point numbers reads them exactly. */
#ifndef DLAB_EDGE_VALUES_H
#define DLAB_EDGE_VALUES_H

#include "swarm.h"

#define LARGEST_EXACT_INT ((INT64_C(1) << 53) - 1)

/* The key with this index, from 0. Different indices give different keys, though not in their lowest 32 bits. */
static inline int64_t edge_key(const struct play *p, int64_t index)
{
	static const int64_t keys[] = { 0, -1, INT64_C(1) << 32, -1024, LARGEST_EXACT_INT, INT64_C(10) << 32 };
	return index >= 0 && index < (int64_t)ARRAY_LEN(keys) && swarm_option(p, "extreme keys") ? keys[index] : index;
}

/* The value of a run's n-th write, from 0. Values are distinct. The first is 0, which is easily taken for none, and the
 * others are usually above 100, so that they do not look like keys in a verdict. */
static inline int64_t edge_value(const struct play *p, int64_t n)
{
	if (n % 2 && swarm_option(p, "extreme values"))
		return n % 4 == 1 ? -n : n % 8 == 3 ? LARGEST_EXACT_INT - n : n - LARGEST_EXACT_INT;
	return n ? 101 + n : 0;
}

#endif
