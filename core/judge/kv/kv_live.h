/* kv_live.h - the live check (live_check.h) of a replicated key-value store: kv_judge for typed requests.
 *
 *     .live = LIVE_CHECKS({ KV_LIVE_CHECK, .restart_part = "persist" }),
 *
 * Requests with the same session and seq are one operation. A lab's `begin` may call kv_new, to set its hints. */
#ifndef DLAB_KV_LIVE_H
#define DLAB_KV_LIVE_H

#include "judge/lab/live_check.h"

#define KV_LIVE_CHECK .rules = "linearizability, exactly-once semantics", KV_LIVE_HANDLERS
#define KV_LIVE_HANDLERS .requests = "read write cas", .request = kv_live_request, .ended = kv_live_ended, \
	.judge = kv_live_judge, .key = "key", .any_values = "value from to"

void kv_live_request(struct play *, struct op *);
void kv_live_ended(struct play *, struct op *);
void kv_live_judge(struct play *);
/* For `broken_assumption`: an update without a session may have been forwarded, and then duplicated. */
const char *kv_live_duplicated_update(struct play *);
/* The same, for a lesson that also allows reads under a lease. */
const char *kv_live_lease_or_duplicate(struct play *);

#endif
