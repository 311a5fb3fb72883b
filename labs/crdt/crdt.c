/* crdt.c - six conflict-free replicated data types (Shapiro et al. 2011; Roh et al. 2011).
 *
 * Each test's configuration names one type. The grader sees only requests and replies, so state-based, delta-based and
 * operation-based designs all pass. Every node must answer on its own, and no node crashes. */
#include "calls.h"
#include "counter_workload.h"
#include "crdt.h"
#include "field.h"
#include "live_setup.h"
#include "mark.h"
#include "op_claims.h"
#include "parts/edge_values.h"
#include "parts/pictures.h"
#include "parts/state_reads.h"
#include "phase.h"
#include "scene.h"
#include "set_workload.h"
#include "swarm.h"
#include "validation.h"

static const struct call calls[] = {
	{ "add {element?:int delta?:int}", "add_ok {}", "adds an element to a set, or a delta to a counter", NULL,
		CALL_WRITES },
	{ "read {}", "read_ok {value:any}", "returns this replica's value", NULL, CALL_READS },
	{ "write {value:int}", "write_ok {}", "sets the register", NULL, CALL_WRITES | CALL_FIRST },
	{ "remove {element:int}", "remove_ok {}", "removes an element from the set, if it is there", NULL, CALL_WRITES },
	{ "insert {index:int word:text}", "insert_ok {value:[text]}", "inserts a word, and returns the new text", NULL,
		CALL_WRITES, .example = "index=0 word=+" },
	{ "delete {index:int}", "delete_ok {word?:any value:[text]}", "deletes a word, and returns it and the new text",
		NULL, CALL_WRITES, .example = "index=0" },
	{ 0 },
};

enum { BACKLOG = 280, BACKLOG_SYNC_MS = 2 * CRDT_SYNC_MS };

/* --- G-Set --- */

/* One malformed message has a valid element 1 beside a bad delta, so a node may accept it. Every node gets
 * that message, so every node also gets a valid add of 1. */
static void begin_gset(struct play *p)
{
	g_set_begin(p);
	for (int node = 0; node < play_nodes(p) && play_test(p)->day.garbage; node++)
		need_answer(p, play_ask(p, node, "{\"type\":\"add\",\"element\":1}"));
}

/* Maelstrom never adds an element twice, but some of these tests do. */
static void next_gset(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	if (!play_test(p)->day.garbage && !swarm_option(p, "repeated elements"))
		g_set_next(p, op, rng, body, arg);
	else if (rng_below(rng, 2))
		buf_str(body, CRDT_READ);
	else
		buf_printf(body, "{\"type\":\"add\",\"element\":%lld}", (long long)edge_key(p, rng_between(rng, 0, 19)));
}

static bool has_element(struct slice list, int64_t element)
{
	struct slice item;
	int64_t number;
	for (size_t pos = 0; list.n && json_item_next(list, &pos, &item);)
		if (slice_int(item, &number) && number == element)
			return true;
	return false;
}

/* Only a node's first read after the add is checked: need_alike has shown that its later ones lose nothing. */
static void need_own_add(struct play *p, struct crdt_history h, size_t index)
{
	const struct op *add = h.op[index];
	int64_t element = field_int_or(add->request, "element", 0);
	for (size_t i = index + 1; i < h.n; i++) {
		const struct op *read = h.op[i];
		if (read->status != OP_OK || read->node != add->node || !op_is(read, "read") ||
			!crdt_certainly_saw(read, add))
			continue;
		if (!live_is_judged(p, read) && !has_element(field_value(read->answer, "value"), element))
			FAIL_OPS(p, OPS(add, read),
				.rule = "read-your-writes: a replica returns every element that it acknowledged",
				.expected = play_text(p, "%lld, whose add %s acknowledged at %s", (long long)element,
					play_node_name(p, add->node), say_time(p, add->return_ns)), .kind = FINDING_SAFETY,
				.seen = crdt_say_value(p, read),
				.hint = "does the node insert the element into its own set before it replies, "
					"and does a merge keep it?",
				.lesson_rule = RULE_READ_YOUR_WRITES, .subject = subject_in_request(p, add, "element"),
				.claims = { CLAIM(add->return_seq, "acknowledged it"), CLAIM_LACKS(read->return_seq, "lacks it") });
		return;
	}
}

