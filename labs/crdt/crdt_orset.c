/* crdt_orset.c - an observed-remove set (Shapiro et al. 2011, section 3.3.5): an element is present if some add of it
 * was not observed by any remove of it. An update has its element in op->key. */
#include "crdt.h"

#include <stdlib.h>

#include "array.h"
#include "carried.h"
#include "field.h"
#include "op_claims.h"
#include "parts/edge_values.h"
#include "phase.h"
#include "query.h"
#include "swarm.h"

enum { ROUNDS = 4, REQUESTS_PER_ROUND = 45, LISTED_REMOVES = 5 };

static int64_t element_count(struct play *p)
{
	return play_is_live(p) ? PLAY_STATE(p, struct crdt_run)->updates : swarm_range(p, "elements", 1, 10, 30);
}

static int64_t element_at(struct play *p, int64_t index)
{
	return play_is_live(p) ? strtoll(live_text_at(p, index), NULL, 10) : edge_key(p, index);
}

void orset_next(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	static const char *const types[] = { "add", "remove", "read" };
	static const unsigned weights[] = { 3, 4, 3 };
	int type = swarm_operation(p, rng, weights, ARRAY_LEN(weights));
	op->key = edge_key(p, rng_between(rng, 0, element_count(p) - 1));
	if (type == 2)
		buf_str(body, CRDT_READ);
	else
		buf_printf(body, "{\"type\":\"%s\",\"element\":%lld}", types[type], (long long)op->key);
}

/* --- one element in one read --- */

/* What a node's reads have shown of one add: the first read that proves each fact, or NULL. */
struct shown {
	const struct op *present; /* it returned the element, which no other add could explain */
	const struct op *removed; /* it lacked the element, although the node had seen the add */
};

struct updates {
	int64_t element;
	struct crdt_history adds, removes;
	struct shown *shown; /* by add, and then by node */
	int nodes;
};

static struct shown *shown_of(const struct updates *u, size_t add, int node)
{
	return &u->shown[add * (size_t)u->nodes + (size_t)node];
}

static bool ended_before(const struct op *earlier, const struct op *later)
{
	return earlier && earlier->return_seq < later->call_seq;
}

static bool saw_add(const struct updates *u, size_t add, const struct op *op)
{
	return crdt_certainly_saw(op, u->adds.op[add]) || ended_before(shown_of(u, add, op->node)->present, op);
}

static struct crdt_history updates_of(struct play *p, const struct crdt_history *all, const char *type, int64_t element)
{
	struct crdt_history some = { 0 };
	for (size_t i = 0, cap = 0; i < all->n; i++)
		if (all->op[i]->key == element && op_is(all->op[i], type))
			ARENA_APPEND(play_arena(p), some.op, some.n, cap, all->op[i]);
	return some;
}

static const char *say_update(struct play *p, const struct op *op)
{
	return play_text(p, "%s %s %lld at %s", play_node_name(p, op->node), op_is(op, "add") ? "added" : "removed",
		(long long)op->key, say_time(p, op->call_ns));
}

/* A remove that certainly cancels the add for this read, or an earlier read of its node that proves one; or NULL. */
static const struct op *certain_remove(const struct updates *u, size_t add, const struct op *read)
{
	for (size_t i = 0; i < u->removes.n; i++)
		if (saw_add(u, add, u->removes.op[i]) && crdt_certainly_saw(read, u->removes.op[i]))
			return u->removes.op[i];
	const struct op *proof = shown_of(u, add, read->node)->removed;
	return ended_before(proof, read) ? proof : NULL;
}

