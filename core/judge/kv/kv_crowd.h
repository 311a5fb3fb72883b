/* kv_crowd.h - more sessions, keys, concurrent requests and log entries than a replicated store's (kv.h) fixed-size
 * table or batch would hold. Both steps together add 170 operations to the log. Their keys are not in kv_judge's
 * history. They are too heavy for real time. */
#ifndef DLAB_KV_CROWD_H
#define DLAB_KV_CROWD_H

#include "kv.h"

/* The extra time for a node that has missed the writes, and fetches them one at a time. */
enum { KV_CROWD_CATCH_UP_MS = 30000 };

/* Each client writes a key of its own, at the connected nodes. The result is in the run's arena. */
struct kv_crowd *kv_crowd_write(struct play *);
/* The connected nodes still have the keys, and the oldest sessions. Each request goes to `node` first. */
void kv_crowd_check(struct play *, struct kv_crowd *, int node);

#endif