static void need_set_unchanged(struct play *p)
{
	static const char *const malformed[] = { "{\"type\":\"add\"}", "{\"type\":\"add\",\"element\":\"one\"}",
		"{\"type\":\"add\",\"element\":777.5}", "{\"type\":\"add\",\"delta\":778}",
		"{\"type\":\"add\",\"element\":true}", NULL };
	const struct state_reads *before = read_state(p, scene_all(p), (const char *const[]){ CRDT_READ, NULL });
	need_rejected(p, 0, malformed);
	need_state_unchanged(p, before);
}

/* These may get any reply, or none. Every node has the element 1 (begin_gset). */
static void need_other_types_ignored(struct play *p)
{
	enum { WAIT_MS = 100 };
	static const char *const requests[] = { "{\"type\":\"remove\",\"element\":1}", "{\"type\":\"write\",\"value\":779}",
		"{\"type\":\"insert\",\"index\":0,\"word\":\"w\"}", "{\"type\":\"delete\",\"index\":0}" };
	const struct op *before = crdt_wait(p, play_send(p, 0, CRDT_READ));
	for (size_t i = 0; i < ARRAY_LEN(requests); i++) {
		const struct op *op = play_send_body(p, -1, 0, slice_of(requests[i]), WAIT_MS);
		play_wait(p, op);
		const struct op *after = crdt_wait(p, play_send(p, 0, CRDT_READ));
		if (!crdt_same_value(crdt_value(p, before), crdt_value(p, after), true))
			FAIL_OPS(p, OPS(before, op, after), .rule = "input validation: a G-Set ignores requests for other types",
				.kind = FINDING_SAFETY, .expected = play_text(p, "the same set before and after %s", requests[i]),
				.seen = play_text(p, "%s; then %s", crdt_say_value(p, before), crdt_say_value(p, after)),
				.hint = play_text(p, "does the %s handler check which type the config names?", op->f),
				.lesson_rule = RULE_MALFORMED, .subject = SUBJECT("request", op->f, op->call_seq),
				.claims = { claim_result(p, before, "value"), claim_wrong_result(p, after, "value") });
	}
}

void gset_judge(struct play *p)
{
	need_alike(p, &g_set_fields);
	struct crdt_history h = crdt_history(p);
	for (size_t i = 0; i < h.n; i++)
		if (op_is(h.op[i], "add"))
			need_own_add(p, h, i);
}

static void judge_gset(struct play *p)
{
	gset_judge(p);
	need_set_unchanged(p);
}

static bool has_sent(struct play *p, void *node)
{
	const struct event *e = trace_at(play_trace(p), trace_count(play_trace(p)));
	return e->kind == EVENT_SEND && e->src == *(const int *)node;
}

/* A long partition heals just after the isolated node has tried to send, so its whole retry interval counts. */
static void outlast_retries(struct play *p)
{
	enum { ELEMENT = 2000000, PARTITION_MS = 15000, DRAIN_MS = 50 };
	int last = play_nodes(p) - 1;
	play_cut_off(p, lane_bit(last));
	const struct op *add = crdt_wait(p, play_send(p, last, "{\"type\":\"add\",\"element\":%d}", ELEMENT));
	play_for(p, PARTITION_MS);
	play_until(p, has_sent, &last, PARTITION_MS);
	play_for(p, DRAIN_MS);
	play_heal(p);
	play_for(p, CRDT_SYNC_MS);
	for (int node = 0; node < last; node++) {
		const struct op *read = crdt_wait(p, play_send(p, node, CRDT_READ));
		if (!has_element(field_value(read->answer, "value"), ELEMENT))
			FAIL_OPS(p, OPS(add, read), .rule = "convergence: every node gets every element", .kind = FINDING_LIVENESS,
				.expected = play_text(p, "%d, 3 s after a long partition of %s healed", ELEMENT,
					play_node_name(p, last)),
				.seen = crdt_say_value(p, read),
				.hint = crdt_why_missing(p, add, read, "where does this update stop? Is an update resent until every "
					"node has it, however long that takes? Does the merge keep it?"),
				.lesson_rule = RULE_CONVERGENCE, .subject = subject_in_request(p, add, "element"),
				.claims = { CLAIM(add->return_seq, "acknowledged it"), CLAIM_LACKS(read->return_seq, "lacks it") });
	}
}

