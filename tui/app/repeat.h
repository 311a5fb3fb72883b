/* repeat.h - repeats a live run with the user's new code: builds it, starts a new cluster, and gives that the same
 * commands at the same times. The old run stays until the new nodes are up. */
#ifndef DLAB_REPEAT_H
#define DLAB_REPEAT_H

#include "live_control.h"

/* Call it before control_tick. True when the screen may have changed. */
bool repeat_tick(struct live_control *);

#endif
