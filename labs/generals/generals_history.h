/* generals_history.h - generated histories (generated.h) of SM(m) for one loyal lieutenant. */
#ifndef DLAB_LABS_GENERALS_HISTORY_H
#define DLAB_LABS_GENERALS_HISTORY_H

#include "lab.h"

/* The test's traitors are the Byzantine nodes. Needs exact time, since it places orders near the ends of rounds. */
void generals_play_history(struct play *);

#endif
