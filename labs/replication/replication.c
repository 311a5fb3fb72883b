/* replication.c - a key-value store with one leader, replicated asynchronously, synchronously or along a chain.
 *
 * The grader is the operator: it decides on each failover and assigns its epoch. The messages between nodes are the
 * learner's own, so the checks use only the replies and which nodes could have heard of a write (copies.h). */
#include "claims.h"
#include "mark.h"
#include "parts/pictures.h"
#include "replication.h"

#include "field.h"
#include "kit.h"
#include "live_setup.h"
#include "phase.h"
#include "query.h"

static const struct call calls[] = {
	{ "write {key:int value:int token?:any}", "write_ok {token?:any}",
		"sets a key. Only the leader must accept it", NULL, CALL_WRITES },
	{ "read {key:int token?:any}", "read_ok {value?:any token?:any}",
		"returns the key's value, or null if it has none", NULL, CALL_READS },
	{ "failover {epoch:int chain?:[text]}", "failover_ok {}",
		"begins a new epoch, with this node as the leader or with a new chain", NULL, CALL_WRITES | CALL_PRIVATE,
		.example = "epoch=+" },
	{ 0 },
};

static const char *why_no_session_reply(struct play *, const struct op *op)
{
	return repl_is_write(op) ? NULL :
		"a read with a token must be answered once the node has caught up. What wakes it up?";
}

static const char *why_no_async_reply(struct play *, const struct op *)
{
	return "can the leader acknowledge a write, and a follower serve a read, from its own log alone?";
}

#define WITH_FAILOVERS .next = repl_next_with_failovers, .each = repl_follow_failover, \
	.last = "{\"type\":\"failover\",\"epoch\":1000000}", .judge = repl_check_safety
static const struct part
	async = { .id = "async", .title = "asynchronous replication", .next = repl_next_sticky, .settle_ms = 1,
		.judge = repl_judge_async },
	session = { .id = "session", .title = "session guarantees", .next = repl_next_roaming, .each = repl_keep_token,
		.settle_ms = 1, .unanswered = why_no_session_reply, .judge = repl_judge_async },
	available = { .id = "async", .title = "asynchronous replication", .begin = repl_owe_replies_during_faults,
		.next = repl_next_sticky, .settle_ms = 1, .unanswered = why_no_async_reply, .judge = repl_judge_async },
	synchronous = { .id = "sync", .title = "synchronous replication" },
	failover = { .id = "failover", .title = "failover with epochs", WITH_FAILOVERS },
	chain = { .id = "chain", .title = "chain replication", .next = repl_next_roaming, .settle_ms = 1,
		.judge = repl_judge_chain },
	/* Its variants need every mode, so it belongs to none of their parts. */
	storm = { .id = "storm", .title = "randomized faults", WITH_FAILOVERS };

#define IN(group, mode, n) .part = &(group), .config = "{\"mode\":\"" mode "\"}", .nodes = (n)
#define UNRELIABLE(ms) .network = { .mean_ns = (ms) * NS_PER_MS, .dist = DIST_EXPONENTIAL, .loss_million = 30000, \
	.dup_million = 300000, .reorder_million = 200000 }

#define STORM_DAY .clients = 6, .rate = 50, .ms = 1500, .count = 300, .weather = "storm for 1500ms"
#define STORM_BOUNDS .max_nodes = 5, .no_backoff = true

static const struct test other_modes[] = {
	{ .id = "sessions", .title = "clients move between nodes in mode async",
		IN(session, "async", 3), .day = { STORM_DAY }, .swarm = { STORM_BOUNDS } },
	{ .id = "chain", .title = "a chain whose nodes restart",
		IN(chain, "chain", 3), .day = { STORM_DAY }, .swarm = { STORM_BOUNDS } },
	{ .id = "available", .title = "every request in mode async needs a reply",
		IN(available, "async", 3), .day = { STORM_DAY, .answered = 100 }, .swarm = { STORM_BOUNDS } },
	{ .id = "shrinking-chain", .title = "a chain loses nodes, sometimes all but one",
		IN(chain, "chain", 4), .play = repl_play_chain_storm,
		.swarm = { STORM_BOUNDS, .min_nodes = 3, .without = SWARM_PAUSE, .longest_ms = 1000 } },
	{ 0 },
};

/* The number 1 could be anything, so only its name tells an epoch from a log position. */
static bool sends_epoch(const struct play *p)
{
	FOR_EVENTS(e, p, 0, EVENT_SEND, NULL)
		if (field_value(e->text, "epoch").s)
			return true;
	return false;
}

