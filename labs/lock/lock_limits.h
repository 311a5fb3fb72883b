/* lock_limits.h - phases that exceed a fixed capacity or a time limit in a node. They need four nodes and empty queues
 * for their locks, and EXACT_TIME. */
#ifndef DLAB_LOCK_LIMITS_H
#define DLAB_LOCK_LIMITS_H

#include "lock_clients.h"

enum { LOCK_OUTAGE_MS = 65000 };

/* Two nodes queue for 70 locks at once. Each writes under all of them, and the server restarts. */
void lock_use_many(struct play *);
/* For a minute, n2 is cut off, while n3 holds the lock and n4 waits. The previous phase has left a znode of that
 * lock whose token is fenced off. */
void lock_wait_long(struct play *);

#endif
