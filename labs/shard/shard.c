/* shard.c - one table on many nodes: each key is kept by one of them, and any node can be asked.
 *
 * How a node finds out who keeps a key is the `strategy` in its config. What the judge knows of it are answers, and the
 * lists of what each node keeps (shares.h). */
#include "canon.h"
#include "carried.h"
#include "parts/edge_values.h"
#include "shard.h"
#include "shard_faults.h"
#include "scene.h"
#include "shares.h"
#include "swarm.h"
#include "validation.h"
#include "weather.h"

enum { CLIENTS = 8, FEW = 60 /* keys of a day */, HOT = 4 /* of them are asked for as often as all others */ };

struct table {
	const char **key;     /* all that were given a value */
	size_t n, cap;
	size_t skipped;       /* so many of their puts were left out by shrink */
	int64_t values;       /* so many were given: each is another one */
	lane_set members;     /* nodes that belong */
	const struct shares *now, *before; /* the last two looks */
	const char **placed;  /* keys that were put on a node, and that node */
	int *place;
	size_t placed_n;
	bool silence;         /* a request had no answer: nothing more is asked */
	struct shard_faults faults;
};

static struct table *table_of(struct play *p) { return play_data(p); }

/* --- the answers are those of one table ---
 *
 * A key is a letter and its number: "t0042". */

static int64_t key_number(const char *key)
{
	return key && strlen(key) >= 5 ? strtol(key + 1, NULL, 10) : -1;
}

static bool take(struct play *p, const struct op *op, struct lin_op *out)
{
	const json_t *asked = play_json(p, op->request);
	bool get = strcmp(op->f, "get") == 0;
	out->f = get ? LIN_READ : LIN_WRITE;
	out->key = key_number(json_get_string(asked, "key", NULL));
	out->value = json_get_int(asked, "value", 0);
	out->result = op->status == OP_OK ? json_get_int(play_answer(p, op), "value", 0) : LIN_NIL;
	return out->key >= 0 && (get ? !lin_is_maybe(out) : strcmp(op->f, "put") == 0);
}

/* The last request about membership that began before a place; NULL: none. */
static const struct op *last_change(struct play *p, uint64_t before)
{
	const struct op *last = NULL;
	for (size_t i = 0; i < history_count(play_history(p)); i++) {
		const struct op *op = history_at(play_history(p), i);
		if (op->call_seq && op->call_seq < before && (strcmp(op->f, "join") == 0 || strcmp(op->f, "leave") == 0))
			last = op;
	}
	return last;
}

/* When the node died that had got this value last; if it did not: where to look for any other death. Answers tell the
 * value, too, but do not hand it over. */
static uint64_t death_of_keeper(struct play *p, const struct op *put, uint64_t until)
{
	int64_t value = json_get_int(play_json(p, put->request), "value", 0);
	uint64_t got = put->call_seq;
	lane_set all = scene_all(p);
	int keeper = put->node;
	const struct event *e = next_carrying(p, EVENT_RECV, value, got, until, all, all);
	for (; e; e = next_carrying(p, EVENT_RECV, value, e->seq + 1, until, all, all)) {
		if (e->arg >= 0)
			continue;
		keeper = e->dst;
		got = e->seq;
	}
	uint64_t kill = last_event(p, EVENT_KILL, keeper, LANE_NONE, until);
	return kill > got ? kill : put->call_seq;
}

static _Noreturn void fail_lost(struct play *p, const struct op *put, const struct op *get)
{
	const struct op *change = last_change(p, get->return_seq);
	uint64_t kill = 0;
	const char *crash = say_crash(p, death_of_keeper(p, put, get->return_seq), get->return_seq, &kill);
	const char *since = change && change->return_seq > put->return_seq ? play_text(p, "; \"%s %s\" was requested at %s",
		change->f, json_get_string(play_json(p, change->request), "node", "?"), say_time(p, change->call_ns)) : "";
	FAIL_OPS(p, OPS(put, get), .rule = "durability: a stored key can be read from any node",
		.expected = play_text(p, "a value for %s, because %s acknowledged a put at %s",
			json_get_string(play_json(p, put->request), "key", "?"), play_node_name(p, put->node),
			say_time(p, put->return_ns)),
		.seen = play_text(p, "%s%s%s", say_answer(p, get), since, crash),
		.hint = "which node owned this key at the time of the put, and which owns it now? Check how requests are routed and "
			"how the key migrates",
		.evidence = { kill ? kill : change && *since ? change->call_seq : 0 });
}

/* "No such key", although somebody was told that it is there. */
static void need_found(struct play *p)
{
	const struct history *h = play_history(p);
	const struct op **put = arena_zero(play_arena(p), (table_of(p)->n + 1) * sizeof *put);
	for (size_t i = 0; i < history_count(h); i++) {
		const struct op *op = history_at(h, i);
		int64_t key = key_number(json_get_string(play_json(p, op->request), "key", NULL));
		if (key < 0 || (size_t)key >= table_of(p)->n)
			continue;
		if (strcmp(op->f, "put") == 0 && op->status == OP_OK && (!put[key] || op->return_seq < put[key]->return_seq))
			put[key] = op;
		if (strcmp(op->f, "get") == 0 && op->status == OP_FAILED && op->code == ERROR_NO_KEY && put[key] &&
			put[key]->return_seq < op->call_seq)
			fail_lost(p, put[key], op);
	}
}

static const char *why_extreme(struct play *p, const struct op *const *ops, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		int64_t value = json_get_int(play_json(p, ops[i]->request), "value", 1);
		if (value <= 0 || value > INT32_MAX)
			return "one of these values is 0, negative or large. Does it keep its sign and all 64 bits when it is "
				"forwarded, saved and transferred?";
	}
	return NULL;
}

static void need_one_table(struct play *p)
{
	need_found(p);
	need_order(p, &(struct object){ .take = take, .model = &lin_map, .key = "key", .refusal = ERROR_NO_KEY,
		.hint = "could two nodes have served this key at the same time? The old owner must stop before the new owner "
			"starts", .diagnose = why_extreme });
}

/* --- clients --- */

/* The same keys whatever the seed: a node whose shares are even enough has them so each time. Only storms, which do
 * not check the balance, may have some long ones. */
