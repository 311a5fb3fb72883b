/* shard_scans.c - range scans, on a quiet table and while ranges split. */
#include "claims.h"
#include "field.h"
#include "shard.h"

#include "costs.h"
#include "query.h"
#include "scene.h"
#include "swarm.h"

/* --- scans --- */

static const char *wanted_keys(struct play *p, const struct table *t, const char *from, const char *to)
{
	const char *text = "";
	for (size_t i = 0; i < t->now->n; i++) /* they are in order */
		if (strcmp(t->now->item[i].key, from) >= 0 && strcmp(t->now->item[i].key, to) < 0)
			text = play_text(p, "%s%s\"%s\"", text, *text ? "," : "", t->now->item[i].key);
	return play_text(p, "[%s]", text);
}

/* Of two lists of keys, the first that stands in one alone; "": they have the same. */
static const char *first_without(struct play *p, const json_t *keys, const json_t *others)
{
	for (size_t i = 0; i < json_array_size(keys); i++) {
		const json_t *key = json_array_get(keys, i);
		size_t k = 0;
		while (k < json_array_size(others) && !json_equal(key, json_array_get(others, k)))
			k++;
		if (k == json_array_size(others))
			return play_text(p, "%s", json_is_string(key) ? json_string_value(key) : "a non-string element");
	}
	return "";
}

[[noreturn]] static void fail_scan(struct play *p, const struct op *op, const char *wanted)
{
	const json_t *seen = json_get(play_answer(p, op), "keys"), *right = play_json(p, slice_of(wanted));
	const char *more = first_without(p, seen, right), *less = first_without(p, right, seen);
	const char *what = *more ? play_text(p, "%s should not be included", more) : *less ? play_text(p, "%s is missing",
		less) :
		json_array_size(seen) == json_array_size(right) ? "the keys are out of order" : "some keys are duplicated";
	struct finding_claim claim = CLAIM_WRONG(op->return_seq, *more ? "included it" : "returned a wrong list");
	struct finding_subject subject = SUBJECT("request", "scan", op->call_seq);
	if (*more || *less)
		subject = (struct finding_subject)SUBJECT("key", *more ? more : less, 0);
	if (!*more && *less)
		claim = (struct finding_claim)CLAIM_LACKS(op->return_seq, "left it out");
	FAIL_OPS(p, OPS(op), .rule = "range scan: the result is exactly the keys in the range, sorted", .expected = wanted,
		.kind = FINDING_SAFETY, .seen = play_text(p, "%s: %s", what, say_answer(p, op)),
		.hint = *more ? "check the bounds: `from` is inclusive and `to` is exclusive" :
			"do you query every node that overlaps the range, and sort the combined results?",
		.lesson_rule = RULE_RANGE_SCANS, .subject = subject,
		.claims = { claim });
}

/* A range that is empty by its bounds may also be rejected as malformed. */
static void need_scan(struct play *p, int node, const char *from, const char *to)
{
	const struct op *op = play_ask(p, node, "{\"type\":\"scan\",\"from\":\"%s\",\"to\":\"%s\"}", from, to);
	if (strcmp(from, to) >= 0 && op->status == OP_FAILED && op->code == ERROR_MALFORMED)
		return;
	need_answer(p, op);
	need_keys(p, op);
	const char *wanted = wanted_keys(p, shard_table(p), from, to);
	struct slice keys = field_value(op->answer, "keys");
	if (!json_same(keys.s ? keys : SLICE("[]"), slice_of(wanted)))
		fail_scan(p, op, wanted);
}

/* Any key may be a boundary, so each of n consecutive keys begins and ends a scan. Other bounds are no keys at all. */
void shard_scan_edges(struct play *p, lane_set, int64_t n)
{
	static const char *const ranges[][2] = { { "", "~" }, { "", "a" }, { "~", "~~" }, { "c", "q" }, { "m", "m" },
		{ "q", "c" } };
	const struct shares *now = shard_table(p)->now;
	size_t first = now->n > (size_t)n ? rng_below(play_rng(p), now->n - (size_t)n) : 0;
	for (size_t i = first; i < first + (size_t)n && i < now->n; i++) {
		const char *key = now->item[i].key;
		need_scan(p, play_one(p, scene_all(p)), key, play_text(p, "%s0", key));
		need_scan(p, play_one(p, scene_all(p)), now->item[i ? i - 1 : 0].key, key);
	}
	for (size_t i = 0; i < ARRAY_LEN(ranges); i++)
		need_scan(p, play_one(p, scene_all(p)), ranges[i][0], ranges[i][1]);
}

