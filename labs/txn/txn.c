/* txn.c - a replicated key-value store with transactions, at four isolation levels (Adya 1999).
 *
 * The nodes choose their own protocol. The grader infers dependencies from the replies, as Elle does. Read uncommitted
 * and read committed must be totally available (Bailis et al. 2013); the stronger levels may use lin-kv, and abort. */
#include "claims.h"
#include "field.h"
#include "kit.h"
#include "live_check.h"
#include "live_setup.h"
#include "parts/elective_pictures.h"
#include "parts/txn_rules.h"
#include "phase.h"
#include "swarm.h"
#include "txn.h"
#include "txn_workload.h"

static const struct call calls[] = {
	{ "txn {txn:[[any]]}", "txn_ok {txn:[[any]]}", "runs a transaction, and returns it with the reads filled in",
		"14: the transaction asked to abort; 30: conflict", CALL_WRITES },
	{ 0 },
};

/* --- the textbook races, which random transactions would sometimes miss --- */

#define R(k) { .f = TXN_READ, .key = (k) }
#define W(k, v) { .f = TXN_APPEND, .key = (k), .value = (v) }
#define SEND(node, first, second) txn_send(p, (node), (const struct txn_micro[]){ first, second }, 2)

static void wait_for(struct play *p, const struct op *a, const struct op *b)
{
	play_wait(p, a);
	play_wait(p, b);
}

/* Each node has the longer history on one of the two keys. */
static void race_writes(struct play *p)
{
	int64_t x = txn_reserve_key(p), y = txn_reserve_key(p);
	SEND(0, R(y), W(x, 1));
	SEND(1, R(x), W(y, 1));
	const struct op *first = SEND(0, W(x, 2), W(y, 2));
	wait_for(p, first, SEND(1, W(x, 3), W(y, 3)));
}

static void race_updates(struct play *p)
{
	int64_t x = txn_reserve_key(p);
	const struct op *first = SEND(0, R(x), W(x, 1));
	wait_for(p, first, SEND(1, R(x), W(x, 2)));
}

static void race(struct play *p)
{
	if (play_nodes(p) == 1) {
		play_skip(p, NULL, "there is only one node");
		return;
	}
	race_updates(p);
	race_writes(p);
}

/* Each transaction reads the key that the other one creates. */
static void race_skew(struct play *p)
{
	int64_t x = txn_reserve_key(p), y = txn_reserve_key(p);
	const struct op *first = SEND(0, R(x), W(y, 1));
	wait_for(p, first, SEND(1, R(y), W(x, 1)));
}

/* A write at one node, and then a read-only transaction at another. That one may be refused, so it is repeated. */
static void read_after_write(struct play *p)
{
	enum { ATTEMPTS = 3 };
	for (int node = 0; node < play_nodes(p); node++) {
		int64_t x = txn_reserve_key(p);
		play_wait(p, SEND(node, R(x), W(x, 1)));
		for (int attempt = 0; attempt < ATTEMPTS; attempt++)
			if (txn_read_keys(p, (node + 1) % play_nodes(p), x, 1)->status != OP_FAILED)
				break;
	}
}

/* --- workloads: few keys, soon replaced, because each key's final value reveals the order of its writes --- */

/* The number of a workload's phase. Parts 2 and 3 always use registers. */
enum { LISTS, REGISTERS };

static bool uses_registers(struct play *p)
{
	return play_phase_number(p) == REGISTERS || swarm_option(p, "registers");
}

static void begin(struct play *p, const char *model, bool registers, unsigned abort_percent, int writes_per_key)
{
	txn_begin(p, &(struct txn_workload){ .models = model, .registers = registers, .abort_percent = abort_percent,
		.uniform_keys = true, .key_count = (int)swarm_range(p, "keys", 1, 3, 8),
		.max_txn_length = (int)swarm_range(p, "transaction length", 2, 5, 12),
		.max_writes_per_key = (int)swarm_range(p, "writes per key", 2, writes_per_key, 40) });
}

static void begin_local(struct play *p)
{
	begin(p, "strict-serializable", uses_registers(p), 0, 12);
}

static void begin_uncommitted(struct play *p)
{
	begin(p, "read-uncommitted", true, 0, 4);
}

static void begin_committed(struct play *p)
{
	begin(p, "read-committed", true, 15, 4);
}

static void begin_snapshot(struct play *p)
{
	begin(p, "snapshot-isolation", uses_registers(p), 5, 12);
}

static void begin_serializable(struct play *p)
{
	begin(p, "strict-serializable", uses_registers(p), 5, 12);
}

