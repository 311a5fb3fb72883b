/* vector.c - a number for each node, instead of one: then two stamps also tell when neither event happened before the
 * other (Fidge 1988, Mattern 1989). With that, replicas find out which of their writes are in conflict. */
#include "canon.h"
#include "carried.h"
#include "field.h"
#include "kit.h"
#include "live_check.h"
#include "live_setup.h"
#include "op_claims.h"
#include "parts/edge_values.h"
#include "parts/liveness.h"
#include "parts/logical_clock.h"
#include "parts/pictures.h"
#include "phase.h"
#include "query.h"
#include "vector_partitions.h"

/* The lesson's rules. */
enum {
	RULE_CLOCK_CONDITION = 1, RULE_EXACT_HISTORY = 2, RULE_TIMESTAMPED_MESSAGES = 3, RULE_RECOVERY = 4,
	RULE_REPLIES = 5, RULE_MALFORMED = 6, RULE_COMPARISON = 8, RULE_MISSING_ENTRIES = 9, RULE_INTEGRITY = 10,
	RULE_OVERWRITING = 11, RULE_NO_LOST_UPDATES = 12, RULE_CONVERGENCE = 13, RULE_AVAILABILITY = 14,
	RULE_REPEATED_VALUES = 16,
};

/* --- count: the vectors agree with what happened before --- */

/* A message of the others, as a client writes it: it knows of some events here, and of a few there. An entry may be
 * missing, and then it is 0. */
static void write_receipt(struct play *p, struct rng *rng, struct buf *body)
{
	size_t n = history_count(play_history(p)); /* this request is the last */
	const json_t *last = n > 1 ? json_get(play_answer(p, history_at(play_history(p), n - 2)), "time") : NULL;
	const char *comma = "";
	buf_str(body, "{\"type\":\"receive\",\"time\":{");
	for (int i = 0; i < play_nodes(p); i++) {
		int64_t known = json_get_int(last, play_node_name(p, i), 0);
		int64_t time = i == 0 ? rng_between(rng, 0, known) : rng_between(rng, known > 1 ? known - 1 : 0, known + 2);
		if (i == 1 || (i > 1 && play_test(p)->storms)) /* that node may have done a lot since */
			time += clock_leap(n);
		if (time == 0 && rng_below(rng, 2))
			continue;
		buf_printf(body, "%s\"%s\":%lld", comma, play_node_name(p, i), (long long)time);
		comma = ",";
	}
	buf_str(body, "}}");
}

/* Where all nodes are asked, they send to one another; where n1 is asked alone, the client plays the others. */
static void next_event(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(void)arg;
	int nodes = play_nodes(p);
	if (rng_below(rng, 3) == 0 && !clock_leap(history_count(play_history(p))))
		buf_str(body, "{\"type\":\"event\"}");
	else if (play_test(p)->day.node == OWN_NODE)
		buf_printf(body, "{\"type\":\"send\",\"to\":\"%s\"}",
			play_node_name(p, (op->node + 1 + (int)rng_below(rng, (uint64_t)nodes - 1)) % nodes));
	else
		write_receipt(p, rng, body);
}

static void need_clock_condition(struct play *p)
{
	need_causes(p, &(struct causes){ .key = "time", .send = "send", .vector = true });
}

static void judge_count(struct play *p)
{
	need_clocks_running(p);
	need_clock_condition(p);
	need_timestamped_messages(p);
	const char *half_valid = play_text(p, "{\"type\":\"receive\",\"time\":{\"%s\":99999,\"%s\":\"7\"}}",
		play_node_name(p, 0), play_node_name(p, play_nodes(p) - 1));
	need_clock_unchanged(p, (const char *const[]){ "{\"type\":\"receive\",\"time\":7}", "{\"type\":\"receive\"}",
		"{\"type\":\"receive\",\"time\":\"seven\"}", half_valid, "{\"type\":\"send\"}", "{\"type\":\"send\",\"to\":7}",
		"{\"type\":\"receive\",\"time\":[1,2]}", "{\"type\":\"receive\",\"time\":{\"n1\":1.5}}",
		"{\"type\":\"receive\",\"time\":{\"n1\":true}}", NULL });
}

/* --- compare: before, after, equal, concurrent --- */

enum { REPLY_MS = 5000 };
enum { A_HAS_MORE = 1, B_HAS_MORE = 2 }; /* of some node; both: concurrent */
static const char *const orders[] = { "equal", "after", "before", "concurrent" };