[[noreturn]] static void fail_undelivered(struct play *p, const struct op *add, const struct op *remove,
	const struct op *read)
{
	FAIL_OPS(p, OPS(add, remove, read), .rule = "convergence: every add reaches every node", .kind = FINDING_LIVENESS,
		.expected = play_text(p, "no %lld, because its adds had time to reach %s before it was removed there",
			(long long)add->key, play_node_name(p, remove->node)),
		.seen = play_text(p, "%s, but no message can have carried that add to %s. So it survived when %s, and %s",
			say_update(p, add), play_node_name(p, remove->node), say_update(p, remove), crdt_say_value(p, read)),
		.hint = "is every add sent to the other nodes, even if the element was already present? Its new tag changes "
			"the state, although the value stays the same",
		.lesson_rule = RULE_CONVERGENCE, .subject = subject_in_request(p, add, "element"),
		.claims = { CLAIM(add->call_seq, "got its add"), CLAIM(remove->call_seq, "got its remove"),
			CLAIM_WRONG(read->return_seq, "still has it") });
}

/* The last read before `read`, at its node and after the remove, that lacked the element; or NULL. */
static const struct op *last_absence(struct play *p, const struct op *remove, const struct op *read, int64_t element)
{
	const struct op *last = NULL;
	FOR_OPS(op, p, "read")
		if (op->node == read->node && op->status == OP_OK && op->call_seq >= remove->call_seq &&
			ended_before(op, read) && !text_holds_number(field_value(op->answer, "value"), element))
			last = op;
	return last;
}

static const char *why_back(struct play *p, const struct op *remove, const struct op *read, const struct op *absent)
{
	if (absent)
		return hint_diagnosis(p, absent->return_seq, 0, play_text(p, "%s had already dropped the element's tags at %s. "
			"What stops a merge from bringing them back?", play_node_name(p, read->node),
			say_time(p, absent->return_ns)));
	return crdt_why_missing(p, remove, read, play_text(p, "does a remove cover all tags of the element, from every "
		"node, and what stops a merge from bringing them back?%s",
		remove->node == read->node ? "" : " Does a node merge every state that it receives?"));
}

static void need_live_add(struct play *p, const struct updates *u, const struct op *read, int64_t element)
{
	const struct op *add = NULL, *remove = NULL;
	struct shown *live = NULL;
	for (size_t i = 0; i < u->adds.n; i++) {
		if (!crdt_possibly_saw(p, read, u->adds.op[i]))
			continue;
		add = u->adds.op[i];
		remove = certain_remove(u, i, read);
		if (!remove && live)
			return;
		live = remove ? live : shown_of(u, i, read->node);
	}
	if (live) {
		live->present = live->present ? live->present : read;
		return;
	}
	if (!add || !remove)
		FAIL_OPS(p, OPS(read), .rule = "integrity: a read returns only elements that were added",
			.expected = play_text(p, "no %lld, because no add of it can have reached this node", (long long)element),
			.kind = FINDING_SAFETY, .seen = crdt_say_value(p, read),
			.hint = "where does this element come from? Find the first message that contains it",
			.lesson_rule = RULE_SET_CONTENTS, .subject = SUBJECT("element", say_number(p, element), 0),
			.claims = { CLAIM_WRONG(read->return_seq, "returned it") });
	if (op_is(remove, "remove") && !crdt_possibly_saw(p, remove, add))
		fail_undelivered(p, add, remove, read);
	const struct op *absent = last_absence(p, remove, read, element);
	FAIL_OPS(p, OPS(add, remove, read), .rule = "observed remove: a remove cancels the adds that its node has seen",
		.expected = play_text(p, "no %lld, because every add of it was removed", (long long)element),
		.seen = play_text(p, "%s. %s, %s, but then %s", say_update(p, add),
			add->node == remove->node ? "Later" : "Long enough after that add",
			op_is(remove, "read") ? crdt_say_value(p, remove) : say_update(p, remove), crdt_say_value(p, read)),
		.kind = FINDING_SAFETY,
		.hint = why_back(p, remove, read, absent),
		.lesson_rule = RULE_OBSERVED_REMOVE, .subject = subject_in_request(p, add, "element"),
		.claims = { CLAIM(add->call_seq, "got its add"),
			CLAIM(remove->return_seq, op_is(remove, "read") ? "no longer had it" : "acknowledged its remove"),
			CLAIM(absent && absent != remove ? absent->return_seq : 0, "no longer had it"),
			CLAIM_WRONG(read->return_seq, "has it") });
}

