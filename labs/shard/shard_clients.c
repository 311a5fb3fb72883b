/* shard_clients.c - the keys and values that clients use, and the state of a run. */
#include "shard.h"

#include "query.h"
#include "scene.h"
#include "swarm.h"

struct table *shard_table(struct play *p) { return play_data(p); }

/* The same keys whatever the seed: a node whose shares are even enough has them so each time. Only storms, which do
 * not check the balance, may have some long ones, and some that are prefixes of others. */
const char *shard_new_key(struct play *p, struct table *t, bool in_order)
{
	char letter = in_order ? 't' : (char)('a' + 7 * t->n % 26);
	t->key = arena_room(play_arena(p), t->key, t->n, &t->cap, sizeof *t->key);
	t->key[t->n] = play_text(p, "%c%04zu", letter, t->n);
	if (t->n % 7 == 1 && swarm_option(p, "awkward keys"))
		t->key[t->n] = play_text(p, "%s: A long key, with spaces and [brackets] %040d", t->key[t->n], 0);
	if ((t->n % 7 == 2 || t->n % 7 == 4) && !in_order && swarm_option(p, "awkward keys"))
		t->key[t->n] = play_text(p, "%s+%zu", t->key[t->n - 1], t->n);
	return t->key[t->n++];
}

const char *shard_ask_get(struct play *p, const char *key)
{
	return play_text(p, "{\"type\":\"get\",\"key\":\"%s\"}", key);
}

const char *shard_ask_put(struct play *p, const char *key)
{
	long long value = 1000 + shard_table(p)->values++;
	return play_text(p, "{\"type\":\"put\",\"key\":\"%s\",\"value\":%lld}", key, value);
}

void shard_next_new(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *in_order)
{
	struct table *t = shard_table(p);
	op->node = (int)rng_below(rng, (uint64_t)play_nodes(p));
	t->skipped += op->status == OP_SKIPPED;
	buf_str(body, shard_ask_put(p, shard_new_key(p, t, in_order != NULL)));
}

void shard_next_get(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	const struct table *t = shard_table(p);
	op->node = (int)rng_below(rng, (uint64_t)play_nodes(p));
	buf_str(body, shard_ask_get(p, t->key[rng_below(rng, t->n)]));
}

void shard_see_answer(struct play *p, struct op *op, void *)
{
	need_keys(p, op);
	shard_table(p)->silence |= op_is_owed(p, op);
}

void shard_ask_many(struct play *p, next_fn *next, int64_t n, void *arg)
{
	play_workload(p, &(struct workload){ .clients = CLIENTS, .count = n, .next = next, .done = shard_see_answer,
		.arg = arg,
		.stop = &shard_table(p)->silence });
	need_answers(p, 100);
}

void shard_put_value(struct play *p, const char *key, int64_t value)
{
	need_answer(p, play_ask(p, play_one(p, scene_all(p)), "{\"type\":\"put\",\"key\":\"%s\",\"value\":%lld}", key,
		(long long)value));
}

void shard_overwrite_all(struct play *p)
{
	struct table *t = shard_table(p);
	for (size_t i = 0; i < t->n; i++)
		shard_put_value(p, t->key[i], 1000 + t->values++);
}

/* The keys for which a put was sent: all of them, unless shrink has left some out. */
const char **shard_written_keys(struct play *p, size_t *n)
{
	const struct table *t = shard_table(p);
	const char **key = arena_zero(play_arena(p), (t->n + 1) * sizeof *key);
	FOR_OPS(op, p, NULL) {
		if (!op_counts(op) || !op_is(op, "put"))
			continue;
		int64_t k = shard_key_number(json_get_string(play_json(p, op->request), "key", NULL));
		if (k >= 0 && (size_t)k < t->n)
			key[k] = t->key[k];
	}
	*n = 0;
	for (size_t k = 0; k < t->n; k++)
		if (key[k])
			key[(*n)++] = key[k];
	return key;
}

/* The config says how many of the last nodes do not belong yet. */
void shard_begin(struct play *p)
{
	struct table *t = arena_zero(play_arena(p), sizeof *t);
	int64_t spare = json_get_int(play_json(p, slice_of(play_test(p)->config)), "spare", 0);
	t->members = lanes_all_nodes(play_lanes(p));
	for (int64_t i = 1; i <= spare; i++)
		t->members &= ~lane_bit(play_nodes(p) - (int)i);
	play_set_data(p, t);
}
