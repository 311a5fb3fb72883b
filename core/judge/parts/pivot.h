/* pivot.h - two majorities in turn that have only one node in common, and a fault at that node in between.
 *
 * A node that loses acknowledged state is usually repaired by its leader before any client can notice. Here nothing can
 * repair it: one majority commits updates, the fault strikes the pivot, and the rest of that majority is cut off in the
 * same instant. The other majority must then go on from what the pivot has kept. */
#ifndef DLAB_PIVOT_H
#define DLAB_PIVOT_H

#include "judge/lab/lab.h"

enum pivot_fault {
	PIVOT_OLD_MESSAGES,    /* a follower gets the leader's messages again, newest first, and crashes if it writes */
	PIVOT_FOLLOWER_WRITES, /* a follower crashes after a file write for further updates */
	PIVOT_LEADER_WRITES,   /* so does the leader */
	PIVOT_FAULTS
};

struct pivot {
	lane_set group;                         /* at least three voters, all up and connected */
	void (*commit)(struct play *);          /* commits an update at the nodes of scene_here */
	void (*begin)(struct play *, int node); /* sends the node an update, and does not wait */
	void (*check)(struct play *);           /* makes the nodes of scene_here use what has been committed */
};

/* Needs EXACT_TIME. Afterwards all nodes are up and connected again. */
void pivot_run(struct play *, const struct pivot *, int leader, enum pivot_fault);

#endif
