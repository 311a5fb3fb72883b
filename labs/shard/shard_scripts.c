/* shard_scripts.c - the words of the scripted tests. */
#include "op_claims.h"
#include "shard.h"

#include "parts/edge_values.h"
#include "scene.h"
#include "weather.h"

/* So many keys for each node that belongs. */
static void fill(struct play *p, lane_set, int64_t n)
{
	shard_ask_many(p, shard_next_new, n * lane_set_count(shard_table(p)->members), NULL);
}

static void fill_in_order(struct play *p, lane_set, int64_t n)
{
	shard_ask_many(p, shard_next_new, n * lane_set_count(shard_table(p)->members), p);
}

static void get(struct play *p, lane_set, int64_t n)
{
	shard_ask_many(p, shard_next_get, n, NULL);
	shard_need_found(p);
}

static void need_value(struct play *p, const char *key)
{
	const struct op *put = play_ask(p, 0, "%s", shard_ask_put(p, key));
	need_answer(p, put);
	const struct op *read = play_ask(p, 0, "%s", shard_ask_get(p, key));
	need_answer(p, read);
	need_keys(p, read);
	int64_t value = json_get_int(play_json(p, put->request), "value", 0);
	if (json_get_int(play_answer(p, read), "value", 0) != value)
		FAIL_OPS(p, OPS(put, read), .rule = "read-your-writes: a get returns the latest value", .kind = FINDING_SAFETY,
			.expected = play_text(p, "%lld for %s", (long long)value, key), .seen = say_answer(p, read),
			.hint = "check that `put` overwrites an existing value, and that `get` reads the same table",
			.lesson_rule = RULE_LINEARIZABILITY, .subject = subject_in_request(p, put, "key"),
			.claims = { claim_write(p, put, "value"), claim_wrong_result(p, read, "value") });
}

/* Each key gets a new value, and is read at once. */
static void read_back(struct play *p, lane_set, int64_t)
{
	for (size_t i = 0; i < shard_table(p)->n; i++)
		need_value(p, shard_table(p)->key[i]);
}

/* Gives the first n keys values that a careless node takes for none, or cuts short. */
static void put_extremes(struct play *p, lane_set, int64_t n)
{
	static const int64_t values[] = { 0, -1, LARGEST_EXACT_INT, -LARGEST_EXACT_INT };
	for (size_t i = 0; i < (size_t)n && !shard_table(p)->skipped; i++)
		shard_put_value(p, shard_table(p)->key[i], values[i % ARRAY_LEN(values)]);
}

/* A node that takes a missing key for 0 sees no change in this put. */
static void put_new_zero(struct play *p, lane_set, int64_t)
{
	shard_put_value(p, shard_new_key(p, shard_table(p), false), 0);
}

/* For each of n keys, n1 gets the same put twice, and another node overwrites the key in between. */
static void restore_values(struct play *p, lane_set, int64_t n)
{
	int last = play_nodes(p) - 1;
	for (int64_t i = 0; i < n; i++) {
		const char *key = shard_table(p)->key[i], *put = shard_ask_put(p, key);
		need_answer(p, play_ask(p, 0, "%s", put));
		need_answer(p, play_ask(p, last, "%s", shard_ask_put(p, key)));
		need_answer(p, play_ask(p, 0, "%s", put));
		need_answer(p, play_ask(p, last, "%s", shard_ask_get(p, key)));
	}
}

static void next_in_turn(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *asked)
{
	op->node = (int)rng_below(rng, (uint64_t)play_nodes(p));
	buf_str(body, shard_ask_get(p, shard_table(p)->key[(*(size_t *)asked)++]));
}

void shard_get_all(struct play *p, lane_set, int64_t)
{
	size_t asked = 0;
	shard_ask_many(p, next_in_turn, (int64_t)shard_table(p)->n, &asked);
	shard_need_found(p);
}

/* Its keeper is asked, and all who have to ask that one. */
static void ask_unknown(struct play *p, lane_set, int64_t)
{
	for (int i = 0; i < play_nodes(p); i++) {
		const struct op *op = play_ask(p, i, "{\"type\":\"get\",\"key\":\"eve\"}");
		if (op->status == OP_FAILED && op->code == ERROR_NO_KEY)
			continue;
		if (op->status != OP_OK)
			need_answer(p, op);
		FAIL_OPS(p, OPS(op), .rule = "validity: a get of an unknown key fails", .kind = FINDING_SAFETY,
			.expected = "error 20, because the key \"eve\" was never written", .seen = say_answer(p, op),
			.hint = "does the owner return error 20 for a missing key, and does the forwarding node relay that error?",
			.lesson_rule = RULE_LINEARIZABILITY, .subject = subject_in_request(p, op, "key"),
			.claims = { claim_wrong_result(p, op, "value") });
	}
}

void shard_look(struct play *p, lane_set, int64_t)
{
	struct table *t = shard_table(p);
	t->before = t->now;
	t->now = shares_look(p, "keys", "keys");
	size_t written = t->n;
	const char **keys = t->skipped ? shard_written_keys(p, &written) : t->key;
	need_shares(p, t->now, keys, written, t->members);
	play_measure(p, t->before ? "keys with exactly one owner afterwards" : "keys with exactly one owner",
		(double)t->n, "", NULL);
}

void shard_need_owners(struct play *p) { shard_look(p, 0, 0); }

