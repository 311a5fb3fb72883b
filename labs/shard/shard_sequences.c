/* shard_sequences.c - a variant of storm that combines changes and restarts, on a table with so few keys that most
 * transfers are empty. */
#include "op_claims.h"
#include "shard.h"

#include "scene.h"

enum { COORDINATOR = 0, SLOW_MS = 40 };

static void restart(struct play *p, lane_set nodes)
{
	scene_restart(p, nodes);
	play_for(p, SHARD_SETTLE_MS);
}

/* Unknown keys reach every owner, and leave the table as it is. */
static void need_all_ranges_served(struct play *p, const char *change, const char *question)
{
	enum { PROBES = 24 };
	const struct op *gets[PROBES];
	for (int i = 0; i < PROBES; i++)
		gets[i] = play_send(p, i % play_nodes(p), "{\"type\":\"get\",\"key\":\"u%d\"}", i);
	for (int i = 0; i < PROBES; i++) {
		play_wait(p, gets[i]);
		if (gets[i]->status != OP_FAILED || gets[i]->code != ERROR_NO_KEY)
			FAIL_OPS(p, OPS(shard_last_change(p, UINT64_MAX), gets[i]), .kind = FINDING_LIVENESS,
				.rule = "progress: every key is served after a change and a restart", .seen = say_answer(p, gets[i]),
				.expected = play_text(p, "error 20 for the unknown key u%d, because n1 acknowledged the %s and all "
					"nodes are up again", i, change),
				.hint = play_text(p,
					"follow this get: which node does not serve the key? The table is nearly empty. %s",
					question),
				.lesson_rule = gets[i]->status == OP_OK ? RULE_LINEARIZABILITY : RULE_PROGRESS,
				.subject = subject_in_request(p, gets[i], "key"),
				.claims = { claim_wrong_result(p, gets[i], "value") });
	}
}

/* The transfers of a change are lost, except those to and from n1, and their senders restart. */
static void lose_transfers(struct play *p)
{
	lane_set node = shard_table(p)->changing;
	lane_set members = shard_table(p)->members, peers = members & ~node & ~lane_bit(COORDINATOR);
	bool joins = !(members & node);
	lane_set senders = joins ? peers : node;
	play_cut_one_way(p, senders, joins ? node : peers);
	const struct op *change = shard_send_change(p, joins, node);
	play_for(p, SLOW_MS);
	scene_kill(p, senders);
	play_for(p, SLOW_MS);
	play_heal(p);
	scene_start(p, senders);
	play_wait(p, change);
	play_for(p, SHARD_SETTLE_MS);
	if (change->status != OP_OK)
		shard_change(p, joins, node);
	need_all_ranges_served(p, joins ? "join" : "leave", play_text(p, "Messages from %s were lost during the change. "
		"After a restart, does a node resend every unacknowledged transfer, even an empty one?",
		say_nodes(p, senders)));
	shard_need_owners(p);
}

/* More clients than in any workload wait at one node for a slow transfer. */
static void burst_during_change(struct play *p)
{
	enum { BURST = 70 };
	lane_set node = shard_table(p)->changing;
	struct table *t = shard_table(p);
	const struct op *puts[BURST];
	int router = play_one(p, scene_all(p));
	play_latency(p, scene_all(p) & ~lane_bit(COORDINATOR), scene_all(p), SLOW_MS, 0, DIST_CONSTANT);
	const struct op *change = shard_send_change(p, !(t->members & node), node);
	play_for(p, SLOW_MS / 4);
	for (int i = 0; i < BURST; i++)
		puts[i] = play_send(p, router, "%s", shard_ask_put(p, shard_new_key(p, t, false)));
	for (int i = 0; i <= BURST; i++) {
		const struct op *op = i < BURST ? puts[i] : change;
		play_wait(p, op);
		need_answer(p, op);
	}
	play_heal(p);
	shard_need_owners(p);
	shard_get_all(p, 0, 0);
}

/* Any node but n1 joins or leaves, and some nodes restart before anything else can make them save. */
static void restart_after_changes(struct play *p)
{
	enum { CHANGES = 4 };
	struct table *t = shard_table(p);
	lane_set others = scene_all(p) & ~lane_bit(COORDINATOR), node = others & ~t->members;
	for (int i = 0; i < CHANGES; i++) {
		bool joins = !(t->members & node);
		shard_put_value(p, shard_new_key(p, t, false), 1000 + t->values++);
		shard_change(p, joins, node);
		restart(p, i % 2 ? play_some(p, scene_all(p), 2) : node);
		need_all_ranges_served(p, joins ? "join" : "leave",
			"Does a node save the new epoch and each completed transfer, even if no key moved?");
		shard_need_owners(p);
		node = play_some(p, lane_set_count(t->members) > 2 ? others : others & ~t->members, 1);
	}
	t->changing = node;
}

const struct test_phase shard_sparse_phases[] = {
	{ "restarts", "nodes restart right after each change", .play = restart_after_changes },
	{ "lost-transfers", "transfers are lost, and their senders restart", .play = lose_transfers },
	{ "burst", "70 puts wait at one node for a slow transfer", .play = burst_during_change },
	{ 0 },
};
