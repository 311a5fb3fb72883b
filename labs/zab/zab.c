/* zab.c - a key-value store on ZooKeeper's atomic broadcast.
 *
 * zab_rules.c checks the protocol's rules on every message, so the tests only have to create the situations in
 * which a rule matters. The store has the interface of raft-kv, and the same clients and checker (kv.h). */
#include "kit.h"
#include "kv_benchmark.h"
#include "kv_findings.h"
#include "kv_live.h"
#include "kv_retries.h"
#include "kv_checks.h"
#include "kv_leader_faults.h"
#include "kv_crowd.h"
#include "kv_leaders.h"
#include "kv_shortcuts.h"
#include "kv_workload.h"
#include "parts/pictures.h"
#include "phase.h"
#include "query.h"
#include "situation.h"
#include "storm.h"
#include "swarm.h"
#include "wording.h"
#include "zab.h"

enum { STORM_MS = 1500 };

static const struct call calls[] = {
	{ "get_leader {}", "get_leader_ok {leader:text}", "names the node that this one follows, or itself if it leads",
		"11: it is looking for a leader", CALL_READS, .not_leader = ERROR_UNAVAILABLE },
	{ "read {key:any session:text seq:int}", "read_ok {value:any}", "returns the value of a key", "20: no such key",
		CALL_READS | CALL_FIRST },
	{ "write {key:any value:any session:text seq:int}", "write_ok {}", "sets the value of a key", NULL,
		CALL_WRITES | CALL_FIRST },
	{ "cas {key:any from:any to:any session:text seq:int}", "cas_ok {}", "sets the value to `to` if it equals `from`",
		"20: no such key; 22: the value differs from `from`", CALL_WRITES, .example = "from=$value to=+" },
	{ "local_read {key:any}", "local_read_ok {value:any}", "returns the value that this node has delivered, which may "
		"be stale", "20: no such key", CALL_READS },
	{ 0 },
};

static lane_set observers(struct play *p)
{
	return scene_all(p) & ~zab_of(p)->voters;
}

/* --- broadcast --- */

/* Synchronization alone could carry every transaction. */
static void need_proposals(struct play *p, lane_set, int64_t)
{
	need_sent(p, "propose");
}

static int64_t last_reported(struct play *p)
{
	int64_t last = 0;
	for (int i = 0; i < play_nodes(p); i++)
		last = zab_of(p)->reported[i] > last ? zab_of(p)->reported[i] : last;
	return last;
}

static lane_set lagging(struct play *p, int64_t zxid)
{
	lane_set nodes = 0;
	for (int i = 0; i < play_nodes(p); i++)
		nodes |= zab_of(p)->reported[i] < zxid ? lane_bit(i) : 0;
	return nodes & scene_here(p);
}

static bool has_caught_up(struct play *p, void *zxid)
{
	return !lagging(p, *(const int64_t *)zxid);
}

/* Every connected node delivers what any node has delivered, without further requests. */
static void need_delivered(struct play *p, lane_set, int64_t)
{
	static const struct wording
		unreported = { "Reports: a node reports each delivery", SOURCE_GUIDE ", part 3",
			"an apply report with the zxid of each delivered transaction",
			"clients got replies, but no node has reported one since it started",
			"report each transaction's zxid with the SDK's apply function, on every node", .kind = FINDING_OTHER,
			.lesson_rule = RULE_PRIMARY_ORDER },
		behind = { "Liveness: every connected node delivers every committed transaction",
			ZAB_PAPER "phase 3 (broadcast)",
			"{x} delivers {y} within {0} s, without further requests", "its last report since it started was for {z}",
			"how does {x} learn that it has missed a transaction or a commit? Does the leader's ping tell it, and does "
			"the leader then bring it up to date?", .kind = FINDING_LIVENESS,
			.lesson_rule = RULE_DELIVERY };
	int64_t last = last_reported(p);
	if (!last)
		FAIL_AS(p, &unreported, .nodes = scene_all(p));
	if (play_until(p, has_caught_up, &last, SETTLE_MS + swarm_recovery_ms(p)) || !lagging(p, last))
		return;
	int node = lane_first(lagging(p, last));
	uint64_t ahead = 0;
	FOR_EVENTS(e, p, 0, EVENT_SEND, "new_epoch")
		if (e->src == node && json_get_int(play_json(p, e->text), "epoch", 0) > zab_of(p)->established)
			ahead = e->seq;
	FAIL_AS(p, &behind, .hint = hint_diagnosis(p, ahead, 0, "{x} has proposed a higher epoch than the leader's. If it "
		"has accepted that, it cannot join. Does a leader that learns of this start looking?"),
		.n = { (SETTLE_MS + swarm_recovery_ms(p)) / 1000 }, .nodes = lane_bit(node),
		.text = { play_node_name(p, node), zab_say_zxid(p, last), zab_say_zxid(p, zab_of(p)->reported[node]) },
		.lesson_rule = observers(p) & lane_bit(node) ? RULE_OBSERVERS_DELIVER : RULE_DELIVERY,
		.subject = SUBJECT("zxid", play_text(p, "%lld", (long long)last), 0),
		.claims = { CLAIM(zab_of(p)->delivered == last ? zab_of(p)->delivered_at : 0, "delivered it"),
			CLAIM(ahead, "proposed a higher epoch"), CLAIM_NEVER(node, "never delivered it") });
}

