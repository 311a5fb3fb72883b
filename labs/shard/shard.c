/* shard.c - one table on many nodes: each key is kept by one of them, and any node can be asked.
 *
 * How a node finds out who keeps a key is the `strategy` in its config. What the judge knows of it are answers, and the
 * lists of what each node keeps (shares.h). */
#include "carried.h"
#include "claims.h"
#include "compare.h"
#include "field.h"
#include "live_check.h"
#include "mark.h"
#include "parts/pictures.h"
#include "shard.h"

#include "live_setup.h"
#include "query.h"

/* Many messages about one key while its request waits suggest that the nodes disagree about its owner. */
static const char *why_circulating(struct play *p, const struct op *op)
{
	const char *key = json_get_string(play_json(p, op->request), "key", NULL);
	int count = 0;
	FOR_EVENTS(e, p, op->call_seq, EVENT_SEND, NULL)
		count += key && e->t_ns <= op->return_ns && lane_is_node(play_lanes(p), e->src) && message_names_key(p, e, key);
	return count <= 4 * play_nodes(p) ? NULL : "do all nodes compute the same owner, from the same member list or "
		"boundaries, and a hash that gives the same result in every process?";
}

static const char *why_refused(struct play *p, const struct op *op)
{
	(void)p;
	return op->answer.n && (op_is(op, "join") || op_is(op, "leave")) ?
		"does a join or leave succeed even if it has already taken effect?" : NULL;
}

static const struct call calls[] = {
	{ "put {key:text value:int}", "put_ok {}", "stores the value. Sent to any node", NULL, CALL_WRITES },
	{ "get {key:text}", "get_ok {value:int}", "returns the value. Sent to any node", "20: no such key",
		CALL_READS | CALL_FIRST },
	{ "keys {}", "keys_ok {keys:[text]}", "lists the keys stored on this node, in any order", NULL, CALL_READS },
	{ "join {node:text}", "join_ok {}", "adds a member. Sent to n1, which replies when all keys have migrated", NULL,
		CALL_WRITES | CALL_PRIVATE, .to = "n1" },
	{ "leave {node:text}", "leave_ok {}", "removes a member. Sent to n1, which replies when that node is empty", NULL,
		CALL_WRITES | CALL_PRIVATE, .to = "n1" },
	{ "scan {from:text to:text}", "scan_ok {keys:[text]}", "lists the keys in order, including `from` and excluding `to`",
		NULL, CALL_READS, .example = "to=z" },
	{ "place {key:text node:text}", "place_ok {}", "assigns the key to that node. Sent to n1", NULL,
		CALL_WRITES | CALL_PRIVATE, .to = "n1", .example = "node=n2" },
	{ 0 },
};

#define DAY(word, says, ask, rules) .id = word, .title = says, .begin = shard_begin_day, .next = ask, .judge = rules
static const struct part
	hash = { DAY("hash", "hash partitioning", shard_next_known, shard_judge_hash), .unanswered = why_circulating },
	moving = { DAY("moving", "live migration", shard_next_moving, shard_judge_day), .again = shard_repeat_change },
	disturbed = { DAY("moving", "live migration", shard_next_disturbed, shard_judge_day),
		.again = shard_repeat_change,
		.unanswered = why_refused },
	ring = { .id = "ring", .title = "consistent hashing", .unanswered = why_circulating },
	range = { .id = "range", .title = "range partitioning", .unanswered = why_circulating },
	directory = { .id = "directory", .title = "directory-based placement", .unanswered = why_circulating };

#define SCRIPT(in, n, how) .part = &in, .nodes = n, .play = shard_play_script, .config = "{\"strategy\":\"" how "}"
#define RING_WITH_SPARE .config = "{\"strategy\":\"ring\",\"spare\":1}"
#define MOVING .part = &moving, .nodes = 5, RING_WITH_SPARE
#define STORM_DAY .day = { .clients = 6, .node = ANY_NODE, .rate = 120, .ms = 1500, .weather = "storm for 1500ms" }
/* The lesson promises loss and crashes only for the ring. Without them, an operation that times out may take effect. */
#define SLOW_ONLY .swarm = { .max_nodes = 5, .without = SWARM_ALL & ~(SWARM_DELAY | SWARM_PAUSE | SWARM_REORDER) }
static const struct part growing = { .id = "range", .begin = shard_begin_day, .next = shard_next_growing,
	.judge = shard_judge_scans },
	placing = { .id = "directory", .begin = shard_begin_day, .next = shard_next_placing, .judge = shard_judge_placements };
