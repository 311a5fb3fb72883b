/* kv_checks.h - steps and checks for a key-value store on a replicated state machine with client sessions (kv.h). */
#ifndef DLAB_KV_CHECKS_H
#define DLAB_KV_CHECKS_H

#include "kv.h"

/* A script's word. It writes 0, a negative value and one beyond 32 bits, and retries a refused cas when its `from`
 * would match. kv_judge and kv_need_same_results check the results. */
void kv_edge_cases(struct play *, lane_set unused, int64_t unused_n);

/* Reads a key at the connected nodes, and must get a result. */
const struct kv_op *kv_need_read(struct play *, int64_t key);

/* For the end of a storm. A follower's state stays hidden until it leads, and a stuck one until a quorum needs it. So
 * this reads every key, cuts off the leader and others until a bare majority of the voters is left, and reads every key
 * again. `leader` returns a node, or -1. */
void kv_need_successor(struct play *, lane_set voters, int (*leader)(struct play *));
/* Whether this seed of a storm ends so; for a phase's `when`. */
bool kv_has_successor_phase(struct play *);

#endif
