/* shard_faults.h - random faults that are aimed at a membership change.
 *
 * A change takes a few milliseconds, so a fault that is timed by the clock rarely hits one. These faults begin with
 * the operator's request, one at a time:
 *
 * - Messages to one node are delayed, so that they arrive in a later epoch.
 * - n1 crashes after it has announced the change to all nodes but one.
 * - One node receives nothing, so the requests that it forwards take effect but time out. */
#ifndef DLAB_SHARD_FAULTS_H
#define DLAB_SHARD_FAULTS_H

#include "lab.h"

struct shard_faults {
	bool active;     /* a fault is in place */
	int64_t down_ms; /* how long n1 stays down after its crash */
};

/* Call this just before a join or leave is sent. The fault ends by itself within half a second. The state is borrowed
 * until the run's end, and starts as zero. */
void shard_disturb_change(struct play *, struct shard_faults *);

#endif