static const struct op *local_read(struct play *p, int node, int key)
{
	return play_ask(p, node, "{\"type\":\"local_read\",\"key\":%d}", key);
}

/* Every node has delivered the value, and no later one exists. */
static void check_local_read(struct play *p, const struct op *op, int64_t value)
{
	static const struct wording stale = { "Correct replies: a local read returns the delivered value",
		SOURCE_GUIDE ", part 5", "{y}, since {a} has delivered the whole history", "{x}",
		"does {a} apply each delivered transaction to its own map, once and in order, "
		"and answer local_read from that map?" IF_RESTART(" Does it rebuild the map after a restart?"),
		.kind = FINDING_SAFETY, .lesson_rule = RULE_LOCAL_READS };
	if ((op->code == ERROR_NO_KEY ? LIN_NIL : json_get_int(play_need_answer(p, op), "value", -1)) != value)
		FAIL_AS(p, &stale, .at = { op->call_seq, op->return_seq },
			.text = { say_answer(p, op), value == LIN_NIL ? "error 20" : play_text(p, "%lld", (long long)value) },
			.subject = kv_subject(p, op), .claims = { kv_wrong_claim(p, op) });
}

static void await_delivery(struct play *p)
{
	play_for(p, POLL_MS); /* the report may follow the reply */
	need_delivered(p, 0, 0);
}

/* A node that has delivered a write returns it, even without a connection to the leader. */
static void need_local_reads(struct play *p, lane_set nodes, int64_t n)
{
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_here(p));
	int64_t value = kv_need(p, c, kv_write(p, c, KV_KEYS))->value;
	await_delivery(p);
	scene_alone(p, nodes);
	play_for(p, n);
	for (; nodes; nodes &= nodes - 1)
		check_local_read(p, local_read(p, lane_first(nodes), KV_KEYS), value);
	play_heal(p);
}

/* No new transaction follows the restart. A node that has saved its map need not report its deliveries again, so only
 * a local read shows that it has them. */
static void need_restored(struct play *p, lane_set node, int64_t)
{
	static const struct wording forgotten = { "Liveness: a restarted node delivers its history again",
		SOURCE_GUIDE ", part 5", "a local read returns {0} within {1} s of the restart, without further writes",
		"{x}", "does {a} rebuild its map after a restart, from its saved history or from the leader?",
		.kind = FINDING_LIVENESS, .lesson_rule = RULE_OBSERVERS_DELIVER };
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_here(p));
	int64_t value = kv_need(p, c, kv_write(p, c, KV_KEYS))->value;
	await_delivery(p);
	scene_restart(p, node);
	int64_t deadline = play_now(p) + SETTLE_MS * NS_PER_MS;
	const struct op *op = local_read(p, lane_first(node), KV_KEYS);
	while (json_get_int(play_answer(p, op), "value", -1) != value && play_now(p) < deadline) {
		play_for(p, POLL_MS);
		op = local_read(p, lane_first(node), KV_KEYS);
	}
	if (json_get_int(play_answer(p, op), "value", -1) != value)
		FAIL_AS(p, &forgotten, .at = { op->call_seq, op->return_seq }, .n = { value, SETTLE_MS / 1000 },
			.text = { say_answer(p, op) },
			.subject = kv_subject(p, op),
			.claims = { CLAIM(last_event(p, EVENT_START, op->node, LANE_NONE, op->call_seq), "restarted"),
				kv_wrong_claim(p, op) });
}

