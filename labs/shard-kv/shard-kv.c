/* shard-kv.c - a key-value store whose shards move between Raft groups, as a replicated controller assigns them.
 *
 * The grader checks the controller's history, that each shard has one owner at a time, and linearizability (kv.h). If
 * nodes send `state` reports, each group is also checked against the rules of Raft.
 *
 * Not prescribed: the messages between groups, whether shards are pushed or pulled, where session tables are kept, and
 * how reads are made linearizable. */
#include "parts/pictures.h"
#include "shard_kv.h"

#include "field.h"
#include "kv_leader_faults.h"
#include "kv_live.h"
#include "kv_retries.h"
#include "kv_shortcuts.h"
#include "kv_workload.h"
#include "phase.h"
#include "query.h"
#include "swarm.h"

static void watch(struct play *p, const struct event *e)
{
	struct shard_world *w = shard_world(p);
	if (!w)
		return;
	for (int group = 0; group < w->groups; group++)
		raft_watch(w->raft[group], p, e);
	if (e->kind != EVENT_RECV || !lane_is_node(play_lanes(p), e->src) || !lane_is_node(play_lanes(p), e->dst))
		return;
	int from = group_of(e->src), to = group_of(e->dst);
	if (from && to && from != to && from != w->last_sender) {
		w->last_sender = from;
		w->turns++;
	}
}

static bool has_whole_groups(struct play *p)
{
	int groups = play_nodes(p) / GROUP_SIZE;
	return play_nodes(p) % GROUP_SIZE == 0 && groups >= 3 && groups <= GROUPS_MAX;
}

static void begin_groups(struct play *p)
{
	struct shard_world *w = arena_zero(play_arena(p), sizeof *w);
	w->groups = play_nodes(p) / GROUP_SIZE;
	if (!has_whole_groups(p))
		play_unknown(p, "this lab needs 9, 12 or 15 nodes: a controller and at least two data groups, of three each");
	for (int group = 0; group < w->groups; group++) {
		w->raft[group] = arena_alloc(play_arena(p), sizeof *w->raft[group]);
		raft_begin_group(w->raft[group], p, group_nodes(group));
	}
	play_set_data(p, w);
}

static struct shard_world *begin(struct play *p)
{
	begin_groups(p);
	configs_begin(shard_world(p));
	owners_begin(kv_new(p));
	return shard_world(p);
}

/* A test that sends the data groups nothing needs only the controller. */
static void play_script(struct play *p)
{
	struct shard_world *w = begin(p);
	play_phases(p, shard_kv_words);
	play_calm(p);
	play_note(p, "quiet phase: no more faults");
	admin_audit(p, swarm_option(p, "audit all")); /* another replica may lead now */
	play_measure(p, "configurations", (double)w->latest + 1, "", NULL);
	if (kv_of(p)->n) {
		need_single_owner(p);
		need_handoffs(p, KV_KEYS_MAX);
		need_single_owner(p);
		kv_judge(p);
	}
	kv_need_same_results(p);
	kv_need_definite_errors(p);
	raft_await_reports(p);
	for (int group = 0; group < w->groups; group++)
		raft_end(w->raft[group], p);
}

static void play_with_cleanup(struct play *p)
{
	play_script(p);
	need_cleanup(p);
}

#define SESSION " session?:text seq?:int}"

static const struct call calls[] = {
	{ "query {number?:int}", "query_ok {number:int groups:[int] shards:[int]}",
		"returns a configuration, by default the latest", "20: no such configuration", CALL_READS, .to = "n1-n3" },
	{ "join {group:int" SESSION, "join_ok {number:int}", "adds a group, and rebalances",
		"22: it has joined already, or is not a data group", CALL_WRITES | CALL_PRIVATE, .to = "n1-n3" },
	{ "leave {group:int" SESSION, "leave_ok {number:int}", "removes a group, and rebalances",
		"22: it has not joined, or is the last one", CALL_WRITES | CALL_PRIVATE, .to = "n1-n3" },
	{ "move {shard:int group:int" SESSION, "move_ok {number:int}", "assigns one shard to a group",
		"22: no such shard, or the group has not joined", CALL_WRITES | CALL_PRIVATE, .to = "n1-n3",
		.example = "group=1" },
	{ "read {key:int" SESSION, "read_ok {value:any}", "returns the value of a key", "20: no such key",
		CALL_READS | CALL_FIRST, .to = "n4-" },
	{ "write {key:int value:any" SESSION, "write_ok {}", "sets the value of a key", NULL, CALL_WRITES | CALL_FIRST,
		.to = "n4-" },
	{ "cas {key:int from:any to:any" SESSION, "cas_ok {}", "sets the value to `to` if it equals `from`",
		"20: no such key; 22: the value differs from `from`", CALL_WRITES, .to = "n4-", .example = "from=$value to=+" },
	{ "keys {}", "keys_ok {keys:[int]}", "lists the keys that this node stores", NULL, CALL_READS, .to = "n4-" },
	{ 0 },
};