void shard_scan(struct play *p, lane_set, int64_t n)
{
	const struct table *t = shard_table(p);
	int64_t began = play_now(p);
	play_cost_begins(p);
	for (int64_t i = 0; i < n && t->now->n; i++) {
		size_t first = rng_below(play_rng(p), t->now->n), end = first + 5 + rng_below(play_rng(p), 10);
		const char *from = t->now->item[first].key, *to = end < t->now->n ? t->now->item[end].key : "~";
		need_scan(p, (int)(i % play_nodes(p)), from, to);
	}
	need_within_limit(p, first_message_beyond(p, (struct counted_messages){ .since_ns = began }, 3 * (double)n),
		"messages per scan", (double)measure_traffic(p, began, play_now(p)).server_messages / (double)n, 3, "",
		"does your node query only the nodes whose ranges overlap the scan?");
}

/* --- scans while ranges split --- */

enum { SCAN_ROUNDS = 100, SCAN_EVERY_MS = 3, SCAN_TIMEOUT_MS = 1000 };

/* The first put of each key, by the key's number; NULL where none was sent. */
static const struct op **puts_by_key(struct play *p)
{
	const struct op **put = arena_zero(play_arena(p), (shard_table(p)->n + 1) * sizeof *put);
	for (size_t i = history_count(play_history(p)); i-- > 0;) {
		const struct op *op = history_at(play_history(p), i);
		if (op_counts(op) && op_is(op, "put"))
			put[shard_key_number(json_get_string(play_json(p, op->request), "key", NULL))] = op;
	}
	return put;
}

/* A hint about a node that the scan's node wrote to, and then waited for in vain; NULL if there is none. */
static const char *why_incomplete(struct play *p, const struct op *scan)
{
	enum { SHORTEST_TIMEOUT_MS = 100 };
	for (int node = 0; node < play_nodes(p); node++) {
		uint64_t heard = last_event(p, EVENT_RECV, node, scan->node, scan->return_seq), asked = 0;
		for (uint64_t seq = scan->return_seq;
			(seq = last_event(p, EVENT_SEND, scan->node, node, seq)) > scan->call_seq;)
			asked = seq > heard ? seq : asked;
		if (asked && scan->return_ns - trace_at(play_trace(p), asked)->t_ns >= SHORTEST_TIMEOUT_MS * NS_PER_MS)
			return play_text(p, "%s, and answered the scan without having heard from %s since. Does a part of a scan "
				"that times out count as empty?", hint_cite(p, asked), play_node_name(p, node));
	}
	return NULL;
}

[[noreturn]] static void fail_live_scan(struct play *p, const struct op *scan, const struct op *put, const char *key,
	const char *what)
{
	struct finding_claim claim = CLAIM_WRONG(scan->return_seq, "listed it wrongly");
	if (put)
		claim = (struct finding_claim)CLAIM_LACKS(scan->return_seq, "left it out of a scan");
	const char *silent = put ? why_incomplete(p, scan) : NULL;
	(play_fail_ops)(p, OPS(put ? put : scan, scan), (struct finding){
		.rule = "range scan: a scan during a split returns every stored key once", .kind = FINDING_SAFETY,
		.expected = "every key that was acknowledged before the scan began, once and in order, and only written keys",
		.seen = play_text(p, "%s %s: %s", key, what, say_answer(p, scan)),
		.hint = silent ? silent :
			"which nodes did this scan ask, and what did each contribute? If a range was moving, does a scan retry "
			"when a node is in another epoch, or still waits for keys? Does it query every overlapping range, and sort "
			"the result?",
		.lesson_rule = RULE_SCANS_DURING_SPLITS,
		.subject = SUBJECT("key", *key ? key : "\"\"", put ? put->call_seq : 0),
		.claims = { CLAIM(put ? put->return_seq : 0, "acknowledged its put"), claim } });
}
#define fail_live_scan(p, ...) fail_live_scan(CHECK_HERE(p), __VA_ARGS__)

static bool is_in_range(const struct op *scan, const char *key)
{
	struct slice from = json_member(scan->request, "from"), to = json_member(scan->request, "to");
	return *key >= from.s[1] && *key < to.s[1];
}

