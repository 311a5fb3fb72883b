/* follow_up.h - the faults of a storm that react to the run.
 *
 * A fault at a random time rarely hits the middle of a protocol step or of a recovery. These are triggered by messages:
 *   - an ambush hits the sender or receiver of a message, immediately after it is sent or received;
 *   - when a node recovers, the clients send to it immediately, and it may fail again within its first few messages;
 *   - when a node fails, the first node that reacts (by sending a rare message type) may fail too.
 * One of these faults becomes the long outage (storm_clock.h). */
#ifndef DLAB_FOLLOW_UP_H
#define DLAB_FOLLOW_UP_H

#include "judge/lab/lab.h"

/* For a storm of `ms`. Only the nodes in `may_crash` are killed, and only those in `may_pause` are paused. */
void follow_up_begin(struct play *, int64_t ms, lane_set may_crash, lane_set may_pause);
void follow_up_see(struct play *, const struct event *);
void follow_up_end(struct play *);

#endif
