/* boundary_crashes.h - crashes a node at each point of a request that starts from a boundary state.
 *
 * Recovery code has special cases for an empty log, a first save, and the state just after a flush or snapshot, and a
 * workload rarely crashes there. Recovery can also return the right state and leave files that spoil the next write. So
 * each round of a sweep is:
 *
 *     reach; begin; crash; restart; verify; write; restart; verify
 *
 * With a simulated disk (test.disk), the power fails inside each sync and after the reply, once dropping the unsynced
 * writes and once tearing them (crash_point.h). Otherwise the node crashes after each file write (write_crash.h), and
 * finally after the request; where that is not supported, the sweep is reported as skipped. */
#ifndef DLAB_BOUNDARY_CRASHES_H
#define DLAB_BOUNDARY_CRASHES_H

#include "judge/lab/lab.h"

/* Rounds are numbered from 0, so that each can use its own keys. */
struct crash_sweep {
	int node;
	/* Brings the node into the boundary state; or NULL. The first sweep of a run starts from an empty data folder. */
	void (*reach)(struct play *, int64_t round);
	/* Sends the request, to any node, and does not wait. The node stays down until the request has ended, so a short
	 * timeout saves time. After the reply, the node has 20 ms for further file writes. */
	const struct op *(*begin)(struct play *, int64_t round);
	/* Reads the state and checks it; or NULL, if the part's checks do that later. */
	void (*verify)(struct play *, int64_t round);
	/* Makes a write that the node stores, and waits for it. NULL: the round ends after the first `verify`. */
	void (*write)(struct play *, int64_t round);
};

/* Returns the number of rounds. The node is up afterwards. */
int sweep_crashes(struct play *, const struct crash_sweep *);
/* A sweep without a simulated disk counts the rewriting of a file as one write. This adds a round for the crash inside
 * it: if the request has truncated a file, the node crashes with that file empty, and the reply counts as never sent.
 * `reach` may leave the node down, and `begin` start it, to include its `init`. */
void crash_after_truncation(struct play *, const struct crash_sweep *, int round);

/* What becomes of the writes that are not synced. All but the last need a simulated disk. */
enum crash_damage { DAMAGE_DROP, DAMAGE_TEAR, DAMAGE_NONE, CRASH_DAMAGES };

void crash_with_damage(struct play *, int node, enum crash_damage);

#endif
