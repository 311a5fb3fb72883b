#include "snapshot.h"

#include "field.h"
#include "query.h"
#include "scene.h"

struct live_bank {
	struct epoch epoch;
	struct epoch past;        /* only the snapshots of earlier epochs */
	int64_t number;           /* of the epoch */
	const struct op *restore; /* the first of a rollback in progress; or NULL */
	lane_set restored;        /* the nodes that have taken part in it */
};

static struct live_bank *bank_of(struct play *p)
{
	return PLAY_STATE(p, struct live_bank);
}

void snapshot_live_begin(struct play *p)
{
	for (int node = 0; node < play_nodes(p); node++)
		bank_of(p)->epoch.opening[node] = OPENING_BALANCE;
}

void snapshot_live_request(struct play *p, struct op *op)
{
	int to = lane_find(play_lanes(p), slice_of(json_text(play_json(p, op->request), "to")));
	bool is_valid = lane_is_node(play_lanes(p), to) && to != op->node && field_int_or(op->request, "amount", 0) > 0;
	op->key = field_int_or(op->request, "id", 0);
	if (op_is(op, "transfer") && !is_valid)
		live_exclude(p, op, "a node did not refuse an invalid transfer, whose effect is unknown");
	else if (op_is(op, "snapshot") && snapshot_find(&bank_of(p)->past, op->key))
		live_exclude(p, op, "a snapshot has the ID of one from before a restore, but the lesson never reuses IDs");
}

[[noreturn]] static void stop_at_rollback(struct play *p)
{
	play_unknown(p, "the lesson assumes that all nodes restore one complete snapshot, with the same new epoch, before "
		"any of them goes on");
}

static void begin_epoch(struct play *p, struct live_bank *b)
{
	while (b->epoch.snapshots) {
		struct snapshot *s = b->epoch.snapshots;
		snapshot_derive_restored(&b->epoch, p, s);
		b->epoch.snapshots = s->older;
		s->older = b->past.snapshots;
		b->past.snapshots = s;
	}
	const struct snapshot *s = snapshot_find(&b->past, b->restore->key);
	int64_t number = field_int_or(b->restore->request, "epoch", 0);
	if (!s || !snapshot_has_sent_all_markers(p, s) || number <= b->number)
		stop_at_rollback(p);
	*b = (struct live_bank){ .past = b->past, .number = number };
	memcpy(b->epoch.opening, s->restored, sizeof b->epoch.opening);
}

static void take_restore(struct play *p, struct live_bank *b, const struct op *op)
{
	b->restore = b->restore ? b->restore : op;
	if (!fields_same(b->restore->request, op->request, "id epoch"))
		stop_at_rollback(p);
	b->restored |= lane_bit(op->node);
	if (b->restored == scene_all(p))
		begin_epoch(p, b);
}

static void check_collect(struct play *p, struct live_bank *b, const struct op *op)
{
	struct snapshot *s = snapshot_find(&b->epoch, op->key);
	branches_check_collect(p, s, op, op->key);
	if (snapshot_has_sent_all_markers(p, s))
		need_consistent_cut(&b->epoch, p, s, op);
}

void snapshot_live_each(struct play *p, const struct op *op)
{
	struct live_bank *b = bank_of(p);
	if (op_is(op, "restore") && op->status == OP_MAYBE)
		stop_at_rollback(p);
	if (op->status != OP_OK)
		return;
	if (op_is(op, "restore"))
		take_restore(p, b, op);
	else if ((op_is(op, "transfer") || op_is(op, "snapshot")) && (b->restored & lane_bit(op->node)))
		stop_at_rollback(p);
	else if (op_is(op, "collect") && !b->restore && !snapshot_find(&b->past, op->key))
		check_collect(p, b, op);
}

void snapshot_live_watch(struct play *p, const struct event *e)
{
	snapshot_watch(&bank_of(p)->epoch, p, e);
}
