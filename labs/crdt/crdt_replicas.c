/* crdt_replicas.c - what an operation has observed, and whether the replicas agree.
 *
 * In a play, op->extra is the place in the trace of the last final read before the operation. Otherwise it is 0. */
#include "crdt.h"

#include "buf_take.h"
#include "op_claims.h"
#include "phase.h"
#include "scene.h"
#include "situation.h"

struct crdt_history crdt_history(struct play *p)
{
	const struct history *h = play_history(p);
	struct crdt_history all = { .op = arena_alloc(play_arena(p), (history_count(h) + 1) * sizeof(struct op *)) };
	FOR_OPS(op, p, NULL)
		if (op_counts(op) && op->status != OP_FAILED)
			all.op[all.n++] = op;
	return all;
}

bool crdt_certainly_saw(const struct op *later, const struct op *earlier)
{
	if (earlier->status != OP_OK || earlier->return_seq > later->call_seq)
		return false;
	if (earlier->node == later->node)
		return true;
	return !earlier->final && (later->final || earlier->return_seq < (uint64_t)later->extra);
}

bool crdt_possibly_saw(struct play *p, const struct op *later, const struct op *earlier)
{
	return later->status != OP_OK || was_known(p, earlier->call_seq, later->return_seq, PAST_POSSIBLE);
}

const char *crdt_why_missing(struct play *p, const struct op *update, const struct op *read, const char *otherwise)
{
	if (crdt_possibly_saw(p, read, update))
		return otherwise;
	return hint_diagnosis(p, update->call_seq, read->return_seq, play_text(p, "no chain of messages leads from this %s "
		"at %s to the reply of %s. Is every update sent, or do its retries stop, or back off for too long?",
		update->f, play_node_name(p, update->node), play_node_name(p, read->node)));
}

/* --- plays --- */

static uint64_t last_sync(struct play *p)
{
	const struct history *h = play_history(p);
	for (size_t i = history_count(h); i-- > 0;)
		if (history_at(h, i)->final)
			return history_at(h, i)->call_seq;
	return 0;
}

struct op *crdt_send_body(struct play *p, int node, const char *body)
{
	struct op *op = play_send(p, node, "%s", body);
	op->extra = (int64_t)last_sync(p);
	return op;
}

struct op *crdt_send(struct play *p, int node,
	void (*next)(struct play *, struct op *, struct rng *, struct buf *, void *))
{
	struct op draft = { .node = node };
	struct buf b = BUF_EMPTY;
	next(p, &draft, play_rng(p), &b, NULL);
	struct slice body = buf_take(play_arena(p), &b);
	struct op *op = crdt_send_body(p, node, body.s);
	op->key = draft.key;
	op->value = draft.value;
	return op;
}

const struct op *crdt_wait(struct play *p, const struct op *op)
{
	play_wait(p, op);
	if (op->status != OP_OK)
		FAIL_OPS(p, OPS(op), .rule = "availability: every replica answers, even when it is isolated",
			.expected = play_text(p, "%s_ok", op->f), .seen = say_answer(p, op), .kind = FINDING_LIVENESS,
			.hint = play_text(p, "does the node handle %s for this data type, and reply from its own state?", op->f),
			.lesson_rule = RULE_AVAILABILITY);
	need_keys(p, op);
	return op;
}

void crdt_sync(struct play *p)
{
	play_heal(p);
	play_for(p, CRDT_SYNC_MS);
	for (int node = 0; node < play_nodes(p); node++) {
		struct op *read = play_send(p, node, CRDT_READ);
		read->final = true;
		crdt_wait(p, read);
	}
}

enum { MEETING_MS = 1000, DRAIN_MS = 50 };

static void isolate_all(struct play *p)
{
	play_cut(p, CUT_ALL_NODES);
	play_for(p, DRAIN_MS);
}

void crdt_meet(struct play *p, int a, int b)
{
	scene_star(p, a, lane_bit(b));
	play_for(p, MEETING_MS);
	isolate_all(p);
}

