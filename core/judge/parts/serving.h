/* serving.h - in a run without faults, no node may leave the work to the others. */
#ifndef DLAB_SERVING_H
#define DLAB_SERVING_H

#include "judge/lab/lab.h"

/* Each of the nodes that clients sent requests has replied to one of them with success. It demands nothing once a fault
 * was injected. Its property is "every node serves". Call it after the part's safety checks. */
void need_every_node_serves(struct play *, lane_set nodes);

#endif
