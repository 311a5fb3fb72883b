#include "snapshot_index.h"

#include <stddef.h>
#include <stdlib.h>

#include "trace/bottleneck.h"

enum { SNAPSHOT_BYTES_MAX = 4 << 20 };

constexpr uint64_t WORK_STATE_KINDS = WORK_METER_KINDS | UINT64_C(1) << EVENT_CALL;

static size_t state_bytes(const struct lanes *lanes)
{
	return offsetof(struct work_state, meter.node) + (size_t)lanes->nodes * sizeof(struct node_work);
}

bool work_state_has_slow_node(const struct work_state *s, const struct lanes *lanes)
{
	for (int node = 0; node < lanes->nodes; node++)
		if (s->meter.node[node].cost_ns)
			return true;
	return false;
}

static void apply(void *state, const struct lanes *lanes, const struct event *e)
{
	struct work_state *s = state;
	if (e->kind == EVENT_FAULT && !work_state_has_slow_node(s, lanes))
		s->since_ns = e->t_ns;
	int64_t waited_ns = bottleneck_queue_time_ns(lanes, e);
	if (waited_ns >= 0) {
		s->waits[e->dst].messages++;
		s->waits[e->dst].ns += waited_ns;
	}
	work_meter_add(&s->meter, lanes, e);
	s->seq = e->seq;
}

static void reset(struct work_state *s, const struct work_index *x)
{
	memset(s, 0, sizeof *s);
	s->seq = x->first_seq;
}

static struct work_state *state_new(const struct work_index *x)
{
	struct work_state *s = xmalloc(sizeof *s);
	reset(s, x);
	return s;
}

static void begin(struct work_index *x, uint64_t seq)
{
	x->first_seq = seq;
	x->end = state_new(x);
	for (int i = 0; i < WORK_CURSORS; i++)
		x->cursor[i] = state_new(x);
	snapshot_index_init(&x->snapshots, SNAPSHOTS_MAX, SNAPSHOT_BYTES_MAX, free);
}

void work_index_done(struct work_index *x)
{
	snapshot_index_done(&x->snapshots);
	for (int i = 0; i < WORK_CURSORS; i++)
		free(x->cursor[i]);
	free(x->end);
	*x = (struct work_index){ 0 };
}

void work_index_add(struct work_index *x, const struct lanes *lanes, const struct event *e)
{
	if (!x->end && e->kind == EVENT_FAULT && e->arg == FAULT_SLOW)
		begin(x, e->seq - 1);
	if (!x->end)
		return;
	apply(x->end, lanes, e);
	if (e->seq % x->snapshots.interval != 0)
		return;
	size_t bytes = state_bytes(lanes);
	snapshot_index_add(&x->snapshots, memcpy(xmalloc(bytes), x->end, bytes), e->seq, bytes);
}

const struct work_state *work_index_at(struct work_index *x, struct source *source, enum work_cursor which,
	uint64_t seq)
{
	if (!x->end || seq >= x->end->seq)
		return x->end;
	struct work_state *s = x->cursor[which];
	const struct work_state *snapshot = snapshot_index_find(&x->snapshots, seq);
	if (snapshot && (s->seq > seq || snapshot->seq > s->seq))
		memcpy(s, snapshot, state_bytes(source_lanes(source)));
	else if (s->seq > seq)
		reset(s, x);
	if (s->seq < seq) {
		source_each(source, (struct event_selection){ s->seq + 1, seq, WORK_STATE_KINDS }, apply, s);
		s->seq = seq;
	}
	return s;
}