/* --- checks --- */

static void each(struct play *p, const struct op *op)
{
	need_requested_abort(p, op); /* first, because txn_each expects no "abort" in a txn_ok */
	txn_each(p, op);
	need_own_writes(p, op);
}

static void each_available(struct play *p, const struct op *op)
{
	each(p, op);
	need_no_refusal(p, op);
}

static const char *unanswered_available(struct play *p, const struct op *op)
{
	if (play_nodes(p) == 1 || op->answer.n)
		return NULL;
	return "this level must be totally available. Does the node wait for another node, or for lin-kv, "
		"before it replies?";
}

static void judge(struct play *p)
{
	need_isolation(p);
	if (!day_is_whole(p))
		return;
	if (play_test(p)->day.garbage)
		need_malformed_txns_rejected(p);
	need_final_state(p);
	need_writes_in_messages(p);
	need_extremes(p);
}

static void judge_with_conflicts(struct play *p)
{
	judge(p);
	if (!day_is_whole(p))
		return;
	if (!play_test(p)->storms)
		need_commits(p, 25);
	need_commit_at_each_node(p);
}

#define PART(name, says, first) \
	.id = (name), .title = (says), .begin = (first), .next = txn_next, .settle_ms = 3000
#define AVAILABLE .each = each_available, .unanswered = unanswered_available, .judge = judge
#define COORDINATED .each = each, .judge = judge_with_conflicts
static const struct part local = { PART("local", "transactions on one node", begin_local), AVAILABLE },
	uncommitted = { PART("uncommitted", "read uncommitted: one order of writes", begin_uncommitted), AVAILABLE },
	committed = { PART("committed", "read committed: no dirty reads", begin_committed), AVAILABLE },
	snapshot = { PART("snapshot", "snapshot isolation: no lost updates", begin_snapshot), COORDINATED },
	serializable = { PART("serializable", "serializability: no write skew", begin_serializable), COORDINATED };

#define LEVEL(name) .config = "{\"isolation\":\"" name "\"}"
#define LOCAL .part = &local, .nodes = 1, LEVEL("read-committed")
#define UNCOMMITTED .part = &uncommitted, .nodes = 3, LEVEL("read-uncommitted")
#define COMMITTED .part = &committed, .nodes = 3, LEVEL("read-committed")
#define SNAPSHOT .part = &snapshot, .nodes = 3, LEVEL("snapshot-isolation")
#define SERIALIZABLE .part = &serializable, .nodes = 3, LEVEL("strict-serializable")

/* For a test that begins with a phase from txn_backlog.c. */
#define LONG .limit_ms = 600000
#define CLIENTS .clients = 6, .node = ANY_NODE
/* Without faults, transactions overlap only if messages take some time. */
#define BUSY CLIENTS, .rate = 80, .count = 300, .answered = 100, .weather = "latency * > * 5ms"
/* The last partition ends with the requests, so no later write carries the lost ones along. */
#define PARTITIONS CLIENTS, .rate = 120, .ms = 4000, .answered = 100, .linger_ms = 300, \
	.weather = "latency nodes > nodes 10ms; 500ms cut halves for 1s; 2500ms cut everything"
#define BAD_NETWORK "loss * > * 5%; duplicate * > * 30%; reorder * > * 30%"

#define RANDOM(kind) .swarm.min_nodes = 2, .swarm.max_nodes = 5, \
	.day = { CLIENTS, .rate = 60, .ms = 1500, .weather = kind " for 1500ms" }

/* Parts 2 and 4 have no randomized test of their own. They get only the faults that their other tests have. */
static const struct test available_variants[] = {
	{ .id = "uncommitted", .title = "read uncommitted, with loss, delays and partitions",
		UNCOMMITTED, RANDOM("gale"), .swarm.without = SWARM_ALL & ~(SWARM_LOSS | SWARM_DELAY | SWARM_PARTITION) },
	{ .id = "committed", .title = "read committed, with network faults and pauses",
		COMMITTED, RANDOM("gale") },
	{ 0 },
};

static const struct test coordinated_variants[] = {
	{ .id = "snapshot", .title = "snapshot isolation, with delays",
		SNAPSHOT, RANDOM("gale"), .swarm.without = SWARM_ALL & ~SWARM_DELAY },
	{ .id = "serializable", .title = "strict serializability, with all faults",
		SERIALIZABLE, RANDOM("storm") },
	{ 0 },
};

