/* kv_leaders.h - steps for a key-value store (kv.h) whose leader is replaced, and later leads again.
 *
 * They run only on `sim`, use keys of their own, and begin and end with all nodes up and connected. */
#ifndef DLAB_KV_LEADERS_H
#define DLAB_KV_LEADERS_H

#include "kv.h"

/* A leader that has been replaced gets updates that would change nothing in its outdated state, and must not answer
 * them from it. `leader` returns the current one, and `isolate` cuts it off, so that it cannot reach another node. */
void kv_need_no_local_results(struct play *, lane_set (*leader)(struct play *),
	void (*isolate)(struct play *, lane_set));

/* For three nodes. An isolated leader takes two writes, which the next leader's log lacks. It then leads again without
 * a restart, and gets a read of the first one's key and a retry of the second. */
void kv_lead_again(struct play *, lane_set (*leader)(struct play *));

#endif