/* An isolated node adds more elements than a small table or batch holds. No update follows the partition. */
static void play_gset_backlog(struct play *p)
{
	enum { FIRST = 1000000 };
	const struct op *adds[BACKLOG];
	play_cut(p, CUT_ALL_NODES);
	for (int i = 0; i < BACKLOG; i++)
		adds[i] = crdt_wait(p, play_send(p, play_nodes(p) - 1, "{\"type\":\"add\",\"element\":%d}", FIRST + i));
	play_heal(p);
	play_for(p, BACKLOG_SYNC_MS);
	for (int node = 0; node < play_nodes(p); node++) {
		const struct op *read = crdt_wait(p, play_send(p, node, CRDT_READ));
		struct slice set = field_value(read->answer, "value");
		for (int i = 0; i < BACKLOG; i++)
			if (!has_element(set, FIRST + i))
				FAIL_OPS(p, OPS(adds[i], read), .rule = "convergence: every node gets every element",
					.kind = FINDING_LIVENESS,
					.expected = play_text(p,
						"%d, from add %d of the %d that the last node acknowledged while it was isolated",
						FIRST + i, i + 1, BACKLOG),
					.seen = play_text(p, "a set of %zu elements without it: %s",
						json_array_size(crdt_value(p, read)), crdt_say_value(p, read)),
					.hint = crdt_why_missing(p, adds[i], read,
						"is there a limit on the elements in the set, or on the updates that a node keeps or sends?"),
					.lesson_rule = RULE_CONVERGENCE, .subject = subject_in_request(p, adds[i], "element"),
					.claims = { CLAIM(adds[i]->return_seq, "acknowledged it"),
						CLAIM_LACKS(read->return_seq, "lacks it") });
	}
}

void each_set(struct play *p, const struct op *op)
{
	if (op->status == OP_OK && op_is(op, "read") && call_misfit(p, "read_ok {value:[int]}", op->answer))
		crdt_fail_format(p, op, "a list of integers");
}

/* --- counters --- */

static void next_counter(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(strstr(play_test(p)->config, "pn-counter") ? pn_counter_next : g_counter_next)(p, op, rng, body, arg);
}

static int64_t read_sum(struct play *p)
{
	return json_get_int(play_answer(p, crdt_wait(p, play_send(p, 0, CRDT_READ))), "value", 0);
}

static int64_t add_delta(struct play *p, int node, int64_t delta)
{
	struct op *add = play_send(p, node, "{\"type\":\"add\",\"delta\":%lld}", (long long)delta);
	add->value = delta;
	crdt_wait(p, add);
	return delta;
}

/* n2 has only the first of n1's two adds when it sends its own. judge_counter checks the read. */
static void merge_old_count(struct play *p)
{
	enum { GOSSIP_MS = 500 };
	add_delta(p, 0, 3);
	play_for(p, GOSSIP_MS);
	play_cut_one_way(p, lane_bit(0), lane_bit(1) | lane_bit(2));
	add_delta(p, 0, 4);
	add_delta(p, 1, 10);
	play_for(p, GOSSIP_MS);
	read_sum(p);
	play_heal(p);
}

static void need_sum(struct play *p, int64_t sum, const char *after, const char *hint)
{
	int64_t value;
	play_for(p, CRDT_SYNC_MS);
	for (int node = 0; node < play_nodes(p); node++) {
		const struct op *read = crdt_wait(p, play_send(p, node, CRDT_READ));
		if (!json_whole(crdt_value(p, read), &value) || value != sum)
			FAIL_OPS(p, OPS(read), .rule = "eventual consistency: every node converges to the sum of the adds",
				.expected = play_text(p, "%lld, 3 s after %s", (long long)sum, after),
				.seen = crdt_say_value(p, read), .kind = FINDING_LIVENESS, .hint = hint,
				.lesson_rule = RULE_CONVERGENCE, .subject = SUBJECT("sum", say_number(p, sum), 0),
				.claims = { claim_wrong_result(p, read, "value") });
	}
}

