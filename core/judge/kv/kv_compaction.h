/* kv_compaction.h - steps around the moment at which the leader of a store (kv.h) on Raft compacts its log. */
#ifndef DLAB_KV_COMPACTION_H
#define DLAB_KV_COMPACTION_H

#include "judge/parts/raft.h"
#include "kv.h"

/* Writes a key at the node until its data folder shrinks. False if so many writes were not enough. */
bool kv_write_until_compacted(struct play *, int node, int64_t key, int64_t most);
/* Writes key 0 through this client until the data folder of the node, which may be a follower, has just shrunk. */
void kv_write_until_replica_compacts(struct play *, struct kv_client *, int node, int64_t most);
/* As kv_write_until_compacted for key 0, as a script's word. */
void kv_until_compacted(struct play *, lane_set node, int64_t most);
/* Likewise, and then the node crashes after the first file write of its last step (raft_tear). That step may have
 * acknowledged the last write, so overwrite key 0 before reading it. */
void kv_tear_compaction(struct raft *, struct play *, lane_set node, int64_t most);

#endif