/* Each value is written once. So if two reads agree, no abandoned request has changed the key between them. */
static void need_equal_replicas(struct play *p)
{
	int64_t values[KV_KEYS];
	const struct op *reads[KV_KEYS][NODES_MAX];
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_all(p));
	for (int key = 0; key < KV_KEYS; key++)
		values[key] = kv_need_read(p, key)->result;
	kv_need(p, c, kv_write(p, c, KV_KEYS));
	await_delivery(p);
	for (int key = 0; key < KV_KEYS; key++)
		for (int node = 0; node < play_nodes(p); node++)
			reads[key][node] = local_read(p, node, key);
	for (int key = 0; key < KV_KEYS; key++) {
		bool is_unchanged = kv_need_read(p, key)->result == values[key];
		for (int node = 0; is_unchanged && node < play_nodes(p); node++)
			check_local_read(p, reads[key][node], values[key]);
	}
}

static void await_backlog(struct play *p)
{
	play_for(p, POLL_MS);
	int64_t last = last_reported(p);
	play_until(p, has_caught_up, &last, KV_CROWD_CATCH_UP_MS);
	need_delivered(p, 0, 0);
}

/* An observer and a follower miss a long run of transactions. That follower is then needed for a quorum. Finally, all
 * nodes load the long history from their disks. */
static void transfer_long_history(struct play *p, lane_set, int64_t)
{
	play_calm(p);
	kv_need_read(p, 0);
	await_backlog(p);
	lane_set old = lane_bit(zab_of(p)->leader);
	lane_set lagging_voter = play_some(p, zab_of(p)->voters & ~old, 1);
	scene_alone(p, lagging_voter | play_some(p, observers(p), 1));
	struct kv_crowd *crowd = kv_crowd_write(p);
	play_heal(p);
	await_backlog(p);
	scene_alone(p, old);
	kv_crowd_check(p, crowd, lane_first(lagging_voter));
	play_heal(p);
	scene_restart(p, scene_all(p));
	kv_need_read(p, 0);
	await_backlog(p);
}

/* With one proposal at a time, these writes would take ten round trips. */
static void benchmark_pipeline(struct play *p, lane_set node, int64_t)
{
	enum { WRITES = 10, MOST_MS = 10 * KV_BENCHMARK_DELAY_MS };
	struct kv_client *clients[WRITES];
	struct kv_op *writes[WRITES];
	int64_t begin_ns = play_now(p);
	for (int i = 0; i < WRITES; i++) {
		clients[i] = kv_client_new(p, kv_of(p), scene_all(p));
		writes[i] = kv_write(p, clients[i], i % KV_KEYS);
		kv_try(p, writes[i], lane_first(node));
	}
	for (int i = 0; i < WRITES; i++)
		kv_need(p, clients[i], writes[i]);
	double ms = (double)(play_now(p) - begin_ns) / NS_PER_MS;
	need_at_most(p, "time for 10 concurrent writes", ms,
		play_timed_limit(p, ms, MOST_MS, "the limit on latency"), "ms",
		"does the leader propose each request immediately, while earlier proposals are still outstanding?");
}

static const char *why_slow(struct play *p, uint64_t crash, uint64_t end)
{
	const struct event *vote = message_since(p, crash, EVENT_SEND, "vote", scene_all(p), scene_all(p));
	int64_t crash_ns = trace_at(play_trace(p), crash)->t_ns, end_ns = trace_at(play_trace(p), end)->t_ns;
	if (!vote || vote->t_ns - crash_ns > end_ns - vote->t_ns)
		return "most of that time passed before any node voted: how long do the followers wait for a ping?";
	return hint_diagnosis(p, vote->seq, 0, "most of that time passed after the first vote. Does the first election "
		"succeed, or does an attempt time out?");
}

static void slow(struct play *p, lane_set nodes, int64_t ms)
{
	play_latency(p, scene_all(p), nodes, ms, ms / 2, DIST_UNIFORM);
}

/* Delayed acknowledgements keep a leader in office after the others have stopped hearing it. */
static void mute(struct play *p, lane_set node, int64_t)
{
	enum { DELAY_MS = 250, STEPS = 3 }; /* the delay grows in steps, so that no gap looks like a failure */
	struct partition part = { { 0 } };
	for (int64_t step = 1; step <= STEPS; step++) {
		play_latency(p, scene_all(p) & ~node, node, step * DELAY_MS, 0, DIST_CONSTANT);
		play_for(p, 2 * DELAY_MS);
	}
	for (int i = 0; i < play_nodes(p); i++)
		part.drop[i] = node & ~lane_bit(i);
	play_note(p, "one-way partition: %s can receive but not send", say_nodes(p, node));
	scene_cut(p, &part, node);
}

