/* deliveries_live.h - need_deliveries (kit.h) in a live check, for reads that return "texts". */
#ifndef DLAB_DELIVERIES_LIVE_H
#define DLAB_DELIVERIES_LIVE_H

#include "judge/lab/lab.h"

/* The check's `ended`. It finds the list in the reply, so that `judge` need not scan every reply again. */
void deliveries_live_ended(struct play *, struct op *);

#endif
