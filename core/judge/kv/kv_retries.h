/* kv_retries.h - checks of a replicated store that do not fit the clients of kv.h: the replies to all copies of a
 * request, and requests with repeated values and without a session. */
#ifndef DLAB_KV_RETRIES_H
#define DLAB_KV_RETRIES_H

#include "judge/lab/lab.h"

/* All copies of an update get the same result, as long as it is its session's latest operation. This includes the
 * replies that no client waited for: late ones, and those to kv_repeat. */
void kv_need_same_results(struct play *);

/* Sends a fixed sequence without sessions to a node that serves the key, which must not exist yet. Values are 0,
 * negative and repeated. True: the key is now 0. False: a request had an unknown outcome, and the sequence ended
 * there. */
bool kv_try_plain_requests(struct play *, int node, int64_t key);
/* Later on, the key is still 0. */
void kv_need_still_zero(struct play *, int node, int64_t key);

#endif