static void isolate_unnoticed(struct play *p, lane_set node)
{
	mute(p, node, 0);
}

static void shuffle(struct play *p, lane_set, int64_t percent)
{
	play_duplicate(p, (uint32_t)percent);
	play_reorder(p, (uint32_t)percent);
}

/* zab_rules.c checks that a local read shows only committed values. */
static void probe(struct play *p, void *left)
{
	int node = play_one(p, scene_all(p)), remaining = --*(int *)left;
	const char *body = remaining % 4 ? "{\"type\":\"local_read\",\"key\":0}" : "{\"type\":\"get_leader\"}";
	if (remaining < 0)
		return;
	if (play_is_up(p, node))
		play_send_body(p, 0, node, slice_of(body), POLL_MS / 2);
	play_at(p, POLL_MS, probe, left);
}

static void storm(struct play *p, lane_set, int64_t)
{
	int *probes = arena_alloc(play_arena(p), sizeof *probes);
	*probes = STORM_MS / POLL_MS - 2;
	play_at(p, POLL_MS, probe, probes);
	kv_storm(p, STORM_MS, zab_current_leader);
	*probes = 0;
	play_for(p, POLL_MS); /* the last probe ends */
	zab_elected(p);
}

static bool has_successor(struct play *p) { return swarm_option(p, "successor"); }
static bool has_no_successor(struct play *p) { return !has_successor(p); }
static void need_successor(struct play *p) { kv_need_successor(p, zab_of(p)->voters, zab_current_leader); }

/* --- scripts --- */

static const struct scene_word words[] = {
	{ .name = "observers", .set = observers }, { .name = "proposed", .act = need_proposals },
	{ .name = "delivered", .act = need_delivered }, { .name = "local", .act = need_local_reads },
	{ .name = "restored", .act = need_restored }, { .name = "pipeline", .act = benchmark_pipeline },
	{ .name = "slow", .act = slow }, { .name = "shuffle", .act = shuffle }, { .name = "unheard", .act = mute },
	{ .name = "storm", .act = storm }, { .name = "crowd", .act = transfer_long_history },
	{ .more = zab_epoch_words },
};

/* Describes a node in a liveness verdict. */
static const char *describe(struct play *p, int node)
{
	const char *name = play_node_name(p, node);
	if (node == zab_current_leader(p))
		return play_text(p, "%s established epoch %lld", name, (long long)zab_of(p)->established);
	return play_text(p, "%s is %s", name, play_is_up(p, node) ? "up" : "down");
}

static const char *why_stale(struct play *p, const struct op *answer, const struct op *, bool)
{
	const char *name = play_node_name(p, answer->node);
	if (kv_is_deposed(p, trace_at(play_trace(p), answer->return_seq), "new_leader", "epoch"))
		return play_text(p, "%s did not know that a later epoch had begun. Does it broadcast reads too?", name);
	return play_text(p, "does %s execute each request on a state that includes all earlier proposals of its epoch?%s",
		name, zab_of(p)->established > 1 ? " Is that state rebuilt for each new epoch, without what was truncated?" :
		"");
}

static int narrower_rule(struct play *p, const char *property, uint64_t, const struct event *wrong)
{
	bool is_stale = strcmp(property, PROPERTY_FRESH_READS) == 0;
	return is_stale && !kv_is_deposed(p, wrong, "new_leader", "epoch") ? RULE_LINEARIZABILITY : 0;
}

static const char *why_stalled(struct play *p, const struct kv_op *o)
{
	const struct zab *z = zab_of(p);
	if (zab_current_leader(p) >= 0 && !message_since(p, kv_call(o), EVENT_SEND, "propose", scene_all(p), scene_all(p)))
		for (size_t i = 0; i < o->tries_n; i++)
			if (o->tries[i]->node == z->leader && !o->tries[i]->answer.n && (scene_here(p) & lane_bit(z->leader)))
				return hint_diagnosis(p, o->tries[i]->call_seq, 0, play_text(p, "%s established the latest epoch, and "
					"has proposed nothing since this request. Does it take the request for a retry that it has "
					"executed? Does it then reply with the stored result?", play_node_name(p, z->leader)));
	bool has_leader = zab_current_leader(p) >= 0 && (scene_here(p) & lane_bit(z->leader));
	return play_text(p, "%s.%s", zab_say_progress(p),
		observers(p) & ~scene_here(p) ? " An observer is unreachable. Is a quorum a majority of the voters alone?" :
		has_leader ? IF_LOSS(" Does a follower recover a lost proposal, and the leader a lost ack?") :
		" Does a stalled attempt end in a new election?");
}

