/* kv_store_words.h - script words for a key-value store (kv.h) with one leader, whatever its protocol. The lab sets
 * `leader` and `why_slow` in its struct kv, and ends its own words with { .more = kv_store_words }. kv_words follow.
 *
 *   commits SET        kv_benchmark_commits at that leader
 *   failover SET MS    kv_benchmark_failover; the default bound is KV_FAILOVER_MS
 *   malformed          every node gets malformed messages, and must reject the requests among them
 *   edges              kv_edge_cases
 *   shortcuts          kv_need_no_local_results; its phase needs exact time
 *   comeback           kv_lead_again; likewise */
#ifndef DLAB_KV_STORE_WORDS_H
#define DLAB_KV_STORE_WORDS_H

#include "kv.h"

enum { KV_FAILOVER_MS = 2000 };

extern const struct scene_word kv_store_words[];

#endif