static bool successor_gets_log(const struct play *p)
{
	const struct event *request = event_after(p, 0, EVENT_CALL, "failover");
	if (!request)
		return false;
	FOR_EVENTS(e, p, request->seq, EVENT_SEND, NULL)
		if (e->dst == request->dst && mark_carries(e, mark_is_nonempty_list))
			return true;
	return false;
}

static const struct test tests[] = {
	{ .id = "async-one", .title = "one node stores values", .points = 3, IN(async, "async", 1),
		.day = { .count = 40, .answered = 100 } },
	{ .id = "async-copy", .title = "followers copy the log over a bad network", .points = 8, IN(async, "async", 3),
		.needs = NEEDS_BITE, .day = { .clients = 6, .rate = 300, .count = 200, .answered = 100, .linger_ms = 100,
		.weather = "loss nodes > nodes 30%; duplicate nodes > nodes 30%; reorder nodes > nodes 50%" },
		.phases = PHASES(
		{ "copy", "each client reads from one node while writes continue", .play = day_play },
		{ "late-entry", "an old message reaches a follower after newer ones", .play = repl_deliver_late },
		{ "equal-value", "a key gets an earlier value again", .play = repl_restore_value }) },
	{ .id = "async-partition", .title = "no request waits for another node", .points = 6, IN(async, "async", 3),
		.play = repl_play_script,
		.limit_ms = 240000, .phases = PHASES(
		{ "isolated", "every node is isolated for 20 s, and must still answer",
			.script = "write n1 4; converge; alone all; write n1 6; read all; for 20000; heal; converge" },
		{ "long-outage", "n3 misses one write for over a minute", .script = "long-outage n3", .needs = EXACT_TIME },
		{ "backlog", "n3 misses 270 writes, gets 9 s to catch up, and restarts", .script = "backlog n3",
			.needs = EXACT_TIME }) },
	{ .id = "async-restart", .title = "the leader and the followers restart", .points = 6, IN(async, "async", 3),
		.play = repl_play_script, .phases = PHASES(
		{ "first-save", "the leader crashes in its first write, and writes again", .play = repl_crash_in_first_write,
			.needs = NEEDS_WRITE_CRASH },
		{ "restarts", "the leader and the followers crash between writes",
			.script = "write n1 4; converge; kill n2; write n1 4; kill n1; start n1 n2; converge; write n1 2; "
				"converge; kill n1 n3; start n3; unchanged n3; start n1; write n1 3; converge" }) },
	{ .id = "session-lag", .title = "clients move between lagging followers", .points = 10, IN(session, "async", 3),
		.day = { .clients = 6, .rate = 200, .count = 300, .answered = 100,
		.weather = "latency n1 > n2 20ms; latency n1 > n3 100ms" }, .phases = PHASES(
		{ "roam", "clients read from random nodes with different lags", .play = day_play },
		{ "burst", "65 clients move to one lagging follower", .play = repl_move_to_lagging }) },
	{ .id = "session-faults", .title = "sessions survive partitions and restarts", .points = 7, IN(session, "async", 3),
		.day = { .clients = 6, .rate = 80, .ms = 3000, .answered = 90, .weather = "latency nodes > nodes 20ms; "
		"duplicate nodes > nodes 20%; 500ms cut n1 > n2 for 400ms; 1300ms kill n3 for 200ms; 2s kill n1 for 200ms" },
		.phases = PHASES(
		{ "roam", "clients move during a partition and restarts", .play = day_play },
		{ "isolated", "reads with and without tokens reach an isolated node", .play = repl_move_to_isolated }) },
	{ .id = "sync-majority", .title = "a write needs a majority, and no more", .points = 10, IN(synchronous, "sync", 5),
		UNRELIABLE(2), .play = repl_play_script, .phases = PHASES(
		{ "majority", "followers refuse requests, and two of them crash",
			.script = "l = n1; write l 6; refuse all-l; read l; a = 2 of all-l; kill a; write l 6; read l" },
		{ "minority", "a third follower crashes, and the first two return",
			.script = "b = 1 of here-l; kill b; attempt l 3; start a; refuse a; write l 3; read l" },
		{ "restart", "the leader restarts", .script = "restart l; read l; write l 1" },
		{ "burst", "70 requests arrive together", .script = "burst l" },
		{ "repeat", "a client repeats a write at the isolated leader", .script = "repeat l" }) },
	{ .id = "failover-stale", .title = "a follower that lags is promoted", .points = 10, IN(failover, "sync", 3),
		UNRELIABLE(2), .play = repl_play_script, .marks = MARKS(
		{ "epoch", "a message has a field named \"epoch\"", .step = "Carry the epoch", .shown_by = sends_epoch },
		{ "fenced", "a node sends its log to the next leader", .step = "Fence", .shown_by = successor_gets_log,
			.rules = { 19 } }),
		.limit_ms = 360000, .phases = PHASES(
		{ "lagging", "three times, a follower that missed writes takes over",
			.script = "write n1 3; a = n1; 3 x (b = 1 of all-a; c = all-ab; alone b; write a 4; kill a c; start "
				"c; heal; promote b; read b; write b 2; start a; a = b)" },
		{ "lost-fence", "a failover's first messages are lost, and its node restarts",
			.script = "b = 1 of all-a; lose-fence b; write b 1; restart b; read b; a = b" },
		{ "own-log", "in its majority, only the new leader has the last writes",
			.script = "b = 1 of all-a; alone all-ab; write a 3; kill a; for 100; heal; promote b; read b; start a; "
				"a = b; write a 1" },
		{ "backlog", "a follower that missed 270 writes takes over", .script = "far-behind a",
			.needs = EXACT_TIME }) },
	{ .id = "failover-fence", .title = "the old leader is still running", .points = 10, IN(failover, "sync", 3),
		.play = repl_play_script, .phases = PHASES(
		{ "old-leader", "a replaced leader gets requests, and is promoted again",
			.script = "watch-saves all; "
				"l = n1; write l 3; a = 1 of all-l; b = all-la; alone l; promote a; write a 3; attempt l "
				"12; kill a b; start b; heal; attempt l 3; promote l; read l; start a; write l 3" },
		{ "old-epoch", "a failover arrives with an old epoch",
			.script = "overtaken b; read l; write l 1; alone b; promote l; for 30; heal; overtaken b; write l 1" },
		{ "old-reply", "a reply from an earlier failover arrives during a new one", .script = "twice a 3; read a" },
		{ "torn-save", "a follower crashes while it saves a new leader's log",
			.script = "alone b; write a 4; alone a; promote l; tear b; alone l; promote b; read b" },
		{ "fenced-restart", "a follower restarts right after it is fenced",
			.script = "heal; write b 1; for 30; alone b; promote a; alone all; restart l; alone a; attempt b 3; "
				"heal; read a" },
		{ "shorter-log", "a follower restarts after a shorter log replaced its own",
			.script = "for 30; alone a; attempt a 12; promote l; for 30; alone b; write l 1; kill l a; start a; "
				"heal; promote b; read b; start l; write b 1" },
		{ "late-acks", "old acknowledgements reach a replaced leader during a read",
			.script = "for 500; late-acks b" },
		{ "known-epoch", "a leader is rejected, then fenced, and restarts",
			.script = "promote b; write b 1; for 500; fence-late b 3" },
		{ "old-round", "a replaced leader's last round was acknowledged", .needs = EXACT_TIME,
			.script = "promote b; write b 1; read b; for 500; pause-idle b" },
		{ "waiting", "a leader is replaced while a client waits for its write",
			.script = "promote b; write b 1; for 500; depose b" },
		{ "dirty-read", "a write arrives during a read, and is lost in a failover",
			.script = "promote b; write b 3; for 500; write-during-read b 1" }) },
	{ .id = "chain-path", .title = "writes travel along the chain", .points = 6, IN(chain, "chain", 4), UNRELIABLE(2),
		.needs = MAY_MISS, .play = repl_play_script, .phases = PHASES(
		{ "path", "no node can send beyond its successor", .script = "shortcuts; 3 x (write n1 3; read n4)" },
		{ "isolated-tail", "the tail is isolated, and restarts",
			.script = "alone n4; attempt n1 3; await n2 1; read n4; restart n4; read n4; heal; write n1 1" },
		{ "mute-tail", "the tail commits a write, but cannot send",
			.script = "mute n4; attempt n1 1; read n4; await n3 0; await n1 0; heal; write n1 1" },
		{ "repeat", "a client repeats a write at the isolated head", .script = "repeat n1" },
		{ "lost-acks", "each node's acknowledgement of a single write is lost",
			.script = "h = n1; lose-acks all-h" }) },
	{ .id = "chain-reads", .title = "reads at every node are linearizable", .points = 6, IN(chain, "chain", 4),
		.day = { .clients = 8, .count = 250, .answered = 100,
		.weather = "latency nodes > nodes 10ms; duplicate nodes > nodes 20%; reorder nodes > nodes 20%" },
		.play = repl_play_script, .phases = PHASES(
		{ "load", "eight clients read everywhere while writes are in flight", .play = day_play },
		{ "burst", "70 requests arrive together", .script = "burst n1" }) },
	{ .id = "chain-crash", .title = "the middle, the head and the tail fail", .points = 8, IN(chain, "chain", 5),
		.network = { .mean_ns = 8 * NS_PER_MS, .dist = DIST_EXPONENTIAL }, .phases = PHASES(
		{ "middle", "a middle node fails, and the survivors are briefly isolated", .play = repl_fail_middle },
		{ "ends", "the head and the tail fail", .play = repl_fail_ends }) },
	{ .id = "chain-garbage", .title = "malformed requests are harmless", .points = 3, IN(chain, "chain", 3),
		.day = { .garbage = true, .answered = 100 } },
	{ STORMS, .points = 7, IN(storm, "sync", 3), .day = { STORM_DAY, .node = CHOSEN_BY_LAB },
		.swarm = { STORM_BOUNDS, .variants = other_modes }, .phases = PHASES(
		{ "faults", "concurrent failovers in mode sync, under random faults", .play = day_play },
		{ "takeover", "the leader still serves, and two more failovers follow", .play = repl_fail_over_twice,
			.slot = BEFORE_JUDGE },
		{ "kept-acks", "one of five nodes leads again, with a shorter log", .play = repl_lead_again,
			.slot = BEFORE_JUDGE, .when = repl_has_five_nodes }) },
	{ 0 },
};

