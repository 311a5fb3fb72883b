/* etcd_history.h - the exact history of /election/ and /result, and the checks of `publish` against it.
 *
 * Samples miss a value that is soon overwritten. On sim the grader can watch the model instead, and sees every
 * revision. In real time the history stays empty, and nothing is checked. */
#ifndef DLAB_ETCD_HISTORY_H
#define DLAB_ETCD_HISTORY_H

#include "claims.h"
#include "kit.h"

/* The lesson's rules that this lab's own checks cite. */
enum {
	RULE_DISCOVERY = 1, RULE_ONLY_ETCD = 3, RULE_REGISTRATION = 5, RULE_STABILITY = 6, RULE_EXPIRY = 7,
	RULE_REGISTERING_AGAIN = 8, RULE_CONSISTENT_CACHE = 10, RULE_MONOTONIC_READS = 11, RULE_CONVERGENCE = 12,
	RULE_PROMPT_UPDATES = 13, RULE_ONE_LEADER = 16, RULE_ELECTION = 17, RULE_STABLE_LEADERSHIP = 18,
	RULE_PUBLISHING = 19, RULE_FENCING = 20, RULE_REFUSAL = 21, RULE_UNKNOWN_OUTCOMES = 22
};

struct etcd_history; /* in the run's arena */

struct etcd_history *etcd_history_new(struct play *);
/* Asks for the new events, and does not wait. Call it before each compaction. */
void etcd_history_update(struct play *, struct etcd_history *);
/* Only the leader's value is written, and each reply to `publish` says what happened to its value. */
void need_publish_history(struct play *, struct etcd_history *);

#endif