/* An entry that is 0 may be missing. */
static void write_vector(struct play *p, struct rng *rng, struct buf *body, const int64_t *entry)
{
	size_t n = (size_t)play_nodes(p), first = rng_below(rng, n);
	const char *comma = "";
	for (size_t i = 0; i < n; i++) {
		size_t node = (first + i) % n;
		if (!entry[node] && rng_below(rng, 2))
			continue;
		buf_printf(body, "%s\"%s\":%lld", comma, play_node_name(p, (int)node), (long long)entry[node]);
		comma = ",";
	}
}

/* Each of the four answers is wanted as often as the others. With more than two nodes some entries are missing, or
 * all. Later requests also have entries that differ only beyond their low 32 bits, or only in their last digit. */
static void next_pair(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(void)arg;
	int64_t a[NODES_MAX], b[NODES_MAX], wanted = (int64_t)rng_below(rng, ARRAY_LEN(orders));
	uint64_t n = (uint64_t)play_nodes(p), more_a = rng_below(rng, n), more_b = (more_a + 1 + rng_below(rng, n - 1)) % n;
	enum { PLAIN, LARGE_ENTRIES, LARGE_DIFFERENCES, SPARSE, KINDS, PLAIN_REQUESTS = 30 };
	uint64_t kind = history_count(play_history(p)) <= PLAIN_REQUESTS ? PLAIN : rng_below(rng, KINDS);
	int64_t base = kind == LARGE_ENTRIES ? TWO_TO_THE_32 : 0, step = kind == LARGE_DIFFERENCES ? TWO_TO_THE_32 : 1;
	for (uint64_t i = 0; i < n; i++) {
		a[i] = b[i] = kind == SPARSE && n > 2 ? 0 : base + rng_between(rng, n > 2 ? 0 : 1, 3);
		bool other = i != more_a && i != more_b && rng_below(rng, 3) == 0;
		a[i] += (wanted & A_HAS_MORE) && (i == more_a || other) ? step * rng_between(rng, 1, 9) : 0;
		b[i] += (wanted & B_HAS_MORE) && (i == more_b || other) ? step * rng_between(rng, 1, 9) : 0;
	}
	op->value = wanted;
	buf_str(body, "{\"type\":\"compare\",\"a\":{");
	write_vector(p, rng, body, a);
	buf_str(body, "},\"b\":{");
	write_vector(p, rng, body, b);
	buf_str(body, "}}");
}

/* The node of which one vector counts more events than the other; NULL: none. */
static const char *say_more(struct play *p, struct slice more, struct slice less)
{
	const json_t *x = play_json(p, more), *y = play_json(p, less);
	for (int i = 0; i < play_nodes(p); i++) {
		const char *name = play_node_name(p, i);
		if (json_get_int(x, name, 0) > json_get_int(y, name, 0))
			return name;
	}
	return NULL;
}

static bool is_miscompared(const struct op *op)
{
	return op->status == OP_OK && !field_is(op->answer, "order", orders[op->value]);
}

/* Every wrong result is for two vectors that name different nodes. */
static bool fails_only_on_missing_entries(struct play *p)
{
	FOR_OPS(op, p, "compare") {
		const json_t *request = is_miscompared(op) ? play_json(p, op->request) : NULL;
		bool same_nodes = request != NULL;
		for (int i = 0; same_nodes && i < play_nodes(p); i++)
			same_nodes = !json_get(json_get(request, "a"), play_node_name(p, i)) ==
				!json_get(json_get(request, "b"), play_node_name(p, i));
		if (same_nodes)
			return false;
	}
	return true;
}

/* Vector `a` has no entry for a node that `b` names. */
static bool lacks_entry(struct play *p, struct slice a, struct slice b)
{
	struct slice key, value;
	for (size_t pos = 0; json_member_next(b, &pos, &key, &value);)
		if (!json_member(a, play_text(p, "%.*s", SLICE_ARG(key))).s)
			return true;
	return false;
}

static bool has_wide_entry(struct slice vector)
{
	struct slice key, value;
	int64_t count;
	for (size_t pos = 0; json_member_next(vector, &pos, &key, &value);)
		if (slice_int(value, &count) && count > INT32_MAX)
			return true;
	return false;
}

