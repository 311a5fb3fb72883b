#include "survey.h"

#include <stdlib.h>

#include "base/array.h"
#include "base/sorted_search.h"

void periods_done(struct periods *p)
{
	for (int i = 0; i < PERIOD_ROWS; i++)
		free(p->row[i].period);
	*p = (struct periods){ 0 };
}

static struct period latest(const struct period_row *row)
{
	return row->n ? row->period[row->n - 1] : (struct period){ .from_ns = -1 };
}

static void begin(struct period_row *row, const struct event *e, enum period_kind kind, int32_t detail)
{
	HEAP_APPEND(row->period, row->n, row->cap, (struct period){ e->t_ns, (uint32_t)e->seq, detail, (uint8_t)kind });
}

static void see_node(struct periods *p, int node, const struct period_inputs *now, const struct event *e)
{
	struct period_row *row = &p->row[node];
	const struct board_row *state = &now->board->row[node];
	int life = now->moment->node[node].life;
	enum period_kind kind = state->leads || now->pbft->primary == node ? PERIOD_LEADER : PERIOD_UP;
	bool has_crashed = state->started && !state->has_finished;
	if (life != LIFE_UP)
		kind = life == LIFE_PAUSED ? PERIOD_PAUSED : has_crashed ? PERIOD_DOWN : PERIOD_NONE;
	if (now->moment->node[node].scripted)
		kind = PERIOD_SCRIPTED;
	int32_t term = kind != PERIOD_LEADER ? 0 : state->leads ? state->term : (int32_t)(now->pbft->view & INT32_MAX);
	if (latest(row).kind != kind || latest(row).detail != term)
		begin(row, e, kind, term);
}

/* A partition is made of several faults at one instant. `changed`: even a period of the same kind is a new one. */
static void see_links(struct period_row *row, const struct event *e, enum period_kind kind, int32_t detail,
	bool changed)
{
	struct period last = latest(row);
	if (last.kind == kind && last.detail == detail && !(changed && kind != PERIOD_NONE))
		return;
	row->n -= last.from_ns == e->t_ns;
	begin(row, e, kind, detail);
}

static void see_fault(struct periods *p, const struct moment *m, const struct event *e)
{
	lane_set blocked = 0;
	uint32_t kinds = 0;
	for (int to = 0; to < NODES_MAX + SERVICES; to++)
		blocked |= m->links[FAULT_CUT][to] | m->total_loss[to];
	for (int kind = FAULT_LATENCY; kind < FAULT_KIND_COUNT; kind++)
		kinds |= moment_has_fault(m, kind, NODES_MAX + SERVICES) ? FAULT_BIT(kind) : 0;
	bool cuts = e->arg == FAULT_CUT || e->arg == FAULT_UNCUT || e->arg == FAULT_LOSS;
	see_links(&p->row[PERIOD_ROW_CUTS], e, blocked ? PERIOD_CUT : PERIOD_NONE, blocked && m->is_probe, cuts);
	see_links(&p->row[PERIOD_ROW_LINKS], e, kinds ? PERIOD_LINKS : PERIOD_NONE, (int32_t)kinds, false);
}

void periods_see(struct periods *p, const struct period_inputs *now, const struct event *e)
{
	if (e->kind == EVENT_FAULT)
		see_fault(p, now->moment, e);
	else if (MOMENT_KINDS >> e->kind & 1 && e->src >= 0 && e->src < now->board->nodes)
		see_node(p, e->src, now, e);
	for (int node = 0; p->view != now->pbft->view && node < now->board->nodes; node++)
		see_node(p, node, now, e);
	p->view = now->pbft->view;
}

size_t periods_begun(const struct period_row *row, int64_t t_ns)
{
	return COUNT_UP_TO(row->period, row->n, from_ns, t_ns);
}
