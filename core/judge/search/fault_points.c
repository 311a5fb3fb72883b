#include "schedule_run.h"

#include <stdio.h>

#include "base/array.h"
#include "trace/message_fault.h"
#include "trace/node_steps.h"

struct counter {
	uint64_t key;
	uint32_t count;
};

struct counters {
	struct counter *counter; /* in the arena */
	size_t n, cap;
};

struct fault_points {
	struct arena *arena;
	const struct trace *trace;
	int64_t begin_ns, round_ns, round;
	int64_t step_ns[NODES_MAX];     /* of each node's last step */
	struct counters names, classes; /* names: within this round */
};

struct fault_points *fault_points_new(struct arena *a, const struct trace *t, int64_t begin_ns, int64_t round_ns)
{
	struct fault_points *f = arena_alloc(a, sizeof *f);
	*f = (struct fault_points){ .arena = a, .trace = t, .begin_ns = begin_ns, .round_ns = round_ns };
	for (int i = 0; i < NODES_MAX; i++)
		f->step_ns[i] = -1;
	return f;
}

void fault_points_reset_ranks(struct fault_points *f)
{
	f->classes.n = 0;
}

/* Returns how often the key was counted before. */
static uint32_t count(struct arena *a, struct counters *c, uint64_t key)
{
	for (size_t i = 0; i < c->n; i++)
		if (c->counter[i].key == key)
			return c->counter[i].count++;
	ARENA_APPEND(a, c->counter, c->n, c->cap, (struct counter){ key, 1 });
	return 0;
}

static uint64_t class_of_input(const struct event *e)
{
	return e->kind == EVENT_TIMER ? UINT16_MAX + 1 : e->type;
}

static uint64_t class_of_message(const struct trace *t, const struct event *send)
{
	return rng_derive(send->type, send->cause ? class_of_input(trace_at(t, send->cause)) : 0);
}

static uint64_t class_of_step(const struct trace *t, const struct event *first)
{
	const struct event *send = first->kind == EVENT_RECV ? trace_message(t, first->msg) : NULL;
	return rng_derive(send ? class_of_message(t, send) : class_of_input(first), first->kind);
}

/* Appends the round, and the number among the points with this name in it. */
static void number_point(struct fault_points *f, struct fault_point *point, uint64_t class)
{
	size_t n = strlen(point->name);
	uint32_t number = 1 + count(f->arena, &f->names, hash_bytes(0, point->name, n));
	snprintf(point->name + n, sizeof point->name - n, ":%lld.%u", (long long)f->round, number);
	point->rank = count(f->arena, &f->classes, class);
}

static bool see_step(struct fault_points *f, const struct event *e, struct fault_point *point)
{
	const struct lanes *l = trace_lanes(f->trace);
	int receiver = step_receiver(l, e), node = receiver != LANE_NONE ? receiver : step_writer(l, e);
	if (node == LANE_NONE || f->step_ns[node] == e->t_ns)
		return false;
	char input[SCHEDULE_LABEL_MAX];
	schedule_label(input, receiver == LANE_NONE ? SLICE("output") : e->kind == EVENT_TIMER ? SLICE("timer") :
		trace_type_name(f->trace, e->type));
	f->step_ns[node] = e->t_ns;
	*point = (struct fault_point){ .event = e, .node = node };
	snprintf(point->name, sizeof point->name, "%s:%s", lane_name(l, node), input);
	number_point(f, point, class_of_step(f->trace, e));
	return true;
}

static bool see_message(struct fault_points *f, const struct event *e, struct fault_point *point)
{
	const struct lanes *l = trace_lanes(f->trace);
	if (!message_fault_can_name(f->trace, e))
		return false;
	char type[SCHEDULE_LABEL_MAX];
	schedule_label(type, trace_type_name(f->trace, e->type));
	*point = (struct fault_point){ .event = e, .node = LANE_NONE };
	snprintf(point->name, sizeof point->name, "%s:%s:%s", lane_name(l, e->src), lane_name(l, e->dst), type);
	number_point(f, point, class_of_message(f->trace, e));
	return true;
}

int fault_points_see(struct fault_points *f, const struct event *e, struct fault_point out[2])
{
	int64_t round = (e->t_ns - f->begin_ns) / f->round_ns;
	if (round != f->round)
		f->names.n = 0;
	f->round = round;
	int n = see_step(f, e, &out[0]);
	return n + see_message(f, e, &out[n]);
}
