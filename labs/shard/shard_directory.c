/* shard_directory.c - placements of single keys, in scripts and under load. */
#include "claims.h"
#include "field.h"
#include "shard.h"

#include "query.h"
#include "scene.h"

static const struct op *send_place(struct play *p, const char *key, int node)
{
	return play_send(p, 0, "{\"type\":\"place\",\"key\":\"%s\",\"node\":\"%s\"}", key, play_node_name(p, node));
}

static const struct op *ask_place(struct play *p, const char *key, int node)
{
	const struct op *op = send_place(p, key, node);
	play_wait(p, op);
	return op;
}

/* With the same keys in the table, it chooses the same ones again. */
void shard_place(struct play *p, lane_set, int64_t n)
{
	struct table *t = shard_table(p);
	size_t written;
	const char **keys = shard_written_keys(p, &written);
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
void shard_place_unwritten(struct play *p, lane_set, int64_t)
{
	struct table *t = shard_table(p);
	t->placed = arena_alloc(play_arena(p), (size_t)play_nodes(p) * sizeof *t->placed);
	t->place = arena_alloc(play_arena(p), (size_t)play_nodes(p) * sizeof *t->place);
	t->placed_n = 0;
	for (int node = 0; node < play_nodes(p); node++) {
		const char *key = t->placed[t->placed_n] = shard_new_key(p, t, false);
		t->place[t->placed_n] = node;
		t->placed_n += ask_place(p, key, node)->status == OP_OK;
		shard_put_value(p, key, 1000 + t->values++);
	}
}

/* The last place_ok for the key; 0: none. */
static uint64_t last_placement(struct play *p, const char *key)
{
	uint64_t last = 0;
	FOR_OPS(op, p, "place")
		if (op->status == OP_OK && field_is(op->request, "key", key))
			last = op->return_seq;
	return last;
}

void shard_need_placed(struct play *p, lane_set, int64_t)
{
	const struct table *t = shard_table(p);
	for (size_t i = 0; i < t->placed_n; i++) {
		int keeper = shares_keeper(t->now, t->placed[i]);
		uint64_t kill = 0;
		if (keeper == t->place[i])
			continue;
		uint64_t placed = last_placement(p, t->placed[i]);
		const char *crash = say_crash(p, placed ? placed : 1, t->now->list[keeper]->call_seq, &kill);
		FAIL_OPS(p, OPS(t->now->list[keeper], t->now->list[t->place[i]]),
			.rule = "placement: a key stays on the node it was assigned to", .kind = FINDING_OTHER,
			.expected = play_text(p, "%s is stored on %s, because n1 acknowledged that placement", t->placed[i],
				play_node_name(p, t->place[i])),
			.seen = play_text(p, "it is stored on %s%s", play_node_name(p, keeper), crash),
			.hint = kill ? "does the directory survive a restart?" : "do lookups consult the directory? Does a "
				"placement count if the key had no value yet, or had been placed before?",
			.lesson_rule = kill ? RULE_DURABILITY : RULE_PLACEMENT, .subject = SUBJECT("key", t->placed[i], 0),
			.claims = { CLAIM(placed, play_text(p, "placed it on %s", play_node_name(p, t->place[i]))),
				CLAIM(kill, "crashed"), CLAIM_LACKS(t->now->list[t->place[i]]->return_seq, "does not list it"),
				CLAIM(t->now->list[keeper]->return_seq, "lists it") });
	}
}

/* Gets and puts, and now and then a node's own list. */
static void next_listing(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	if (rng_below(rng, 20) == 0)
		buf_str(body, "{\"type\":\"keys\"}");
	else
		shard_next_known(p, op, rng, body, arg);
}

/* Client 1 is the operator, and moves the keys that the others use most. */
void shard_next_placing(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	if (op->client != 1) {
		next_listing(p, op, rng, body, arg);
		return;
	}
	const char *key = shard_table(p)->key[rng_below(rng, HOT)];
	op->node = 0;
	buf_printf(body, "{\"type\":\"place\",\"key\":\"%s\",\"node\":\"%s\"}", key,
		play_node_name(p, (int)rng_below(rng, (uint64_t)play_nodes(p))));
}

/* A `place` whose outcome is unknown may take effect even after a later one. */
static bool may_still_move(struct play *p, const char *key)
{
	FOR_OPS(op, p, NULL) {
		if (op->status == OP_MAYBE && op_is(op, "place") &&
			strcmp(json_get_string(play_json(p, op->request), "key", ""), key) == 0)
			return true;
	}
	return false;
}

/* The hot keys are placed once more, concurrently, and must be found there. */
void shard_judge_placements(struct play *p)
{
	struct table *t = shard_table(p);
	shard_need_one_table(p);
	t->placed = arena_alloc(play_arena(p), HOT * sizeof *t->placed);
	t->place = arena_alloc(play_arena(p), HOT * sizeof *t->place);
	int node[HOT];
	const struct op *first[HOT];
	for (size_t i = 0; i < HOT && !t->skipped; i++) {
		node[i] = play_one(p, scene_all(p));
		first[i] = send_place(p, t->key[i], node[i]);
	}
	for (size_t i = 0; i < HOT && !t->skipped; i++)
		play_wait(p, first[i]);
	for (size_t i = 0; i < HOT && !t->skipped; i++) {
		t->placed[t->placed_n] = t->key[i];
		t->place[t->placed_n] = node[i];
		if (first[i]->status != OP_OK) /* n1 may refuse while it is busy */
			need_answer(p, ask_place(p, t->key[i], node[i]));
		t->placed_n += !may_still_move(p, t->key[i]);
	}
	play_for(p, SHARD_SETTLE_MS);
	shard_judge_day(p);
	shard_need_placed(p, 0, 0);
}
