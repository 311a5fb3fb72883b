/* message_mutator.h - decides which messages of a Byzantine node are mutated, and how (mutation.h).
 *
 * As in ByzzFuzz, a fault belongs to a round: it applies one mutation to the node's messages of one type in that round,
 * for some of the receivers. The result replaces the message, or is sent as a conflicting second copy. Each run uses a
 * subset of the kinds. */
#ifndef DLAB_MESSAGE_MUTATOR_H
#define DLAB_MESSAGE_MUTATOR_H

#include "round_partitions.h"

struct message_mutator;

/* In the run's arena. The keys are borrowed for the run. */
struct message_mutator *message_mutator_new(struct play *, const struct byzantine_format *, const struct traitors *keys,
	uint64_t seed, fault_filter);
/* out[0] is a message from `src`. Replaces it, and returns the number of deliveries: one or two. */
int message_mutator_apply(struct message_mutator *, int src, struct round, struct slice type, struct delivery out[2]);

#endif
