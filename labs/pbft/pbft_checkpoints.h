/* pbft_checkpoints.h - checks of checkpoints and watermarks (Castro and Liskov 1999, section 4.3). */
#ifndef DLAB_PBFT_CHECKPOINTS_H
#define DLAB_PBFT_CHECKPOINTS_H

#include "lab.h"

/* An upper bound on the stable checkpoint of the replica that sent this message: the highest sequence number for which
 * it could have had 2f + 1 checkpoint messages. */
int64_t pbft_highest_stable(struct play *, const struct event *sent);
/* Correct replicas announce the same digest for the same sequence number. Call it after the ledger has been checked. */
void pbft_need_equal_checkpoints(struct play *);
/* A state transfer lets one replica skip a checkpoint, but some replica must have announced each. */
void pbft_need_every_checkpoint(struct play *);
/* A primary assigns no new sequence number more than 20 above its stable checkpoint, and a backup prepares
 * none more than 30 above its own. */
void pbft_need_windows(struct play *);
/* Sends more concurrent requests than the primary's window holds, and waits for the replies. The last one completes a
 * checkpoint interval, so the clients of the workload first appear while slower replicas have yet to take it. */
void pbft_play_burst(struct play *);
/* Part 2 does not need part 3: if no replica tries to replace the paused n1, it resumes before any client gives up. */
void pbft_allow_no_view_change(struct play *);

#endif
