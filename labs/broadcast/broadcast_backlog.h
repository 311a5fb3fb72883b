/* broadcast_backlog.h - a partition at the end of a test, during which values pile up on both sides. */
#ifndef DLAB_BROADCAST_BACKLOG_H
#define DLAB_BROADCAST_BACKLOG_H

#include "kit.h"

/* The lesson's rules. */
enum {
	RULE_EVENTUAL_CONSISTENCY = 1, RULE_INTEGRITY = 2, RULE_MONOTONIC_READS = 3, RULE_NO_SHARED_STATE = 4,
	RULE_MALFORMED = 5, RULE_NO_GIVING_UP = 7, RULE_AVAILABILITY = 8, RULE_EFFICIENCY = 10, RULE_FEWER_MESSAGES = 11,
	RULE_LOW_LATENCY = 13,
};

struct backlog {
	int isolated;       /* not n2 */
	int values;         /* at most; they are broadcast within 5 s, at the isolated node and at n2 in turn */
	int64_t silence_ms; /* the partition then lasts this much longer */
	int64_t wait_ms;    /* after the partition, until every node must have the values */
};

/* Call it after day_play, so that neither latency nor cost is measured. */
void need_backlog_delivered(struct play *, struct backlog);

#endif