void crdt_tell(struct play *p, int from, int to)
{
	scene_star(p, from, lane_bit(to));
	play_cut_one_way(p, lane_bit(to), lane_bit(from));
	uint64_t since = trace_count(play_trace(p)); /* a message that is already in flight may lack the last updates */
	for (int64_t ms = 0; ms < CRDT_SYNC_MS; ms += MEETING_MS) {
		play_for(p, MEETING_MS);
		const struct event *gossip = message_since(p, since, EVENT_SEND, NULL, lane_bit(from), lane_bit(to));
		if (gossip && gossip->t_ns < play_now(p) - DRAIN_MS * NS_PER_MS)
			break;
	}
	isolate_all(p);
}

void crdt_relay(struct play *p, void (*update)(struct play *, int node, int step), void (*judge)(struct play *))
{
	enum { NODES = 3, ORDERS = 6 };
	if (play_nodes(p) != NODES) {
		play_skip(p, NULL, "the cluster does not have three nodes");
		return;
	}
	for (int order = 0; order < ORDERS; order++) {
		int a = order % NODES, b = (a + 1 + order / NODES) % NODES, c = NODES - a - b;
		play_cut(p, CUT_ALL_NODES);
		update(p, a, 0);
		crdt_meet(p, a, b);
		update(p, b, 1);
		crdt_meet(p, b, c);
		update(p, c, 2);
		crdt_meet(p, a, c);
		crdt_sync(p);
		judge(p);
	}
}

/* --- values --- */

const json_t *crdt_value(struct play *p, const struct op *op)
{
	return json_get(play_answer(p, op), "value");
}

[[noreturn]] void (crdt_fail_format)(struct play *p, const struct op *op, const char *expected_value)
{
	(play_fail_ops)(p, OPS(op), (struct finding){ .rule = "reply format: the value fits the data type",
		.kind = FINDING_OTHER, .expected = play_text(p, "\"value\" is %s", expected_value), .seen = say_answer(p, op),
		.hint = play_text(p, "this test's configuration is %s. Does the node use that type?", play_test(p)->config),
		.property = "value type", .subject = SUBJECT("request", op->f, op->call_seq),
		.claims = { claim_wrong_result(p, op, "value") } });
}

const char *crdt_say_value(struct play *p, const struct op *op)
{
	struct buf b = BUF_EMPTY;
	json_print(&b, crdt_value(p, op));
	const char *value = play_quote(p, buf_as_slice(&b));
	buf_done(&b);
	return play_text(p, "%s returned %s at %s", play_node_name(p, op->node), value, say_time(p, op->return_ns));
}

static bool same_scalar(const json_t *a, const json_t *b)
{
	int64_t x, y;
	return json_whole(a, &x) && json_whole(b, &y) ? x == y : json_equal((json_t *)(uintptr_t)a, (json_t *)(uintptr_t)b);
}

static bool contains(const json_t *list, const json_t *item)
{
	for (size_t i = 0; i < json_array_size(list); i++)
		if (same_scalar(json_array_get(list, i), item))
			return true;
	return false;
}

/* Go writes an empty list as null. */
bool crdt_same_value(const json_t *a, const json_t *b, bool as_sets)
{
	if (!json_is_array(a) && !json_is_array(b))
		return same_scalar(a, b);
	for (size_t i = 0; i < json_array_size(a); i++)
		if (as_sets ? !contains(b, json_array_get(a, i)) : !same_scalar(json_array_get(a, i), json_array_get(b, i)))
			return false;
	return json_array_size(a) == json_array_size(b);
}

void need_same_values(struct play *p, bool as_sets, const char *hint)
{
	struct crdt_history h = crdt_history(p);
	for (size_t i = 1; i < h.n; i++) {
		const struct op *a = h.op[i - 1], *b = h.op[i];
		if (a->final && b->final && !crdt_same_value(crdt_value(p, a), crdt_value(p, b), as_sets))
			FAIL_OPS(p, OPS(a, b), .rule = "convergence: replicas with the same updates have the same value",
				.expected = play_text(p,
					"the same value on every node, %.3g s after the last update and the last fault",
					(double)day_settle_ms(p) / 1000),
				.seen = play_text(p, "%s, but %s", crdt_say_value(p, a), crdt_say_value(p, b)), .hint = hint,
				.kind = FINDING_LIVENESS,
				.property = "equal values", .subject = SUBJECT("request", "read", b->call_seq),
				.claims = { claim_result(p, a, "value"), claim_wrong_result(p, b, "value") });
	}
}
