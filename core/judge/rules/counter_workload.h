/* counter_workload.h - clients and checker of Maelstrom's g-counter and pn-counter workloads.
 *
 *   { .next = g_counter_next, .last = COUNTER_READ, .settle_ms = 10000, .judge = need_final_sum }
 *
 * An `add` has its delta in op->value. The workload has no other state. */
#ifndef DLAB_COUNTER_WORKLOAD_H
#define DLAB_COUNTER_WORKLOAD_H

#include "judge/lab/lab.h"

#define COUNTER_READ "{\"type\":\"read\"}"

extern const struct call counter_calls[];

/* Reads, and adds of -5 to 4. A grow-only counter gets only those that are not negative. */
void g_counter_next(struct play *, struct op *, struct rng *, struct buf *body, void *);
void pn_counter_next(struct play *, struct op *, struct rng *, struct buf *body, void *);
void counter_write_add(struct op *, struct buf *body, int64_t delta);

/* All that Maelstrom demands: each final read that was answered returns the sum of the acknowledged adds and of any
 * subset of the others, even those that got a definite error. */
void need_final_sum(struct play *);
/* What a replicated counter also guarantees at every other read: it counts the adds that its node had acknowledged, and
 * any subset of those that messages could have brought there. Without negative deltas, it never decreases on a node. */
void need_local_sums(struct play *);
/* For a live check's `request`. */
void counter_live_request(struct play *, struct op *);

#endif