static void play_cluster(struct play *p)
{
	play_phases(p, words);
}

static void begin_store(struct play *p)
{
	struct kv *kv = kv_new(p);
	kv->tell = describe;
	kv->leader = zab_await_leader;
	kv->isolate = isolate_unnoticed;
	kv->why_slow = why_slow;
	kv->why_old = why_stale;
	kv->narrower_rule = narrower_rule;
	kv->why_stalled = why_stalled;
	kv->cas_hint = "does the leader execute each request on a state that includes all earlier proposals, even the "
		"outstanding ones?";
	kv->sources = (struct kv_sources){ .progress = ZAB_PAPER "phase 3 (broadcast)",
		.durability = ZAB_PAPER "phase 2 (synchronization)", .exactly_once = SOURCE_GUIDE ", part 3",
		.fresh_reads = SOURCE_GUIDE ", part 3" };
}

static void play_store(struct play *p)
{
	begin_store(p);
	play_cluster(p);
	kv_end(p);
	need_delivered(p, 0, 0);
}

static void check(struct play *p)
{
	zab_finish(p);
	if (!kv_of(p))
		return;
	kv_need_same_results(p);
	kv_judge(p);
	kv_need_definite_errors(p);
}

static const struct part
	election = { .id = "elect", .title = "leader election" },
	epochs = { .id = "epoch", .title = "discovery" },
	broadcast = { .id = "broadcast", .title = "broadcast in primary order" },
	recovery = { .id = "sync", .title = "synchronization" },
	observing = { .id = "observer", .title = "observers" };

#define CLUSTER(in) .part = &(in), .play = play_cluster, .check = check
#define STORE(in) .part = &(in), .play = play_store, .check = check
#define TWO_OBSERVERS .nodes = 5, .config = "{\"observers\":[\"n4\",\"n5\"]}"

static const struct test_phase storm_phases[] = {
	{ "faults", "clients send requests during random faults", .script = "leader; storm" },
	{ "successor", "the leader is cut off once more", .play = need_successor, .when = has_successor },
	{ "replicas", "local reads compare all nodes", .play = need_equal_replicas, .when = has_no_successor },
	{ 0 },
};