/* No storm: the workload brings its own faults (shard_faults.c). */
#define DISTURBED .id = "changes", .title = "each join and leave meets a fault", .phases = shard_change_phases, \
	.part = &disturbed, .nodes = 5, RING_WITH_SPARE, .swarm = { .min_nodes = 4, .without = SWARM_ALL }, \
	.day = { .clients = 8, .node = ANY_NODE, .rate = 160, .ms = 1500, .answer_ms = 60 }
static const struct test variants[] = {
	{ .id = "ranges", .title = "clients scan while ranges split",
		.part = &growing, .nodes = 4, .config = "{\"strategy\":\"range\"}", STORM_DAY, SLOW_ONLY },
	{ .id = "placements", .title = "keys are placed while clients use them",
		.part = &placing, .nodes = 4, .config = "{\"strategy\":\"directory\"}", STORM_DAY, SLOW_ONLY },
	{ DISTURBED }, { DISTURBED },
	{ .id = "sparse", .title = "the table is nearly empty", .phases = shard_sparse_phases,
		MOVING, .play = shard_play_script, .swarm = { .min_nodes = 4, .without = SWARM_ALL } },
	{ 0 },
};

static const struct test explored[] = {
	{ .id = "hash", .title = "gets and puts under hash partitioning",
		.part = &hash, .nodes = 3, .config = "{\"strategy\":\"hash\"}", STORM_DAY, SLOW_ONLY }, { 0 },
};

static bool is_number(struct slice value)
{
	return slice_int(value, &(int64_t){ 0 });
}

static bool is_string(struct slice value)
{
	return slice_starts_with(value, "\"");
}

static bool is_collection(struct slice value)
{
	return slice_starts_with(value, "{") || slice_starts_with(value, "[");
}

/* At first, n1 has the only range. */
static bool asks_for_split(const struct play *p)
{
	FOR_EVENTS(e, p, 0, EVENT_SEND, NULL)
		if (e->src == 0 && e->dst == 0 && !field_value(e->text, "value").s && mark_carries(e, is_string))
			return true;
	return false;
}

/* Unlike a forwarded get or put, it carries a layout or keys. */
static bool is_migration_request(const struct play *p, const struct event *e)
{
	return !trace_request(play_trace(p), e) && mark_carries(e, is_collection) &&
		!text_holds_value(e->text, SLICE("\"key\""));
}

static bool resends_from_timer(const struct play *p)
{
	FOR_EVENTS(e, p, 0, EVENT_SEND, NULL)
		if (e->cause && trace_at(play_trace(p), e->cause)->kind == EVENT_TIMER && is_migration_request(p, e))
			return true;
	return false;
}

static bool numbers_transfers(const struct play *p)
{
	FOR_EVENTS(e, p, 0, EVENT_SEND, NULL)
		if (e->src != 0 && is_migration_request(p, e) && mark_carries(e, is_number))
			return true;
	return false;
}

/* A resume message carries at most numbers, and n1 sends it to several nodes in a row. */
static bool never_resumes(const struct play *p)
{
	const struct event *previous = NULL;
	FOR_EVENTS(e, p, 0, EVENT_SEND, NULL) {
		if (e->src != 0 || trace_request(play_trace(p), e) || mark_carries(e, is_collection) ||
			mark_carries(e, is_string))
			continue;
		if (previous && previous->cause == e->cause && previous->type == e->type && previous->dst != e->dst)
			return false;
		previous = e;
	}
	return numbers_transfers(p);
}

