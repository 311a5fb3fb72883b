/* redelivery.h - collects the messages of a period, to deliver them again at a chosen moment.
 *
 * For a message that arrived, that is a duplicate. For one that a partition dropped, it is a late delivery. The fault
 * model must allow both, and the fabric must be sim. A copy arrives immediately, if its link is up. */
#ifndef DLAB_REDELIVERY_H
#define DLAB_REDELIVERY_H

#include "judge/lab/lab.h"

enum { PAST_MESSAGES_MAX = 24 };

struct past_messages {
	const struct event *send[PAST_MESSAGES_MAX]; /* oldest first */
	int n;
};

/* What these nodes have sent to those since a place in the trace. If there is too much, the largest messages remain,
 * because heartbeats are small. */
struct past_messages past_messages(const struct play *, uint64_t since, lane_set from, lane_set to);
/* Neither lets time pass, so the copies precede the overdue timers of a node that is resumed next. */
void redeliver(struct play *, const struct event *send);
void redeliver_all(struct play *, const struct past_messages *);

#endif
