/* shard_migration.c - workloads that continue while nodes join and leave, and their final checks. */
#include "op_claims.h"
#include "shard.h"

#include "carried.h"
#include "parts/state_reads.h"
#include "query.h"
#include "scene.h"
#include "swarm.h"
#include "validation.h"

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
	struct table *t = shard_table(p);
	const json_t *keys = json_get(play_answer(p, try_asking(p, node, "{\"type\":\"keys\"}")), "keys");
	size_t n = 0;
	for (size_t i = 0; i < json_array_size(keys) && i < REWRITTEN; i++) {
		int64_t key = shard_key_number(json_string_value(json_array_get(keys, i)));
		if (key < 0 || (size_t)key >= t->n)
			continue;
		put[n] = try_asking(p, node, shard_ask_put(p, t->key[key]));
		n += put[n]->status == OP_OK;
	}
	return n;
}

/* Nobody has written since. Where no message explains another value, the rules at the day's end speak. */
static void need_newer(struct play *p, const struct op *put)
{
	const json_t *asked = play_json(p, put->request);
	const char *key = json_get_string(asked, "key", "?");
	const struct op *get = try_asking(p, put->node, shard_ask_get(p, key));
	int64_t value = json_get_int(asked, "value", 0), shown = json_get_int(play_answer(p, get), "value", value);
	const struct event *e = shown >= value ? NULL : /* later values are greater */
		next_carrying(p, EVENT_RECV, shown, put->return_seq, get->call_seq, scene_all(p), lane_bit(put->node));
	if (e)
		FAIL_OPS(p, OPS(put, get), .rule = "no lost updates: migration never overwrites a newer value",
			.expected = play_text(p, "%lld for %s, which %s acknowledged at %s", (long long)value, key,
				play_node_name(p, put->node), say_time(p, put->return_ns)), .kind = FINDING_SAFETY,
			.seen = play_text(p, "%s, carrying the old value; then %s returned %lld at %s", say_event(p, e->seq),
				play_node_name(p, get->node), (long long)shown, say_time(p, get->return_ns)),
			.hint = hint_diagnosis(p, e->seq, put->return_seq, "the old value arrived after this put. How does the "
				"receiver detect a transfer that it has already applied?"),
			.evidence = { e->seq },
			.lesson_rule = RULE_CRASH_SAFETY, .subject = subject_in_request(p, put, "key"),
			.claims = { claim_write(p, put, "value"),
				CLAIM(e->seq, play_text(p, "received the old %lld", (long long)shown)),
				claim_wrong_result(p, get, "value") });
}

/* The last node joins, and its keys get new values. Those who gave them die before they hear that the keys have
 * arrived: so they send the old values again, however patient they are. */
void shard_hand_over_twice(struct play *p)
{
	int last = play_nodes(p) - 1;
	lane_set givers = shard_table(p)->members & ~lane_bit(0);
	const struct op *put[REWRITTEN];
	play_cut_one_way(p, lane_bit(last), givers);
	const struct op *joined = play_send(p, 0, "{\"type\":\"join\",\"node\":\"%s\"}", play_node_name(p, last));
	shard_table(p)->members |= lane_bit(last);
	play_for(p, ARRIVAL_MS);
	size_t n = rewrite(p, last, put);
	scene_kill(p, givers);
	play_calm(p);
	play_wait(p, joined);
	for (size_t i = 0; i < n; i++)
		need_newer(p, put[i]);
}

/* --- days: clients go on while nodes join and leave --- */

void shard_begin_day(struct play *p)
{
	shard_begin(p);
	shard_ask_many(p, shard_next_new, FEW, NULL);
}

void shard_next_known(struct play *p, struct op *, struct rng *rng, struct buf *body, void *)
{
	struct table *t = shard_table(p);
	bool write = rng_below(rng, 2) != 0;
	const char *key = t->key[rng_below(rng, rng_below(rng, 2) ? HOT : t->n)];
	buf_str(body, write ? shard_ask_put(p, key) : shard_ask_get(p, key));
}

/* Client 1 is the operator: the last node joins, and leaves, and joins. */
void shard_next_moving(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	struct table *t = shard_table(p);
	int last = play_nodes(p) - 1;
	if (op->client != 1) {
		shard_next_known(p, op, rng, body, arg);
		return;
	}
	op->node = 0;
	if (!op->before)
		t->members ^= lane_bit(last);
	buf_printf(body, "{\"type\":\"%s\",\"node\":\"%s\"}", t->members & lane_bit(last) ? "join" : "leave",
		play_node_name(p, last));
}

/* In a storm, the operator repeats a change that has failed, a few times. It may already have taken effect. */
int64_t shard_repeat_change(struct play *p, struct op *op, void *)
{
	enum { TRIES = 3, PAUSE_MS = 50 };
	int tries = 1;
	for (const struct op *earlier = op->before; earlier; earlier = earlier->before)
		tries++;
	return play_test(p)->storms && op->client == 1 && op->status != OP_OK && tries < TRIES ? PAUSE_MS : -1;
}

/* As next_moving, with a fault for each change. The clients contend for one key, to expose a put that runs twice. */
void shard_next_disturbed(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	struct table *t = shard_table(p);
	if (op->client == 1 && !op->before)
		shard_disturb_change(p, &t->faults);
	if (op->client == 1 || rng_below(rng, 4) == 0)
		shard_next_moving(p, op, rng, body, arg);
	else
		buf_str(body, rng_below(rng, 3) ? shard_ask_get(p, t->key[0]) : shard_ask_put(p, t->key[0]));
}

static void measure_waits(struct play *p)
{
	int64_t longest = 0;
	size_t asked = 0, answered = 0;
	FOR_OPS(op, p, NULL) {
		bool client = op_is(op, "get") || op_is(op, "put");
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
	buf_str(body, shard_ask_get(p, r->key[r->asked++ % r->n]));
}

static void last_ended(struct play *p, struct op *op, void *)
{
	need_keys(p, op);
	shard_table(p)->silence |= op->status != OP_OK;
}

/* The operator speaks once more: when that is answered, nothing moves any more. Then every key is read. */
static void ask_last(struct play *p)
{
	struct table *t = shard_table(p);
	struct last_reads r = { .key = t->key, .n = t->n };
	if (t->skipped)
		r.key = shard_written_keys(p, &r.n);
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
	FOR_OPS(op, p, NULL) {
		if (op->status == OP_MAYBE && op_is(op, "leave"))
			return true;
	}
	return false;
}

/* Unlike get_all, it demands no reply to the requests that were sent during faults. */
void shard_need_readable(struct play *p)
{
	if (day_is_whole(p))
		ask_last(p);
	shard_need_one_table(p);
	FOR_OPS(op, p, NULL)
		if (op->final)
			need_answer(p, op);
}

void shard_judge_day(struct play *p)
{
	shard_need_readable(p);
	measure_waits(p);
	if (!day_is_whole(p))
		return;
	shard_look(p, 0, 0);
	if (!strstr(play_test(p)->config, "spare") || may_still_leave(p))
		return;
	shard_need_share(p, 0, 0);
	if (!play_test(p)->storms || swarm_option(p, "isolation at the end"))
		shard_prove(p, 0, 0);
}

void shard_judge_hash(struct play *p)
{
	static const char *const keyless[] = { "{\"type\":\"get\"}", "{\"type\":\"put\",\"value\":1}", NULL };
	shard_judge_day(p);
	const struct state_reads *before = read_state(p, scene_all(p),
		(const char *const[]){ "{\"type\":\"keys\"}", NULL });
	need_rejected(p, 0, keyless);
	need_state_unchanged(p, before);
}