static const struct part
	config = { .id = "config", .title = "a replicated controller" },
	serve = { .id = "serve", .title = "data groups" },
	move = { .id = "move", .title = "moving a shard" },
	handoff = { .id = "handoff", .title = "handoffs under faults" };

enum { LIMIT_MS = 5 * LAB_LIMIT_MS };

#define PART(name) .play = play_script, .part = &(name), .limit_ms = LIMIT_MS
#define SNAPSHOTS "{\"snapshot_entries\":10}"
#define TWO_GROUPS { "setup", "group 2 joins, and group 1 stores a value in shard 0", \
	.script = "join 2; move 1; settle; write" }
/* Shard 0 moves to group `to`. The leader a of `group` hears from group `from` only while its followers are down, so
 * a successor overwrites what it logs for that step. Then a is the only node that can win an election. */
#define LEADS_AGAIN(group, from, to) "settle; for 300; ignore-group g" #group " " #from "; move " #to "; for 500; " \
	"a = lead" #group "; b = g" #group "-a; kill b; heal; for 150; alone a; ignore-group g" #group " " #from "; " \
	"for 50; start b; for 600; write-others 1; heal; ignore-group g" #group " " #from "; for 300; " \
	"c = lead" #group "; d = 1 of b-c; kill d; write-others 1; kill c; start d; write-others 1; start c; heal; " \
	"settle; write; "
#define STORM_OF(n, joins) .nodes = (n), .play = play_with_cleanup, .config = SNAPSHOTS, .script = joins "storm 1200", \
	.swarm.longest_ms = 2000, .swarm.no_backoff = true

static const struct test storm_variants[] = {
	{ .id = "three-groups", .title = "there are three data groups", STORM_OF(12, "join 2; join 3; ") }, { 0 },
};

