/* overlapping_transfers.h - schedules in which several transfers are at different steps when nodes crash.
 *
 * They need no knowledge of the nodes' message types. Each is a phase that needs EXACT_TIME. The caller checks
 * the resulting history with bank_judge. */
#ifndef DLAB_OVERLAPPING_TRANSFERS_H
#define DLAB_OVERLAPPING_TRANSFERS_H

#include "lab.h"

/* n1 crashes twice without a commit in between. */
void crash_before_first_commit(struct play *);
/* n1, and then a participant, restarts twice with an unfinished transfer. A new one comes between the restarts. */
void restart_twice(struct play *);
/* A restart of n1, and then of the participant, interrupts a transfer with only one participant. */
void interrupt_local_transfers(struct play *);
/* A participant restarts in doubt about a transfer between its own accounts, and is asked for both balances. */
void read_recovered_accounts(struct play *);
/* One participant misses two decisions, while a third transfer commits without it, and nodes restart twice. */
void overlap_directed(struct play *);
/* The same with random accounts, steps, faults and crashes. */
void overlap_randomly(struct play *);
/* n1 is down for a minute, while one participant has missed a commit and others wait for an undecided transfer. */
void outlast_doubt(struct play *);

#endif
