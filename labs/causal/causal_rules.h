/* causal_rules.h - causal+ consistency of a key-value store (Lloyd et al.: Don't Settle for Eventual, 2011, section 3).
 *
 * A session is one client, except client 0, whose reads stand alone. An operation depends on the earlier successful
 * operations of its session, a read depends on the write whose value it returns, and dependence is transitive. The lab
 * writes each value once, and sets op->key and, in a write, op->value.
 *
 * check_causal.c does not fit here. It checks causal memory, which a last-writer-wins store does not provide. */
#ifndef DLAB_CAUSAL_RULES_H
#define DLAB_CAUSAL_RULES_H

#include "lab.h"

/* The lesson's rules. */
enum {
	RULE_VALIDITY = 1, RULE_SESSION_ORDER = 2, RULE_AVAILABILITY = 3, RULE_CONVERGENCE = 4, RULE_DURABILITY = 5,
	RULE_NO_SHARED_STATE = 6, RULE_CONVERGENT_CONFLICTS = 9, RULE_NO_LOST_UPDATES = 10, RULE_CAUSAL_CONSISTENCY = 12,
	RULE_NO_NEEDLESS_WAITING = 13, RULE_HELD_WRITES = 14, RULE_SMALL_CONTEXTS = 15, RULE_ROAMING = 16,
	RULE_STICKY_AVAILABILITY = 17, RULE_MALFORMED = 18,
};

enum causal_scope {
	WITHIN_KEY,  /* only operations on the same key depend on each other */
	ACROSS_KEYS,
};

/* No read misses a write that it depends on, or returns a value that no client wrote. A read marked `final` depends on
 * every write that was acknowledged or read. */
void need_causal_reads(struct play *, enum causal_scope);

/* A live check's `request`. There, a request continues the session of the latest reply that had its context. */
void causal_live_request(struct play *, struct op *);

#endif
