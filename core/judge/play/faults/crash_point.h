/* crash_point.h - crashes inside a step: after a file write, or during a sync of a simulated disk (test.disk).
 *
 * A write takes no virtual time, and a sync takes 0.5 ms. So crash point k lies inside the k-th sync after a request:
 * the writes since the previous sync have been made, and none of them is durable yet.
 *
 * Syncs take no time until a node has waited for input once. After each start, let it idle before the first request. */
#ifndef DLAB_CRASH_POINT_H
#define DLAB_CRASH_POINT_H

#include "judge/lab/lab.h"

/* Lets the request, which was just sent, run to a crash point (from 1). False if its reply comes first; time then stops
 * less than one sync after the reply. Beyond point 32 the distances double, so a slow node needs few more points. */
bool play_to_crash_point(struct play *, const struct op *, int point);

/* Sets a crash for the node's nth file write from now (write_counter.c), or cancels it if nth is 0. False where the
 * fabric cannot do that. It needs no simulated disk, and does not wait. The node's KILL has FAULT_WRITECRASH as `arg`.
 * What the node printed before the write stays in the trace; in lockstep, the fault's `mute` discards it. */
bool play_crash_after_write(struct play *, int node, int nth);
/* Cancels those that have not happened. play_calm does this. */
void play_cancel_write_crashes(struct play *);

#endif