/* Each node adds a delta that needs more than 32 bits. The sums are too far apart for judge_counter. */
static void need_large_sums(struct play *p)
{
	bool decrements = strstr(play_test(p)->config, "pn-counter") != NULL;
	int64_t sum = read_sum(p);
	for (int node = 0; node < play_nodes(p); node++)
		sum += add_delta(p, node, (decrements && node % 2 ? -10 : 1) * ((INT64_C(1) << 40) + node));
	need_sum(p, sum, "each node added one large delta",
		"where does this update stop, or change its value? Do deltas, counts and their sum keep all 64 bits? Is an "
		"update sent after a long pause in updates?");
}

/* The replicas have different states with the same value. The phase's number is the delta. */
static void add_equal_deltas(struct play *p)
{
	int64_t sum = read_sum(p);
	play_cut(p, CUT_ALL_NODES);
	for (int node = 0; node < play_nodes(p); node++)
		sum += add_delta(p, node, play_phase_number(p));
	play_heal(p);
	need_sum(p, sum, "a partition in which each node added the same delta",
		"does a node merge a state, and send its own, even if the sums are equal?");
}

static void judge_counter(struct play *p)
{
	need_local_sums(p);
	need_final_sum(p);
}

/* --- tests --- */

static const char *unanswered(struct play *p, const struct op *op)
{
	if (play_nodes(p) == 1 || op->answer.n)
		return NULL;
	return "a replica answers from its own state. Does this one wait for another node or a service before it replies?";
}

#define PART(name, says) \
	.id = (name), .title = (says), .last = CRDT_READ, .settle_ms = CRDT_SYNC_MS, .unanswered = unanswered
static const struct part gset = { PART("gset", "a grow-only set"), .begin = begin_gset, .next = next_gset,
		.each = each_set, .judge = judge_gset },
	counter = { PART("counter", "G-Counter and PN-Counter"), .next = next_counter, .judge = judge_counter },
	lww = { PART("register", "a last-writer-wins register"), .next = register_next,
		.judge = register_judge },
	orset = { PART("orset", "an observed-remove set"), .next = orset_next, .each = each_set, .judge = orset_judge },
	text = { PART("text", "collaborative text"), .next = text_next_edit, .each = text_each,
		.judge = text_judge },
	/* Its variants need every type, so it belongs to none of their parts. */
	storm = { PART("storm", "randomized faults"), .next = orset_next, .each = each_set, .judge = orset_judge };

#define TYPE(in, name) .part = &(in), .config = "{\"crdt\":\"" name "\"}"
#define G_SET TYPE(gset, "g-set")
#define G_COUNTER TYPE(counter, "g-counter")
#define PN_COUNTER TYPE(counter, "pn-counter")
#define REGISTER TYPE(lww, "lww-register")
#define OR_SET TYPE(orset, "or-set")
#define RGA TYPE(text, "rga")

#define CLIENTS .clients = 6, .node = ANY_NODE, .rate = 40
#define LOAD CLIENTS, .ms = 5000, .answered = 100
#define BAD_NETWORK "loss nodes > nodes 20%; duplicate nodes > nodes 30%; reorder nodes > nodes 30%"
/* Updates that were sent earlier arrive after later ones. */
#define OVERTAKING "; 1s late nodes > nodes 1s shuffled; 3s late nodes > nodes 1s shuffled"
/* The last partition outlasts the requests, so no later update carries the lost ones along. */
#define PARTITIONS LOAD, .linger_ms = 1000, .weather = "1s cut halves for 1500ms; 4s cut everything"

#define GALE .nodes = 3, .day = { CLIENTS, .ms = 1500, .weather = "gale for 1500ms" }, .swarm.min_nodes = 2, \
	.swarm.max_nodes = 5
