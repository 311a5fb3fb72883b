/* txn_extremes.h - keys and values that the generated workload never has: zero, negative and beyond 32 bits.
 *
 * These transactions have no record for the isolation checker, whose keys are small. */
#ifndef DLAB_TXN_EXTREMES_H
#define DLAB_TXN_EXTREMES_H

#include "lab.h"

/* Before the workload: commits them at n1. */
void write_extremes(struct play *);
/* After the quiet phase: every node returns them, if the test wrote them. */
void need_extremes(struct play *);

#endif
