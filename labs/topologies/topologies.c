/* topologies.c - routing and broadcast on four overlays: a full mesh, a ring, a binary tree and a gossip graph.
 * topologies_rules.c has the fault model and the properties. */
#include "live_setup.h"
#include "need_field.h"
#include "phase.h"
#include "parts/elective_pictures.h"
#include "scene.h"
#include "storm.h"
#include "swarm.h"
#include "topologies.h"
#include "validation.h"

enum { GOSSIP_MEAN_HOPS = 3, STORM_ROUNDS = 6, STORM_REQUESTS = 6 };

static const struct call calls[] = {
	{ "broadcast {overlay:text value:int}", "broadcast_ok {}",
		"sends the value to every node. Reply immediately", NULL, CALL_WRITES },
	{ "route {overlay:text to:text value:int}", "route_ok {}", "sends the value to one node. Reply immediately", NULL,
		CALL_WRITES },
	{ 0 },
};

/* --- script words. A part is named after its overlay --- */

static void broadcast_from_all(struct play *p, enum overlay overlay)
{
	for (lane_set origins = topologies_live(p); origins; origins &= origins - 1)
		topologies_send(p, overlay, lane_first(origins), TO_EVERY_NODE);
	topologies_need_delivery(p);
}

static void route_all_pairs(struct play *p, enum overlay overlay)
{
	for (lane_set origins = topologies_live(p); origins; origins &= origins - 1)
		for (int to = 0; to < play_nodes(p); to++)
			topologies_send(p, overlay, lane_first(origins), to);
	topologies_need_delivery(p);
}

static enum overlay overlay_of_part(const struct play *p)
{
	for (int overlay = 0; overlay < OVERLAY_COUNT; overlay++)
		if (strcmp(play_test(p)->part->id, overlay_name((enum overlay)overlay)) == 0)
			return (enum overlay)overlay;
	return OVERLAY_MESH;
}

static void broadcast(struct play *p, lane_set, int64_t)
{
	broadcast_from_all(p, overlay_of_part(p));
}

static void route(struct play *p, lane_set, int64_t)
{
	route_all_pairs(p, overlay_of_part(p));
}

/* In real time, a burst would cause false timeouts. Bursts leave room for a few timers per value, of which a node may
 * have 1,024. */
static void burst(struct play *p, lane_set, int64_t count)
{
	topologies_burst(p, overlay_of_part(p), (int)count);
}

/* Only two adjacent nodes stay up, so a bypass must cross all the others. The restart gives them new views. */
static void open_long_gap(struct play *p, lane_set, int64_t)
{
	int first = play_one(p, scene_all(p));
	lane_set pair = lane_bit(first) | lane_bit((first + 1) % play_nodes(p));
	scene_kill(p, topologies_live(p));
	scene_start(p, pair);
}

/* Flooding a ring in both directions takes about n / 4 hops on average, and in one direction n / 2. */
static void measure(struct play *p, lane_set, int64_t)
{
	const double most_hops[OVERLAY_COUNT] = { [OVERLAY_MESH] = 1, [OVERLAY_RING] = play_nodes(p) / 4.0 + 1,
		[OVERLAY_GOSSIP] = play_nodes(p) == play_test(p)->nodes ? GOSSIP_MEAN_HOPS : 0 };
	topologies_measure(p, most_hops[overlay_of_part(p)]);
}

static void play_script(struct play *p)
{
	static const struct scene_word words[] = {
		{ .name = "broadcast", .act = broadcast }, { .name = "route", .act = route },
		{ .name = "measure", .act = measure },
		{ .name = "burst", .act = burst }, { .name = "long_gap", .act = open_long_gap }, { 0 },
	};
	play_phases(p, words);
	topologies_need_end(p);
}

/* --- malformed messages. They are derived from requests, so the checker tracks only values sent afterwards --- */

static void next_request(struct play *p, struct op *, struct rng *rng, struct buf *body, void *)
{
	buf_printf(body, "{\"overlay\":\"mesh\",\"value\":%d,", (int)rng_below(rng, FIRST_TRACKED_VALUE));
	if (rng_below(rng, 2))
		buf_str(body, "\"type\":\"broadcast\"}");
	else
		buf_printf(body, "\"type\":\"route\",\"to\":\"%s\"}", play_node_name(p, play_nodes(p) - 1));
}

