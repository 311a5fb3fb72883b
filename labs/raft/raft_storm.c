/* raft_storm.c - a storm over a log: clients propose all the time, mostly to who leads, and do not wait long. */
#include "raft_steps.h"
#include "storm.h"
#include "strategy.h"
#include "swarm.h"

static int leader_now(struct play *p) { return raft_leader(&raft_world(p)->raft, p); }

static void next_proposal(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	int leader = leader_now(p), any = (int)rng_below(rng, (uint64_t)play_nodes(p));
	(void)arg;
	op->node = swarm_target(p, rng_below(rng, 4) && leader >= 0 ? leader : any);
	buf_slice(body, raft_propose_body(p, 0));
}

static void propose_for(struct play *p, int64_t ms)
{
	play_workload(p, &(struct workload){ .clients = 3, .rate = 60, .duration_ms = ms, .timeout_ms = 300,
		.next = next_proposal });
}

static void next_addition(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	const lane_set *spare = arg;
	int leader = leader_now(p), node = (int)rng_below(rng, (uint64_t)play_nodes(p));
	op->node = leader >= 0 ? leader : node;
	while (!(*spare & lane_bit(node)))
		node = (node + 1 + (int)rng_below(rng, 2)) % play_nodes(p);
	buf_printf(body, "{\"type\":\"reconfigure\",\"add\":\"%s\"}", play_node_name(p, node));
}

/* A follower that is stuck goes unnoticed while the others commit, because the next snapshot may free it. */
void raft_bare_majority(struct play *p)
{
	play_calm(p);
	lane_set leader = leader_now(p) < 0 ? 0 : lane_bit(leader_now(p));
	scene_kill(p, play_some(p, scene_all(p) & ~leader, (play_nodes(p) - 1) / 2));
	raft_need_commits(p, 1, 0);
}

void raft_storm(struct play *p, lane_set set, int64_t ms)
{
	lane_set *spare = arena_alloc(play_arena(p), sizeof *spare);
	(void)set;
	*spare = scene_all(p) & ~raft_world(p)->members;
	storm_begin(p, STORM, ms, leader_now);
	if (*spare)
		play_workload_start(p, &(struct workload){ .clients = 2, .first_client = 4, .rate = 6, .duration_ms = ms,
			.timeout_ms = 300, .next = next_addition, .arg = spare });
	propose_for(p, ms);
	if (*spare) {
		play_calm(p);
		raft_add_all(p, *spare);
	}
}

/* A deposed leader is asked too, as long as it believes that it leads. */
static void next_change(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	lane_set movable = *(const lane_set *)arg;
	int any = (int)rng_below(rng, (uint64_t)play_nodes(p)), leader = leader_now(p);
	op->node = leader < 0 || raft_node(p, any)->role == RAFT_LEADER ? any : leader;
	lane_set second = movable & (movable - 1);
	int node = lane_first(rng_below(rng, 2) || !second ? movable : second);
	buf_printf(body, "{\"type\":\"reconfigure\",\"%s\":\"%s\"}", rng_below(rng, 2) ? "add" : "remove",
		play_node_name(p, node));
}

/* A minority, with the first leader, is removed and added again: two of five nodes, or one of three or four. The lesson
 * does not protect a cluster against a removed node that starts elections, so these crash at the end. The others are a
 * majority of every configuration, and must go on. */
void raft_member_storm(struct play *p, lane_set set, int64_t ms)
{
	lane_set *movable = arena_alloc(play_arena(p), sizeof *movable);
	lane_set leader = lane_bit(raft_need_leader(p));
	(void)set;
	*movable = leader | play_some(p, scene_all(p) & ~leader, (play_nodes(p) - 1) / 2 - 1);
	storm_begin(p, STORM, ms, leader_now);
	play_workload_start(p, &(struct workload){ .clients = 2, .first_client = 4, .rate = 20, .duration_ms = ms,
		.timeout_ms = 300, .next = next_change, .arg = movable });
	propose_for(p, ms);
	play_calm(p);
	scene_kill(p, *movable);
	raft_world(p)->members &= ~*movable;
}

void raft_interrupted_changes(struct play *p, lane_set set, int64_t ms)
{
	raft_need_leader(p);
	storm_add_strategy(p, &strategy_interrupted_requests);
	raft_member_storm(p, set, ms);
}