extern const struct lab_picture replication_picture;

/* A failover may come from the user or from the load. */
static void follow_operator(struct play *p, const struct event *e)
{
	struct store *s = repl_store(p);
	if (e->kind == EVENT_CALL && event_is(p, e, "failover")) {
		int64_t epoch = field_int_or(e->text, "epoch", 0);
		s->epoch = epoch > s->epoch && epoch < INT32_MAX ? epoch : s->epoch;
	} else if (e->kind == EVENT_REPLY && event_is(p, e, "failover_ok") && e->src != s->leader) {
		s->old_leader = s->leader;
		s->leader = e->src;
	}
}

/* Only in the mode sync must a read go to the leader too. */
static void next_access(struct play *p, struct op *op, struct rng *, struct buf *body, void *arg)
{
	const struct load_access *access = arg;
	struct store *s = repl_store(p);
	if (!access->is_read || repl_has_mode(p, "sync"))
		op->node = s->leader;
	buf_str(body, repl_request_body(p, access->is_read ? READ : WRITE, access->key, SLICE_NONE));
}

const struct lab lab_replication = {
	.id = "replication", .title = "leader-follower and chain replication", .stage = 3, .kind = LAB_LINES,
	.live_setup = LIVE_SETUP(.bench = { "async-copy", .nodes = "1,3,5", .clients = "30", .max_requests = 999 },
		LIVE_WORKLOADS(
		{ "async sync failover chain storm", .is_for_bench = true, .next = next_access, .watch = follow_operator,
			.keys = 16, .reads_percent = 90, .day.node = OWN_NODE },
		{ "failover storm", "\"sync\"", .next = repl_next_with_failovers, .watch = follow_operator },
		{ .setting = "\"sync\"", .next = repl_next_with_failovers, .watch = follow_operator,
			.day.answered = 100 /* only at the leader, and without failovers */ },
		{ "session", .next = repl_next_roaming, .each = repl_keep_token },
		{ .setting = "chain", .next = repl_next_roaming },
		{ .next = repl_next_sticky, .watch = follow_operator }),
		.shown = { .settings = "mode=async" }),
	.tests = tests, .calls = calls,
	.picture = &replication_picture,
	.live = repl_live_checks,
	.rules = LESSON_RULES(
		RULE(RULE_VALIDITY, "validity"),
		RULE(RULE_VALIDITY, "no shared state"),
		RULE(RULE_HONEST_ERRORS, "definite failure"),
		RULE_IN("async", RULE_VALIDITY, "definite failure"),
		RULE_IN("session", RULE_VALIDITY, "definite failure"),
		RULE_IN("sync", RULE_VALIDITY, "definite failure"),
		RULE_IN("chain", RULE_VALIDITY, "definite failure"),
		RULE(RULE_SYNC_LINEARIZABILITY, "linearizability"),
		RULE_IN("async", RULE_CURRENT_LEADER, "linearizability"),
		RULE_IN("session", RULE_CURRENT_LEADER, "linearizability"),
		RULE_IN("chain", RULE_CHAIN_LINEARIZABILITY, "linearizability"),
		RULE(RULE_READ_YOUR_WRITES, "read-your-writes"),
		RULE(RULE_MONOTONIC_READS, "monotonic reads"),
		RULE_IN("async", RULE_NO_GOING_BACK, "monotonic reads"),
		RULE(RULE_SYNC_PROGRESS, "availability"),
		RULE_IN("async", RULE_NO_WAITING, "availability"),
		RULE_IN("session", RULE_BOUNDED_WAITING, "availability"),
		RULE_IN("chain", RULE_CHAIN_PROGRESS, "availability"),
		RULE(RULE_MALFORMED, "input validation")),
};
