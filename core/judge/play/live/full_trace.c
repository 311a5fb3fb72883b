#include "full_trace.h"

#include <stdio.h>
#include <stdlib.h>

#include "trace/field.h"

enum { GARBAGE_BYTES = 256 << 10 };

struct unrecorded_op {
	struct op op;
	uint64_t replies[NODES_MAX]; /* of a request to all nodes: a hash of each one's reply */
};

struct full_trace {
	struct arena texts[2];    /* used in turn */
	size_t surviving_bytes;   /* of the last collection */
	json_t *service_requests; /* owned; the bodies in flight, by message number */
	uint64_t last_msg;        /* the trace has a table by message number, so recorded messages are renumbered */
	struct slice states[NODES_MAX]; /* each node's last recorded report */
	struct unrecorded_op ops[CLIENTS_MAX];
};

/* --- memory --- */

static void use_other_arena(struct play *p)
{
	struct full_trace *f = p->full_trace;
	int next = p->cluster.arena == &f->texts[0];
	p->cluster.arena = &f->texts[next];
	p->ops->move_texts(p->fabric, p->cluster.arena);
	for (int i = 0; i < CLIENTS_MAX; i++)
		if (p->client[i].op == &f->ops[i].op)
			f->ops[i].op.request = arena_copy(p->cluster.arena, f->ops[i].op.request);
	arena_done(&f->texts[!next]);
	f->surviving_bytes = p->cluster.arena->total;
}

struct full_trace *full_trace_begin(struct play *p)
{
	struct full_trace *f = p->full_trace = xcalloc(1, sizeof *f);
	f->service_requests = json_object();
	for (uint64_t seq = 1; seq <= trace_count(p->trace); seq++)
		if (trace_at(p->trace, seq)->msg > f->last_msg)
			f->last_msg = trace_at(p->trace, seq)->msg;
	use_other_arena(p);
	return f;
}

void full_trace_collect(struct play *p)
{
	if (p->cluster.arena->total > 2 * p->full_trace->surviving_bytes + GARBAGE_BYTES)
		use_other_arena(p);
}

void full_trace_free(struct full_trace *f)
{
	if (!f)
		return;
	arena_done(&f->texts[0]);
	arena_done(&f->texts[1]);
	json_decref(f->service_requests);
	free(f);
}

/* --- operations --- */

struct op *full_trace_new_op(struct play *p, int client)
{
	struct unrecorded_op *slot = &p->full_trace->ops[client];
	*slot = (struct unrecorded_op){ .op = { .client = client, .code = -1 } };
	return &slot->op;
}

bool full_trace_has_op(const struct play *p, const struct op *op)
{
	return p->full_trace && op == &p->full_trace->ops[op->client].op;
}

/* As in voices.c, the order of fields and the message ids do not count, nor does the text of an error. */
static uint64_t hash_reply(struct slice reply)
{
	bool is_error = field_is(reply, "type", "error");
	struct buf canonical = BUF_EMPTY;
	struct slice key, value;
	uint64_t hash = 1;
	for (size_t pos = 0; json_member_next(reply, &pos, &key, &value);) {
		canonical.n = 0;
		json_canon(&canonical, value);
		if (is_error ? slice_is(key, "code") : !field_is_message_id(key))
			hash += hash_bytes(hash_bytes(1, key.s, key.n), canonical.s, canonical.n);
	}
	buf_done(&canonical);
	return hash;
}

struct op *full_trace_answered(struct play *p, const struct event *reply)
{
	int client = reply->dst - lane_client(&p->lanes, 0), matching = 0;
	struct unrecorded_op *slot = &p->full_trace->ops[client];
	if (p->client[client].op != &slot->op || reply->arg != p->client[client].awaited)
		return NULL;
	if (!slot->op.alike)
		return &slot->op;
	slot->replies[reply->src] = hash_reply(reply->text);
	for (int node = 0; node < play_nodes(p); node++)
		matching += slot->replies[node] == slot->replies[reply->src];
	return matching >= slot->op.alike ? &slot->op : NULL;
}

/* --- events --- */

/* A service gets only the first copy of a duplicated request. */
static void follow_service_request(struct play *p, struct event *e)
{
	json_t *in_flight = p->full_trace->service_requests;
	char number[24];
	snprintf(number, sizeof number, "%llu", (unsigned long long)e->msg);
	if (e->kind == EVENT_SEND) {
		json_object_set_new(in_flight, number, json_stringn_nocheck(e->text.s, e->text.n));
		return;
	}
	const struct event *recorded = trace_message(p->trace, e->msg);
	if (recorded && recorded->kind == EVENT_SEND)
		e->text = recorded->text;
	else /* etcd answers later */
		e->text = arena_copy(p->etcd ? &p->arena : p->cluster.arena, slice_of(json_text(in_flight, number)));
	json_object_del(in_flight, number);
}

static bool awaits_recorded_op(const struct play *p, int lane)
{
	const struct op *op = p->client[lane - lane_client(&p->lanes, 0)].op;
	return op && !full_trace_has_op(p, op);
}

/* Commands such as `crash leader` depend on these fields. */
static bool changes_role(const struct full_trace *f, const struct event *e)
{
	return !f->states[e->src].n || !fields_same(f->states[e->src], e->text, "role term epoch");
}

static bool is_still_recorded(const struct play *p, const struct event *e)
{
	switch (e->kind) {
	case EVENT_CALL: return awaits_recorded_op(p, e->src);
	case EVENT_REPLY: return awaits_recorded_op(p, e->dst);
	case EVENT_STATE: return changes_role(p->full_trace, e);
	case EVENT_ARM:
	case EVENT_COST:
	case EVENT_TIMER: return false;
	default: return !e->msg && !event_is_report(e->kind);
	}
}

bool full_trace_keeps(struct play *p, struct event *e)
{
	struct full_trace *f = p->full_trace;
	if (e->msg && lane_is_service(&p->lanes, e->dst))
		follow_service_request(p, e);
	if (!is_still_recorded(p, e))
		return false;
	if (e->text.n)
		e->text = arena_copy(&p->arena, e->text);
	if (e->msg)
		e->msg = ++f->last_msg;
	if (e->kind == EVENT_STATE || e->kind == EVENT_START)
		f->states[e->src] = e->kind == EVENT_STATE ? e->text : SLICE_NONE;
	return true;
}