static void judge_compare(struct play *p)
{
	for (int i = 0; play_test(p)->storms && i < play_nodes(p); i++)
		need_served(p, i, "{\"type\":\"compare\",\"a\":{},\"b\":{}}", REPLY_MS)->value = 0; /* equal */
	FOR_OPS(op, p, NULL) {
		const char *wanted = orders[op->value];
		if (!is_miscompared(op))
			continue;
		struct slice a = json_member(op->request, "a"), b = json_member(op->request, "b");
		const char *in_a = say_more(p, a, b), *in_b = say_more(p, b, a);
		const char *why_a = in_a ? play_text(p, "a is ahead in entry %s", in_a) : "a is not ahead in any entry";
		const char *why_b = in_b ? play_text(p, "and b is ahead in entry %s", in_b) : "and b is not ahead in any entry";
		FAIL_OPS(p, OPS(op), .rule = "causal order: vector timestamps are compared entry by entry",
			.kind = FINDING_SAFETY, .source = "Mattern: Virtual Time and Global States of Distributed Systems (1989)",
			.expected = play_text(p, "\"%s\": %s, %s", wanted, why_a, why_b),
			.seen = play_text(p, "%s for a = %s and b = %s", play_quote(p, json_member(op->answer, "order")),
				play_quote(p, a), play_quote(p, b)),
			.t_ns = op->return_ns + 1, /* 0 would be now */
			.hint = play_text(p, "compare the two vectors by hand. Does your code check every entry of both%s?%s",
				lacks_entry(p, a, b) || lacks_entry(p, b, a) ? ", and treat a missing entry as 0" : "",
				has_wide_entry(a) || has_wide_entry(b) ? " Entries can exceed 32 bits" : ""),
			.lesson_rule = fails_only_on_missing_entries(p) ? RULE_MISSING_ENTRIES : RULE_COMPARISON,
			.subject = SUBJECT("request", "compare", op->call_seq),
			.claims = { claim_wrong_result(p, op, "order") });
	}
}

/* --- use: which writes are in conflict? --- */

static const struct replicas values = { .add = "write", .value = "value", .read = "read", .list = "values" };

static void next_write(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(void)op, (void)arg;
	enum { EDGE_EVERY = 4 };
	size_t n = history_count(play_history(p)), edge = n / EDGE_EVERY - 1;
	bool is_edge = n % EDGE_EVERY == 0 && edge < EDGE_INTEGERS;
	int64_t value = is_edge ? edge_integer((edge + play_seed(p)) % EDGE_INTEGERS) : 100 + (int64_t)n;
	if (rng_below(rng, 2) && !is_edge)
		buf_str(body, "{\"type\":\"read\"}");
	else
		buf_printf(body, "{\"type\":\"write\",\"value\":%lld}", (long long)value);
}

static void judge_use(struct play *p)
{
	need_siblings(p, &values);
}

/* The only write of the run so far is made in a partition, so only its writer can repair the loss. */
static void play_lost_first_write(struct play *p)
{
	enum { PARTITION_MS = 300, CONVERGE_MS = 1000 };
	play_cut_off(p, lane_bit(1));
	const struct op *write = need_served(p, 1, "{\"type\":\"write\",\"value\":99}", REPLY_MS);
	play_for(p, PARTITION_MS);
	play_heal(p);
	play_for(p, CONVERGE_MS);
	const struct op *read = need_served(p, 0, "{\"type\":\"read\"}", REPLY_MS);
	if (!text_holds_number(json_member(read->answer, "values"), 99))
		FAIL_OPS(p, OPS(write, read), .rule = "convergence: all replicas eventually return the same values",
			.kind = FINDING_LIVENESS, .expected = "[99] on both replicas, 1 s after the partition has healed",
			.seen = play_text(p, "%s returned %s at %s, without 99", play_node_name(p, read->node),
				play_quote(p, json_member(read->answer, "values")), say_time(p, read->return_ns)),
			.hint = "trace this write from replica to replica. Where does it stop, and is it retransmitted after a loss?",
			.lesson_rule = RULE_CONVERGENCE, .subject = subject_in_request(p, write, "value"),
			.claims = { CLAIM(write->return_seq, "acknowledged it"), CLAIM_LACKS(read->return_seq, "lacks it") });
}

static void play_long_partition(struct play *p)
{
	enum { LONG_PARTITION_MS = 60000 };
	need_siblings_after_partition(p, &values, 1, LONG_PARTITION_MS);
}

