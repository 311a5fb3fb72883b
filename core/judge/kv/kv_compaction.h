/* kv_compaction.h - steps around the moment at which the leader of a store (kv.h) on Raft compacts its log. */
#ifndef DLAB_KV_COMPACTION_H
#define DLAB_KV_COMPACTION_H

#include "kv.h"
#include "raft.h"

/* A script's word. Writes key 0 at the node, at most so often, until its data folder shrinks. */
void kv_until_compacted(struct play *, lane_set node, int64_t most);
/* Likewise, and then the node crashes after the first file write of its last step (raft_tear). That step may have
 * acknowledged the last write, so overwrite key 0 before reading it. */
void kv_tear_compaction(struct raft *, struct play *, lane_set node, int64_t most);

#endif