/* The read lacks the added element. It may list another one in its place. */
static void need_no_32_bit_twin(struct play *p, const struct op *add, const struct op *read)
{
	const json_t *list = crdt_value(p, read);
	int64_t twin;
	for (size_t i = 0; i < json_array_size(list); i++)
		if (json_whole(json_array_get(list, i), &twin) && (uint32_t)twin == (uint32_t)add->key)
			FAIL_OPS(p, OPS(add, read), .rule = "no lost updates: an element stays until a remove has seen its add",
				.expected = play_text(p, "%lld is present", (long long)add->key), .kind = FINDING_SAFETY,
				.seen = play_text(p, "%s, and no remove of it can have cancelled that add here. But %s",
					say_update(p, add),
					crdt_say_value(p, read)),
				.hint = play_text(p, "%lld and %lld are equal in their low 32 bits. Do comparisons and hashes of "
					"elements use all 64?",
					(long long)add->key, (long long)twin),
				.lesson_rule = RULE_ADD_WINS, .subject = subject_in_request(p, add, "element"),
				.claims = { CLAIM(add->call_seq, "got its add"), CLAIM_LACKS(read->return_seq, "lacks it") });
}

/* No remove that the read may reflect knew of the add, so any of them may have cancelled it. */
[[noreturn]]
static void fail_missing(struct play *p, const struct updates *u, const struct op *add, const struct op *read)
{
	need_no_32_bit_twin(p, add, read);
	struct finding f = { .rule = "add wins: a remove cancels only the adds that its node has seen",
		.expected = play_text(p, "%lld is present", (long long)add->key), .kind = FINDING_SAFETY,
		.hint = crdt_why_missing(p, add, read,
			"which tags did the add create, and which did each remove cover? Does every add get a new tag, even if the "
			"element is present? Does a remove affect only known tags?"),
		.lesson_rule = RULE_ADD_WINS, .subject = subject_in_request(p, add, "element"),
		.claims = { CLAIM(add->call_seq, "got its add"), CLAIM_LACKS(read->return_seq, "lacks it") } };
	const char *list = "";
	size_t n = 0;
	for (size_t i = u->removes.n; i-- > 0;) {
		const struct op *remove = u->removes.op[i];
		if (!crdt_possibly_saw(p, read, remove) || n++ >= LISTED_REMOVES)
			continue;
		list = play_text(p, "%s%s%s", list, *list ? ", " : "", say_update(p, remove));
		finding_add_claim(&f, (struct finding_claim)CLAIM(remove->call_seq, "got a remove"));
	}
	if (!n)
		FAIL_OPS(p, OPS(add, read), .rule = "no lost updates: an element stays until it is removed",
			.kind = FINDING_SAFETY, .expected = play_text(p, "%lld is present", (long long)add->key),
			.seen = play_text(p, "%s, but %s", say_update(p, add), crdt_say_value(p, read)),
			.hint = crdt_why_missing(p, add, read,
				"follow this add to the node that lacks it. Where does it disappear?"),
			.lesson_rule = add->node == read->node ? RULE_READ_YOUR_WRITES : RULE_CONVERGENCE,
			.subject = subject_in_request(p, add, "element"),
			.claims = { CLAIM(add->call_seq, "got its add"), CLAIM_LACKS(read->return_seq, "lacks it") });
	f.seen = play_text(p, "%s. Without knowing of that add, %s%s. Then %s", say_update(p, add), list,
		n > LISTED_REMOVES ? play_text(p, " (the latest of %zu removes)", n) : "", crdt_say_value(p, read));
	play_fail_ops(p, OPS(add, read), f);
}