static const struct test tests[] = {
	{ .id = "config-first", .title = "the controller returns configuration 0", .points = 2, .nodes = 9, PART(config),
		.script = "first-queries" },
	{ .id = "config-balance", .title = "changes rebalance with few moves", .points = 10, .nodes = 15, PART(config),
		.phases = PHASES(
		{ "invalid", "each kind of invalid change is tried", .script = "invalid-changes" },
		{ "changes", "groups join and leave, between random moves",
			.script = "join 2; leave 3; join 3; join 4; leave 1; random-changes 12" },
		{ "many", "the history grows to about 70 configurations", .needs = EXACT_TIME,
			.script = "random-changes 22" },
		{ "new-leader", "the leader crashes, and every configuration is queried", .script = "kill lead0; audit" }) },
	{ .id = "config-failover", .title = "the controller survives crashes", .points = 10, .nodes = 12, PART(config),
		.config = SNAPSHOTS, .phases = PHASES(
		{ "retry", "a change is retried at a new leader", .script = "join 2; join 3; retry-change" },
		{ "race", "the leader crashes while three operators race",
			.script = "race 50; for 20; a = lead0; kill a; wait; start a" },
		{ "stale-query", "an isolated leader gets a query", .script = "stale-query" },
		{ "restart", "the controller restarts, and changes are retried",
			.script = "restart g0; audit; retry-after-restart" },
		{ "snapshot", "a follower installs the leader's snapshot, and leads", .script = "lead-after-snapshot" },
		{ "stale-refusals", "an isolated leader gets requests that have become valid", .script = "stale-refusals" },
		{ "known-session", "a snapshot updates a session that the follower knows", .script = "retry-known" },
		{ "old-round", "a replaced leader's last round was acknowledged", .needs = EXACT_TIME,
			.script = "for 300; paused-query" }) },

	{ .id = "serve-owner", .title = "only the owner serves a shard", .points = 8, .nodes = 9, PART(serve),
		.phases = PHASES(
		{ "no-session", "requests have no session", .script = "plain" },
		{ "no-change", "an isolated leader gets requests that would change nothing",
			.script = "a = lead1; ask-deposed a" },
		{ "retries", "updates that changed nothing are retried", .script = "retry-unchanged g1" },
		{ "owner", "every node is asked for every shard", .script = "fill; census; drain; load 30" },
		{ "crash", "the owner's leader crashes", .script = "a = lead1; kill a; load 20; census" }) },
	{ .id = "serve-garbage", .title = "malformed messages are harmless", .points = 3, .nodes = 9, PART(serve),
		.day.garbage = true, .phases = PHASES(
		{ "malformed", "every node gets malformed messages", .script = "load 10; garbage" },
		{ "misdirected", "requests go to the wrong group, or lack a field", .script = "misdirected; load 10" }) },

	{ .id = "move-basic", .title = "data follows the configuration", .points = 10, .nodes = 12, PART(move),
		.phases = PHASES(
		{ "groups", "groups join, leave and join again",
			.script = "plain; fill; join 2; settle; census; fill; join 3; leave 1; settle; census; fill; join 1; "
				"settle" },
		{ "repeated", "copies of a transfer arrive after the new owner's write",
			.script = "move 1; settle; write; for 300; repeated-transfer; move 1; settle" },
		{ "rapid", "one shard is moved 18 times in quick succession",
			.script = "6 x (move 2; move 3; move 1); settle" },
		{ "values", "a shard moves with the value 0 and a large negative one", .script = "move-edges 2" }) },
	{ .id = "move-load", .title = "shards move while clients write", .points = 9, .nodes = 9, PART(move),
		.phases = PHASES(
		TWO_GROUPS,
		{ "overtaken", "requests follow the entry that gives their shard away",
			.script = "for 300; overtaken-requests; drain" },
		{ "load", "shards move several times a second under load",
			.script = "slow-groups 10; clients 6; rate 120; shuffle 1200; run 1200; wait" }) },
	{ .id = "move-one-owner", .title = "a shard never has two owners", .points = 11, .nodes = 9, PART(move),
		.needs = NEEDS_BITE, .phases = PHASES(
		TWO_GROUPS,
		{ "cut-off", "the old owner is cut off",
			.script = "for 300; split g1; move 2; for 500; probe g2; probe g1; heal; settle" },
		{ "lost-acks", "the new owner's messages to the old one are lost",
			.script = "lose-acks; probe g1; probe g2; heal; settle" },
		{ "deposed", "a deposed leader of the old owner is asked",
			.script = "a = lead1; alone a; move 2; read; write; probe a" },
		{ "paused", "a paused leader gets reads before its overdue timers", .needs = EXACT_TIME,
			.script = "heal; for 300; write; pause-leader lead2" },
		{ "old-round", "a replaced leader's last round was acknowledged", .needs = EXACT_TIME,
			.script = KV_OLD_ROUNDS("lead2") }) },
	{ .id = "move-sessions", .title = "sessions move with their shard", .points = 11, .nodes = 9, PART(move),
		.phases = PHASES(
		TWO_GROUPS,
		{ "empty", "a shard has sessions but no keys", .script = "retry-in-empty-shard 7" },
		{ "back", "a shard moves away and back", .script = "retry-after-moves 2" },
		{ "many", "a shard has over 130 sessions", .needs = EXACT_TIME, .script = "retry-many-sessions 130" }) },

	{ .id = "handoff-available", .title = "unaffected shards stay available", .points = 5, .nodes = 9,
		.kind = TEST_LIVENESS, .play = play_with_cleanup, .part = &handoff, .limit_ms = LIMIT_MS, .phases = PHASES(
		TWO_GROUPS,
		{ "new-owner", "the new owner is down", .script = "fill; kill g2; move 2; for 500; unaffected" },
		{ "controller", "the controller is down too, and then both restart",
			.script = "kill g0; for 300; unaffected; start all; settle" },
		{ "old-owner", "the old owner is down",
			.script = "kill g2; move 1; for 500; unaffected; start all; settle" },
		{ "stuck", "a handoff is stuck for 35 s", .needs = EXACT_TIME, .script = "stall-handoff" }) },
	{ .id = "handoff-late", .title = "messages of an earlier move arrive late", .points = 7, .nodes = 9, PART(handoff),
		.phases = PHASES(
		TWO_GROUPS,
		{ "transfer", "a transfer arrives two configurations late", .script = "late-transfer" },
		{ "ack", "an acknowledgement arrives two configurations late",
			.script = "move 1; settle; write; late-ack" },
		{ "restart", "a group restarts while it awaits a shard, and gets requests", .script = "restart-awaiting" },
		{ "leads-again", "a leader deposed in one handoff returns in a later one",
			.script = "heal; start all; move 1; settle; write; for 300; ignore-group g2 1; move 2; for 500; "
				"a = lead1; b = g1-a; alone a; write-others 1; heal; settle; move 1; settle; write; for 300; "
				"ignore-group g2 1; move 2; for 500; c = lead1; d = 1 of b-c; kill d; write-others 1; kill c; "
				"start d; write-others 1; start c; heal; settle" }) },
	{ .id = "handoff-crash", .title = "groups crash during a handoff", .points = 7, .nodes = 9, PART(handoff),
		.config = SNAPSHOTS, .phases = PHASES(
		TWO_GROUPS,
		{ "uncommitted", "both groups restart, and a leader crashes with the transfer",
			.script = "uncommitted-transfer" },
		{ "exchange", "both groups crash as messages between them arrive",
			.script = "crash-at-turn 1; crash-at-turn 2" },
		{ "lost-transfer", "a leader returns after its transfer entry was overwritten",
			.script = LEADS_AGAIN(1, 2, 1) },
		{ "lost-config", "a leader returns after its configuration was overwritten",
			.script = LEADS_AGAIN(2, 0, 2) },
		{ "lost-ack", "a leader returns after its deletion entry was overwritten", .script = LEADS_AGAIN(2, 1, 1) },
		{ "waiting-client", "a snapshot covers the entry of a deposed leader's client",
			.script = "leave 2; settle; a = lead1; lose a; read; hear; write-others 3; heal; for 500; read" },
		{ "snapshot", "a follower installs a snapshot, and leads", .script = "serve-after-snapshot" },
		{ "known-sessions", "a snapshot updates sessions that the follower knows",
			.script = "remember; for 300; a = lead1; b = 1 of g1-a; alone b; remember-next; write; "
				"write-others 3; alone g1-ab; write; kill a; heal; read; repeat g1; read; start a" },
		{ "torn-write", "a leader crashes after the first file write of a compaction", .needs = EXACT_STEPS,
			.script = "for 500; a = lead1; b = 1 of g1-a; kill b; until-compacted a 25; remember; "
				"tear-compaction a 25; kill g1-ab; start b; write; repeat g1; read" },
		{ "replayed", "a restarted group gets a finished handoff's messages", .needs = EXACT_TIME,
			.script = "start all; join 2; move 1; settle; write; replay-handoff" },
		{ "overlap", "the one node that two majorities share has a fault", .needs = NEEDS_WRITE_CRASH,
			.script = "pivot" },
		{ "next-entry", "a node crashes while it saves the entry after a snapshot", .needs = NEEDS_WRITE_CRASH,
			.script = "crash-after-snapshot" }) },

	{ STORMS, .points = 7, STORM_OF(9, "join 2; "), .swarm.variants = storm_variants },
	{ 0 },
};

