/* exactly_once_phases.h - scripted phases that outgrow a fixed table, window or timeout.
 *
 * Each sends adds to n2, and demands their replies. The caller then reads the counter and checks it. They need virtual
 * time, in which a burst is faster than a retry. */
#ifndef DLAB_EXACTLY_ONCE_PHASES_H
#define DLAB_EXACTLY_ONCE_PHASES_H

#include "kit.h"

/* The first message from one node to the other is lost, and hundreds of later adds overtake the retry. */
void overtake_one_add(struct play *, int from, int to);
/* n1 applies many adds whose replies are lost, and restarts before their retries. */
void restart_with_many_pending(struct play *);
/* Both the incarnation number and the sequence number of n2 reach two digits. */
void add_in_many_incarnations(struct play *);
/* No reply reaches n2 before its deadline, and its last retries are in flight for almost 3 s. These adds may fail. */
void delay_last_retries(struct play *);
/* More adds than n1 may keep keys, and more slowly than in the workload of `pruned`. */
void add_slowly(struct play *);

#endif
