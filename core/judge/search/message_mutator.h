/* message_mutator.h - decides which messages of a Byzantine node are mutated, and how (mutation.c).
 *
 * As in ByzzFuzz, a fault belongs to a round: it applies one mutation to the node's messages of one type in that round,
 * for some of the receivers. The result replaces the message, or is sent as a conflicting second copy. Each run uses a
 * subset of the kinds. */
#ifndef DLAB_MESSAGE_MUTATOR_H
#define DLAB_MESSAGE_MUTATOR_H

#include "trace/byzantine_mark.h"
#include "byzantine.h"

/* --- round_partitions.c: network partitions that belong to a round of the protocol, not to a period of time.
 *
 * A message is subject to the partition of the round that it names. Twins are always on opposite sides. Without twins,
 * one node is isolated. In some runs each message type of a round has its own partition, so that a node can see a
 * quorum in one phase and miss the next. A partition depends only on the seed and its round. */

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

/* --- message_mutator.c --- */
struct message_mutator;

/* In the run's arena. The keys are borrowed for the run. */
struct message_mutator *message_mutator_new(struct play *, const struct byzantine_format *, const struct traitors *keys,
	uint64_t seed, fault_filter);
/* out[0] is a message from `src`. Replaces it, and returns the number of deliveries: one or two. */
int message_mutator_apply(struct message_mutator *, int src, struct round, struct slice type, struct delivery out[2]);

/* --- mutation.c: small changes to one message, of the kinds in enum alteration.
 *
 * The Byzantine node signs only with its own key, so whatever it changes in another node's message has an invalid
 * signature afterwards. A field never changes its JSON type: the labs' other tests send malformed messages. */

/* What a Byzantine node has seen, oldest first. The lists and their strings are borrowed. */
struct knowledge {
	struct slice *messages; /* that it has sent or received */
	size_t messages_n, messages_cap;
	struct slice *batches;  /* those of them that have no signature of their own, but signed parts */
	size_t batches_n, batches_cap;
	const char **values;
	size_t values_n, values_cap;
};

struct mutation {
	const struct byzantine_format *format;
	const struct traitors *keys;
	const struct lanes *lanes;
	const struct knowledge *known;
	int node; /* the Byzantine sender */
	struct rng rng;
};

/* Appends the changed message to `body`, and what was changed to `what`. False if this kind does not apply to the
 * message; the buffers are then of no use. */
bool mutate(struct mutation *, enum alteration, struct slice message, struct buf *body, struct buf *what);

#endif
