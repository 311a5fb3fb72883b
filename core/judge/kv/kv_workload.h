/* kv_workload.h - the clients of kv_client.c as the workload of a live run (live_setup.h). */
#ifndef DLAB_KV_WORKLOAD_H
#define DLAB_KV_WORKLOAD_H

#include "judge/lab/live_setup.h"

#define KV_WORKLOAD(retry) .begin = kv_workload_begin, .next = kv_workload_next, .again = (retry)
/* Reads and writes, from clients that stay with the leader. */
#define KV_BENCH_WORKLOAD(retry) KV_WORKLOAD(retry), KV_BENCH_MIX
#define KV_BENCH_MIX .is_for_bench = true, .keys = 16, .reads_percent = 50, .follows_leader = true

void kv_workload_begin(struct play *);
void kv_workload_next(struct play *, struct op *, struct rng *, struct buf *body, void *);
int64_t kv_retry(struct play *, struct op *, void *);
/* For a store without sessions: a request that may have taken effect is not sent again. */
int64_t kv_retry_refused(struct play *, struct op *, void *);

#endif
