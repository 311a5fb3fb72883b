/* etcd_history.h - the exact history of /election/ and /result, and the checks of `publish` against it.
 *
 * Samples miss a value that is soon overwritten. On sim the grader can watch the model instead, and sees every
 * revision. In real time the history stays empty, and nothing is checked. */
#ifndef DLAB_ETCD_HISTORY_H
#define DLAB_ETCD_HISTORY_H

#include "kit.h"

struct etcd_history; /* in the run's arena */

struct etcd_history *etcd_history_new(struct play *);
/* Asks for the new events, and does not wait. Call it before each compaction. */
void etcd_history_update(struct play *, struct etcd_history *);
/* Only the leader's value is written, and each reply to `publish` says what happened to its value. */
void need_publish_history(struct play *, struct etcd_history *);

#endif