/* The scan's bounds are single letters. A key whose put overlaps the scan may be included or not. */
static void need_stored_keys(struct play *p, const struct op *scan, const struct op **put)
{
	const struct table *t = shard_table(p);
	const json_t *keys = json_get(play_answer(p, scan), "keys");
	bool *listed = arena_zero(play_arena(p), t->n + 1);
	const char *previous = "";
	for (size_t i = 0; i < json_array_size(keys); i++) {
		const char *key = json_string_value(json_array_get(keys, i));
		int64_t k = shard_key_number(key);
		if (k < 0 || (size_t)k >= t->n || strcmp(key, t->key[k]) != 0 || !put[k] || put[k]->call_seq > scan->return_seq)
			fail_live_scan(p, scan, NULL, play_quote(p, slice_of(key)), "had not been written");
		if (!is_in_range(scan, key))
			fail_live_scan(p, scan, NULL, key, "is outside the range");
		if (listed[k] || strcmp(previous, key) > 0)
			fail_live_scan(p, scan, NULL, key, listed[k] ? "is duplicated" : "is out of order");
		listed[k] = true;
		previous = key;
	}
	for (size_t k = 0; k < t->n; k++)
		if (!listed[k] && put[k] && put[k]->status == OP_OK && put[k]->return_seq < scan->call_seq &&
			is_in_range(scan, t->key[k]))
			fail_live_scan(p, scan, put[k], t->key[k],
				play_text(p, "is missing, although its put was acknowledged at %s", say_time(p, put[k]->return_ns)));
}

/* As `fill`, while a client of each node scans the whole table again and again. These scans may fail or time out. */
void shard_fill_and_scan(struct play *p, lane_set, int64_t n)
{
	static const char all[] = "{\"type\":\"scan\",\"from\":\"a\",\"to\":\"~\"}";
	struct table *t = shard_table(p);
	struct op *scan[NODES_MAX] = { NULL };
	int64_t keys = n * lane_set_count(t->members);
	play_workload_start(p, &(struct workload){ .clients = CLIENTS, .count = keys, .next = shard_next_new,
		.done = shard_see_answer,
		.stop = &t->silence });
	for (int round = 0; round < SCAN_ROUNDS && (int64_t)t->n < keys; round++) {
		for (int i = 0; i < play_nodes(p); i++)
			if (!scan[i] || scan[i]->status != OP_PENDING)
				scan[i] = play_send_body(p, CLIENTS + 1 + i, i, slice_of(all), SCAN_TIMEOUT_MS);
		play_for(p, SCAN_EVERY_MS);
	}
	play_workload_wait(p);
	need_answers(p, 100);
	for (int i = 0; i < play_nodes(p); i++)
		if (scan[i])
			play_wait(p, scan[i]);
}

/* Checks the scans of fill_and_scan, which are the only ones that began before the first look. */
void shard_need_live_scans(struct play *p, lane_set, int64_t)
{
	const struct op **put = puts_by_key(p);
	size_t checked = 0;
	FOR_OPS(op, p, NULL) {
		if (!op_is(op, "scan") || op->status != OP_OK || op->call_seq > shard_table(p)->now->list[0]->call_seq)
			continue;
		need_keys(p, op);
		need_stored_keys(p, op, put);
		checked++;
	}
	play_measure(p, "scans checked during the puts", (double)checked, "", NULL);
}

/* New keys make ranges split, while other clients scan the table or a part of it, and overwrite old keys. */
void shard_next_growing(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	enum { PUT, GET, SCAN, OVERWRITE, SCAN_PART, KINDS };
	struct table *t = shard_table(p);
	char from = (char)('a' + rng_below(rng, 20));
	switch (swarm_operation(p, rng, (const unsigned[KINDS]){ 12, 3, 3, 3, 2 }, KINDS)) {
	case PUT:
		t->skipped += op->status == OP_SKIPPED;
		buf_str(body, shard_ask_put(p, shard_new_key(p, t, swarm_option(p, "keys in order"))));
		break;
	case OVERWRITE: buf_str(body, shard_ask_put(p, t->key[rng_below(rng, FEW)])); break;
	case SCAN_PART: buf_printf(body, "{\"type\":\"scan\",\"from\":\"%c\",\"to\":\"%c\"}", from, from + 6); break;
	case GET: buf_str(body, shard_ask_get(p, t->key[rng_below(rng, t->n)])); break;
	default: buf_str(body, "{\"type\":\"scan\",\"from\":\"a\",\"to\":\"~\"}"); break;
	}
}

void shard_judge_scans(struct play *p)
{
	const struct op **put = puts_by_key(p);
	FOR_OPS(op, p, NULL) {
		if (op->status == OP_OK && op_is(op, "scan"))
			need_stored_keys(p, op, put);
	}
	shard_need_one_table(p);
	for (size_t k = 0; k < shard_table(p)->n; k++) /* so that every key exists */
		if (put[k] && put[k]->status != OP_OK)
			shard_put_value(p, shard_table(p)->key[k], 1000 + shard_table(p)->values++);
	play_for(p, SHARD_SETTLE_MS);
	shard_judge_day(p);
	shard_scan_edges(p, 0, 4);
}
