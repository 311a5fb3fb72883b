#include "dfs.h"

#include "kit.h"
#include "scene.h"
#include "situation.h"

enum { SETTLE_MS = 3000 };

/* Like dfs_need_soon_for_all, for one block. A verdict adds `history` to what was seen, and has its own hint. */
static void need_for_block(struct play *p, const struct dfs_version *v, dfs_block_check *check, const char *history,
	const char *hint)
{
	int64_t end_ms = play_elapsed_ms(p) + DFS_REPAIR_MS;
	for (struct finding f = { 0 };; play_for(p, DFS_POLL_MS)) {
		bool is_last = play_elapsed_ms(p) >= end_ms;
		lane_set listed;
		struct dfs_version *located = dfs_locate(p, v->file, v->index, &listed);
		if (!located || check(p, located, listed, &f))
			return;
		if (!is_last)
			continue;
		f.kind = FINDING_LIVENESS;
		f.seen = play_text(p, "%s. %s", f.seen, history);
		f.hint = hint;
		play_fail(p, &f);
	}
}

/* --- a crash during a repair --- */

struct copy_search {
	const struct dfs_version *version;
	uint64_t seq; /* the last event that was examined */
};

/* Stops at the first message that takes the block to a data node outside its pipeline. */
static bool is_copy_sent(struct play *p, void *arg)
{
	struct copy_search *s = arg;
	lane_set targets = dfs_data_nodes(p) & ~dfs_pipeline(s->version);
	while (s->seq < trace_count(play_trace(p))) {
		const struct event *e = trace_at(play_trace(p), ++s->seq);
		if (e->kind == EVENT_SEND && lane_is_node(play_lanes(p), e->src) && lane_is_node(play_lanes(p), e->dst) &&
			(targets & lane_bit(e->dst)) && dfs_carries(e, s->version))
			return true;
	}
	return false;
}

/* One replica and two other data nodes remain. */
static void crash_source_and_target(struct play *p, const struct dfs_version *v, uint64_t copy)
{
	const struct event *e = trace_at(play_trace(p), copy);
	const char *target = play_node_name(p, e->dst);
	lane_set victims = (lane_bit(e->src) | lane_bit(e->dst)) & dfs_data_nodes(p);
	const char *history = play_text(p, "%s sent a copy to %s at %s, and then %s crashed", play_node_name(p, e->src),
		target, say_time(p, e->t_ns), say_nodes(p, victims));
	scene_kill(p, victims);
	need_for_block(p, v, dfs_is_placed, history, play_text(p, "does n1 still wait for the copy to %s? Does it choose a "
		"live source and a live target again in each round, until the block has three replicas?", target));
}

void dfs_interrupt_repair(struct play *p)
{
	const struct dfs_version *v = dfs_write_block(p, 0, 0, false, DFS_DIGITS);
	struct copy_search search = { .version = v, .seq = trace_count(play_trace(p)) };
	play_kill(p, play_one(p, dfs_pipeline(v)));
	if (play_sometimes(p, play_until(p, is_copy_sent, &search, DFS_REPAIR_MS), "two nodes crash during a copy"))
		crash_source_and_target(p, v, search.seq);
	scene_start(p, dfs_data_nodes(p) & ~dfs_live_nodes(p));
	play_for(p, SETTLE_MS);
}

/* --- a write during garbage collection --- */

/* The replacement goes to the nodes of the old version if n1 ever chooses them, so no other copy hides a loss. */
static struct dfs_version *store_replacement(struct play *p, const struct dfs_version *old)
{
	enum { ATTEMPTS = 100 };
	struct dfs_version *v = NULL;
	for (int i = 0; i < ATTEMPTS && (!v || dfs_pipeline(v) != dfs_pipeline(old)); i++)
		v = dfs_allocate(p, old->file, old->index, false, DFS_DIGITS);
	dfs_store(p, v);
	return v;
}

void dfs_write_during_collection(struct play *p)
{
	enum { UNUSED_FILE = 5 };
	static const char hint[] = "only the first of these versions was stale. Does n1 order the deletion of only that "
		"one, and does a data node delete exactly the version that the order names?";
	const struct dfs_version *stale = dfs_write_block(p, UNUSED_FILE, 0, false, DFS_DIGITS);
	struct dfs_version *committed = store_replacement(p, stale);
	dfs_commit(p, committed);
	struct dfs_version *pending = store_replacement(p, committed);
	const char *history = play_text(p, "Version %lld was replaced by version %lld at %s. Version %lld was written "
		"right after that, and waited for its commit", (long long)stale->number, (long long)committed->number,
		say_time(p, committed->commit->return_ns), (long long)pending->number);
	play_for(p, SETTLE_MS);
	need_for_block(p, committed, dfs_is_readable, history, hint);
	dfs_commit(p, pending);
	need_for_block(p, pending, dfs_is_readable, history, hint);
}
