/* kafka_repeats.h - tells apart the typed sends that have the same key and message, which check_kafka.h would take for
 * retries. A retry has the same producer and seq, and any other send is a message of its own.
 *
 * An acknowledgement says at which offset a message is. Any other offset with that value belongs to one of the sends
 * whose outcome is unknown, and is a duplicate if there are too few of those. */
#ifndef DLAB_KAFKA_REPEATS_H
#define DLAB_KAFKA_REPEATS_H

#include "judge/check/check_kafka.h"
#include "judge/lab/lab.h"

/* Gives each repeated message a value of its own, in the sends and the polls. Only for a live check. */
void kafka_separate_repeats(struct play *, struct kafka_op *, size_t n);

#endif