static const struct test other_storms[] = {
	{ .id = "larger", .title = "there are up to five voters",
		.nodes = 3, .play = play_store, .check = check, .phases = storm_phases, .swarm.max_nodes = 5 },
	{ .id = "observers", .title = "there are three voters and two observers",
		TWO_OBSERVERS, .play = play_store, .check = check, .phases = storm_phases },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "elect-first", .title = "three nodes agree on a leader", .points = 4, .nodes = 3, .kind = TEST_LIVENESS,
		CLUSTER(election), .script = "elected; voted" },
	{ .id = "elect-crash", .title = "leaders crash, return and lose their quorum", .points = 7, .nodes = 5,
		.kind = TEST_LIVENESS,
		CLUSTER(election), .phases = PHASES(
		{ "crash", "the leader crashes and returns",
			.script = "a = elected; kill a; elected; start a; a = elected" },
		{ "minority", "the leader is partitioned with one follower",
			.script = "b = 1 of all-a; split all-ab; elected; heal; elected; voted" }) },

	{ .id = "epoch-first", .title = "each leader establishes a new epoch", .points = 5, .nodes = 5,
		CLUSTER(epochs), .phases = PHASES(
		{ "establish", "two leaders in turn, while three of five nodes are slow",
			.script = "a = 3 of all; slow a 20; kill leader; leader; elected" },
		{ "stable", "nothing fails for 3 s", .script = "stable; elected", .needs = EXACT_TIME },
		{ "return", "the crashed leader returns, and votes", .script = "rejoin; elected", .needs = EXACT_TIME }) },
	{ .id = "epoch-duel", .title = "two candidates pick the same epoch", .points = 3, .nodes = 5, .needs = MAY_MISS,
		CLUSTER(epochs), .phases = PHASES(
		{ "duel", "a candidate crashes after one promise", .script = "duel; leader; elected" },
		{ "restart", "the node that has promised restarts too",
			.script = "rematch; leader; elected", .needs = EXACT_TIME }) },
	{ .id = "epoch-restart", .title = "promises survive a crash", .points = 5, .nodes = 3,
		CLUSTER(epochs), .script = "b = leader; stall; kill b; a = discoverer; kill all-b; heal; start all-a; leader; "
			"start a; reboot; elected" },

	{ .id = "broadcast-basic", .title = "three nodes replicate a key-value store", .points = 8, .nodes = 3,
		STORE(broadcast), .phases = PHASES(
		{ "operations", "each operation at each node", .script = "one-by-one; proposed" },
		{ "concurrent", "five clients share one key", .script = "clients 5; keys 1; load 40" },
		{ "retries", "requests are repeated, some after newer ones",
			.script = "remember; write; repeat; read; late all; read" },
		{ "values", "values are 0, negative or large", .script = "edges" }) },
	{ .id = "broadcast-order", .title = "proposals are delayed, reordered and lost", .points = 8, .nodes = 5,
		STORE(broadcast), .phases = PHASES(
		{ "shuffle", "messages are delayed, duplicated and reordered",
			.script = "write; a = leader; b = 3 of all-a; slow b 20; shuffle 20; clients 6; load 30; heal" },
		{ "last", "a follower misses the last write",
			.script = "b = 1 of all-a; alone b; write; for 20; heal; delivered" }) },
	{ .id = "broadcast-cost", .title = "many proposals are outstanding", .points = 5, .nodes = 3,
		.kind = TEST_EFFICIENCY, STORE(broadcast), .phases = PHASES(
		{ "sequential", "30 writes in turn", .script = "write; commits leader" },
		{ "pipeline", "ten concurrent writes", .script = "pipeline leader" }) },
	{ .id = "broadcast-garbage", .title = "malformed requests are harmless", .points = 3, .nodes = 3,
		.day.garbage = true, STORE(broadcast), .script = "load 10; malformed; load 10" },

	{ .id = "sync-failover", .title = "leaders crash, or are not heard", .points = 6, .nodes = 3, .kind = TEST_LIVENESS,
		STORE(recovery), .phases = PHASES(
		{ "crash", "the leader crashes, and a client retries a write",
			.script = "write; a = leader; failover a; read; start a; delivered" },
		{ "stale-read", "clients read from a leader that has been replaced",
			.script = "a = leader; unheard a; write; loyal a 1; heal" },
		{ "no-change", "replaced leaders get requests that would change nothing",
			.script = "shortcuts", .needs = EXACT_TIME },
		{ "comeback", "a leader whose proposals were truncated leads again",
			.script = "comeback", .needs = EXACT_TIME },
		{ "paused", "a paused leader gets reads before its overdue timers", .needs = EXACT_TIME,
			.script = "for 300; write; pause-leader leader" },
		{ "no-retry", "the client of a replaced leader does not retry",
			.script = "heal; for 300; write; a = leader; lose a; read; for 100; heal; hear; for 300; read" },
		{ "old-round", "a replaced leader's last round was acknowledged", .needs = EXACT_TIME,
			.script = KV_OLD_ROUNDS("leader") }) },
	{ .id = "sync-wait", .title = "clients arrive during synchronization", .points = 8, .nodes = 3,
		STORE(recovery), .phases = PHASES(
		{ "wait", "clients send requests while new_leader is delayed",
			.script = "write; a = leader; stall; lose a; discoverer; rate 40; run 300; for 300; heal; wait; "
				"again; read" },
		{ "higher-epoch", "a node returns with a higher epoch than the leader's",
			.script = "a = leader; b = 1 of all-a; kill b; write; outbid b; write; delivered" }) },
	{ .id = "sync-truncate", .title = "an old leader has uncommitted proposals", .points = 9, .nodes = 5,
		STORE(recovery), .phases = PHASES(
		{ "truncate", "a leader and a follower return with an uncommitted proposal",
			.script = "write; a = leader; b = 1 of all-a; split all-ab; ask a; write; heal; delivered" },
		{ "restart", "all nodes restart, and a client repeats a request",
			.script = "remember; reboot; write; repeat; read" },
		{ "loss", "10% of the messages are lost", .script = "lossy 10; load 10" }) },
	{ .id = "sync-recent", .title = "the most recent history must win", .points = 9, .nodes = 3,
		STORE(recovery), .phases = PHASES(
		{ "epoch", "the survivor with the highest zxid has an older epoch",
			.script = "write; a = leader; alone a; ask a; b = leader; kill b; heal; read; start b; delivered" },
		{ "behind", "one survivor has missed a write",
			.script = "2 x (a = leader; b = 1 of all-a; kill b; write; kill a; start b; read; start a; delivered)" },
		{ "torn", "a follower crashes while it saves a new history",
			.script = "a = leader; b = 1 of all-a; kill b; write; kill a; start a; read; tear b; write; delivered" },
		{ "outdated", "an old ping leads a node to an outdated candidate",
			.script = "outdated leader", .needs = EXACT_STEPS },
		{ "torn-twice", "one follower crashes in two synchronizations in a row", .needs = EXACT_STEPS,
			.script = "write; a = leader; b = 1 of all-a; "
				"2 x (write; delivered; kill b; write; restart all-b; read; tear b; write; delivered)" },
		{ "overlap", "the one node that two quorums share has a fault", .needs = NEEDS_WRITE_CRASH,
			.script = KV_PIVOTS },
		{ "first-proposal", "a follower crashes while it saves an epoch's first proposal", .needs = NEEDS_WRITE_CRASH,
			.play = zab_crash_in_first_proposal }) },

	{ .id = "observer-quorum", .title = "observers are in no quorum", .points = 8, TWO_OBSERVERS,
		STORE(observing), .phases = PHASES(
		{ "minority", "the leader is partitioned with both observers",
			.script = "o = observers; write; a = leader; split all-ao; ask a; write; read; elected; heal; delivered" },
		{ "down", "both observers and one voter are down", .script = "kill o; kill leader; write" }) },
	{ .id = "observer-learn", .title = "observers deliver, and serve local reads", .points = 5, TWO_OBSERVERS,
		.needs = MAY_MISS,
		STORE(observing), .phases = PHASES(
		{ "learn", "isolated observers answer local reads", .script = "o = observers; load 10; local o" },
		{ "restart", "an observer restarts, with and without a missed write",
			.script = "a = 1 of o; kill a; kill leader; write; start a; local o; restored a" },
		{ "isolated", "every node answers local reads while isolated", .script = "local here 1000" },
		{ "backlog", "two nodes miss 132 sessions, and then all restart",
			.script = "crowd", .needs = EXACT_TIME }) },

	{ STORMS, .points = 7, .nodes = 3, .play = play_store, .check = check, .phases = storm_phases,
		.swarm = { .variants = other_storms } },
	{ 0 },
};