static void judge_validation(struct play *p)
{
	need_odd_refused(p);
	for (int node = 0; node < play_nodes(p); node++)
		need_rejected(p, node, (const char *const[]){ "{\"type\":\"broadcast\",\"overlay\":\"torus\",\"value\":1}",
			"{\"type\":\"broadcast\",\"overlay\":\"mesh\",\"value\":\"one\"}",
			"{\"type\":\"route\",\"overlay\":\"mesh\",\"to\":\"n1\"}",
			"{\"type\":\"route\",\"overlay\":\"mesh\",\"to\":\"n99\",\"value\":2}",
			"{\"type\":\"route\",\"overlay\":\"ring\",\"value\":4}", "{\"type\":\"broadcast\",\"value\":5}",
			"{\"type\":\"broadcast\",\"overlay\":\"\",\"value\":6}",
			"{\"type\":\"broadcast\",\"overlay\":\"rings\",\"value\":7}",
			"{\"type\":\"route\",\"overlay\":\"torus\",\"to\":\"n1\",\"value\":8}",
			"{\"type\":\"route\",\"overlay\":\"tree\",\"to\":\"n100\",\"value\":9}",
			"{\"type\":\"route\",\"overlay\":\"ring\",\"to\":\"\",\"value\":10}",
			"{\"type\":\"route\",\"overlay\":\"gossip\",\"to\":\"n1\",\"value\":3}", NULL });
	broadcast_from_all(p, OVERLAY_MESH);
}

/* --- random crashes --- */

static void send_at_random(struct play *p)
{
	struct rng *rng = play_rng(p);
	for (int i = 0; i < STORM_REQUESTS; i++) {
		enum overlay overlay = (enum overlay)rng_below(rng, OVERLAY_COUNT);
		int origin = play_one(p, topologies_live(p));
		topologies_send(p, overlay, origin,
			overlay == OVERLAY_GOSSIP || rng_below(rng, 2) ? TO_EVERY_NODE : play_one(p, scene_all(p)));
	}
}

static void crash_or_restart(struct play *p)
{
	lane_set live = topologies_live(p), down = scene_all(p) & ~live;
	if (down && (lane_set_count(live) <= 2 || rng_below(play_rng(p), 4) == 0))
		play_start(p, play_one(p, down));
	else if (lane_set_count(live) > 1)
		play_kill(p, play_one(p, live));
}

/* A bypass then has to cross long gaps, and several levels of the tree. */
static void crash_most(struct play *p)
{
	for (int64_t survivors = rng_between(play_rng(p), 1, 3); lane_set_count(topologies_live(p)) > survivors;)
		play_kill(p, play_one(p, topologies_live(p)));
}

/* Some crashes hit packets in flight. Those may be lost, but must not loop. */
static void play_storm(struct play *p)
{
	for (int round = 0; round < STORM_ROUNDS; round++) {
		if (round && rng_below(play_rng(p), 3) == 0) {
			send_at_random(p);
			play_for(p, rng_between(play_rng(p), 0, 120));
		}
		if (round && rng_below(play_rng(p), 20) == 0)
			crash_most(p);
		else if (round)
			crash_or_restart(p);
		send_at_random(p);
		topologies_need_delivery(p);
	}
	topologies_need_end(p);
}

/* As in the storm, no node crashes while a client waits. */
static bool may_crash(struct play *p, int node)
{
	const struct history *h = play_history(p);
	bool is_waiting = history_count(h) > 0 && history_at(h, history_count(h) - 1)->status == OP_PENDING;
	return play_is_up(p, node) && !is_waiting && lane_set_count(topologies_live(p)) > 2;
}

static void send_on_each_overlay(struct play *p)
{
	for (int overlay = 0; overlay < OVERLAY_COUNT; overlay++) {
		topologies_send(p, (enum overlay)overlay, play_one(p, topologies_live(p)), TO_EVERY_NODE);
		if (overlay != OVERLAY_GOSSIP) {
			int target = play_one(p, scene_all(p));
			topologies_send(p, (enum overlay)overlay, play_one(p, topologies_live(p)), target);
		}
	}
}

static void play_explored(struct play *p)
{
	enum { EXPLORED_MS = 1000 };
	storm_begin(p, STORM, EXPLORED_MS, NULL);
	send_on_each_overlay(p);
	play_for(p, EXPLORED_MS);
	storm_end(p);
	topologies_need_delivery(p);
	send_on_each_overlay(p);
	topologies_need_delivery(p);
}

/* --- tests --- */

static const struct part
	mesh = { .id = "mesh", .title = "a full mesh", .next = next_request, .settle_ms = 1, .judge = judge_validation },
	ring = { .id = "ring", .title = "a ring" },
	tree = { .id = "tree", .title = "a binary tree" },
	gossip = { .id = "gossip", .title = "a gossip overlay" },
	storm = { .id = "storm", .title = "randomized faults" };

/* With equal delays, the first copy of a value takes a shortest path. */
#define CLUSTER(in, n, jitter_ms) .part = &(in), .nodes = (n), .limit_ms = 600000, \
	.network = { .mean_ns = 5 * NS_PER_MS, .jitter_ns = (jitter_ms) * NS_PER_MS, .dist = DIST_UNIFORM }
