/* crdt_orset.c - an observed-remove set (Shapiro et al. 2011, section 3.3.5): an element is present if some add of it
 * was not observed by any remove of it. An update has its element in op->key. */
#include "crdt.h"

#include "swarm.h"

enum { ROUNDS = 4, REQUESTS_PER_ROUND = 45 };

static int64_t element_count(struct play *p)
{
	return swarm_range(p, "elements", 1, 10, 30);
}

void orset_next(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(void)arg;
	static const char *const types[] = { "add", "remove", "read" };
	static const unsigned weights[] = { 3, 4, 3 };
	int type = swarm_operation(p, rng, weights, ARRAY_LEN(weights));
	op->key = rng_between(rng, 1, element_count(p));
	if (type == 2)
		buf_str(body, CRDT_READ);
	else
		buf_printf(body, "{\"type\":\"%s\",\"element\":%lld}", types[type], (long long)op->key);
}

/* --- one element in one read --- */

struct updates {
	struct crdt_history adds, removes;
};

static struct crdt_history updates_of(struct play *p, const struct crdt_history *all, const char *type, int64_t element)
{
	struct crdt_history some = { .op = arena_alloc(play_arena(p), (all->n + 1) * sizeof(struct op *)) };
	for (size_t i = 0; i < all->n; i++)
		if (all->op[i]->key == element && strcmp(all->op[i]->f, type) == 0)
			some.op[some.n++] = all->op[i];
	return some;
}

static const char *say_update(struct play *p, const struct op *op)
{
	return play_text(p, "%s %s %lld at %s", play_node_name(p, op->node), strcmp(op->f, "add") == 0 ? "added" : "removed",
		(long long)op->key, say_time(p, op->call_ns));
}

/* A remove that certainly cancels the add for this read; or NULL. */
static const struct op *certain_remove(const struct updates *u, const struct op *add, const struct op *read)
{
	for (size_t i = 0; i < u->removes.n; i++)
		if (crdt_certainly_saw(u->removes.op[i], add) && crdt_certainly_saw(read, u->removes.op[i]))
			return u->removes.op[i];
	return NULL;
}

static void need_live_add(struct play *p, const struct updates *u, const struct op *read, int64_t element)
{
	const struct op *add = NULL, *remove = NULL;
	for (size_t i = 0; i < u->adds.n; i++) {
		if (!crdt_possibly_saw(p, read, u->adds.op[i]))
			continue;
		add = u->adds.op[i];
		remove = certain_remove(u, add, read);
		if (!remove)
			return;
	}
	if (!add)
		FAIL_OPS(p, OPS(read), .rule = "integrity: a read returns only elements that were added",
			.expected = play_text(p, "no %lld, because no add of it can have reached this node", (long long)element),
			.seen = crdt_say_value(p, read), .hint = "where does this element come from? Can a remove insert it?");
	FAIL_OPS(p, OPS(add, remove, read), .rule = "observed remove: a remove cancels the adds that its node has seen",
		.expected = play_text(p, "no %lld, because every add of it was removed", (long long)element),
		.seen = play_text(p, "%s. Knowing that, %s, but then %s", say_update(p, add), say_update(p, remove),
			crdt_say_value(p, read)), .kind = FINDING_SAFETY,
		.hint = "does a remove cover all tags of the element, and what stops a merge from bringing them back?");
}

static _Noreturn void fail_missing(struct play *p, const struct op *add, const struct op *remove, const struct op *read)
{
	if (!remove)
		FAIL_OPS(p, OPS(add, read), .rule = "no lost updates: an element stays until it is removed",
			.expected = play_text(p, "%lld is present", (long long)add->key),
			.seen = play_text(p, "%s, but %s", say_update(p, add), crdt_say_value(p, read)),
			.hint = "does every add reach every node? Is its tag unique across elements and nodes?");
	FAIL_OPS(p, OPS(add, remove, read), .rule = "add wins: a remove cancels only the adds that its node has seen",
		.expected = play_text(p, "%lld is present", (long long)add->key), .kind = FINDING_SAFETY,
		.seen = play_text(p, "%s. Without knowing of that add, %s. Then %s", say_update(p, add), say_update(p, remove),
			crdt_say_value(p, read)),
		.hint = "does every add get a new tag, even if the element is present? Does a remove affect only known tags?");
}

static void need_removed(struct play *p, const struct updates *u, const struct op *add, const struct op *read)
{
	const struct op *unaware = NULL;
	for (size_t i = 0; i < u->removes.n; i++) {
		const struct op *remove = u->removes.op[i];
		if (!crdt_possibly_saw(p, read, remove))
			continue;
		if (crdt_possibly_saw(p, remove, add))
			return;
		unaware = remove;
	}
	fail_missing(p, add, unaware, read);
}

/* --- all reads --- */

/* `updates` and `present` are indexed by element; entry 0 has no updates, and stands for any unknown element. */
static void check_read(struct play *p, const struct updates *updates, bool *present, const struct op *read)
{
	const json_t *list = crdt_value(p, read);
	int64_t count = element_count(p), element;
	memset(present, 0, (size_t)count + 1);
	if (!json_is_array(list) && !json_is_null(list))
		crdt_fail_format(p, read, "a list of distinct integers");
	for (size_t i = 0; i < json_array_size(list); i++) {
		if (!json_whole(json_array_get(list, i), &element))
			crdt_fail_format(p, read, "a list of distinct integers");
		int64_t known = element >= 1 && element <= count ? element : 0;
		need_live_add(p, &updates[known], read, element);
		if (present[known])
			crdt_fail_format(p, read, "a list of distinct integers");
		present[known] = true;
	}
	for (element = 1; element <= count; element++)
		for (size_t i = 0; !present[element] && i < updates[element].adds.n; i++)
			if (crdt_certainly_saw(read, updates[element].adds.op[i]))
				need_removed(p, &updates[element], updates[element].adds.op[i], read);
}

void orset_judge(struct play *p)
{
	struct crdt_history h = crdt_history(p);
	size_t room = (size_t)element_count(p) + 1;
	struct updates *updates = arena_zero(play_arena(p), room * sizeof *updates);
	bool *present = arena_alloc(play_arena(p), room);
	for (int64_t element = 1; element < (int64_t)room; element++)
		updates[element] = (struct updates){ updates_of(p, &h, "add", element), updates_of(p, &h, "remove", element) };
	for (size_t i = 0; i < h.n; i++)
		if (h.op[i]->status == OP_OK && strcmp(h.op[i]->f, "read") == 0)
			check_read(p, updates, present, h.op[i]);
	need_same_values(p, true, "do both adds and removes reach every node, and does their order of arrival matter?");
}

/* In each round all nodes start from the same state and are isolated, so every read has exactly one correct result. */
void orset_play_rounds(struct play *p)
{
	for (int round = 0; round < ROUNDS; round++) {
		play_cut(p, CUT_ALL_AND_SERVICES);
		for (int i = 0; i < REQUESTS_PER_ROUND; i++) {
			crdt_wait(p, crdt_send(p, (int)rng_below(play_rng(p), (uint64_t)play_nodes(p)), orset_next));
			play_for(p, 5);
		}
		crdt_sync(p);
		orset_judge(p);
	}
}
