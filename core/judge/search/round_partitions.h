/* round_partitions.h - network partitions that belong to a round of the protocol, not to a period of time.
 *
 * A message is subject to the partition of the round that it names. Twins are always on opposite sides. Without twins,
 * one node is isolated. In some runs each message type of a round has its own partition, so that a node can see a
 * quorum in one phase and miss the next. A partition depends only on the seed and its round. */
#ifndef DLAB_ROUND_PARTITIONS_H
#define DLAB_ROUND_PARTITIONS_H

#include "byzantine.h"

struct round {
	int64_t number[ROUND_KEYS];
};

struct round_partition {
	uint64_t key;
	lane_set side; /* the processes on one side; 0: this round has no partition */
	int64_t until_ns;
};

struct round_partitions;

/* In the run's arena. `twin` may be LANE_NONE. */
struct round_partitions *round_partitions_new(struct play *, const struct byzantine_format *, int twin, uint64_t seed,
	fault_filter);
/* The partition in force, valid until the next call; or NULL. A new one is described in the note of `first`. */
const struct round_partition *round_partition_of(struct round_partitions *, struct round, struct slice type,
	struct delivery *first);
/* False if there is no partition. */
bool round_partition_separates(const struct round_partition *, int a, int b);

/* A seed for one message type of one round. */
uint64_t round_key(uint64_t seed, struct round, struct slice type);

#endif