static void need_removed(struct play *p, const struct updates *u, const struct op *add, const struct op *read)
{
	for (size_t i = 0; i < u->removes.n; i++)
		if (crdt_possibly_saw(p, read, u->removes.op[i]) && crdt_possibly_saw(p, u->removes.op[i], add))
			return;
	fail_missing(p, u, add, read);
}

static void need_all_removed(struct play *p, const struct updates *u, const struct op *read)
{
	for (size_t i = 0; i < u->adds.n; i++) {
		struct shown *shown = shown_of(u, i, read->node);
		if (ended_before(shown->removed, read) || !saw_add(u, i, read))
			continue;
		need_removed(p, u, u->adds.op[i], read);
		shown->removed = shown->removed ? shown->removed : read;
	}
}

/* --- all reads --- */

/* One of the adds that the read may have seen, counted from the latest. */
static struct finding_claim claim_add(struct play *p, const struct updates *u, const struct op *read, size_t skip)
{
	for (size_t i = u->adds.n; i-- > 0;)
		if (crdt_possibly_saw(p, read, u->adds.op[i]) && skip-- == 0)
			return (struct finding_claim)CLAIM(u->adds.op[i]->call_seq, "got an add of it");
	return (struct finding_claim){};
}

/* `updates` and `present` have one entry for each element. Entry 0 has no updates, and stands for any unknown one. */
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
		int64_t known = count;
		while (known > 0 && updates[known].element != element)
			known--;
		need_live_add(p, &updates[known], read, element);
		if (present[known])
			FAIL_OPS(p, OPS(read), .rule = "no duplication: a read lists each element once", .kind = FINDING_SAFETY,
				.expected = play_text(p, "%lld once", (long long)element), .seen = crdt_say_value(p, read),
				.hint = "an element can have several tags. Does a read list it once for each of them?",
				.lesson_rule = RULE_SET_CONTENTS, .subject = SUBJECT("element", say_number(p, element), 0),
				.claims = { claim_add(p, &updates[known], read, 0), claim_add(p, &updates[known], read, 1),
					CLAIM_WRONG(read->return_seq, "listed it twice") });
		present[known] = true;
	}
	for (int64_t known = 1; known <= count; known++)
		if (!present[known])
			need_all_removed(p, &updates[known], read);
}

static bool lists(struct play *p, const struct op *read, int64_t element)
{
	const json_t *list = crdt_value(p, read);
	int64_t item;
	for (size_t i = 0; i < json_array_size(list); i++)
		if (json_whole(json_array_get(list, i), &item) && item == element)
			return true;
	return false;
}

/* Two final reads disagree about an element that was both added and removed. */
[[noreturn]] static void fail_diverged(struct play *p, const struct updates *u, const struct op *with,
	const struct op *without)
{
	FAIL_OPS(p, OPS(with, without), .kind = FINDING_LIVENESS,
		.rule = "convergence: replicas with the same updates have the same value",
		.expected = play_text(p, "%lld on every node or on none, %.3g s after the last update and the last fault",
			(long long)u->element, (double)day_settle_ms(p) / 1000),
		.seen = play_text(p, "%s, but %s", crdt_say_value(p, with), crdt_say_value(p, without)),
		.hint = play_text(p, "either %s lacks an add, or %s lacks a tombstone. Do both reach every node, and is a "
			"tombstone kept forever? A delayed message can still carry the add that it cancels",
			play_node_name(p, without->node), play_node_name(p, with->node)),
		.lesson_rule = RULE_CONVERGENCE, .subject = SUBJECT("element", say_number(p, u->element), 0),
		.claims = { CLAIM_WRONG(with->return_seq, "has it"), CLAIM_LACKS(without->return_seq, "lacks it") });
}

static void need_same_membership(struct play *p, const struct crdt_history *h, const struct updates *u)
{
	for (size_t i = 1; i < h->n && u->adds.n && u->removes.n; i++) {
		const struct op *a = h->op[i - 1], *b = h->op[i];
		if (!a->final || !b->final)
			continue;
		bool in_a = lists(p, a, u->element);
		if (in_a != lists(p, b, u->element))
			fail_diverged(p, u, in_a ? a : b, in_a ? b : a);
	}
}

