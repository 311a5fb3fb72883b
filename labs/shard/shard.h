/* shard.h - what the files of the lab shard share. */
#ifndef DLAB_SHARD_H
#define DLAB_SHARD_H

#include "lab.h"

enum { SHARD_SETTLE_MS = 2000 }; /* after the last request of a storm, until no key is moving */

/* --- shard.c --- */
/* Sends a join or leave for this node, and updates the expected members. The caller waits for the reply. */
const struct op *shard_send_change(struct play *, bool joins, lane_set node);
/* The same, but waits. The request must succeed. */
void shard_change(struct play *, bool joins, lane_set node);
/* Gives every key a new value. */
void shard_overwrite_all(struct play *);
/* Exactly one member lists each key. */
void shard_need_owners(struct play *);
/* The last node joins. Then every key can be read, and the history is linearizable. */
void shard_need_readable(struct play *);

/* --- shard_changes.c --- */
/* Runs some of the directed joins and leaves, as the seed chooses. All nodes are up, and are members. */
void shard_play_changes(struct play *);

#endif
