/* pbft_view_changes.h - checks the view changes of a run in which all replicas are real, with their checkpoints. */
#ifndef DLAB_PBFT_VIEW_CHANGES_H
#define DLAB_PBFT_VIEW_CHANGES_H

#include "lab.h"

/* A correct replica's view_change is justified, valid and complete, and its prepares follow the new_view. */
void pbft_need_view_changes(struct play *);
/* A variant of `storm`: n4 misses a view change and three checkpoints, and is then needed for a quorum. */
void pbft_play_catch_up(struct play *);

#endif
