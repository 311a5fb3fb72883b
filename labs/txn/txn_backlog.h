/* txn_backlog.h - phases before the workload, in which a node falls far behind or is cut off for long.
 *
 * They use keys of their own, and need EXACT_TIME. */
#ifndef DLAB_TXN_BACKLOG_H
#define DLAB_TXN_BACKLOG_H

#include "lab.h"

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

#endif
