/* single_faults.h - faults on one message: lose, hold, release, deliver and redeliver (fault.h).
 *
 * The router reports each message when it is sent and when it arrives. A fault names its message by counting sends, so
 * it can name one that is in flight, one that is not sent yet, or one that was delivered long ago.
 * On a link that keeps the order, later messages wait behind a held one.
 *
 * A lose or a hold of every message of a type is a rule too, which stays when it has acted. */
#ifndef DLAB_SINGLE_FAULTS_H
#define DLAB_SINGLE_FAULTS_H

#include "link.h"

/* All zero: no message has been sent. */
struct single_faults {
	struct link_item *sent;   /* owned; every message between nodes and services so far */
	size_t sent_n, sent_cap;
	struct single_rule *rule; /* owned; the lose and hold faults that have not ended */
	size_t rules, rule_cap;
	uint32_t last_id;
};

/* A hold of every message of a type delivers what it has when it has so many. Dropping them would be another fault. */
enum { SINGLE_HELD_MAX = 10000 };

enum single_outcome { SINGLE_PASSES, SINGLE_LOST, SINGLE_TAKEN };

void single_faults_done(struct single_faults *);
/* How many copies of messages the holds have. */
size_t single_faults_held(const struct single_faults *);
/* The body is borrowed until single_faults_done. */
void single_faults_sent(struct single_faults *, const struct link_item *);
/* Acts on a fault on one message or a heal, and ignores others. False: it has nothing to deliver or redeliver. */
bool single_faults_inject(struct single_faults *, struct link *, int64_t now_ns, const struct fault *);
/* For a due ITEM_MESSAGE or ITEM_RELEASE. SINGLE_TAKEN: the caller has nothing to do. */
enum single_outcome single_faults_arrive(struct single_faults *, struct link *, int64_t now_ns,
	const struct link_item *);

#endif
