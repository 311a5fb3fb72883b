/* election_rules.h - the checker of the lab election.
 *
 * Fault model: nodes crash and restart; links are reliable and fast. Neither algorithm promises that there is at most
 * one leader at all times, because a restarted node wins before the others know. They promise that
 *   - no node wins over a higher one that has stayed up since the cluster last agreed (safety), and
 *   - once the faults stop, all live nodes agree on the highest one (liveness).
 * A run that leaves this model, in real time or through a scenario's network faults, is judged on liveness alone. */
#ifndef DLAB_ELECTION_RULES_H
#define DLAB_ELECTION_RULES_H

#include "claims.h"
#include "kit.h"

/* The lesson's rules that this lab's own checks cite. */
enum {
	RULE_REPLIES = 1, RULE_SAFETY = 2, RULE_AGREEMENT = 3, RULE_TERMINATION = 4, RULE_FULL_ELECTIONS = 5,
	RULE_CHALLENGES = 6, RULE_DETECTION = 10, RULE_RESTARTS = 11, RULE_RING_ORDER = 13, RULE_RING_CRASHES = 15
};

enum { ELECTION_DEADLINE_MS = 6000 };

bool election_uses_ring(const struct play *);
/* True after a network fault or a pause. */
bool election_left_model(struct play *);
/* Sets the latency of some links. Up to 10 ms, that stays within the fault model. */
void election_set_latency(struct play *, lane_set from, lane_set to, int64_t ms);
/* From now on, asks a node for its leader whenever it has started or received a coordinator message. */
void election_begin_probes(struct play *);
/* The lab's `watch`: checks where election and coordinator messages go. */
void election_watch(struct play *, const struct event *);
/* Checks one reply, if it is to a `leader` request. */
void election_check_reply(struct play *, const struct op *);
/* Waits until all live nodes have named the highest one for a second, without a further election. */
void election_need_agreement(struct play *);
/* The same for three seconds, in which a timer that was never cancelled would start another election. */
void election_need_lasting_agreement(struct play *);
/* The same for over a minute. */
void election_need_long_agreement(struct play *);
/* The messages of a type that these nodes have sent after event `since`, and the last of them (0: none). */
size_t election_count_sent(struct play *, const char *type, lane_set senders, uint64_t since, uint64_t *last);

#endif
