/* overlapping_transfers.h - schedules in which several transfers are at different steps when nodes crash.
 *
 * They need no knowledge of the nodes' message types, and do nothing unless the steps are exact. The caller checks the
 * resulting history with bank_judge. */
#ifndef DLAB_OVERLAPPING_TRANSFERS_H
#define DLAB_OVERLAPPING_TRANSFERS_H

#include "lab.h"

/* n1 crashes twice without a commit in between. Then one participant misses two decisions, while a third transfer
 * commits without it, and nodes restart twice. A new transfer comes between two restarts. Finally, a restart
 * interrupts a transfer with only one participant. */
void overlap_directed(struct play *);
/* The same with random accounts, steps, faults and crashes. */
void overlap_randomly(struct play *);
/* n1 is down for a minute, while one participant has missed a commit and others wait for an undecided transfer. */
void outlast_doubt(struct play *);

#endif
