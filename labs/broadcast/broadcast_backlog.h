/* broadcast_backlog.h - a partition at the end of a test, during which values pile up on both sides. */
#ifndef DLAB_BROADCAST_BACKLOG_H
#define DLAB_BROADCAST_BACKLOG_H

#include "kit.h"

/* Isolates the last node for 5 s, and broadcasts up to `most` values there and at n2 in turn. Then every node must get
 * all of them. Call it after day_play, so that neither latency nor cost is measured. */
void need_backlog_delivered(struct play *, int most);

#endif
