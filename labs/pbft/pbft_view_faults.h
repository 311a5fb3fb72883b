/* pbft_view_faults.h - faults that last until a view change, since a replica may choose its timeout (rule 20).
 * Both functions run the test's workload, whose fault schedule begins the faults. */
#ifndef DLAB_PBFT_VIEW_FAULTS_H
#define DLAB_PBFT_VIEW_FAULTS_H

#include "lab.h"

/* The schedule pauses n1. It is resumed after 1.5 s, or once view 1 has had some time. */
void pbft_play_paused_primary(struct play *);
/* The schedule cuts n4 off. Once view 1 has had some time, its primary is paused and n4 returns. */
void pbft_play_missed_view(struct play *);

#endif
