/* storm.h - a second in which nearly everything goes wrong, and more of it comes late than is lost.
 *
 * What breaks a node that passes all other tests is mostly a message that arrives in another world: after the next
 * election, after a snapshot, together with ten others. Chance finds such an hour soon, when there are many short ones.
 * So a storm is a second or two long, its seed is its number, and `dlab test` plays as many as the test says
 * (test.storms).
 *
 * In a gale no node dies: for labs whose nodes keep nothing on a disk. In a squall n1 does not die, and is not paused:
 * for labs in which it coordinates the others, and has no disk.
 *
 * By the seed each storm has a character: nodes are killed, paused and cut off; or who reaches whom changes as soon
 * as somebody leads, as in Figure 8 of the Raft paper; or the network alone is bad. In all of them messages wait (the
 * fault LATE), who is the first to apply something new may die of it, and the power may fail.
 * A calm seed has none of that, so that the cluster makes progress between the faults that react to it.
 *
 * Each seed uses a subset of these faults (swarm.h), adds faults that react to the run (follow_up.h), and has one long
 * outage (storm_clock.h).
 *
 * All of it is of the nemesis: recorded, and left out by shrink. */
#ifndef DLAB_STORM_H
#define DLAB_STORM_H

#include "judge/lab/lab.h"

enum storm_kind { STORM, SQUALL, GALE, STORM_KINDS };

/* Starts it and returns. It ends by itself; play_calm mends what is broken then. `role`: who has it now (the leader,
 * say), -1: nobody. With NULL, it is the node that last reported the role of leader or primary. */
void storm_begin(struct play *, enum storm_kind, int64_t ms, int (*role)(struct play *));
/* Adds a strategy (strategy.h) to the storm that begins in this instant, before or after this call, whether or not the
 * seed has drawn it. */
struct strategy;
void storm_add_strategy(struct play *, const struct strategy *);
/* So long its clients wait for an answer before they ask elsewhere or give up: some are in a hurry. */
int64_t storm_patience_ms(struct rng *);
/* No more of it. */
void storm_end(struct play *);

#endif
