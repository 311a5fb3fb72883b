#include "named_workloads.h"

#include "judge/play/faults/swarm.h"
#include "judge/play/kit.h"
#include "judge/play/play.h"

enum { MISMATCH = 22, KV_VALUES = 5 };

#define STALE_HINT "which updates had this node applied when it replied?"

const struct call lin_register_calls[] = {
	{ "write {value:int}", "write_ok {}", "sets the value", NULL, CALL_WRITES | CALL_FIRST },
	{ "read {}", "read_ok {value:any}", "returns the value, or null before the first write", NULL,
		CALL_READS | CALL_FIRST },
	{ 0 },
};

const struct call lin_kv_calls[] = {
	{ "write {key:int value:int}", "write_ok {}", "sets the key's value", NULL, CALL_WRITES | CALL_FIRST },
	{ "read {key:int}", "read_ok {value:any}", "returns the key's value, or null if it has none", NULL,
		CALL_READS | CALL_FIRST },
	{ "cas {key:int from:int to:int}", "cas_ok {}", "sets the key's value to `to` if it is `from`",
		"22: the key has another value, or none", CALL_WRITES },
	{ 0 },
};

const struct call lin_queue_calls[] = {
	{ "enqueue {value:int}", "enqueue_ok {}", "appends a value to the queue", NULL, CALL_WRITES },
	{ "dequeue {}", "dequeue_ok {value:any}", "removes and returns the oldest value, or null if there is none", NULL,
		CALL_WRITES },
	{ 0 },
};

/* --- clients --- */

/* Distinct within a run, and unchanged when shrink leaves out other requests. */
static long long fresh_value(const struct op *op)
{
	return (long long)op->ordinal + 1;
}

void lin_register_next(struct play *, struct op *, struct rng *rng, struct buf *body, void *)
{
	if (rng_below(rng, 2))
		buf_str(body, "{\"type\":\"read\"}");
	else
		buf_printf(body, "{\"type\":\"write\",\"value\":%d}", (int)rng_between(rng, 1, 1000));
}

void lin_kv_next(struct play *p, struct op *, struct rng *rng, struct buf *body, void *)
{
	int key = (int)rng_below(rng, (uint64_t)swarm_range(p, "keys", 1, 3, 8));
	int from = (int)rng_below(rng, KV_VALUES), to = (int)rng_below(rng, KV_VALUES);
	switch (rng_below(rng, 4)) {
	case 0: buf_printf(body, "{\"type\":\"write\",\"key\":%d,\"value\":%d}", key, to); break;
	case 1: buf_printf(body, "{\"type\":\"cas\",\"key\":%d,\"from\":%d,\"to\":%d}", key, from, to); break;
	default: buf_printf(body, "{\"type\":\"read\",\"key\":%d}", key);
	}
}

/* More dequeues than enqueues keep the queue short: each pair of concurrent enqueues in it doubles the search. */
void lin_queue_next(struct play *, struct op *op, struct rng *rng, struct buf *body, void *)
{
	if (rng_below(rng, 3))
		buf_str(body, "{\"type\":\"dequeue\"}");
	else
		buf_printf(body, "{\"type\":\"enqueue\",\"value\":%lld}", fresh_value(op));
}

/* --- checkers --- */

static bool is(const struct op *op, const char *type)
{
	return strcmp(op->f, type) == 0;
}

static int64_t asked(struct play *p, const struct op *op, const char *field)
{
	return json_get_int(play_json(p, op->request), field, 0);
}

static int64_t returned(struct play *p, const struct op *op)
{
	const json_t *value = op->status == OP_OK ? json_get(play_answer(p, op), "value") : NULL;
	int64_t number = LIN_NIL;
	if (value && !json_is_null(value) && (!json_whole(value, &number) || number <= LIN_ANY))
		FAIL_OPS(p, OPS(op), .rule = "integrity: a reply contains a value that a client sent", .kind = FINDING_SAFETY,
			.expected = "an integer, as in the requests", .seen = say_answer(p, op),
			.hint = "does the node store and return the value with its JSON type?",
			.property = "integrity");
	return number;
}

static bool found_no_key(const struct op *op)
{
	return is(op, "read") && op->status == OP_FAILED && op->code == ERROR_NO_KEY;
}

static bool take_read(struct play *p, const struct op *op, struct lin_op *out)
{
	bool found_nothing = found_no_key(op) && !lin_is_maybe(out);
	if (!is(op, "read") || (op->status != OP_OK && !found_nothing))
		return false;
	out->f = LIN_READ;
	out->result = returned(p, op);
	return true;
}

static bool take_update(struct play *p, const struct op *op, struct lin_op *out, enum lin_f f, const char *field)
{
	out->f = (int)f;
	out->value = asked(p, op, field);
	return op->status != OP_FAILED || f == LIN_CAS;
}

static bool take_register(struct play *p, const struct op *op, struct lin_op *out)
{
	return is(op, "write") ? take_update(p, op, out, LIN_WRITE, "value") : take_read(p, op, out);
}

static bool take_kv(struct play *p, const struct op *op, struct lin_op *out)
{
	out->key = asked(p, op, "key");
	if (!is(op, "cas"))
		return take_register(p, op, out);
	out->from = asked(p, op, "from");
	return take_update(p, op, out, LIN_CAS, "to");
}

static bool take_counter(struct play *p, const struct op *op, struct lin_op *out)
{
	if (is(op, "add"))
		return take_update(p, op, out, LIN_APPEND, "delta");
	bool has_result = take_read(p, op, out);
	if (found_no_key(op))
		out->result = 0;
	return has_result;
}

static bool take_queue(struct play *p, const struct op *op, struct lin_op *out)
{
	if (!is(op, "dequeue"))
		return is(op, "enqueue") && take_update(p, op, out, LIN_ENQUEUE, "value");
	out->f = LIN_DEQUEUE;
	out->result = returned(p, op);
	return true;
}

/* How many requests must get a reply is the test's own setting, `answered`. */
static void need_linearizable(struct play *p, struct object object)
{
	object.allows_timeouts = true;
	object.hint = STALE_HINT;
	need_order(p, &object);
}

/* Error 20 for a read means the same as null. An object has only one `refusal`, so such reads get their own check. */
static void need_valid_missing_keys(struct play *p, struct object object)
{
	const struct history *h = play_history(p);
	int measures_n = p->result->measures_n;
	object.refusal = ERROR_NO_KEY;
	for (size_t i = 0; i < history_count(h); i++)
		if (found_no_key(history_at(h, i))) {
			need_linearizable(p, object);
			p->result->measures_n = measures_n; /* the first check has counted the requests */
			return;
		}
}

void need_lin_register(struct play *p)
{
	need_linearizable(p, (struct object){ .take = take_register, .model = &lin_register, .refusal = ERROR_NO_KEY });
}

void need_lin_kv(struct play *p)
{
	const struct object map = { .take = take_kv, .model = &lin_map, .refusal = MISMATCH };
	need_linearizable(p, map);
	need_valid_missing_keys(p, map);
}

void need_lin_counter(struct play *p)
{
	need_linearizable(p, (struct object){ .take = take_counter, .model = &lin_counter, .refusal = ERROR_NO_KEY });
}

void need_lin_queue(struct play *p)
{
	need_linearizable(p, (struct object){ .take = take_queue, .model = &lin_queue, .refusal = ERROR_NO_KEY });
}
