/* raft_storm.c - a storm over a log: clients propose all the time, mostly to who leads, and do not wait long. */
#include "raft_steps.h"
#include "storm.h"
#include "swarm.h"

static int leader_now(struct play *p) { return raft_leader(&raft_world(p)->raft, p); }

static void next_proposal(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	int leader = leader_now(p), any = (int)rng_below(rng, (uint64_t)play_nodes(p));
	(void)arg;
	op->node = swarm_target(p, rng_below(rng, 4) && leader >= 0 ? leader : any);
	buf_slice(body, raft_propose_body(p, 0));
}

/* Nodes are only added: the lesson does not protect a cluster against a removed node that starts elections. */
static void next_addition(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	const lane_set *spare = arg;
	int leader = leader_now(p), node = (int)rng_below(rng, (uint64_t)play_nodes(p));
	op->node = leader >= 0 ? leader : node;
	while (!(*spare & lane_bit(node)))
		node = (node + 1 + (int)rng_below(rng, 2)) % play_nodes(p);
	buf_printf(body, "{\"type\":\"reconfigure\",\"add\":\"%s\"}", play_node_name(p, node));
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
	play_workload(p, &(struct workload){ .clients = 3, .rate = 60, .duration_ms = ms, .timeout_ms = 300,
		.next = next_proposal });
	if (*spare) {
		play_calm(p);
		raft_add_all(p, *spare);
	}
}