/* The load does not follow the configuration. It starts at the first data group, and moves on when it is refused. */
static int route_to_data_node(struct play *, const struct kv_op *o, int node)
{
	return o->tries_n && node >= GROUP_SIZE ? node : GROUP_SIZE + node % GROUP_SIZE;
}

static void begin_load(struct play *p)
{
	kv_workload_begin(p);
	kv_of(p)->route = route_to_data_node;
}

/* Before a measurement, every data group joins. The query tells the load where the shards are. */
static const char *join_or_query(struct play *p, int step)
{
	int group = 2 + step, groups = play_nodes(p) / GROUP_SIZE;
	if (group < groups)
		return play_text(p, "{\"type\":\"join\",\"group\":%d,\"session\":\"setup\",\"seq\":%d}", group, group);
	return group == groups ? "{\"type\":\"query\"}" : NULL;
}

/* The node that last served the shard, or else one of its owner in the last reply to a query. Both come from recent
 * events, so that the load follows a user's changes. */
static int likely_server(struct play *p, int shard)
{
	enum { RECENT_EVENTS = 20000 };
	const struct trace *t = play_trace(p);
	for (uint64_t seq = trace_count(t); seq > 0 && seq + RECENT_EVENTS > trace_count(t); seq--) {
		const struct event *e = trace_at(t, seq), *request = e->kind == EVENT_REPLY ? trace_request(t, e) : NULL;
		if (request && event_is(p, e, "query_ok")) {
			const json_t *owners = json_get(play_json(p, trace_body(t, e)), "shards");
			int64_t owner = json_integer_value(json_array_get(owners, (size_t)shard));
			return owner >= 1 && owner < play_nodes(p) / GROUP_SIZE ? (int)owner * GROUP_SIZE : GROUP_SIZE;
		}
		bool is_served = request && (event_is(p, e, "read_ok") || event_is(p, e, "write_ok"));
		if (is_served && e->src >= GROUP_SIZE && shard_of(field_int_or(trace_body(t, request), "key", -1)) == shard)
			return e->src;
	}
	return GROUP_SIZE;
}