static const struct test_mark migration_marks[] = {
	{ "resent", "an announcement or a transfer is resent", .step = "Retry what is safe",
		.shown_by = resends_from_timer, .rules = { 22 } },
	{ "numbered", "a transfer carries a number beside its keys", .step = "Number the transfers",
		.shown_by = numbers_transfers },
	{ "unpaused", "keys move without a message to resume", .step = "Replace the pause",
		.shown_by = never_resumes },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "hash-one", .title = "one node stores the whole table", .points = 2, SCRIPT(hash, 1, "hash\""),
		.script = "fill 8; read-back; unknown; look; extremes 8; get-all" },
	{ .id = "hash-four", .title = "four nodes share one table", .points = 13, SCRIPT(hash, 4, "hash\""),
		.phases = PHASES(
		{ "share", "four nodes share 400 keys",
			.script = "fill 100; extremes 16; get-all; unknown; look; even 125; prove" },
		{ "equal-value", "a key gets an earlier value again", .script = "restore 4" }) },
	{ .id = "hash-garbage", .title = "survives malformed messages", .points = 5, .part = &hash, .nodes = 3,
		.config = "{\"strategy\":\"hash\"}", .day = { .node = ANY_NODE, .garbage = true, .answered = 100 } },
	{ .id = "hash-join", .title = "no key is lost when a fifth node joins", .points = 10,
		SCRIPT(hash, 5, "hash\",\"spare\":1"),
		.marks = MARKS({ "announced", "a join waits for the other nodes' replies",
			.step = "Announce a new member", .during = "join", .senders = 4, .rules = { 7 } }),
		.script = "fill 50; extremes 16; look; slow; join spare; look; few-moves 0; get-all; unknown; share 0; prove" },
	{ .id = "ring-join", .title = "few keys move when a fifth node joins", .points = 10,
		SCRIPT(ring, 5, "ring\",\"spare\":1"),
		.script = "fill 50; look; join spare; look; few-moves 20; get 50; share 300; prove" },
	{ .id = "ring-leave", .title = "a leaving node hands over its keys", .points = 5, SCRIPT(ring, 5, "ring\""),
		.phases = PHASES(
		{ "leave", "one of five nodes leaves",
			.script = "fill 40; look; leave n2; look; few-moves 20; get 50; unknown; prove" },
		{ "rejoin", "another node leaves, and the first joins again",
			.script = "leave n5; look; join n2; look; get-all" }) },
	{ .id = "ring-even", .title = "keys are balanced across five nodes", .points = 10, SCRIPT(ring, 5, "ring\""),
		.phases = PHASES(
		{ "balance", "five nodes share 1,500 keys", .script = "fill 300; look; even 125" },
		{ "drain", "three nodes leave, and hundreds of keys move at a time", .script = "drain" }) },
	{ .id = "range-grow", .title = "ranges split under sequential inserts", .points = 5, SCRIPT(range, 4, "range\""),
		.marks = MARKS({ "full", "n1 sends itself a key to split at", .step = "Ask for a split",
			.shown_by = asks_for_split }),
		.script = "fill-in-order 100; for 1000; look; even 200; get 50" },
	{ .id = "range-scan", .title = "a scan queries only the nodes it needs", .points = 10, SCRIPT(range, 4, "range\""),
		.phases = PHASES(
		{ "splits", "clients scan while 300 keys are written",
			.script = "fill-and-scan 75; for 1000; look; get 50" },
		{ "cost", "40 scans of about ten keys", .script = "scan 40" },
		{ "edges", "scans of one key, of none and of all", .script = "scan-edges 100; live-scans" },
		{ "isolation", "each node is isolated, and asked for keys", .script = "prove" }) },
	{ .id = "directory", .title = "placements survive a restart", .points = 10,
		SCRIPT(directory, 4, "directory\""), .phases = PHASES(
		{ "place", "twelve keys are placed, and then placed again",
			.script = "fill 25; place 12; look; placed; place 12; look; placed; get 50" },
		{ "restart", "all nodes restart, with 12 and with 70 placed keys",
			.script = "extremes 16; restart all; get-all; look; placed; place 70; look; placed; restart all; "
				"look; placed" },
		{ "unwritten", "keys are placed before they have a value",
			.script = "place-unwritten; look; placed; restart all; look; placed" },
		{ "zero", "a restart follows a put of 0 to a new key", .script = "new-zero; restart all; get-all; prove" }) },
	{ .id = "moving-keys", .title = "a node joins and leaves under load", .points = 10, MOVING,
		.day = { .clients = 12, .node = ANY_NODE, .rate = 500, .ms = 2000, .answer_ms = 1000, .answered = 100,
			/* At first n5 confirms so late that its keys are sent again: by then it has newer values. */
			.weather = "latency n2,n3,n4 > n5 40ms; 1ms latency n5 > n2,n3,n4 120ms for 250ms" } },
	{ .id = "moving-crash", .title = "nodes crash during migration", .points = 5, MOVING, .needs = MAY_MISS,
		.day = { .clients = 6, .node = ANY_NODE, .rate = 120, .ms = 3300, .answer_ms = 1000, .answered = 50,
			.weather = "200ms kill n2 for 300ms; 1100ms kill n5 for 300ms; 2s kill n3 for 300ms; "
				"2900ms kill n5 for 300ms" },
		.phases = PHASES(
		{ "first-save", "n5 starts empty, and crashes at each write of its join", .play = shard_crash_in_first_join,
			.slot = AFTER_BEGIN, .needs = NEEDS_WRITE_CRASH },
		{ "resend", "senders crash before their transfers are acknowledged", .play = shard_hand_over_twice,
			.slot = AFTER_BEGIN },
		{ "load", "nodes crash for 300 ms during joins and leaves", .play = day_play },
		{ "torn-saves", "n5 crashes between two saves, in three leaves and joins", .play = shard_tear_saves,
			.slot = AFTER_JUDGE, .needs = EXACT_TIME }) },
	/* Nothing comes twice: who passes on a put would have to know that it is the same one, as in the lab exactly-once. */
	{ STORMS, .points = 5, MOVING, STORM_DAY, .marks = migration_marks,
		.swarm = { .min_nodes = 4, .without = SWARM_DUPLICATE, .variants = variants, .explored = explored } },
	{ 0 },
};