static void play_many_writes(struct play *p)
{
	enum { WRITES = 256, PARTITION_MS = 200 }; /* a counter of 8 bits returns to the value that the others know */
	need_siblings_after_partition(p, &values, WRITES, PARTITION_MS);
}

static void play_missed_write(struct play *p)
{
	need_write_after_isolation(p, &values);
}

/* --- repeat: a value is written twice, which need_siblings could not follow --- */

/* Writes at one replica, and waits until the other returns only that value. */
static void need_replicated(struct play *p, int writer, int value, const struct op *repetition)
{
	enum { CONVERGE_MS = 1000 };
	const char *body = play_text(p, "{\"type\":\"write\",\"value\":%d}", value), *only = play_text(p, "[%d]", value);
	const struct op *write = need_served(p, writer, body, REPLY_MS);
	play_for(p, CONVERGE_MS);
	const struct op *read = need_served(p, !writer, "{\"type\":\"read\"}", REPLY_MS);
	struct slice got = json_member(read->answer, "values");
	if (json_same(got, slice_of(only)))
		return;
	FAIL_OPS(p, OPS(write, read), .rule = "convergence: all replicas eventually return the same values",
		.kind = FINDING_LIVENESS, .expected = play_text(p, "%s on both replicas, 1 s after the write", only),
		.seen = play_text(p, "%s returned %s at %s", play_node_name(p, read->node), play_quote(p, got),
			say_time(p, read->return_ns)),
		.hint = repetition ? "n1 had written the previous value twice. Does n2 ignore a value that it already holds, "
			"although its vector is later?" : "no value has been repeated yet. Does the node pass `use-two`?",
		.lesson_rule = repetition ? RULE_REPEATED_VALUES : RULE_CONVERGENCE,
		.subject = subject_in_request(p, write, "value"),
		.claims = { CLAIM(repetition ? repetition->return_seq : 0, "repeated a value"),
			CLAIM(write->return_seq, "acknowledged it"),
			CLAIM_WRONG(read->return_seq, play_text(p, "returned %s", play_quote(p, got))) });
}

static void play_repeated_value(struct play *p)
{
	enum { REPLICATION_MS = 1000 };
	need_replicated(p, 1, 3, NULL);
	need_replicated(p, 0, 5, NULL);
	const struct op *repetition = need_served(p, 0, "{\"type\":\"write\",\"value\":5}", REPLY_MS);
	play_for(p, REPLICATION_MS);
	need_replicated(p, 1, 7, repetition);
}

/* --- typed requests --- */

static bool counts_only_nodes(struct play *p, struct slice vector)
{
	const char *name;
	json_t *count, *entries = (json_t *)(uintptr_t)play_json(p, vector);
	json_object_foreach(entries, name, count)
		if (!lane_is_node(play_lanes(p), lane_find(play_lanes(p), slice_of(name))) || json_number_value(count) < 0)
			return false;
	return true;
}

static void take_pair(struct play *p, struct op *op)
{
	struct slice a = json_member(op->request, "a"), b = json_member(op->request, "b");
	op->value = (say_more(p, a, b) ? A_HAS_MORE : 0) | (say_more(p, b, a) ? B_HAS_MORE : 0);
	if (!counts_only_nodes(p, a) || !counts_only_nodes(p, b))
		live_exclude(p, op, NULL);
}

/* The tests send a `receive` only to a node that gets no messages, and never ahead of its own entry. */
static const char *why_clocks_may_jump(struct play *p)
{
	int64_t requests[NODES_MAX] = { 0 };
	if (event_after(p, 0, EVENT_CALL, "write"))
		return "a node may use its vector clock for its writes too, and pass it on in messages without a \"time\"";
	FOR_OPS(op, p, NULL) {
		int64_t own = json_get_int(json_get(play_json(p, op->request), "time"), play_node_name(p, op->node), 0);
		if (op_is(op, "receive") && (own > requests[op->node] || event_after(p, 0, EVENT_CALL, "send")))
			return "a `receive` has a made-up timestamp, which may count events that never happened";
		requests[op->node]++;
	}
	return NULL;
}

static const char *why_versions_may_jump(struct play *p)
{
	bool has_other_news = event_after(p, 0, EVENT_CALL, "receive") || event_after(p, 0, EVENT_CALL, "send");
	return has_other_news ? "a node may use one vector for its writes and for `send` and `receive`" : NULL;
}