static const struct test variants[] = {
	{ .id = "g-set", .title = "a G-Set", G_SET, GALE },
	{ .id = "g-counter", .title = "a G-Counter", G_COUNTER, GALE },
	{ .id = "pn-counter", .title = "a PN-Counter", PN_COUNTER, GALE },
	{ .id = "register", .title = "a register, with skewed clocks", REGISTER, GALE, .clocks = { .skew_ms = 2000 } },
	{ .id = "text", .title = "a collaborative text", RGA, GALE },
	{ .id = "more-text", .title = "a collaborative text, on further seeds", RGA, GALE },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "gset-local", .title = "one node keeps a set", .points = 5, G_SET, .nodes = 1, .day = { .answered = 100 } },
	{ .id = "gset-partition", .title = "sets converge after partitions", .points = 10, G_SET, .nodes = 5,
		.kind = TEST_LIVENESS, .needs = MAY_MISS, .day = { PARTITIONS }, .phases = PHASES(
		{ "partitions", "the cluster splits in two, and then all nodes are isolated", .play = day_play },
		{ "outage", "one node is isolated for 15 to 30 s", .play = outlast_retries, .needs = EXACT_TIME },
		{ "backlog", "an isolated node adds 280 elements", .play = play_gset_backlog }) },
	{ .id = "gset-garbage", .title = "malformed requests change nothing", .points = 5, G_SET, .nodes = 3,
		.day = { .node = ANY_NODE, .garbage = true, .answered = 100 }, .phases = PHASES(
		{ "malformed", "malformed requests arrive between valid ones", .play = day_play },
		{ "other-types", "the set gets valid requests for the other types", .play = need_other_types_ignored,
			.slot = AFTER_JUDGE }) },
	{ .id = "counter-grow", .title = "a G-Counter on a bad network", .points = 10, G_COUNTER, .nodes = 3,
		.needs = MAY_MISS, .day = { LOAD, .weather = BAD_NETWORK OVERTAKING }, .phases = PHASES(
		{ "old-count", "n1 adds 3 and 4; n2 misses 4, and adds 10", .play = merge_old_count,
			.slot = AFTER_BEGIN },
		{ "network", "messages are lost, duplicated and reordered", .play = day_play },
		{ "large", "each node adds a delta of more than 32 bits", .play = need_large_sums, .slot = AFTER_JUDGE },
		{ "equal-sums", "isolated nodes each add the same delta", .play = add_equal_deltas, .n = 7,
			.slot = AFTER_JUDGE }) },
	{ .id = "counter-pn", .title = "a PN-Counter under partitions", .points = 10, PN_COUNTER, .nodes = 3,
		.needs = MAY_MISS, .day = { PARTITIONS }, .phases = PHASES(
		{ "partitions", "the cluster splits in two, and then all nodes are isolated", .play = day_play },
		{ "large", "each node adds a delta of more than 32 bits", .play = need_large_sums, .slot = AFTER_JUDGE },
		{ "equal-sums", "isolated nodes each add the same delta", .play = add_equal_deltas, .n = -7,
			.slot = AFTER_JUDGE }) },
	{ .id = "register-ties", .title = "simultaneous writes have one winner", .points = 8, REGISTER, .nodes = 3,
		.needs = MAY_MISS, .phases = PHASES(
		{ "ties", "three isolated nodes write at the same instant", .play = register_play_ties },
		{ "equal-values", "two of three concurrent writes have the same value", .play = register_play_equal }) },
	{ .id = "register-skew", .title = "later writes win despite clock skew", .points = 7, REGISTER, .nodes = 3,
		.needs = MAY_MISS, .clocks = { .skew_ms = 2000 }, .day = { PARTITIONS } },
	{ .id = "orset-rounds", .title = "an add wins over a concurrent remove", .points = 12, OR_SET, .nodes = 3,
		.needs = MAY_MISS, .limit_ms = 2 * LAB_LIMIT_MS, .phases = PHASES(
		{ "rounds", "isolated nodes add and remove, and then merge", .play = orset_play_rounds },
		{ "relay", "nodes meet in pairs, so a remove can precede its add", .play = orset_play_relay },
		{ "many-tags", "one remove cancels 70 adds", .play = orset_play_many_tags },
		{ "stale-states", "old states arrive over one-way links after removes", .play = orset_play_stale_states }) },
	{ .id = "orset-network", .title = "removed elements stay removed", .points = 8, OR_SET, .nodes = 3,
		.needs = MAY_MISS, .day = { LOAD, .weather = BAD_NETWORK OVERTAKING } },
	{ .id = "text-local", .title = "one node edits a text", .points = 5, RGA, .nodes = 1, .day = { .answered = 100 },
		.marks = MARKS({ "inserted", "an insert returns a text", .step = "Insert", .sent = "insert_ok",
			.with = "value", .is_blameless = true }) },
	{ .id = "text-partition", .title = "concurrent edits converge", .points = 10, RGA, .nodes = 3, .needs = MAY_MISS,
		.day = { PARTITIONS }, .phases = PHASES(
		{ "partitions", "the cluster splits in two, and then all nodes are isolated", .play = day_play },
		{ "relay", "nodes meet in pairs, so a word can precede its parent", .play = text_play_relay },
		{ "skew", "nodes with slow wall clocks insert before new words", .play = text_play_skew,
			.needs = EXACT_TIME },
		{ "lone-edits", "an insert and a delete must each spread on their own", .play = text_play_lone_edits }) },
	{ .id = "text-typing", .title = "concurrent phrases do not interleave", .points = 5, RGA, .nodes = 2,
		.needs = MAY_MISS, .phases = PHASES(
		{ "phrases", "two isolated nodes type at the same place", .play = text_play_typing },
		{ "strings", "the words are empty, long or have special characters", .play = text_play_unusual },
		{ "long", "an isolated node inserts 140 words", .play = text_play_long }) },
	{ STORMS, .points = 5, TYPE(storm, "or-set"), GALE, .swarm.variants = variants },
	{ 0 },
};