/* A client leaves a group only after several refusals, since the group may be holding an election. */
static int route_by_group(struct play *p, const struct kv_op *o, int node)
{
	enum { TRIES_PER_GROUP = 3 * GROUP_SIZE };
	if (!o->tries_n)
		return likely_server(p, shard_of(o->key));
	int data_groups = play_nodes(p) / GROUP_SIZE - 1;
	int group = 1 + (group_of(o->tries[0]->node) - 1 + (int)(o->tries_n / TRIES_PER_GROUP)) % data_groups;
	return group * GROUP_SIZE + node % GROUP_SIZE;
}

static void next_access(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *access)
{
	kv_of(p)->route = route_by_group;
	kv_workload_next(p, op, rng, body, access);
	kv_of(p)->route = route_to_data_node;
}

const struct lab lab_shard_kv = {
	.id = "shard-kv", .title = "a sharded key-value store on Raft groups", .stage = 4, .kind = LAB_LINES,
	.live_setup = LIVE_SETUP(.min_nodes = 9,
		.bench = { .nodes = "9,12,15", .clients = "64", .setup_request = join_or_query, .setup_nodes = GROUP_SIZE },
		LIVE_WORKLOADS(
		{ .min_nodes = 2 * GROUP_SIZE, .begin = begin_load, .next = next_access, .again = kv_retry, KV_BENCH_MIX },
		{ .min_nodes = 2 * GROUP_SIZE, .begin = begin_load, .next = kv_workload_next, .again = kv_retry }),
		LIVE_EXAMPLES({ "n4-n6 write key=0" })),
	.tests = tests,
	.calls = calls, .watch = watch,
	.picture = &raft_kv_picture,
	.live = LIVE_CHECKS({ "linearizability, exactly-once semantics, Raft's safety rules", KV_LIVE_HANDLERS,
		.with_old_data = "linearizability",
		.restart_part = "config", .applies = has_whole_groups, .begin = begin_groups, .watch = watch,
		.broken_assumption = kv_live_lease_or_duplicate }),
	.rules = LESSON_RULES(
		RULE(13, PROPERTY_LINEARIZABILITY), RULE(13, PROPERTY_ERROR_CODES), RULE(13, "no shared state"),
		RULE(13, PROPERTY_FRESH_READS), RULE(13, PROPERTY_DURABLE_WRITES), RULE(13, PROPERTY_MAJORITY_WRITES),
		RULE(16, PROPERTY_EXACTLY_ONCE), RULE(16, PROPERTY_SAME_REPLY), RULE(16, PROPERTY_DEFINITE_ERRORS),
		RULE(17, PROPERTY_PROGRESS), RULE(13, PROPERTY_NO_SESSION), RAFT_SAFETY_RULES(11), RULE(11, "commit rule"),
		RULE(11, "persistent log"), RULE(18, "input validation"), RULE(21, "sessions follow"),
		RULE(22, "handoff progress"),
		RULE_IN("handoff-late/ack", 26, "handoff progress"), RULE_IN("handoff-crash", 27, "handoff progress"),
		RULE_IN("handoff-available/new-owner", 24, PROPERTY_PROGRESS),
		RULE_IN("handoff-available/controller", 24, PROPERTY_PROGRESS),
		RULE_IN("handoff-available/old-owner", 24, PROPERTY_PROGRESS),
		RULE_IN("handoff-available/stuck", 24, PROPERTY_PROGRESS)),
};
