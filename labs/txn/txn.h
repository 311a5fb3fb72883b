/* txn.h - what the files of the txn lab share. */
#ifndef DLAB_TXN_H
#define DLAB_TXN_H

#include "lab.h"

/* --- txn_backlog.c: phases before the workload, in which a node falls far behind or is cut off for long.
 *
 * They use keys of their own, and need EXACT_TIME. */

/* Totally available levels: one node commits hundreds of transactions in a partition. */
void replicate_backlog(struct play *);
/* Totally available levels: every node commits in a partition that lasts a minute. No write follows it. */
void outlast_partition(struct play *);
/* Coordinated levels, on lists: one node commits hundreds of appends to one key. Then the others read it. */
void catch_up_from_afar(struct play *);
/* Coordinated levels: the replies of lin-kv are lost for seconds, from each step of a commit on. */
void lose_service_replies(struct play *);
/* Coordinated levels: a cas takes effect seconds late, while reads still show the state without it. */
void delay_service_writes(struct play *);

/* --- txn_extremes.c: keys and values that the generated workload never has: zero, negative and beyond 32 bits.
 *
 * These transactions have no record for the isolation checker, whose keys are small. */

/* Before the workload: commits them at n1. */
void write_extremes(struct play *);
/* After the quiet phase: every node returns them, if the test wrote them. */
void need_extremes(struct play *);

#endif
