/* generals_staggered.h - campaigns that begin at different times and differ in m, while the Byzantine generals add
 * random oral orders to those of their own processes. */
#ifndef DLAB_LABS_GENERALS_STAGGERED_H
#define DLAB_LABS_GENERALS_STAGGERED_H

#include "lab.h"

/* Needs exact time, since it places orders near the ends of rounds. */
void generals_play_staggered(struct play *);

#endif