static const struct call calls[] = {
	{ "event {}", "event_ok {time:{int}}", "records a local event and returns its timestamp", NULL, CALL_WRITES },
	{ "receive {time:{int}}", "receive_ok {time:{int}}",
		"simulates receiving a message and returns the timestamp of the receive event", NULL, CALL_WRITES },
	{ "send {to:text}", "send_ok {}", "sends `note {time}` to that node, with the timestamp of the send event", NULL,
		CALL_WRITES },
	{ "compare {a:{int} b:{int}}", "compare_ok {order:text}",
		"says how a relates to b: `before`, `after`, `equal` or `concurrent`", NULL, CALL_READS | CALL_NOT_POLLED },
	{ "write {value:int}", "write_ok {}", "replaces all values that this replica holds", NULL,
		CALL_WRITES | CALL_FIRST },
	{ "read {}", "read_ok {values:[int]}", "returns the value, or all siblings if writes conflict", NULL, CALL_READS },
	{ 0 },
};

static const struct part count = { .id = "count", .title = "vector clocks", .next = next_event,
	.judge = judge_count };
static const struct part compare = { .id = "compare", .title = "detecting concurrency", .next = next_pair,
	.judge = judge_compare };
static const struct part use = { .id = "use", .title = "version vectors and siblings",
	.begin = wait_for_running_nodes, .next = next_write, .last = "{\"type\":\"read\"}", .judge = judge_use };

#define TALK(n) .nodes = n, .part = &count, .day.node = OWN_NODE, .day.clients = n, .day.rate = 100, .day.answered = 100
#define PAIRS(n) .nodes = n, .part = &compare, .day = { .node = ANY_NODE, .count = 120, .answered = 100 }
#define WRITE(n) .nodes = n, .part = &use, .day.node = OWN_NODE, .day.clients = n, .day.answered = 100
#define KILL(notes) "kill n2 for 20ms after " #notes " note;"
#define STORM_DAY(n, whom) .day = { .clients = n, .node = whom, .rate = 80, .ms = 1500, .weather = "storm for 1500ms" }
#define TALK_STORM .id = "notes", .title = "nodes exchange timestamped notes, and crash", \
	.nodes = 3, .part = &count, STORM_DAY(3, OWN_NODE), .swarm = { .min_nodes = 2, .max_nodes = 5 }
static const struct test variants[] = {
	{ TALK_STORM }, { TALK_STORM },
	{ .id = "receive", .title = "n1 receives vectors from a client, and crashes",
		.nodes = 3, .part = &count, STORM_DAY(1, 0), .swarm = { .min_nodes = 2, .max_nodes = 5 } },
	{ .id = "compare", .title = "nodes compare vectors",
		.nodes = 3, .part = &compare, STORM_DAY(3, ANY_NODE), .swarm = { .min_nodes = 2, .max_nodes = 5 } },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "count-one", .title = "one node advances and merges its clock", .points = 10, .nodes = 3, .part = &count,
		.day = { .clients = 1, .count = 60, .answered = 100 } },
	{ .id = "count-two", .title = "two nodes exchange messages", .points = 10, TALK(2), .day.count = 80 },
	{ .id = "count-odd", .title = "messages are lost, duplicated and reordered", .points = 10, TALK(5),
		.day.weather = "duplicate nodes > nodes 20%; reorder nodes > nodes 20%; loss nodes > nodes 10%" },
	{ .id = "count-restart", .title = "a node crashes repeatedly", .points = 10, TALK(2), .day.ms = 2000,
		.day.answer_ms = 300, .day.weather = KILL(4) KILL(10) KILL(17) KILL(25) KILL(34),
		.phases = PHASES(
			{ "crashes", "n2 crashes right after it has sent or received a note", .play = day_play },
			{ "mid-save", "n2 crashes in the middle of saving its clock",
				.play = play_interrupted_clock_saves, .needs = NEEDS_WRITE_CRASH },
			{ "receive", "n2 crashes right after it has answered a receive", .play = play_restart_after_receive }) },
	{ .id = "count-garbage", .title = "survives malformed messages", .points = 5, TALK(3), .day.garbage = true },
	{ .id = "compare-two", .title = "compares vectors with two entries", .points = 10, PAIRS(2) },
	{ .id = "compare-five", .title = "compares vectors with missing entries", .points = 10, PAIRS(5) },
	{ .id = "use-two", .title = "two partitioned replicas accept writes", .points = 15, WRITE(2),
		.limit_ms = 600000, .day.rate = 20, .day.ms = 2800,
		.day.weather = "500ms cut halves for 800ms; 2200ms cut halves", .day.linger_ms = 400,
		.phases = PHASES(
			{ "first-write", "the first write is made during a partition", .play = play_lost_first_write },
			{ "conflicts", "two more partitions; one outlasts the last write", .play = day_play },
			{ "long", "both replicas write, and stay apart for a minute",
				.play = play_long_partition, .needs = EXACT_TIME }) },
	{ .id = "use-five", .title = "five replicas on an unreliable network", .points = 15, WRITE(5),
		.limit_ms = 600000,
		.day.rate = 40, .day.ms = 2500, .day.weather = "loss nodes > nodes 20%; duplicate nodes > nodes 20%; "
			"reorder nodes > nodes 30%; 1s cut oddly for 500ms",
		.phases = PHASES(
			{ "unreliable", "a partition, and lost, duplicated and reordered messages", .play = day_play },
			{ "all-isolated", "each isolated replica gets a write; one gets 256 writes",
				.play = play_many_writes },
			{ "missed-write", "one replica misses a write on which the others agree",
				.play = play_missed_write }) },
	{ STORMS, .points = 5, .nodes = 4, .part = &use, .swarm = { .min_nodes = 2, .max_nodes = 5, .variants = variants },
		.day = { .clients = 4, .node = OWN_NODE, .rate = 50, .ms = 1500, .answered = 100, .weather = "gale for 1500ms" } },
	{ 0 },
};

