/* kademlia_live.c - the rules that hold however long messages take, for typed requests. */
#include "field.h"
#include "kademlia_overlay.h"
#include "kit.h"
#include "query.h"
#include "scene.h"

static bool is_id(int64_t number)
{
	return number >= 0 && number < KAD_IDS;
}

/* --- values --- */

static void take_access(struct play *p, struct op *op)
{
	op->key = field_int_or(op->request, "key", -1);
	op->value = field_int_or(op->request, "value", 0);
	if (!is_id(op->key))
		live_exclude(p, op, op_is(op, "put") ? "a put of a key beyond 16 bits was not refused" : NULL);
}

/* A user may put several values for one key, and then any of them is valid. */
static void check_get(struct play *p, const struct op *get)
{
	const struct op *put = NULL;
	if (get->status != OP_OK || !op_is(get, "get"))
		return;
	int64_t value = field_int_or(get->answer, "value", 0);
	for (size_t i = history_count(play_history(p)); i-- > 0;) {
		const struct op *op = history_at(play_history(p), i);
		if (op->key != get->key || !op_is(op, "put"))
			continue;
		if (op->value == value)
			return;
		put = put ? put : op;
	}
	kad_fail_get(p, get, put != NULL, put ? put->value : 0);
}

/* --- routing --- */

/* A node may take only its own ID again. */
static bool may_take(const struct overlay *o, int node, int64_t id)
{
	for (lane_set rest = o->ever_joined; rest; rest &= rest - 1)
		if ((lane_first(rest) == node) != (o->id[lane_first(rest)] == id))
			return false;
	return is_id(id);
}

static void take_request(struct play *p, struct op *op)
{
	struct overlay *o = PLAY_STATE(p, struct overlay);
	int64_t id = field_int_or(op->request, "id", -1);
	const char *name = play_node_name(p, op->node);
	int peer = lane_find(play_lanes(p), slice_of(json_get_string(play_json(p, op->request), "via", name)));
	lane_set known = o->members | lane_bit(op->node);
	if (op_is(op, "join") && !may_take(o, op->node, id)) {
		live_exclude(p, op, play_text(p, "%s has joined with a second ID, or one that is taken or too large", name));
	} else if (op_is(op, "join") && lane_is_node(play_lanes(p), peer) && !(known & lane_bit(peer))) {
		live_exclude(p, op, play_text(p, "%s has joined through a node without an ID", name));
	} else if (op_is(op, "join")) {
		o->id[op->node] = (int)id;
		o->ever_joined |= lane_bit(op->node);
		o->members |= lane_bit(op->node);
	} else if (!(o->members & lane_bit(op->node))) {
		live_exclude(p, op, op_is(op, "inspect") ? NULL : play_text(p, "%s got a request before its join", name));
	}
}

static void watch(struct play *p, const struct event *e)
{
	if (e->kind == EVENT_KILL)
		PLAY_STATE(p, struct overlay)->members &= ~lane_bit(e->src);
}

static void check_routing(struct play *p, const struct op *op)
{
	int64_t target = field_int_or(op->request, "target", -1);
	if (op->status == OP_OK && op_is(op, "inspect"))
		kad_check_table(p, op);
	if (op->status == OP_OK && op_is(op, "lookup") && is_id(target))
		kad_read_result(p, op, (int)target, &(int){ 0 });
}

#define CHURN_FAULTS (FAULT_BIT(FAULT_KILL) | FAULT_BIT(FAULT_DUPLICATE))
const struct live_check kad_live_checks[] = {
	{ "validity", "put get", .request = take_access, .each = check_get, .tolerates = CHURN_FAULTS, .key = "key" },
	{ "valid contacts, bucket size, sorted lookups", .restart_part = "churn", .request = take_request,
		.each = check_routing, .watch = watch, .tolerates = CHURN_FAULTS },
	{ 0 },
};