#define RACES { "races", "two nodes write the same keys at the same time", .play = race, .slot = AFTER_BEGIN }
#define EXTREMES \
	{ "extremes", "keys and values are 0, negative or beyond 32 bits", .play = write_extremes, .slot = AFTER_BEGIN }

static const struct test tests[] = {
	{ .id = "local-registers", .title = "reads and writes on one node", .points = 5, LOCAL, .day = { .answered = 100 },
		.phases = PHASES(
		EXTREMES,
		{ "load", "random transactions on registers", .play = day_play, .n = REGISTERS }) },
	{ .id = "local-lists", .title = "reads and appends on one node", .points = 5, LOCAL, .day = { .answered = 100 },
		.phases = PHASES(
		EXTREMES,
		{ "load", "random transactions on lists", .play = day_play }) },
	{ .id = "local-garbage", .title = "malformed transactions change nothing", .points = 5, LOCAL,
		.day = { .garbage = true, .answered = 100 }, .phases = PHASES(
		{ "load", "malformed requests arrive among valid ones", .play = day_play, .n = REGISTERS }) },
	{ .id = "uncommitted-replicas", .title = "three replicas converge", .points = 10, UNCOMMITTED,
		.day = { CLIENTS, .rate = 300, .count = 400, .answered = 100, .weather = "latency nodes > nodes 20ms" },
		.phases = PHASES(
		RACES,
		EXTREMES,
		{ "load", "random transactions on registers", .play = day_play }) },
	{ .id = "uncommitted-partition", .title = "available during partitions", .points = 15, UNCOMMITTED,
		.kind = TEST_LIVENESS, .needs = MAY_MISS, LONG, .day = { PARTITIONS }, .phases = PHASES(
		RACES,
		{ "backlog", "an isolated node commits 271 transactions", .play = replicate_backlog, .slot = AFTER_BEGIN,
			.needs = EXACT_TIME },
		{ "partitions", "the cluster splits in two, and then all nodes are isolated", .play = day_play }) },
	{ .id = "committed-abort", .title = "no aborted or intermediate reads", .points = 7, COMMITTED, .day = { BUSY },
		.phases = PHASES(
		RACES,
		{ "load", "random transactions, of which 15% abort", .play = day_play }) },
	{ .id = "committed-partition", .title = "no circular information flow", .points = 8, COMMITTED, .needs = MAY_MISS,
		LONG, .day = { PARTITIONS }, .phases = PHASES(
		RACES,
		{ "outage", "every node commits in a partition of a minute", .play = outlast_partition,
			.slot = AFTER_BEGIN, .needs = EXACT_TIME },
		{ "partitions", "the cluster splits in two, and then all nodes are isolated", .play = day_play }) },
	{ .id = "committed-storm", .title = "read committed under random faults", .points = 5, COMMITTED, .storms = 120,
		.needs = MAY_MISS, RANDOM("gale"), .swarm.variants = available_variants },
	{ .id = "snapshot-registers", .title = "no lost updates", .points = 8, SNAPSHOT, .day = { BUSY }, .phases = PHASES(
		RACES,
		EXTREMES,
		{ "load", "random transactions on registers", .play = day_play, .n = REGISTERS }) },
	{ .id = "snapshot-lists", .title = "appends have one order", .points = 7, SNAPSHOT, .day = { BUSY },
		.phases = PHASES(
		RACES,
		{ "load", "random transactions on lists", .play = day_play }) },
	{ .id = "serializable-lists", .title = "no write skew and no stale reads", .points = 10, SERIALIZABLE,
		LONG, .day = { BUSY }, .phases = PHASES(
		RACES,
		{ "fresh-read", "a read follows a commit at another node", .play = read_after_write, .slot = AFTER_BEGIN },
		{ "write-skew", "two transactions each read what the other writes", .play = race_skew,
			.slot = AFTER_BEGIN },
		{ "catch-up", "the other nodes read after n1 has made 270 commits", .play = catch_up_from_afar,
			.slot = AFTER_BEGIN, .needs = EXACT_TIME },
		{ "load", "random transactions on lists", .play = day_play }) },
	{ .id = "serializable-network", .title = "loss, duplication and reordering", .points = 5, SERIALIZABLE,
		.needs = NEEDS_BITE, LONG, .day = { CLIENTS, .rate = 30, .count = 200, .answered = 80, .weather = BAD_NETWORK },
		.phases = PHASES(
		RACES,
		{ "lost-replies", "the replies of lin-kv are lost for 4 s, at each step", .play = lose_service_replies,
			.slot = AFTER_BEGIN, .needs = EXACT_TIME },
		{ "late-cas", "a cas takes effect 4 s late, and reads overtake it", .play = delay_service_writes,
			.slot = AFTER_BEGIN, .needs = EXACT_TIME },
		{ "load", "5% of messages are lost, and 30% duplicated or reordered", .play = day_play }) },
	{ .id = "serializable-crash", .title = "commits survive crashes", .points = 5, SERIALIZABLE,
		.day = { CLIENTS, .rate = 50, .ms = 4000, .answered = 80,
			.weather = "latency * > * 2ms; 1s kill n1 for 1s; 2500ms kill n? for 500ms; 3500ms kill nodes for 100ms" },
		.phases = PHASES(
		RACES,
		{ "crashes", "single nodes crash, and then all of them", .play = day_play }) },
	{ STORMS, .points = 5, SERIALIZABLE, RANDOM("storm"), .swarm.variants = coordinated_variants },
	{ 0 },
};