/* Rule 15 promises distinct values to the graded tests. */
static const struct part repeat = { .id = "repeat", .title = "repeated values" };
static const struct test optional[] = {
	{ .id = "repeat", .title = "a client writes the same value twice", .nodes = 2, .part = &repeat,
		.play = play_repeated_value },
	{ 0 },
};

const struct lab lab_vector = {
	.id = "vector", .title = "vector clocks and conflicts", .stage = 2, .kind = LAB_LINES, .tests = tests, .calls = calls,
	.live_setup = LIVE_SETUP(LIVE_WORKLOADS(
		{ "count", .min_nodes = 2, .next = next_event, .day.node = OWN_NODE },
		{ "count", .next = next_event },
		{ "compare", .min_nodes = 2, .next = next_pair, .day.node = OWN_NODE },
		{ .next = next_write, .day.node = OWN_NODE })),
	.optional = optional, .picture = &vector_picture,
	.live = LIVE_CHECKS(
		{ "the clock condition, exact history", .request = clock_live_request, .judge = need_clock_condition,
			.tolerates = FAULT_BIT(FAULT_KILL), .broken_assumption = why_clocks_may_jump },
		{ "comparison", "compare", .request = take_pair, .judge = judge_compare, .tolerates = FAULT_BIT(FAULT_KILL) },
		{ "integrity, overwriting, no lost updates", "write read", .judge = judge_use,
			.broken_assumption = why_versions_may_jump }),
	.rules = LESSON_RULES(
		RULE(RULE_CLOCK_CONDITION, "every event advances the clock"),
		RULE(RULE_CLOCK_CONDITION, "receive rule"),
		RULE(RULE_EXACT_HISTORY, "only the causal past"),
		RULE(RULE_TIMESTAMPED_MESSAGES, "timestamped messages"),
		RULE(RULE_TIMESTAMPED_MESSAGES, "a send request sends"),
		RULE(RULE_TIMESTAMPED_MESSAGES, "a receipt is an event"),
		RULE(RULE_RECOVERY, "clock survives a restart"),
		RULE(RULE_REPLIES, "availability"),
		RULE_IN("use", RULE_AVAILABILITY, "availability"),
		RULE(RULE_MALFORMED, "input validation"),
		RULE(RULE_MALFORMED, "rejected requests"),
		RULE(RULE_INTEGRITY, "integrity"),
		RULE(RULE_INTEGRITY, "no duplication"),
		RULE(RULE_INTEGRITY, "no shared state"),
		RULE(RULE_OVERWRITING, "a write supersedes"),
		RULE(RULE_NO_LOST_UPDATES, "no lost updates"),
		RULE(RULE_CONVERGENCE, "convergence")),
};
