/* txn_rules.h - what the txn lab demands beyond the isolation level. Without these checks, a store that keeps nothing,
 * replicates nothing or aborts everything would satisfy the weak levels. */
#ifndef DLAB_TXN_RULES_H
#define DLAB_TXN_RULES_H

#include "judge/lab/lab.h"

/* --- of one transaction that has ended --- */
/* It gets error 14 if it asked to abort, and only then. */
void need_requested_abort(struct play *, const struct op *);
void need_own_writes(struct play *, const struct op *);
/* It did not get a definite error, unless it asked to abort. */
void need_no_refusal(struct play *, const struct op *);

/* --- after the quiet phase --- */
void need_malformed_txns_rejected(struct play *);
/* Reads every key on every node. The nodes agree, no committed write is missing, and the order of writes that the
 * final values reveal satisfies the isolation level. */
void need_final_state(struct play *);
/* Each node commits a write to keys that the workload has used, while no other transaction runs. */
void need_commit_at_each_node(struct play *);
/* Each value that a node returned could have reached it in messages. */
void need_writes_in_messages(struct play *);
/* At least this percentage of the transactions that write have committed. Those marked `final` do not count. */
void need_commits(struct play *, unsigned percent);

#endif
