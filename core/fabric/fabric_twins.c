/* fabric_twins.c - sim, with one node that runs as two processes (interceptor.h).
 *
 * It wraps a simulation that has one more node, with the name of the first twin. Faults and requests for that name go
 * to both twins, and their events come back on one lane. The inner lanes of services and clients are higher by one. */

#include <stdlib.h>

#include "trace/byzantine_mark.h"
#include "interceptor.h"

struct twins {
	struct fabric *sim; /* owned */
	struct cluster cluster;
	struct lanes lanes;
	const struct interceptor *interceptor; /* borrowed */
	int a, b;                              /* inner lanes */
};

static struct twins *twins_of(struct fabric *f)
{
	return (struct twins *)f;
}

/* --- lanes --- */

static int inner_lane(const struct twins *t, int lane)
{
	return lane >= t->b ? lane + 1 : lane;
}

static int16_t outer_lane(const struct twins *t, int lane)
{
	return (int16_t)(lane == t->b ? t->a : lane > t->b ? lane - 1 : lane);
}

static lane_set inner_set(const struct twins *t, lane_set set)
{
	lane_set nodes = set & (lane_bit(t->b) - 1);
	return nodes | (set & lane_bit(t->a) ? lane_bit(t->b) : 0) | (set & ~nodes) << 1;
}

/* --- events --- */

static uint8_t mark_of(const struct twins *t, const struct event *e)
{
	if (e->src == t->a || e->src == t->b)
		return e->src == t->a ? MARK_BY_A : MARK_BY_B;
	return e->dst == t->a ? MARK_TO_A : e->dst == t->b ? MARK_TO_B : 0;
}

/* A lane has one life cycle and one state: those of twin A. */
static bool is_hidden(const struct twins *t, const struct event *e)
{
	switch (e->kind) {
	case EVENT_START:
	case EVENT_READY:
	case EVENT_PAUSE:
	case EVENT_RESUME:
	case EVENT_KILL: return e->src == t->b;
	default: return e->src == t->b && event_is_report(e->kind);
	}
}

static void translate(const struct twins *t, struct event *e)
{
	if (e->kind == EVENT_EXIT && e->src == t->b) {
		e->kind = EVENT_NOTE;
		e->arg = NOTE_PLAIN;
		e->why = 0;
		e->text = slice_of(arena_printf(t->cluster.arena, "(twin B) %.*s", SLICE_ARG(e->text)));
	}
	if (event_has_mark(e->kind))
		e->why |= mark_of(t, e);
	e->src = outer_lane(t, e->src);
	e->dst = outer_lane(t, e->dst);
}

static int twins_next(struct fabric *f, int64_t until_ns, struct event *event, struct err *e)
{
	struct twins *t = twins_of(f);
	int rc;
	do
		rc = fabric_sim.next(t->sim, until_ns, event, e);
	while (rc > 0 && is_hidden(t, event));
	if (rc > 0)
		translate(t, event);
	return rc;
}

/* --- the other operations --- */

static struct fabric *twins_open(const struct cluster *c, struct err *e)
{
	assert(c->lanes->nodes < NODES_MAX && c->kind == CLUSTER_LINES);
	struct twins *t = xmalloc(sizeof *t);
	*t = (struct twins){ .cluster = *c, .interceptor = c->interceptor, .a = c->interceptor->twin,
		.b = c->lanes->nodes };
	lanes_init(&t->lanes, t->b + 1, c->lanes->first);
	memcpy(t->lanes.name[t->b], t->lanes.name[t->a], sizeof t->lanes.name[t->b]);
	t->lanes.name_n[t->b] = t->lanes.name_n[t->a];
	t->cluster.lanes = &t->lanes;
	t->cluster.has_twin = true;
	t->sim = fabric_sim.open(&t->cluster, e);
	if (t->sim)
		return (struct fabric *)t;
	free(t);
	return NULL;
}

static int twins_start(struct fabric *f, int node, struct err *e)
{
	struct twins *t = twins_of(f);
	int rc = fabric_sim.start(t->sim, node, e);
	return rc == 0 && node == t->a && !fabric_sim.pid(t->sim, t->b) ? fabric_sim.start(t->sim, t->b, e) : rc;
}

static uint64_t twins_post(struct fabric *f, const struct parcel *given, struct err *e)
{
	struct twins *t = twins_of(f);
	struct parcel parcel = *given;
	parcel.src = inner_lane(t, parcel.src);
	if (parcel.node != t->a)
		return fabric_sim.post(t->sim, &parcel, e);
	struct delivery both[2] = { { .body = parcel.body, .dst = t->a }, { .body = parcel.body, .dst = t->b } };
	t->interceptor->request(t->interceptor->ctx, both);
	uint64_t msg = 1;
	for (size_t i = 0; msg && i < ARRAY_LEN(both); i++) {
		parcel.node = both[i].dst;
		parcel.body = both[i].body;
		parcel.delay_ns = both[i].delay_ns;
		msg = fabric_sim.post(t->sim, &parcel, e);
	}
	return msg;
}

static int twins_fault(struct fabric *f, const struct fault *given, struct err *e)
{
	struct twins *t = twins_of(f);
	struct fault fault = *given;
	fault.from = inner_set(t, fault.from);
	fault.to = inner_set(t, fault.to);
	return fabric_sim.fault(t->sim, &fault, e);
}

static int64_t twins_now(const struct fabric *f)
{
	return fabric_sim.now(((const struct twins *)f)->sim);
}

static pid_t twins_pid(const struct fabric *f, int node)
{
	return fabric_sim.pid(((const struct twins *)f)->sim, node);
}

static void twins_settle(struct fabric *f)
{
	fabric_sim.settle(twins_of(f)->sim);
}

static struct slice twins_unfinished_line(struct fabric *f, int node)
{
	return fabric_sim.unfinished_line(twins_of(f)->sim, node);
}

static bool twins_last_log(struct fabric *f, struct event *event)
{
	bool found = fabric_sim.last_log(twins_of(f)->sim, event);
	if (found)
		translate(twins_of(f), event);
	return found;
}

static void twins_close(struct fabric *f)
{
	if (!f)
		return;
	fabric_sim.close(twins_of(f)->sim);
	free(f);
}

const struct fabric_ops fabric_twins = {
	.name = "sim",
	.open = twins_open,
	.start = twins_start,
	.post = twins_post,
	.fault = twins_fault,
	.next = twins_next,
	.now = twins_now,
	.pid = twins_pid,
	.settle = twins_settle,
	.unfinished_line = twins_unfinished_line,
	.last_log = twins_last_log,
	.close = twins_close,
	/* NOLINTNEXTLINE(misc-redundant-expression): both sets are generated from the same table */
	.can = FAULT_BITS_COMMON | FAULT_BITS_ONE_MESSAGE | FAULT_BITS_DISK | FAULT_BIT(FAULT_FIRE) |
		FAULT_BIT(FAULT_MANUAL),
	.deterministic = true,
};
