#include "work_meter.h"

#include "fault.h"

static int64_t unfinished_ns(const struct node_work *w, int64_t now_ns)
{
	return w->busy_until_ns > now_ns ? w->busy_until_ns - now_ns : 0;
}

/* --- reading events --- */

static int item_find(const struct node_work *w, uint8_t kind, uint16_t type)
{
	int i = 0;
	while (i < w->items && (w->item[i].kind != kind || w->item[i].type != type))
		i++;
	return i;
}

/* The last places are kept for items without a type, so that every cost has one. */
static void add_to_item(struct node_work *w, const struct event *e)
{
	uint16_t type = e->type;
	if (item_find(w, e->why, type) == w->items && w->items >= WORK_ITEMS_MAX - WORK_KIND_COUNT)
		type = 0;
	int i = item_find(w, e->why, type);
	if (i == w->items)
		w->item[w->items++] = (struct work_item){ .kind = e->why, .type = type };
	struct work_item grown = w->item[i];
	grown.ns += e->arg;
	for (; i > 0 && w->item[i - 1].ns < grown.ns; i--)
		w->item[i] = w->item[i - 1];
	w->item[i] = grown;
}

/* A run file may hold any numbers. */
static void add_cost(struct node_work *w, const struct event *e)
{
	if (e->why >= WORK_KIND_COUNT || e->arg < 0 || e->arg > INT64_MAX / 4 - w->charged_ns)
		return;
	w->busy_until_ns = e->t_ns + unfinished_ns(w, e->t_ns) + e->arg;
	w->charged_ns += e->arg;
	add_to_item(w, e);
}

static void cut_step_short(struct node_work *w, int64_t now_ns)
{
	w->charged_ns -= unfinished_ns(w, now_ns);
	w->busy_until_ns = now_ns;
}

static void add_fault(struct work_meter *m, const struct lanes *lanes, const struct event *e)
{
	struct fault f[2];
	if (!event_faults(lanes, e, f) || f->kind != FAULT_SLOW)
		return;
	for (int node = 0; node < lanes->nodes; node++) {
		struct node_work *w = &m->node[node];
		if (!(f->from & lane_bit(node)))
			continue;
		if (f->mean_ns < w->cost_ns)
			cut_step_short(w, e->t_ns);
		w->cost_ns = f->mean_ns;
	}
}

void work_meter_add(struct work_meter *m, const struct lanes *lanes, const struct event *e)
{
	if (e->kind == EVENT_FAULT)
		add_fault(m, lanes, e);
	if (!lane_is_node(lanes, e->dst))
		return;
	struct node_work *w = &m->node[e->dst];
	if (e->kind == EVENT_COST) {
		add_cost(w, e);
	} else if (e->kind == EVENT_QUEUE) {
		w->queue++;
		w->longest_queue = w->queue > w->longest_queue ? w->queue : w->longest_queue;
	} else if (event_waited_ns(e) >= 0 && w->queue > 0) {
		w->queue--;
	} else if (e->kind == EVENT_EXIT) {
		cut_step_short(w, e->t_ns);
		w->queue = 0;
	}
}

void work_meter_restart(struct work_meter *m, int64_t now_ns)
{
	m->since_ns = now_ns;
	for (struct node_work *w = m->node; w < m->node + NODES_MAX; w++) {
		w->charged_ns = unfinished_ns(w, now_ns);
		w->longest_queue = w->queue;
		w->items = 0;
	}
}

/* --- the figures --- */

int64_t work_busy_ns(const struct node_work *w, int64_t now_ns)
{
	return w->charged_ns - unfinished_ns(w, now_ns);
}

double work_busy_share(const struct work_meter *m, int node, int64_t now_ns)
{
	return now_ns > m->since_ns ? (double)work_busy_ns(&m->node[node], now_ns) / (double)(now_ns - m->since_ns) : 0;
}

double work_item_share(const struct work_meter *m, int node, int item, int64_t now_ns)
{
	const struct node_work *w = &m->node[node];
	double total_ns = 0;
	for (int i = 0; i < w->items; i++)
		total_ns += (double)w->item[i].ns;
	return total_ns > 0 ? work_busy_share(m, node, now_ns) * (double)w->item[item].ns / total_ns : 0;
}

int work_busiest(const struct work_meter *m, const struct lanes *lanes, int64_t now_ns)
{
	int busiest = LANE_NONE;
	int64_t most_ns = 0;
	for (int node = 0; node < lanes->nodes; node++) {
		int64_t busy_ns = work_busy_ns(&m->node[node], now_ns);
		if (busy_ns > most_ns) {
			most_ns = busy_ns;
			busiest = node;
		}
	}
	return busiest;
}

void work_print_json_members(struct buf *b, const struct event *e)
{
	if (e->kind == EVENT_COST)
		buf_printf(b, ",\"why\":\"%s\",\"cost_ns\":%lld", work_kind_name(e->why), (long long)e->arg);
	if (event_waited_ns(e) >= 0)
		buf_printf(b, ",\"waited_ns\":%lld", (long long)event_waited_ns(e));
}