/* --- typed requests --- */

static bool has_strategy(struct play *p, const char *name)
{
	const char *strategy = json_string_value(live_setting(p, "strategy"));
	return strcmp(strategy ? strategy : "hash", name) == 0;
}

static bool is_lessons_change(struct play *p, const struct op *op)
{
	int node = lane_find(play_lanes(p), slice_of(json_text(play_json(p, op->request), "node")));
	if (op->node != 0 || !lane_is_node(play_lanes(p), node))
		return false;
	if (op_is(op, "place"))
		return has_strategy(p, "directory") && !json_integer_value(live_setting(p, "spare"));
	return node != 0 && (has_strategy(p, "hash") || has_strategy(p, "ring"));
}

static void take_request(struct play *p, struct op *op)
{
	struct table *t = PLAY_STATE(p, struct table);
	op->key = live_index_of(p, json_text(play_json(p, op->request), "key"));
	t->n += (size_t)op->key == t->n;
	if (!op_is(op, "get") && !op_is(op, "put") && !is_lessons_change(p, op))
		live_exclude(p, op, play_text(p, "the lesson does not say what this %s does, and it was not refused", op->f));
}

static void judge_live(struct play *p)
{
	if (shard_table(p))
		shard_need_one_table(p);
}

static const char *why_keys_may_be_lost(struct play *p)
{
	if (!has_strategy(p, "ring") && (event_after(p, 0, EVENT_DROP, NULL) || event_after(p, 0, EVENT_KILL, NULL)))
		return "the lesson has lost messages and crashes during a migration only with the strategy \"ring\"";
	return NULL;
}

static void begin_load(struct play *p)
{
	shard_begin(p);
	for (int i = 0; i < FEW; i++)
		shard_new_key(p, shard_table(p), false);
}

/* The client does not know the key's owner, so it asks any node. */
static void next_access(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	const struct load_access *access = arg;
	struct table *t = shard_table(p);
	(void)op, (void)rng;
	while (t->n <= (size_t)access->key)
		shard_new_key(p, t, false);
	buf_str(body, (access->is_read ? shard_ask_get : shard_ask_put)(p, t->key[access->key]));
}

#define LATE_FOR_LEAVE(node, router) { "forwarded requests reach " node " after it has left", \
	"hot; pause " router "; for 20; post " router "; for 80; late " router " > " node " 300ms; resume " router "; " \
	"for 50; send n1 leave node=" node "; load off; for 300" }