static const char *new_key(struct play *p, struct table *t, bool in_order)
{
	char letter = in_order ? 't' : (char)('a' + 7 * t->n % 26);
	t->key = arena_room(play_arena(p), t->key, t->n, &t->cap, sizeof *t->key);
	t->key[t->n] = play_text(p, "%c%04zu", letter, t->n);
	if (t->n % 7 == 1 && swarm_option(p, "awkward keys"))
		t->key[t->n] = play_text(p, "%s: A long key, with spaces and [brackets] %040d", t->key[t->n], 0);
	return t->key[t->n++];
}

static const char *ask_get(struct play *p, const char *key)
{
	return play_text(p, "{\"type\":\"get\",\"key\":\"%s\"}", key);
}

static const char *ask_put(struct play *p, const char *key)
{
	long long value = 1000 + table_of(p)->values++;
	return play_text(p, "{\"type\":\"put\",\"key\":\"%s\",\"value\":%lld}", key, value);
}

static void next_new(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *in_order)
{
	struct table *t = table_of(p);
	op->node = (int)rng_below(rng, (uint64_t)play_nodes(p));
	t->skipped += op->status == OP_SKIPPED;
	buf_str(body, ask_put(p, new_key(p, t, in_order != NULL)));
}

static void next_get(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	const struct table *t = table_of(p);
	(void)arg;
	op->node = (int)rng_below(rng, (uint64_t)play_nodes(p));
	buf_str(body, ask_get(p, t->key[rng_below(rng, t->n)]));
}

static void see_answer(struct play *p, struct op *op, void *arg)
{
	(void)arg;
	need_keys(p, op);
	table_of(p)->silence |= op_is_owed(p, op);
}

typedef void next_fn(struct play *, struct op *, struct rng *, struct buf *, void *);

static void ask_many(struct play *p, next_fn *next, int64_t n, void *arg)
{
	play_workload(p, &(struct workload){ .clients = CLIENTS, .count = n, .next = next, .done = see_answer, .arg = arg,
		.stop = &table_of(p)->silence });
	need_answers(p, 100);
}

/* --- words of the scripts --- */

/* So many keys for each node that belongs. */
static void fill(struct play *p, lane_set set, int64_t n)
{
	(void)set;
	ask_many(p, next_new, n * lane_set_count(table_of(p)->members), NULL);
}

static void fill_in_order(struct play *p, lane_set set, int64_t n)
{
	(void)set;
	ask_many(p, next_new, n * lane_set_count(table_of(p)->members), p);
}

static void get(struct play *p, lane_set set, int64_t n)
{
	(void)set;
	ask_many(p, next_get, n, NULL);
	need_found(p);
}

static void need_value(struct play *p, const char *key)
{
	const struct op *put = play_ask(p, 0, "%s", ask_put(p, key));
	need_answer(p, put);
	const struct op *read = play_ask(p, 0, "%s", ask_get(p, key));
	need_answer(p, read);
	need_keys(p, read);
	int64_t value = json_get_int(play_json(p, put->request), "value", 0);
	if (json_get_int(play_answer(p, read), "value", 0) != value)
		FAIL_OPS(p, OPS(put, read), .rule = "read-your-writes: a get returns the latest value",
			.expected = play_text(p, "%lld for %s", (long long)value, key), .seen = say_answer(p, read),
			.hint = "check that `put` overwrites an existing value, and that `get` reads the same table");
}

/* Each key gets a new value, and is read at once. */
static void read_back(struct play *p, lane_set set, int64_t n)
{
	(void)set, (void)n;
	for (size_t i = 0; i < table_of(p)->n; i++)
		need_value(p, table_of(p)->key[i]);
}

static void put_value(struct play *p, const char *key, int64_t value)
{
	need_answer(p, play_ask(p, play_one(p, scene_all(p)), "{\"type\":\"put\",\"key\":\"%s\",\"value\":%lld}", key,
		(long long)value));
}

void shard_overwrite_all(struct play *p)
{
	struct table *t = table_of(p);
	for (size_t i = 0; i < t->n; i++)
		put_value(p, t->key[i], 1000 + t->values++);
}

/* Gives the first n keys values that a careless node takes for none, or cuts short. */
static void put_extremes(struct play *p, lane_set set, int64_t n)
{
	static const int64_t values[] = { 0, -1, LARGEST_EXACT_INT, -LARGEST_EXACT_INT };
	(void)set;
	for (size_t i = 0; i < (size_t)n && !table_of(p)->skipped; i++)
		put_value(p, table_of(p)->key[i], values[i % ARRAY_LEN(values)]);
}

static void next_in_turn(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *asked)
{
	op->node = (int)rng_below(rng, (uint64_t)play_nodes(p));
	buf_str(body, ask_get(p, table_of(p)->key[(*(size_t *)asked)++]));
}

static void get_all(struct play *p, lane_set set, int64_t n)
{
	size_t asked = 0;
	(void)set, (void)n;
	ask_many(p, next_in_turn, (int64_t)table_of(p)->n, &asked);
	need_found(p);
}

/* Its keeper is asked, and all who have to ask that one. */
static void ask_unknown(struct play *p, lane_set set, int64_t n)
{
	(void)set, (void)n;
	for (int i = 0; i < play_nodes(p); i++) {
		const struct op *op = play_ask(p, i, "{\"type\":\"get\",\"key\":\"eve\"}");
		if (op->status == OP_FAILED && op->code == ERROR_NO_KEY)
			continue;
		if (op->status != OP_OK)
			need_answer(p, op);
		FAIL_OPS(p, OPS(op), .rule = "validity: a get of an unknown key fails",
			.expected = "error 20, because the key \"eve\" was never written", .seen = say_answer(p, op),
			.hint = "does the owner return error 20 for a missing key, and does the forwarding node relay that error?");
	}
}

/* The keys for which a put was sent: all of them, unless shrink has left some out. */
static const char **written_keys(struct play *p, size_t *n)
{
	const struct table *t = table_of(p);
	const char **key = arena_zero(play_arena(p), (t->n + 1) * sizeof *key);
	for (size_t i = 0; i < history_count(play_history(p)); i++) {
		const struct op *op = history_at(play_history(p), i);
		if (!op_counts(op) || strcmp(op->f, "put") != 0)
			continue;
		int64_t k = key_number(json_get_string(play_json(p, op->request), "key", NULL));
		if (k >= 0 && (size_t)k < t->n)
			key[k] = t->key[k];
	}
	*n = 0;
	for (size_t k = 0; k < t->n; k++)
		if (key[k])
			key[(*n)++] = key[k];
	return key;
}