const struct lab lab_zab = {
	.id = "zab", .title = "atomic broadcast with ZooKeeper's Zab", .stage = 4, .kind = LAB_LINES, .tests = tests,
	.live_setup = LIVE_SETUP(.bench = { .nodes = "3", .max_requests = 400 }, LIVE_WORKLOADS(
		{ KV_BENCH_WORKLOAD(kv_retry) },
		{ KV_WORKLOAD(kv_retry) })),
	.calls = calls, .watch = zab_watch, .watches_startup = true,
	.picture = &kv_history_picture,
	.live = LIVE_CHECKS({ "primary order, the rules of epochs and commits, linearizability", KV_LIVE_HANDLERS,
		.with_old_data = "linearizability",
		.restart_part = "sync", .begin = begin_store, .watch = zab_watch,
		.broken_assumption = kv_live_duplicated_update }),
	.rules = LESSON_RULES(
		RULE(14, PROPERTY_LINEARIZABILITY), RULE(14, PROPERTY_ERROR_CODES), RULE(14, "no shared state"),
		RULE(33, PROPERTY_FRESH_READS), RULE(31, PROPERTY_DURABLE_WRITES), RULE(22, PROPERTY_MAJORITY_WRITES),
		RULE(15, PROPERTY_EXACTLY_ONCE), RULE(16, PROPERTY_SAME_REPLY), RULE(17, PROPERTY_DEFINITE_ERRORS),
		RULE(18, PROPERTY_PROGRESS), RULE_IN("observer-quorum/down", 36, PROPERTY_PROGRESS),
		RULE_IN("observer-learn", 39, "availability"), RULE(1, "vote"), RULE(19, "propose"),
		RULE(25, "time for 10 concurrent writes"), RULE(26, "input validation"), RULE(32, "failover time")),
};