const struct lab lab_crdt = {
	.id = "crdt", .title = "conflict-free replicated data types", .stage = 7, .kind = LAB_LINES, .tests = tests,
	.live_setup = LIVE_SETUP(
		/* More clients would use up the requests before the nodes have gossiped. */
		.bench = { "counter-pn", .clients = "1", .max_requests = 1000 },
		LIVE_WORKLOADS(
		{ .setting = "g-set", .begin = g_set_begin, .next = next_gset,
			.day = { .node = OWN_NODE, .rate = GROWING_READS_RATE } },
		{ .setting = "counter", .next = next_counter, .day.node = OWN_NODE },
		{ .setting = "register", .next = register_next, .day.node = OWN_NODE },
		{ .setting = "rga", .next = text_next_edit, .each = text_each,
			.day = { .node = OWN_NODE, .rate = GROWING_READS_RATE } },
		{ .next = orset_next, .day.node = OWN_NODE }),
		.shown = { .settings = "crdt=or-set" },
		LIVE_EXAMPLES(
			{ "any write", .setting = "register", .changes = "none add,remove,insert,delete" },
			{ .setting = "counter", .changes = "any add delta=1 element=null; none remove,write,insert,delete" },
			{ "any read", .setting = "rga", .changes = "none add,remove,write" },
			{ .setting = "g-set", .changes = "none remove,write,insert,delete" },
			{ "any read", .changes = "none write,insert,delete" })),
	.calls = calls,
	.picture = &crdt_picture,
	.live = crdt_live_checks,
	.rules = LESSON_RULES(
		RULE(RULE_AVAILABILITY, "availability"),
		RULE(RULE_READ_YOUR_WRITES, "read-your-writes"),
		RULE(RULE_CONVERGENCE, "eventual consistency"),
		RULE(RULE_CONVERGENCE, "counter convergence"),
		RULE(RULE_CONVERGENCE, "equal values"),
		RULE_IN("register-ties", RULE_ONE_WINNER, "equal values"),
		RULE(RULE_NO_SHARED_STATE, "no shared state"),
		RULE(RULE_GROW_ONLY, "integrity"),
		RULE(RULE_GROW_ONLY, "no duplication"),
		RULE(RULE_GROW_ONLY, "monotonic reads"),
		RULE(RULE_MALFORMED, "input validation"),
		RULE(RULE_COUNTER, "counter semantics"),
		RULE_IN("counter-pn", RULE_DECREMENTS, "counter semantics"),
		RULE(RULE_MONOTONIC_READS, "monotonic counter"),
		RULE(RULE_SET_CONTENTS, "value type"),
		RULE_IN("gset", RULE_GROW_ONLY, "value type"),
		RULE_IN("register", RULE_VALIDITY, "value type"),
		RULE_IN("text", RULE_LIST_SEMANTICS, "value type")),
};