/* --- live runs --- */

/* Without a setting, a node has the level of part 1. */
static const char *configured_level(struct play *p)
{
	const char *level = json_string_value(live_setting(p, "isolation"));
	return level ? level : "read-committed";
}

static bool is_level_of_part(struct play *p)
{
	const struct test *t = tests;
	while (t->part != play_test(p)->part)
		t++;
	return field_is(slice_of(t->config), "isolation", configured_level(p));
}

static void begin_live(struct play *p)
{
	txn_begin(p, &(struct txn_workload){ .models = configured_level(p), .either_kind = true });
}

static const char *find_replicated_lists(struct play *p)
{
	bool has_lists = !txn_workload_of(p)->registers && !txn_workload_of(p)->either_kind;
	return has_lists && play_nodes(p) > 1 ? "the lesson replicates only registers at this level" : NULL;
}

#define LIVE_LEVEL .applies = is_level_of_part, .begin = begin_live, .request = txn_live_request, .each = each, \
	.judge = need_isolation
#define WEAK_LEVEL .assumes = FAULT_BIT(FAULT_KILL), .broken_assumption = find_replicated_lists

/* Only the part `committed` gets "abort", which a node for Maelstrom's workloads does not know. */
static void begin_load(struct play *p)
{
	const char *level = configured_level(p);
	bool registers = strcmp(level, "strict-serializable") != 0;
	begin(p, "read-committed", registers, play_test(p)->part == &committed ? 15 : 0, 12);
}

const struct lab lab_txn = {
	.id = "txn", .title = "transactions and isolation levels", .stage = 5, .kind = LAB_LINES, .tests = tests,
	.live_setup = LIVE_SETUP(LIVE_WORKLOADS({ .begin = begin_load, .next = txn_next, .day.node = OWN_NODE })),
	.calls = calls,
	.picture = &txn_picture,
	.live = LIVE_CHECKS(
		{ "read uncommitted", .part = "uncommitted", LIVE_LEVEL, WEAK_LEVEL },
		{ "read committed", .part = "committed", LIVE_LEVEL, WEAK_LEVEL },
		{ "snapshot isolation", .part = "snapshot", .restart_part = "serializable", LIVE_LEVEL },
		{ "strict serializability", .part = "serializable", LIVE_LEVEL }),
	.rules = LESSON_RULES(RULE(1, "reply format"), RULE(2, "read-your-writes"), RULE(3, "isolation level"),
		RULE_IN("uncommitted", 7, "isolation level"), RULE_IN("committed", 13, "isolation level"),
		RULE_IN("snapshot", 15, "isolation level"), RULE_IN("serializable", 18, "isolation level"),
		RULE(4, "valid requests"), RULE(8, "availability"), RULE_IN("local", 4, "availability"),
		RULE_IN("snapshot", 16, "availability"), RULE_IN("serializable", 21, "availability"),
		RULE_IN("serializable-lists", 16, "availability"), RULE(5, "input validation"), RULE(7, "write order"),
		RULE(8, "total availability"), RULE_IN("local", 4, "total availability"), RULE(9, "convergence"),
		RULE_IN("local", 3, "convergence"), RULE_IN("serializable-crash", 20, "convergence"),
		RULE(10, "no shared state"), RULE(12, "requested abort"), RULE(13, "no aborted reads"),
		RULE_IN("snapshot", 16, "no aborted reads"), RULE_IN("serializable", 19, "no aborted reads"),
		RULE(1, "no garbage reads"), RULE(17, "progress"), RULE(9, "final read"),
		RULE_IN("snapshot", 17, "final read"), RULE_IN("serializable", 17, "final read")),
};