static void look(struct play *p, lane_set set, int64_t n)
{
	struct table *t = table_of(p);
	(void)set, (void)n;
	t->before = t->now;
	t->now = shares_look(p, "keys", "keys");
	size_t written = t->n;
	const char **keys = t->skipped ? written_keys(p, &written) : t->key;
	need_shares(p, t->now, keys, written, t->members);
	play_measure(p, t->before ? "keys with exactly one owner afterwards" : "keys with exactly one owner", (double)t->n, "",
		NULL);
}

void shard_need_owners(struct play *p) { look(p, 0, 0); }

/* What goes to the last node takes longer than a word to n1: who says "done" too early is found out. */
static void slow(struct play *p, lane_set set, int64_t n)
{
	(void)set, (void)n;
	weather_begin(p, "latency n2,n3,n4 > n5 60ms");
}

const struct op *shard_send_change(struct play *p, bool joins, lane_set node)
{
	struct table *t = table_of(p);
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

static void join(struct play *p, lane_set set, int64_t n)
{
	(void)n;
	shard_change(p, true, set);
}

static void leave(struct play *p, lane_set set, int64_t n)
{
	(void)n;
	shard_change(p, false, set);
}

/* The bounds on balance and on moves hold only for many keys. */
static void even(struct play *p, lane_set set, int64_t percent)
{
	(void)set;
	need_balance(p, table_of(p)->now, table_of(p)->members, table_of(p)->skipped ? 0 : (double)percent / 100);
}

/* One part of n, and so many percent more; n is the number of nodes that shared the keys when they were most. */
static void few_moves(struct play *p, lane_set set, int64_t more)
{
	const struct table *t = table_of(p);
	int now = 0, before = 0;
	(void)set;
	for (int i = 0; i < play_nodes(p); i++) {
		now += t->now->kept[i] != 0;
		before += t->before->kept[i] != 0;
	}
	need_few_moves(p, t->before, t->now,
		more && !t->skipped ? 100.0 / (now > before ? now : before) + (double)more : 0);
}

/* The last node has joined. If it has no keys, `more` are first written for each member: before virtual nodes are
 * added, its one segment of the ring may be empty by accident. With too few keys, any node's share may be. */
static void need_share(struct play *p, lane_set set, int64_t more)
{
	enum { FEWEST_PER_MEMBER = 12 };
	const struct table *t = table_of(p);
	const struct op *joined = last_change(p, UINT64_MAX);
	int last = play_nodes(p) - 1;
	if (more && !t->now->kept[last]) {
		fill(p, set, more);
		look(p, set, 0);
	}
	if (t->now->kept[last] || t->now->n < FEWEST_PER_MEMBER * (size_t)play_nodes(p))
		return;
	const char *name = play_node_name(p, last);
	FAIL_OPS(p, OPS(joined, t->now->list[last]), .rule = "rebalancing: a node that joins takes over keys",
		.expected = play_text(p, "%s owns some of the %zu keys after it has joined", name, t->now->n),
		.seen = play_text(p, "%s; then %s", say_answer(p, joined), say_answer(p, t->now->list[last])),
		.hint = play_text(p, "does `join` add %s to the member list of every node, and does each node transfer the keys "
			"that it no longer owns?", name));
}

static void prove(struct play *p, lane_set set, int64_t n)
{
	(void)set, (void)n;
	need_proof(p, table_of(p)->now, ask_get);
}

static const struct op *ask_place(struct play *p, const char *key, int node)
{
	return play_ask(p, 0, "{\"type\":\"place\",\"key\":\"%s\",\"node\":\"%s\"}", key, play_node_name(p, node));
}

/* With the same keys in the table, it chooses the same ones again. */
static void place(struct play *p, lane_set set, int64_t n)
{
	struct table *t = table_of(p);
	(void)set;
	size_t written;
	const char **keys = written_keys(p, &written);
	n = (size_t)n < written ? n : (int64_t)written;
	t->placed = arena_alloc(play_arena(p), (size_t)n * sizeof *t->placed);
	t->place = arena_alloc(play_arena(p), (size_t)n * sizeof *t->place);
	for (t->placed_n = 0; t->placed_n < (size_t)n; t->placed_n++) {
		const char *key = t->placed[t->placed_n] = keys[t->placed_n * written / (size_t)n];
		int node = t->place[t->placed_n] = (int)rng_below(play_rng(p), (uint64_t)play_nodes(p));
		need_answer(p, ask_place(p, key, node));
	}
}

/* Each node is assigned a key that is written only afterwards. n1 may refuse that. */
static void place_unwritten(struct play *p, lane_set set, int64_t n)
{
	struct table *t = table_of(p);
	(void)set, (void)n;
	t->placed = arena_alloc(play_arena(p), (size_t)play_nodes(p) * sizeof *t->placed);
	t->place = arena_alloc(play_arena(p), (size_t)play_nodes(p) * sizeof *t->place);
	t->placed_n = 0;
	for (int node = 0; node < play_nodes(p); node++) {
		const char *key = t->placed[t->placed_n] = new_key(p, t, false);
		t->place[t->placed_n] = node;
		t->placed_n += ask_place(p, key, node)->status == OP_OK;
		put_value(p, key, 1000 + t->values++);
	}
}

static void need_placed(struct play *p, lane_set set, int64_t n)
{
	const struct table *t = table_of(p);
	(void)set, (void)n;
	for (size_t i = 0; i < t->placed_n; i++) {
		int keeper = shares_keeper(t->now, t->placed[i]);
		uint64_t kill = 0;
		if (keeper != t->place[i])
			FAIL_OPS(p, OPS(t->now->list[keeper], t->now->list[t->place[i]]),
				.rule = "placement: a key stays on the node it was assigned to",
				.expected = play_text(p, "%s is stored on %s, because n1 acknowledged that placement", t->placed[i],
					play_node_name(p, t->place[i])),
				.seen = play_text(p, "it is stored on %s%s", play_node_name(p, keeper),
					say_crash(p, 1, t->now->list[keeper]->call_seq, &kill)),
				.hint = "check that lookups consult the directory, and that the directory survives a restart. Does a "
					"placement count if the key had no value yet, or had been placed before?");
	}
}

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

static _Noreturn void fail_scan(struct play *p, const struct op *op, const char *wanted)
{
	const json_t *seen = json_get(play_answer(p, op), "keys"), *right = play_json(p, slice_of(wanted));
	const char *more = first_without(p, seen, right), *less = first_without(p, right, seen);
	const char *what = *more ? play_text(p, "%s should not be included", more) : *less ? play_text(p, "%s is missing",
		less) :
		json_array_size(seen) == json_array_size(right) ? "the keys are out of order" : "some keys are duplicated";
	FAIL_OPS(p, OPS(op), .rule = "range scan: the result is exactly the keys in the range, sorted", .expected = wanted,
		.seen = play_text(p, "%s: %s", what, say_answer(p, op)),
		.hint = *more ? "check the bounds: `from` is inclusive and `to` is exclusive" :
			"do you query every node that overlaps the range, and sort the combined results?");
}

/* A range that is empty by its bounds may also be rejected as malformed. */
static void need_scan(struct play *p, int node, const char *from, const char *to)
{
	const struct op *op = play_ask(p, node, "{\"type\":\"scan\",\"from\":\"%s\",\"to\":\"%s\"}", from, to);
	if (strcmp(from, to) >= 0 && op->status == OP_FAILED && op->code == ERROR_MALFORMED)
		return;
	need_answer(p, op);
	need_keys(p, op);
	const char *wanted = wanted_keys(p, table_of(p), from, to);
	struct slice keys = json_member(op->answer, "keys");
	if (!json_same(slice_is(keys, "null") ? SLICE("[]") : keys, slice_of(wanted)))
		fail_scan(p, op, wanted);
}

/* Any key may be a boundary, so each of n consecutive keys begins and ends a scan. Other bounds are no keys at all. */
static void scan_edges(struct play *p, lane_set set, int64_t n)
{
	static const char *const ranges[][2] = { { "", "~" }, { "", "a" }, { "~", "~~" }, { "c", "q" }, { "m", "m" },
		{ "q", "c" } };
	const struct shares *now = table_of(p)->now;
	size_t first = now->n > (size_t)n ? rng_below(play_rng(p), now->n - (size_t)n) : 0;
	(void)set;
	for (size_t i = first; i < first + (size_t)n && i < now->n; i++) {
		const char *key = now->item[i].key;
		need_scan(p, play_one(p, scene_all(p)), key, play_text(p, "%s0", key));
		need_scan(p, play_one(p, scene_all(p)), now->item[i ? i - 1 : 0].key, key);
	}
	for (size_t i = 0; i < ARRAY_LEN(ranges); i++)
		need_scan(p, play_one(p, scene_all(p)), ranges[i][0], ranges[i][1]);
}

static void scan(struct play *p, lane_set set, int64_t n)
{
	const struct table *t = table_of(p);
	int64_t began = play_now(p);
	(void)set;
	for (int64_t i = 0; i < n && t->now->n; i++) {
		size_t first = rng_below(play_rng(p), t->now->n), end = first + 5 + rng_below(play_rng(p), 10);
		const char *from = t->now->item[first].key, *to = end < t->now->n ? t->now->item[end].key : "~";
		need_scan(p, (int)(i % play_nodes(p)), from, to);
	}
	need_at_most(p, "messages per scan", (double)measure_traffic(p, began, play_now(p)).server_messages / (double)n, 3,
		"", "does your node query only the nodes whose ranges overlap the scan?");
}

/* --- scans while ranges split --- */

enum { SCAN_ROUNDS = 100, SCAN_EVERY_MS = 3, SCAN_TIMEOUT_MS = 1000 };

/* The first put of each key, by the key's number; NULL where none was sent. */
static const struct op **puts_by_key(struct play *p)
{
	const struct op **put = arena_zero(play_arena(p), (table_of(p)->n + 1) * sizeof *put);
	for (size_t i = history_count(play_history(p)); i-- > 0;) {
		const struct op *op = history_at(play_history(p), i);
		if (op_counts(op) && strcmp(op->f, "put") == 0)
			put[key_number(json_get_string(play_json(p, op->request), "key", NULL))] = op;
	}
	return put;
}

static _Noreturn void fail_live_scan(struct play *p, const struct op *scan, const struct op *put, const char *what)
{
	FAIL_OPS(p, OPS(put ? put : scan, scan), .rule = "range scan: a scan during a split returns every stored key once",
		.expected = "every key that was acknowledged before the scan began, once and in order, and only written keys",
		.seen = play_text(p, "%s: %s", what, say_answer(p, scan)),
		.hint = "scans are correct once the puts have ended, so a range was probably moving. Does a scan retry when a "
			"node has a different list of boundaries, or is still waiting for keys?");
}

static bool is_in_range(const struct op *scan, const char *key)
{
	struct slice from = json_member(scan->request, "from"), to = json_member(scan->request, "to");
	return *key >= from.s[1] && *key < to.s[1];
}

/* The scan's bounds are single letters. A key whose put overlaps the scan may be included or not. */
static void need_stored_keys(struct play *p, const struct op *scan, const struct op **put)
{
	const struct table *t = table_of(p);
	const json_t *keys = json_get(play_answer(p, scan), "keys");
	bool *listed = arena_zero(play_arena(p), t->n + 1);
	const char *previous = "";
	for (size_t i = 0; i < json_array_size(keys); i++) {
		const char *key = json_string_value(json_array_get(keys, i));
		int64_t k = key_number(key);
		if (k < 0 || (size_t)k >= t->n || strcmp(key, t->key[k]) != 0 || !put[k] || put[k]->call_seq > scan->return_seq)
			fail_live_scan(p, scan, NULL, play_text(p, "%s had not been written", play_quote(p, slice_of(key))));
		if (!is_in_range(scan, key))
			fail_live_scan(p, scan, NULL, play_text(p, "%s is outside the range", key));
		if (listed[k] || strcmp(previous, key) > 0)
			fail_live_scan(p, scan, NULL, play_text(p, "%s is %s", key, listed[k] ? "duplicated" : "out of order"));
		listed[k] = true;
		previous = key;
	}
	for (size_t k = 0; k < t->n; k++)
		if (!listed[k] && put[k] && put[k]->status == OP_OK && put[k]->return_seq < scan->call_seq &&
			is_in_range(scan, t->key[k]))
			fail_live_scan(p, scan, put[k], play_text(p, "%s is missing, although its put was acknowledged at %s",
				t->key[k], say_time(p, put[k]->return_ns)));
}

/* As `fill`, while a client of each node scans the whole table again and again. These scans may fail or time out. */
static void fill_and_scan(struct play *p, lane_set set, int64_t n)
{
	static const char all[] = "{\"type\":\"scan\",\"from\":\"a\",\"to\":\"~\"}";
	struct table *t = table_of(p);
	struct op *scan[NODES_MAX] = { NULL };
	int64_t keys = n * lane_set_count(t->members);
	(void)set;
	play_workload_start(p, &(struct workload){ .clients = CLIENTS, .count = keys, .next = next_new, .done = see_answer,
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
static void need_live_scans(struct play *p, lane_set set, int64_t n)
{
	const struct op **put = puts_by_key(p);
	size_t checked = 0;
	(void)set, (void)n;
	for (size_t i = 0; i < history_count(play_history(p)); i++) {
		const struct op *op = history_at(play_history(p), i);
		if (strcmp(op->f, "scan") != 0 || op->status != OP_OK || op->call_seq > table_of(p)->now->list[0]->call_seq)
			continue;
		need_keys(p, op);
		need_stored_keys(p, op, put);
		checked++;
	}
	play_measure(p, "scans checked during the puts", (double)checked, "", NULL);
}

static lane_set spare(struct play *p)
{
	return scene_all(p) & ~table_of(p)->members;
}

static const struct scene_word words[] = {
	{ .name = "spare", .set = spare },
	{ .name = "fill", .act = fill }, { .name = "fill-in-order", .act = fill_in_order }, { .name = "get", .act = get },
	{ .name = "unknown", .act = ask_unknown }, { .name = "slow", .act = slow },
	{ .name = "read-back", .act = read_back },
	{ .name = "look", .act = look }, { .name = "join", .act = join }, { .name = "leave", .act = leave },
	{ .name = "even", .act = even }, { .name = "few-moves", .act = few_moves }, { .name = "prove", .act = prove },
	{ .name = "place", .act = place }, { .name = "placed", .act = need_placed }, { .name = "scan", .act = scan },
	{ .name = "fill-and-scan", .act = fill_and_scan }, { .name = "live-scans", .act = need_live_scans },
	{ .name = "share", .act = need_share }, { .name = "extremes", .act = put_extremes },
	{ .name = "get-all", .act = get_all }, { .name = "place-unwritten", .act = place_unwritten },
	{ .name = "scan-edges", .act = scan_edges }, { 0 },
};

/* The config says how many of the last nodes do not belong yet. */
static void begin(struct play *p)
{
	struct table *t = arena_zero(play_arena(p), sizeof *t);
	int64_t spare = json_get_int(play_json(p, slice_of(play_test(p)->config)), "spare", 0);
	t->members = lanes_all_nodes(play_lanes(p));
	for (int64_t i = 1; i <= spare; i++)
		t->members &= ~lane_bit(play_nodes(p) - (int)i);
	play_set_data(p, t);
}

static void play_script(struct play *p)
{
	begin(p);
	scene_play(p, play_test(p)->script, words);
	need_one_table(p);
}

/* --- keys that are handed over twice --- */

enum { ARRIVAL_MS = 200, REWRITTEN = 8 };

/* Answered soon, or not: while keys move, a node may let its clients wait. */
static const struct op *try_asking(struct play *p, int node, const char *body)
{
	const struct op *op = play_send_body(p, -1, node, slice_of(body), ARRIVAL_MS);
	play_wait(p, op);
	need_keys(p, op);
	return op;
}

/* New values for some of the keys that a node says it keeps. How many it has confirmed. */
static size_t rewrite(struct play *p, int node, const struct op *put[REWRITTEN])
{
	struct table *t = table_of(p);
	const json_t *keys = json_get(play_answer(p, try_asking(p, node, "{\"type\":\"keys\"}")), "keys");
	size_t n = 0;
	for (size_t i = 0; i < json_array_size(keys) && i < REWRITTEN; i++) {
		int64_t key = key_number(json_string_value(json_array_get(keys, i)));
		if (key < 0 || (size_t)key >= t->n)
			continue;
		put[n] = try_asking(p, node, ask_put(p, t->key[key]));
		n += put[n]->status == OP_OK;
	}
	return n;
}

/* Nobody has written since. Where no message explains another value, the rules at the day's end speak. */
static void need_newer(struct play *p, const struct op *put)
{
	const json_t *asked = play_json(p, put->request);
	const char *key = json_get_string(asked, "key", "?");
	const struct op *get = try_asking(p, put->node, ask_get(p, key));
	int64_t value = json_get_int(asked, "value", 0), shown = json_get_int(play_answer(p, get), "value", value);
	const struct event *e = shown >= value ? NULL : /* later values are greater */
		next_carrying(p, EVENT_RECV, shown, put->return_seq, get->call_seq, scene_all(p), lane_bit(put->node));
	if (e)
		FAIL_OPS(p, OPS(put, get), .rule = "no lost updates: migration never overwrites a newer value",
			.expected = play_text(p, "%lld for %s, which %s acknowledged at %s", (long long)value, key,
				play_node_name(p, put->node), say_time(p, put->return_ns)),
			.seen = play_text(p, "%s, carrying the old value; then %s", say_event(p, e->seq), say_answer(p, get)),
			.hint = "the sender got no acknowledgement and retransmitted its keys. How does the receiver detect a transfer "
				"that it has already applied?", .evidence = { e->seq });
}

/* The last node joins, and its keys get new values. Those who gave them die before they hear that the keys have
 * arrived: so they send the old values again, however patient they are. */
static void hand_over_twice(struct play *p)
{
	int last = play_nodes(p) - 1;
	lane_set givers = table_of(p)->members & ~lane_bit(0);
	const struct op *put[REWRITTEN];
	play_cut_one_way(p, lane_bit(last), givers);
	const struct op *joined = play_send(p, 0, "{\"type\":\"join\",\"node\":\"%s\"}", play_node_name(p, last));
	table_of(p)->members |= lane_bit(last);
	play_for(p, ARRIVAL_MS);
	size_t n = rewrite(p, last, put);
	scene_kill(p, givers);
	play_calm(p);
	play_wait(p, joined);
	for (size_t i = 0; i < n; i++)
		need_newer(p, put[i]);
}

/* --- days: clients go on while nodes join and leave --- */

static void begin_day(struct play *p)
{
	begin(p);
	ask_many(p, next_new, FEW, NULL);
	if (strcmp(play_test(p)->id, "moving-crash") == 0)
		hand_over_twice(p);
}

static void next_known(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	struct table *t = table_of(p);
	bool write = rng_below(rng, 2) != 0;
	const char *key = t->key[rng_below(rng, rng_below(rng, 2) ? HOT : t->n)];
	(void)op, (void)arg;
	buf_str(body, write ? ask_put(p, key) : ask_get(p, key));
}

/* Client 1 is the operator: the last node joins, and leaves, and joins. */
static void next_moving(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	struct table *t = table_of(p);
	int last = play_nodes(p) - 1;
	if (op->client != 1) {
		next_known(p, op, rng, body, arg);
		return;
	}
	op->node = 0;
	if (!op->before)
		t->members ^= lane_bit(last);
	buf_printf(body, "{\"type\":\"%s\",\"node\":\"%s\"}", t->members & lane_bit(last) ? "join" : "leave",
		play_node_name(p, last));
}

/* In a storm, the operator repeats a change that has failed, a few times. It may already have taken effect. */
static int64_t repeat_change(struct play *p, struct op *op, void *arg)
{
	enum { TRIES = 3, PAUSE_MS = 50 };
	int tries = 0;
	(void)arg;
	for (const struct op *earlier = op; earlier; earlier = earlier->before)
		tries++;
	return play_test(p)->storms && op->client == 1 && op->status != OP_OK && tries < TRIES ? PAUSE_MS : -1;
}

/* As next_moving, with a fault for each change. The clients contend for one key, to expose a put that runs twice. */
static void next_disturbed(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	struct table *t = table_of(p);
	if (op->client == 1 && !op->before)
		shard_disturb_change(p, &t->faults);
	if (op->client == 1 || rng_below(rng, 4) == 0)
		next_moving(p, op, rng, body, arg);
	else
		buf_str(body, rng_below(rng, 3) ? ask_get(p, t->key[0]) : ask_put(p, t->key[0]));
}

/* Gets and puts, and now and then a node's own list. */
static void next_listing(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	if (rng_below(rng, 20) == 0)
		buf_str(body, "{\"type\":\"keys\"}");
	else
		next_known(p, op, rng, body, arg);
}

/* Client 1 is the operator, and moves the keys that the others use most. */
static void next_placing(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	if (op->client != 1) {
		next_listing(p, op, rng, body, arg);
		return;
	}
	const char *key = table_of(p)->key[rng_below(rng, HOT)];
	op->node = 0;
	buf_printf(body, "{\"type\":\"place\",\"key\":\"%s\",\"node\":\"%s\"}", key,
		play_node_name(p, (int)rng_below(rng, (uint64_t)play_nodes(p))));
}

/* New keys make ranges split, while other clients scan the table or a part of it, and overwrite old keys. */
static void next_growing(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	enum { PUT, GET, SCAN, OVERWRITE, SCAN_PART, KINDS };
	struct table *t = table_of(p);
	char from = (char)('a' + rng_below(rng, 20));
	(void)arg;
	switch (swarm_operation(p, rng, (const unsigned[KINDS]){ 12, 3, 3, 3, 2 }, KINDS)) {
	case PUT:
		t->skipped += op->status == OP_SKIPPED;
		buf_str(body, ask_put(p, new_key(p, t, swarm_option(p, "keys in order"))));
		break;
	case OVERWRITE: buf_str(body, ask_put(p, t->key[rng_below(rng, FEW)])); break;
	case SCAN_PART: buf_printf(body, "{\"type\":\"scan\",\"from\":\"%c\",\"to\":\"%c\"}", from, from + 6); break;
	case GET: buf_str(body, ask_get(p, t->key[rng_below(rng, t->n)])); break;
	default: buf_str(body, "{\"type\":\"scan\",\"from\":\"a\",\"to\":\"~\"}"); break;
	}
}

static void measure_waits(struct play *p)
{
	const struct history *h = play_history(p);
	int64_t longest = 0;
	size_t asked = 0, answered = 0;
	for (size_t i = 0; i < history_count(h); i++) {
		const struct op *op = history_at(h, i);
		bool client = strcmp(op->f, "get") == 0 || strcmp(op->f, "put") == 0;
		if (client && op->status == OP_OK && op->return_ns - op->call_ns > longest)
			longest = op->return_ns - op->call_ns;
		asked += client;
		answered += client && op->status == OP_OK;
	}
	play_measure(p, "gets and puts answered", 100 * (double)answered / (double)asked, "%", NULL);
	play_measure(p, "longest wait for a get or a put", (double)longest / (double)NS_PER_MS, "ms", NULL);
}

/* --- when all is mended --- */

struct last_reads {
	const char **key;
	size_t n, asked;
};

static void next_last(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	struct last_reads *r = arg;
	op->final = op->status != OP_SKIPPED;
	op->node = (int)rng_below(rng, (uint64_t)play_nodes(p));
	buf_str(body, ask_get(p, r->key[r->asked++ % r->n]));
}

static void last_ended(struct play *p, struct op *op, void *arg)
{
	(void)arg;
	need_keys(p, op);
	table_of(p)->silence |= op->status != OP_OK;
}

/* The operator speaks once more: when that is answered, nothing moves any more. Then every key is read. */
static void ask_last(struct play *p)
{
	struct table *t = table_of(p);
	struct last_reads r = { .key = t->key, .n = t->n };
	if (t->skipped)
		r.key = written_keys(p, &r.n);
	if (strstr(play_test(p)->config, "spare")) {
		t->members = lanes_all_nodes(play_lanes(p));
		struct op *join = play_send(p, 0, "{\"type\":\"join\",\"node\":\"%s\"}", play_node_name(p, play_nodes(p) - 1));
		join->final = true;
		play_wait(p, join);
		t->silence = join->status != OP_OK;
	}
	if (r.n)
		play_workload(p, &(struct workload){ .clients = CLIENTS, .count = (int64_t)r.n, .next = next_last,
			.done = last_ended, .arg = &r, .stop = &t->silence });
}

/* A `leave` whose outcome is unknown may take effect even after the final `join`. */
static bool may_still_leave(struct play *p)
{
	for (size_t i = 0; i < history_count(play_history(p)); i++) {
		const struct op *op = history_at(play_history(p), i);
		if (op->status == OP_MAYBE && strcmp(op->f, "leave") == 0)
			return true;
	}
	return false;
}

/* Unlike get_all, it demands no reply to the requests that were sent during faults. */
void shard_need_readable(struct play *p)
{
	const struct history *h = play_history(p);
	if (day_is_whole(p))
		ask_last(p);
	need_one_table(p);
	for (size_t i = 0; i < history_count(h); i++)
		if (history_at(h, i)->final)
			need_answer(p, history_at(h, i));
}

static void judge_day(struct play *p)
{
	shard_need_readable(p);
	measure_waits(p);
	if (!day_is_whole(p))
		return;
	look(p, 0, 0);
	if (!strstr(play_test(p)->config, "spare") || may_still_leave(p))
		return;
	need_share(p, 0, 0);
	if (!play_test(p)->storms || swarm_option(p, "isolation at the end"))
		prove(p, 0, 0);
}

static void judge_hash(struct play *p)
{
	static const char *const keyless[] = { "{\"type\":\"get\"}", "{\"type\":\"put\",\"value\":1}", NULL };
	judge_day(p);
	need_rejected(p, 0, keyless);
}

static void judge_disturbed(struct play *p)
{
	judge_day(p);
	shard_play_changes(p);
}

/* A request that the nodes pass around without end: they disagree about the key's owner. */
static const char *why_circulating(struct play *p, const struct op *op)
{
	const char *key = json_get_string(play_json(p, op->request), "key", NULL);
	int forwarded = 0;
	for (uint64_t seq = op->call_seq; key && seq <= trace_count(play_trace(p)); seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		forwarded += e->kind == EVENT_SEND && lane_is_node(play_lanes(p), e->src) &&
			lane_is_node(play_lanes(p), e->dst) && e->text.n && memmem(e->text.s, e->text.n, key, strlen(key));
	}
	return forwarded <= 4 * play_nodes(p) ? NULL : play_text(p, "%d messages between nodes named %s. Do all nodes "
		"compute the same owner for it? They need the same member list, and a hash that gives the same result in every "
		"process", forwarded, key);
}

static const char *why_refused(struct play *p, const struct op *op)
{
	(void)p;
	return op->answer.n && (strcmp(op->f, "join") == 0 || strcmp(op->f, "leave") == 0) ?
		"does a join or leave succeed even if it has already taken effect?" : NULL;
}

static void judge_scans(struct play *p)
{
	const struct op **put = puts_by_key(p);
	for (size_t i = 0; i < history_count(play_history(p)); i++) {
		const struct op *op = history_at(play_history(p), i);
		if (op->status == OP_OK && strcmp(op->f, "scan") == 0)
			need_stored_keys(p, op, put);
	}
	need_one_table(p);
	for (size_t k = 0; k < table_of(p)->n; k++) /* so that every key exists */
		if (put[k] && put[k]->status != OP_OK)
			put_value(p, table_of(p)->key[k], 1000 + table_of(p)->values++);
	play_for(p, SHARD_SETTLE_MS);
	judge_day(p);
	scan_edges(p, 0, 4);
}

/* A `place` whose outcome is unknown may take effect even after a later one. */
static bool may_still_move(struct play *p, const char *key)
{
	for (size_t i = 0; i < history_count(play_history(p)); i++) {
		const struct op *op = history_at(play_history(p), i);
		if (op->status == OP_MAYBE && strcmp(op->f, "place") == 0 &&
			strcmp(json_get_string(play_json(p, op->request), "key", ""), key) == 0)
			return true;
	}
	return false;
}

/* The hot keys are placed once more, and must be found there. */
static void judge_placements(struct play *p)
{
	struct table *t = table_of(p);
	need_one_table(p);
	t->placed = arena_alloc(play_arena(p), HOT * sizeof *t->placed);
	t->place = arena_alloc(play_arena(p), HOT * sizeof *t->place);
	for (size_t i = 0; i < HOT && !t->skipped; i++) {
		t->placed[t->placed_n] = t->key[i];
		t->place[t->placed_n] = play_one(p, scene_all(p));
		need_answer(p, ask_place(p, t->key[i], t->place[t->placed_n]));
		t->placed_n += !may_still_move(p, t->key[i]);
	}
	play_for(p, SHARD_SETTLE_MS);
	judge_day(p);
	need_placed(p, 0, 0);
}

static const struct call calls[] = {
	{ "put {key:text value:int}", "put_ok {}", "stores the value. Sent to any node", NULL },
	{ "get {key:text}", "get_ok {value:int}", "returns the value. Sent to any node", "20: no such key" },
	{ "keys {}", "keys_ok {keys:[text]}", "lists the keys stored on this node, in any order", NULL },
	{ "join {node:text}", "join_ok {}", "adds a member. Sent to n1, which replies when all keys have migrated", NULL },
	{ "leave {node:text}", "leave_ok {}", "removes a member. Sent to n1, which replies when that node is empty", NULL },
	{ "scan {from:text to:text}", "scan_ok {keys:[text]}", "lists the keys in order, including `from` and excluding `to`",
		NULL },
	{ "place {key:text node:text}", "place_ok {}", "assigns the key to that node. Sent to n1", NULL },
	{ 0 },
};

#define DAY(word, says, ask, rules) .id = word, .title = says, .begin = begin_day, .next = ask, .judge = rules
static const struct part
	hash = { DAY("hash", "hash partitioning", next_known, judge_hash), .unanswered = why_circulating },
	moving = { DAY("moving", "live migration", next_moving, judge_day), .again = repeat_change },
	disturbed = { DAY("moving", "live migration", next_disturbed, judge_disturbed), .again = repeat_change,
		.unanswered = why_refused },
	ring = { .id = "ring", .title = "consistent hashing" }, range = { .id = "range", .title = "range partitioning" },
	directory = { .id = "directory", .title = "directory-based placement" };

#define SCRIPT(in, n, how) .part = &in, .nodes = n, .play = play_script, .config = "{\"strategy\":\"" how "}"
#define RING_WITH_SPARE .config = "{\"strategy\":\"ring\",\"spare\":1}"
#define MOVING .part = &moving, .nodes = 5, RING_WITH_SPARE
#define STORM_DAY .day = { .clients = 6, .node = ANY_NODE, .rate = 120, .ms = 1500, .weather = "storm for 1500ms" }
/* The lesson promises loss and crashes only for the ring. Without them, an operation that times out may take effect. */
#define SLOW_ONLY .swarm = { .max_nodes = 5, .without = SWARM_ALL & ~(SWARM_DELAY | SWARM_PAUSE | SWARM_REORDER) }
static const struct part growing = { .id = "range", .begin = begin_day, .next = next_growing, .judge = judge_scans },
	placing = { .id = "directory", .begin = begin_day, .next = next_placing, .judge = judge_placements };
/* No storm: the workload brings its own faults (shard_faults.h). */
#define DISTURBED .part = &disturbed, .nodes = 5, RING_WITH_SPARE, .swarm = { .min_nodes = 4, .without = SWARM_ALL }, \
	.day = { .clients = 8, .node = ANY_NODE, .rate = 160, .ms = 1500, .answer_ms = 60 }
static const struct test variants[] = {
	{ .part = &growing, .nodes = 4, .config = "{\"strategy\":\"range\"}", STORM_DAY, SLOW_ONLY },
	{ .part = &placing, .nodes = 4, .config = "{\"strategy\":\"directory\"}", STORM_DAY, SLOW_ONLY },
	{ DISTURBED }, { DISTURBED },
	{ 0 },
};

static const struct test explored[] = {
	{ .part = &hash, .nodes = 3, .config = "{\"strategy\":\"hash\"}", STORM_DAY, SLOW_ONLY }, { 0 },
};

static const struct test tests[] = {
	{ .id = "hash-one", .title = "one node stores the whole table", .points = 2, SCRIPT(hash, 1, "hash\""),
		.script = "fill 8; read-back; unknown; look; extremes 8; get-all" },
	{ .id = "hash-four", .title = "four nodes share one table", .points = 13, SCRIPT(hash, 4, "hash\""),
		.script = "fill 100; extremes 16; get-all; unknown; look; even 125; prove" },
	{ .id = "hash-join", .title = "no key is lost when a fifth node joins", .points = 10,
		SCRIPT(hash, 5, "hash\",\"spare\":1"),
		.script = "fill 50; extremes 16; look; slow; join spare; look; few-moves 0; get-all; unknown; share 0; prove" },
	{ .id = "hash-garbage", .title = "survives malformed messages", .points = 5, .part = &hash, .nodes = 3,
		.config = "{\"strategy\":\"hash\"}", .day = { .node = ANY_NODE, .garbage = true, .answered = 100 } },
	{ .id = "ring-join", .title = "few keys move when a fifth node joins", .points = 10,
		SCRIPT(ring, 5, "ring\",\"spare\":1"),
		.script = "fill 50; look; join spare; look; few-moves 20; get 50; share 300; prove" },
	{ .id = "ring-even", .title = "keys are balanced across five nodes", .points = 10, SCRIPT(ring, 5, "ring\""),
		.script = "fill 300; look; even 125" },
	{ .id = "ring-leave", .title = "a leaving node hands over its keys", .points = 5, SCRIPT(ring, 5, "ring\""),
		.script = "fill 40; look; leave n2; look; few-moves 20; get 50; unknown; prove; "
			"leave n5; look; join n2; look; get-all" },
	{ .id = "range-scan", .title = "a scan queries only the nodes it needs", .points = 10, SCRIPT(range, 4, "range\""),
		.script = "fill-and-scan 75; for 1000; look; get 50; scan 40; scan-edges 100; live-scans; prove" },
	{ .id = "range-grow", .title = "ranges split under sequential inserts", .points = 5, SCRIPT(range, 4, "range\""),
		.script = "fill-in-order 100; for 1000; look; even 200; get 50" },
	{ .id = "directory", .title = "placements survive a restart", .points = 10,
		SCRIPT(directory, 4, "directory\""),
		.script = "fill 25; place 12; look; placed; place 12; look; placed; get 50; extremes 16; kill all; start all; "
			"get-all; look; placed; place 12; look; placed; place-unwritten; look; placed; kill all; start all; look; placed; "
			"get-all; prove" },
	{ .id = "moving-keys", .title = "a node joins and leaves under load", .points = 10, MOVING,
		.day = { .clients = 12, .node = ANY_NODE, .rate = 500, .ms = 2000, .answer_ms = 1000, .answered = 100,
			/* At first n5 confirms so late that its keys are sent again: by then it has newer values. */
			.weather = "latency n2,n3,n4 > n5 40ms; 1ms latency n5 > n2,n3,n4 120ms for 250ms" } },
	{ .id = "moving-crash", .title = "nodes crash during migration", .points = 5, MOVING, .needs = MAY_MISS,
		.day = { .clients = 6, .node = ANY_NODE, .rate = 120, .ms = 3300, .answer_ms = 1000, .answered = 50,
			.weather = "200ms kill n2 for 300ms; 1100ms kill n5 for 300ms; 2s kill n3 for 300ms; 2900ms kill n5 for 300ms" } },
	/* Nothing comes twice: who passes on a put would have to know that it is the same one, as in the lab exactly-once. */
	{ STORMS, .points = 5, MOVING, STORM_DAY,
		.swarm = { .min_nodes = 4, .without = SWARM_DUPLICATE, .variants = variants, .explored = explored } },
	{ 0 },
};

const struct lab lab_shard = {
	.id = "shard", .title = "partitioning and rebalancing", .stage = 3, .kind = LAB_LINES, .tests = tests, .calls = calls,
	.docker = true,
};
