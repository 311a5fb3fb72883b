/* raft_torn.c - crashes between the two files of a node that saves its snapshot and its log separately. */
#include "raft_steps.h"

static bool has_applied_more(struct play *p, void *entries)
{
	return raft_world(p)->raft.log.entries > *(int64_t *)entries;
}

/* The leader crashes in a step in which it applies an entry. Some of these steps take a snapshot. Only one follower has
 * that entry, so the restarted leader's copy is needed while that follower is cut off. */
void raft_torn_snapshots(struct play *p, lane_set set, int64_t times)
{
	struct raft *r = &raft_world(p)->raft;
	(void)set;
	for (int round = 0; round < times && raft_can_tear(p); round++) {
		for (int i = 0; i <= round % 4; i++)
			raft_need_commits(p, 1, 0);
		int leader = raft_need_leader(p), behind = play_one(p, scene_all(p) & ~lane_bit(leader));
		int64_t entries = r->log.entries;
		scene_alone(p, lane_bit(behind));
		raft_send(p, leader, COMMIT_MS);
		if (play_until(p, has_applied_more, &entries, COMMIT_MS) && r->node[leader].role == RAFT_LEADER) {
			raft_tear(r, p, leader);
			scene_alone(p, scene_all(p) & ~lane_bit(leader) & ~lane_bit(behind));
			raft_need_commits(p, 1, 0);
		}
		play_heal(p);
		raft_need_applied(p, CAUGHT_UP_MS);
	}
}

struct installer {
	int node;
	int64_t applied;
};

static bool has_installed(struct play *p, void *arg)
{
	const struct installer *i = arg;
	return raft_applied(p, i->node)->snapshot > i->applied;
}

/* The node crashes in the step in which it installs the leader's snapshot, unless it also learns a new term there. */
void raft_torn_install(struct play *p, lane_set set, int64_t limit_ms)
{
	struct installer i = { lane_first(set), raft_applied(p, lane_first(set))->index };
	if (!raft_can_tear(p) || !play_until(p, has_installed, &i, limit_ms))
		return;
	uint64_t handler = trace_at(play_trace(p), raft_applied(p, i.node)->seq)->cause;
	play_for(p, 0); /* the rest of the handler's reports */
	if (raft_node(p, i.node)->term_seq < handler)
		raft_tear(&raft_world(p)->raft, p, i.node);
}