#define SCRIPT .play = play_script, .script

static const struct test explored[] = {
	{ .id = "crashes", .title = "nodes crash while values travel", CLUSTER(storm, 7, 4), .play = play_explored,
		.swarm = { .without = SWARM_ALL & ~SWARM_CRASH, .no_backoff = true, .may_crash = may_crash,
			.crash = play_kill } },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "mesh-broadcast", .title = "one hop to every node", .points = 5, CLUSTER(mesh, 5, 0),
		SCRIPT = "broadcast; measure" },
	{ .id = "mesh-route", .title = "a value goes only to its destination", .points = 5, CLUSTER(mesh, 4, 0),
		.play = play_script, .phases = PHASES(
		{ "pairs", "routes between all pairs", .script = "route" },
		{ "crash", "routes and broadcasts while n2 is down", .script = "kill n2; route; broadcast" }) },
	{ .id = "mesh-garbage", .title = "malformed messages are harmless", .points = 5, CLUSTER(mesh, 3, 0),
		.day = { .clients = 1, .node = ANY_NODE, .garbage = true, .answered = 100 } },
	{ .id = "ring-paths", .title = "the shorter way around the ring", .points = 15, CLUSTER(ring, 8, 0),
		.play = play_script, .phases = PHASES(
		{ "paths", "each node broadcasts, and routes to every node", .script = "broadcast; measure; route" },
		{ "burst", "a burst of 300 broadcasts", .script = "burst 300", .needs = EXACT_TIME }) },
	{ .id = "ring-repair", .title = "packets bypass crashed nodes", .points = 15, CLUSTER(ring, 7, 4),
		.play = play_script, .phases = PHASES(
		{ "crash", "three nodes crash, two of them adjacent",
			.script = "kill n2; route; kill n3; kill n6; broadcast; route" },
		{ "burst", "a burst of 150 values", .script = "burst 150", .needs = EXACT_TIME },
		{ "restart", "the crashed nodes restart", .script = "start all; broadcast; route" }) },
	{ .id = "tree-paths", .title = "up and down a binary tree", .points = 10, CLUSTER(tree, 10, 0),
		SCRIPT = "broadcast; measure; route" },
	{ .id = "tree-repair", .title = "no subtree is orphaned", .points = 15, CLUSTER(tree, 9, 4),
		.play = play_script, .phases = PHASES(
		{ "crash", "an inner node crashes, then the root and a child",
			.script = "kill n2; broadcast; route; kill n1; kill n4; broadcast; route" },
		{ "burst", "a burst of 150 values", .script = "burst 150", .needs = EXACT_TIME },
		{ "restart", "the crashed nodes restart", .script = "start all; broadcast; route" }) },
	{ .id = "gossip-paths", .title = "few hops with three peers each", .points = 10, CLUSTER(gossip, 12, 0),
		.play = play_script, .phases = PHASES(
		{ "paths", "each node broadcasts", .script = "broadcast; measure" },
		{ "burst", "a burst of 70 broadcasts", .script = "burst 70", .needs = EXACT_TIME }) },
	{ .id = "gossip-repair", .title = "most of the nodes crash", .points = 10, CLUSTER(gossip, 12, 4),
		.play = play_script, .phases = PHASES(
		{ "crash", "seven of twelve nodes crash, and then three more",
			.script = "kill n2; kill n3; kill n6; kill n7; kill n9; kill n10; kill n12; broadcast; kill n4; kill "
				"n8; kill n11; broadcast" },
		{ "restart", "one of them restarts", .script = "start n3; broadcast" },
		{ "long-gap", "only two adjacent nodes are up", .script = "3 x (long_gap; broadcast)" }) },
	{ STORMS, .points = 10, CLUSTER(storm, 7, 4), .play = play_storm,
		.swarm = { .min_nodes = 2, .max_nodes = 9, .without = SWARM_ALL & ~SWARM_CRASH, .no_backoff = true,
			.explored = explored } },
	{ 0 },
};

const struct lab lab_topologies = {
	.id = "topologies", .title = "mesh, ring, tree and gossip overlays", .stage = 9, .kind = LAB_LINES, .tests = tests,
	.live_setup = LIVE_SETUP(LIVE_WORKLOADS({ .next = next_request, .day.node = OWN_NODE })),
	.optional = topologies_join_tests, .calls = calls, .watch = topologies_watch,
	.picture = &topologies_picture,
	.rules = LESSON_RULES(RULE(1, PROPERTY_MESSAGE_FORMAT), RULE(2, "availability"), RULE(7, "input validation"),
	RULE(6, "mean hops of a broadcast"), RULE_IN("ring", 10, "mean hops of a broadcast"),
	RULE_IN("gossip", 15, "mean hops of a broadcast"))
};