/* What goes to the last node takes longer than a word to n1: who says "done" too early is found out. */
static void slow(struct play *p, lane_set, int64_t)
{
	weather_begin(p, "latency n2,n3,n4 > n5 60ms");
}

const struct op *shard_send_change(struct play *p, bool joins, lane_set node)
{
	struct table *t = shard_table(p);
	t->members = joins ? t->members | node : t->members & ~node;
	return play_send(p, 0, "{\"type\":\"%s\",\"node\":\"%s\"}", joins ? "join" : "leave",
		play_node_name(p, lane_first(node)));
}

void shard_change(struct play *p, bool joins, lane_set node)
{
	const struct op *op = shard_send_change(p, joins, node);
	play_wait(p, op);
	need_answer(p, op);
}

static void join(struct play *p, lane_set set, int64_t)
{
	shard_change(p, true, set);
}

static void leave(struct play *p, lane_set set, int64_t)
{
	shard_change(p, false, set);
}

/* Members leave until two remain, so that hundreds of keys move from one node to another. */
static void drain(struct play *p, lane_set set, int64_t)
{
	enum { REMAINING = 2, GETS = 100 };
	for (int node = play_nodes(p) - 1; node >= REMAINING; node--)
		shard_change(p, false, lane_bit(node));
	shard_look(p, set, 0);
	get(p, set, GETS);
}

/* The bounds on balance and on moves hold only for many keys. */
static void even(struct play *p, lane_set, int64_t percent)
{
	need_balance(p, shard_table(p)->now, shard_table(p)->members, shard_table(p)->skipped ? 0 : (double)percent / 100);
}

/* One part of n, and so many percent more; n is the number of nodes that shared the keys when they were most. */
static void few_moves(struct play *p, lane_set, int64_t more)
{
	const struct table *t = shard_table(p);
	int now = 0, before = 0;
	for (int i = 0; i < play_nodes(p); i++) {
		now += t->now->kept[i] != 0;
		before += t->before->kept[i] != 0;
	}
	need_few_moves(p, t->before, t->now,
		more && !t->skipped ? 100.0 / (now > before ? now : before) + (double)more : 0);
}

/* The last node has joined. If it has no keys, `more` are first written for each member: before virtual nodes are
 * added, its one segment of the ring may be empty by accident. With too few keys, any node's share may be. */
void shard_need_share(struct play *p, lane_set set, int64_t more)
{
	enum { FEWEST_PER_MEMBER = 12 };
	const struct table *t = shard_table(p);
	const struct op *joined = shard_last_change(p, UINT64_MAX);
	int last = play_nodes(p) - 1;
	if (more && !t->now->kept[last]) {
		fill(p, set, more);
		shard_look(p, set, 0);
	}
	if (t->now->kept[last] || t->now->n < FEWEST_PER_MEMBER * (size_t)play_nodes(p))
		return;
	const char *name = play_node_name(p, last);
	FAIL_OPS(p, OPS(joined, t->now->list[last]), .rule = "rebalancing: a node that joins takes over keys",
		.expected = play_text(p, "%s owns some of the %zu keys after it has joined", name, t->now->n),
		.seen = play_text(p, "%s; then %s", say_answer(p, joined), say_answer(p, t->now->list[last])),
		.hint = play_text(p, "does `join` add %s to the member list of every node, and does each node transfer the "
			"keys that it no longer owns?", name), .kind = FINDING_OTHER,
		.lesson_rule = RULE_REBALANCING, .subject = SUBJECT("node", name, joined->call_seq),
		.claims = { CLAIM(joined->return_seq, "acknowledged its join"),
			CLAIM_WRONG(t->now->list[last]->return_seq, "lists no keys") });
}

void shard_prove(struct play *p, lane_set, int64_t)
{
	need_proof(p, shard_table(p)->now, shard_ask_get);
}

static lane_set spare(struct play *p)
{
	return scene_all(p) & ~shard_table(p)->members;
}

static const struct scene_word words[] = {
	{ .name = "spare", .set = spare },
	{ .name = "fill", .act = fill }, { .name = "fill-in-order", .act = fill_in_order }, { .name = "get", .act = get },
	{ .name = "unknown", .act = ask_unknown }, { .name = "slow", .act = slow },
	{ .name = "read-back", .act = read_back },
	{ .name = "look", .act = shard_look }, { .name = "join", .act = join }, { .name = "leave", .act = leave },
	{ .name = "even", .act = even }, { .name = "few-moves", .act = few_moves }, { .name = "prove", .act = shard_prove },
	{ .name = "place", .act = shard_place }, { .name = "placed", .act = shard_need_placed },
	{ .name = "scan", .act = shard_scan },
	{ .name = "fill-and-scan", .act = shard_fill_and_scan }, { .name = "live-scans", .act = shard_need_live_scans },
	{ .name = "share", .act = shard_need_share }, { .name = "extremes", .act = put_extremes },
	{ .name = "get-all", .act = shard_get_all }, { .name = "place-unwritten", .act = shard_place_unwritten },
	{ .name = "scan-edges", .act = shard_scan_edges }, { .name = "drain", .act = drain },
	{ .name = "new-zero", .act = put_new_zero }, { .name = "restore", .act = restore_values }, { 0 },
};

void shard_play_script(struct play *p)
{
	shard_begin(p);
	play_phases(p, words);
	shard_need_one_table(p);
}
