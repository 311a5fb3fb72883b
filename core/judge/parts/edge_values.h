/* edge_values.h - integers that a careless node takes for "no value", or truncates: 0, negative ones, and those that
 * need more than 32 bits. */
#ifndef DLAB_EDGE_VALUES_H
#define DLAB_EDGE_VALUES_H

#include "judge/play/faults/swarm.h"

#define TWO_TO_THE_32 (INT64_C(1) << 32)
/* The limit for any integer that a node must return. Some JSON libraries store doubles and print only 14 digits. */
#define LARGEST_EXACT_INT INT64_C(99999999999999)

enum { EDGE_INTEGERS = 8 };

/* They are distinct, and the first is 0. */
int64_t edge_integer(size_t i);

/* --- key-value workloads: half of the storms use extreme keys, and half extreme values --- */

/* The key with this index, from 0. Different indices give different keys, though not in their lowest 32 bits. */
int64_t edge_key(const struct play *, int64_t index);
/* The value of a run's n-th write, from 0. Values are distinct. The first is 0, which is easily taken for none, and the
 * others are usually above 100, so that they do not look like keys in a verdict. */
int64_t edge_value(const struct play *, int64_t n);

#endif
