/* raft_kv_crowd.h - a store with dozens of keys and sessions. Its snapshot must fit in one message in any format. */
#ifndef DLAB_RAFT_KV_CROWD_H
#define DLAB_RAFT_KV_CROWD_H

#include "lab.h"

enum { CROWD_OUTAGE_MS = 65000 };

/* One session creates the keys, and each key is then changed by a session of its own. */
void crowd_fill(struct play *);
/* Every session's last request is retried, and some old ones arrive again. Then every key is read. */
void crowd_check(struct play *);

#endif