/* A is the owner of the hot key. All clients end up waiting for a paused node, so its next batches are full. */
static const struct target_script target_scripts[] = {
	{ "all nodes crash", "kill *; start *" },
	{ "all nodes crash after the last batch", "load off; for 100; kill *; start *" },
	{ "the busiest node is isolated, and all crash", "isolate A; write B; kill *; heal; start *" },
	{ "the hot key's owner crashes after a put", "write A; kill A; start A; hot; write A; kill A; start A" },
	{ "the hot key's owner crashes after a get", "hot; post A; read A; kill A; start A" },
	{ "each node is asked for a new value", "hot; write A; read B; write A; read C; write B; read D; write C; read A" },
	{ "the reply to a forwarded put is lost",
		"hot; pause B; for 20; post B; for 80; cut A > B; resume B; for 80; read A; write A; heal; load off; "
		"for 1000" },
	{ "a node leaves and joins again", "send n1 leave node=n4; for 200; send n1 join node=n4; for 200" },
	LATE_FOR_LEAVE("n2", "n4"), LATE_FOR_LEAVE("n3", "n2"), LATE_FOR_LEAVE("n4", "n3"),
	{ 0 },
};

#define EXAMPLE_PUTS "any put key=apple; any put key=grape; any put key=fig; any put key=peach"

const struct lab lab_shard = {
	.id = "shard", .title = "partitioning and rebalancing", .stage = 3, .kind = LAB_LINES, .tests = tests, .calls = calls,
	.live_setup = LIVE_SETUP(.bench = { "hash-four", .nodes = "1,4,16", .clients = "64",
		.target = { .requests_per_second = 2500, .test = "ring-even", .nodes = 4, .clients = 64, .reads_percent = 20,
			.hot_percent = 50, .faults = { "put", "get", .copies = 1,
				.network = "loss * > * 5%; reorder * > * 10%; latency * > * 5ms 5ms", .scripts = target_scripts } } },
		LIVE_WORKLOADS(
		{ .is_for_bench = true, .begin = begin_load, .next = next_access, .keys = 1000, .reads_percent = 50,
			.day.node = ANY_NODE },
		{ "moving", "ring", .min_nodes = 2, .begin = begin_load, .next = shard_next_moving, .day.node = OWN_NODE },
		{ "directory", "directory", .begin = begin_load, .next = shard_next_placing, .day.node = OWN_NODE },
		{ "range", "range", .begin = begin_load, .next = shard_next_growing,
			.day = { .node = OWN_NODE, .rate = GROWING_READS_RATE } },
		{ .begin = begin_load, .next = shard_next_known, .day.node = OWN_NODE }),
		.shown = { .settings = "strategy=ring spare=0" },
		LIVE_EXAMPLES(
			{ EXAMPLE_PUTS, .setting = "directory", .changes = "none join,leave" },
			{ EXAMPLE_PUTS, .setting = "range", .changes = "none join,leave,place" },
			{ EXAMPLE_PUTS, .changes = "none place" })),
	.picture = &shard_picture,
	.live = LIVE_CHECKS({ "linearizability of gets and puts", "get put join leave place", .restart_part = "moving",
		.request = take_request, .judge = judge_live, .broken_assumption = why_keys_may_be_lost, .key = "key" }),
	.rules = LESSON_RULES(
		RULE(RULE_LINEARIZABILITY, "linearizability"),
		RULE_IN("moving-keys", RULE_LIVE_MIGRATION, "linearizability"),
		RULE_IN("storm/placements", RULE_PLACEMENT_UNDER_LOAD, "linearizability"),
		RULE_IN("directory", RULE_DURABILITY, PROPERTY_CRASH_SAFETY),
		RULE(RULE_CRASH_SAFETY, PROPERTY_CRASH_SAFETY),
		RULE(RULE_SINGLE_OWNERSHIP, PROPERTY_SINGLE_OWNERSHIP),
		RULE(RULE_COMPLETED_CHANGES, PROPERTY_COMPLETED_CHANGES),
		RULE(RULE_HONEST_ERRORS, "definite failure"),
		RULE(RULE_NO_COPIES, "no copies"),
		RULE(RULE_BALANCE, "load balance"),
		RULE_IN("range", RULE_SPLITTING, "load balance"),
		RULE(RULE_MINIMAL_MOVEMENT, "minimal movement"),
		RULE(RULE_SCAN_COST, "messages per scan"),
		RULE(RULE_REPLIES, "availability"),
		RULE_IN("moving", RULE_PROGRESS, "availability"),
		RULE_IN("moving-keys", RULE_LIVE_MIGRATION, "availability"),
		RULE(RULE_MALFORMED, "input validation")),
};
