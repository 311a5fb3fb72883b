#include "kv_compaction.h"

#include "judge/lab/phase.h"
#include "judge/play/faults/stored_data.h"
#include "judge/play/kit.h"
#include "judge/play/situation.h"

bool kv_write_until_compacted(struct play *p, int node, int64_t key, int64_t most)
{
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_here(p));
	for (int64_t before = 0, bytes; most > 0 && (bytes = play_storage_bytes(p, node)) >= before; most--) {
		struct kv_op *o = kv_write(p, c, key);
		kv_try(p, o, node);
		kv_need(p, c, o);
		before = bytes;
	}
	return most > 0;
}

/* A follower compacts only when it hears of the commit, so each write is followed by a pause. Otherwise the next entry
 * would arrive together with that commit. */
void kv_write_until_replica_compacts(struct play *p, struct kv_client *c, int node, int64_t most)
{
	enum { HEARTBEAT_MS = 100 };
	for (int64_t before = 0, bytes; most > 0 && (bytes = play_storage_bytes(p, node)) >= before; most--) {
		before = bytes;
		kv_need(p, c, kv_write(p, c, 0));
		play_for(p, HEARTBEAT_MS);
	}
}

void kv_until_compacted(struct play *p, lane_set node, int64_t most)
{
	play_watch_saves(p, node); /* a later crash can separate two saves only if they were seen before */
	kv_write_until_compacted(p, lane_first(node), 0, most);
}

void kv_tear_compaction(struct raft *r, struct play *p, lane_set set, int64_t most)
{
	int node = lane_first(set);
	if (!raft_can_tear(p))
		return;
	bool compacts = kv_write_until_compacted(p, node, 0, most) && kv_of(p)->answered->node == node;
	if (!r->leaders)
		play_skip(p, "the crash between two file writes", "no node reports that it is the leader");
	else if (play_sometimes(p, compacts && raft_leader(r, p) == node, "a leader crashes while it compacts its log"))
		raft_tear(r, p, node);
}