void orset_judge(struct play *p)
{
	struct crdt_history h = crdt_history(p);
	size_t room = (size_t)element_count(p) + 1;
	struct updates *updates = arena_zero(play_arena(p), room * sizeof *updates);
	bool *present = arena_alloc(play_arena(p), room);
	for (size_t i = 1; i < room; i++) {
		int64_t element = element_at(p, (int64_t)i - 1);
		struct crdt_history adds = updates_of(p, &h, "add", element);
		updates[i] = (struct updates){ element, adds, updates_of(p, &h, "remove", element), .nodes = play_nodes(p),
			.shown = arena_zero(play_arena(p), (adds.n * (size_t)play_nodes(p) + 1) * sizeof(struct shown)) };
	}
	for (size_t i = 0; i < h.n; i++)
		if (h.op[i]->status == OP_OK && op_is(h.op[i], "read"))
			check_read(p, updates, present, h.op[i]);
	for (size_t i = 1; i < room; i++)
		need_same_membership(p, &h, &updates[i]);
	need_same_values(p, true, "do both adds and removes reach every node, and does their order of arrival matter?");
}

static void send_update(struct play *p, int node, const char *type, int64_t element)
{
	struct op *op = crdt_send_body(p, node,
		play_text(p, "{\"type\":\"%s\",\"element\":%lld}", type, (long long)element));
	op->key = element;
	crdt_wait(p, op);
}

/* The first node adds two elements, and the second removes them. The third adds one of them again. */
static void relay_update(struct play *p, int node, int step)
{
	crdt_wait(p, crdt_send_body(p, node, CRDT_READ));
	for (int64_t element = step == 2; element < 2; element++)
		send_update(p, node, step == 1 ? "remove" : "add", element);
}

/* One remove must cancel more tags than a small table holds. */
void orset_play_many_tags(struct play *p)
{
	enum { ADDS = 70, ELEMENT = 2 };
	for (int i = 0; i < ADDS; i++)
		send_update(p, i % 2, "add", ELEMENT);
	crdt_sync(p);
	send_update(p, 2, "remove", ELEMENT);
	crdt_sync(p);
	orset_judge(p);
}

/* Two nodes add the same elements. Then states travel one way, so that the first node merges two that are out of date,
 * while no other node has its tombstones. After each transfer the sender removes half of the elements, which gives
 * every combination of removes its own element. */
static void merge_stale_states(struct play *p, int a, int b, int c)
{
	enum { TRANSFERS = 3, ELEMENTS = 1 << TRANSFERS };
	const int from[TRANSFERS] = { a, b, c }, to[TRANSFERS] = { c, a, a };
	play_cut(p, CUT_ALL_NODES);
	for (int element = 0; element < ELEMENTS; element++) {
		send_update(p, a, "add", element);
		send_update(p, b, "add", element);
	}
	for (int i = 0; i < TRANSFERS; i++) {
		send_update(p, from[i], "add", ELEMENTS); /* a node may gossip only after an update of its own */
		crdt_tell(p, from[i], to[i]);
		crdt_wait(p, crdt_send_body(p, to[i], CRDT_READ));
		for (int element = 0; element < ELEMENTS; element++)
			if (element & (1 << i))
				send_update(p, from[i], "remove", element);
	}
	crdt_sync(p);
	orset_judge(p);
}

void orset_play_stale_states(struct play *p)
{
	enum { NODES = 3 };
	if (play_nodes(p) != NODES) {
		play_skip(p, NULL, "the cluster does not have three nodes");
		return;
	}
	for (int a = 0; a < NODES; a++)
		merge_stale_states(p, a, (a + 1) % NODES, (a + 2) % NODES);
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

void orset_play_relay(struct play *p)
{
	crdt_relay(p, relay_update, orset_judge);
}
