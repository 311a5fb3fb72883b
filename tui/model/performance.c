#include "performance.h"

#include <math.h>
#include <stdlib.h>

#include "plot.h"
#include "run_command.h"

enum {
	WINDOW_MS = 1000,
	SATURATED_PERCENT = 90,
	MINOR_BOTTLENECK_RATIO = 4,
	REQUEST_LOOK_BACK_MS = RUN_REQUEST_MS, /* no client waits longer for a reply */
};

/* --- requests --- */

static size_t first_request_since(const struct plot *plot, int64_t t_ns)
{
	size_t low = 0, high = plot->requests_n;
	while (low < high) {
		size_t middle = low + (high - low) / 2;
		if (plot->requests[middle].sent_ns < t_ns)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static int compare_times(const void *a, const void *b)
{
	int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;
	return (x > y) - (x < y);
}

static void measure_requests(struct performance *p, const struct plot *plot)
{
	size_t first = first_request_since(plot, p->from_ns - REQUEST_LOOK_BACK_MS * NS_PER_MS);
	size_t end = first_request_since(plot, p->to_ns + 1);
	int64_t *latencies = xcalloc(end - first + 1, sizeof *latencies);
	for (size_t i = first; i < end; i++) {
		const struct plot_request *r = &plot->requests[i];
		bool has_reply = r->outcome < PLOT_TIMEOUT && r->end_ns <= p->to_ns;
		if (has_reply && (r->end_ns <= p->from_ns || r->is_redirect))
			continue;
		int64_t took_ns = (has_reply ? r->end_ns : p->to_ns) - r->sent_ns;
		p->slowest_ns = took_ns > p->slowest_ns ? took_ns : p->slowest_ns;
		p->errors += has_reply && r->outcome == PLOT_ERROR;
		if (has_reply && r->outcome == PLOT_OK)
			latencies[p->successes++] = took_ns;
	}
	qsort(latencies, (size_t)p->successes, sizeof *latencies, compare_times);
	p->median_ns = latencies[p->successes / 2];
	p->p99_ns = latencies[(int64_t)p->successes * 99 / 100];
	free(latencies);
}

/* --- nodes --- */

static void measure_node(struct performance *p, int node, const struct work_state *start, const struct work_state *end)
{
	const struct node_work *work = &end->meter.node[node];
	int64_t busy_ns = work_busy_ns(work, p->to_ns) - work_busy_ns(&start->meter.node[node], p->from_ns);
	int64_t waited_ns = end->waits[node].ns - start->waits[node].ns;
	int64_t messages = end->waits[node].messages - start->waits[node].messages;
	messages = messages > 0 ? messages : 1;
	p->node[node] = (struct node_performance){ .cost_ns = work->cost_ns, .queue = work->queue,
		.busy = p->to_ns > p->from_ns ? fmin(fmax((double)busy_ns / (double)(p->to_ns - p->from_ns), 0), 1) : 0,
		.step_ns = busy_ns / messages, .response_ns = (waited_ns + busy_ns) / messages };
}

/* While a queue grows, the mean lags behind what the next message will meet. */
static int64_t delay_ns(const struct node_performance *n)
{
	int64_t backlog_ns = n->queue * n->step_ns;
	return backlog_ns > n->response_ns ? backlog_ns : n->response_ns;
}

static void find_bottlenecks(struct performance *p)
{
	int64_t longest_ns = 0;
	for (struct node_performance *n = p->node; n < p->node + p->nodes; n++) {
		if (!n->cost_ns || round(100 * n->busy) < SATURATED_PERCENT)
			continue;
		bool is_bypassed = p->successes > 0 && n->response_ns > 2 * p->slowest_ns;
		n->strain = is_bypassed ? STRAIN_BEHIND : STRAIN_BOTTLENECK;
		if (!is_bypassed && delay_ns(n) > longest_ns)
			longest_ns = delay_ns(n);
	}
	for (struct node_performance *n = p->node; n < p->node + p->nodes; n++)
		if (n->strain == STRAIN_BOTTLENECK && delay_ns(n) < longest_ns / MINOR_BOTTLENECK_RATIO)
			n->strain = STRAIN_NONE;
}

int performance_compare(const struct performance *p, int a, int b)
{
	const struct node_performance *x = &p->node[a], *y = &p->node[b];
	if (x->strain != y->strain)
		return x->strain > y->strain ? -1 : 1;
	if (x->busy > y->busy || x->busy < y->busy)
		return x->busy > y->busy ? -1 : 1;
	return a - b;
}

lane_set performance_nodes(const struct performance *p, enum node_strain strain)
{
	lane_set nodes = 0;
	for (int node = 0; node < p->nodes; node++)
		nodes |= p->node[node].strain == strain ? lane_bit(node) : 0;
	return nodes;
}

static int64_t time_in_item(const struct node_work *w, const struct work_item *like)
{
	for (const struct work_item *item = w->item; item < w->item + w->items; item++)
		if (item->kind == like->kind && item->type == like->type)
			return item->ns;
	return 0;
}

static void rank_activity(struct performance *p, struct activity candidate)
{
	for (struct activity *a = p->activity; a < p->activity + PERFORMANCE_ACTIVITIES; a++) {
		if (candidate.share <= a->share)
			continue;
		struct activity displaced = *a;
		*a = candidate;
		candidate = displaced;
	}
}

/* A step counts in full when it begins, so the shares are scaled to add up to the node's busy share. */
static void measure_activities(struct performance *p, const struct node_work *start, const struct node_work *end)
{
	double total_ns = 0;
	for (const struct work_item *item = end->item; item < end->item + end->items; item++)
		total_ns += (double)(item->ns - time_in_item(start, item));
	for (const struct work_item *item = end->item; item < end->item + end->items && total_ns > 0; item++) {
		double share = p->node[p->worst].busy * (double)(item->ns - time_in_item(start, item)) / total_ns;
		rank_activity(p, (struct activity){ share, item->type, item->kind });
	}
}

/* --- the window --- */

/* The time before the nodes became slow, or before the load began, would distort the figures. */
static int64_t window_start_ns(const struct survey *survey, struct source *source, const struct work_state *end,
	int64_t to_ns)
{
	const struct event *load = source_at(source, places_last(&survey->load_starts, end->seq));
	int64_t since_ns = load && load->t_ns > end->since_ns ? load->t_ns : end->since_ns;
	return to_ns - since_ns > WINDOW_MS * NS_PER_MS ? to_ns - WINDOW_MS * NS_PER_MS : since_ns;
}

bool performance_is_measured(struct survey *survey, struct source *source, uint64_t seq)
{
	const struct work_state *state = work_index_at(&survey->work, source, WORK_WINDOW_END, seq);
	return state && work_state_has_slow_node(state, source_lanes(source));
}

bool performance_measure(struct performance *p, struct survey *survey, struct source *source, uint64_t seq,
	int64_t t_ns)
{
	if (!performance_is_measured(survey, source, seq))
		return false;
	const struct work_state *end = work_index_at(&survey->work, source, WORK_WINDOW_END, seq);
	int64_t to_ns = seq > survey->seen ? survey->end_ns : t_ns;
	*p = (struct performance){ .from_ns = window_start_ns(survey, source, end, to_ns), .to_ns = to_ns,
		.clients = survey_clients_at(survey, source, seq), .nodes = source_lanes(source)->nodes };
	uint64_t start_seq = source_seek(source, p->from_ns);
	const struct work_state *start =
		work_index_at(&survey->work, source, WORK_WINDOW_START, start_seq < seq ? start_seq : seq);
	measure_requests(p, survey->plot);
	for (int node = 0; node < p->nodes; node++)
		measure_node(p, node, start, end);
	find_bottlenecks(p);
	for (int node = 1; node < p->nodes; node++)
		p->worst = performance_compare(p, node, p->worst) < 0 ? node : p->worst;
	measure_activities(p, &start->meter.node[p->worst], &end->meter.node[p->worst]);
	return true;
}

/* --- text --- */

void performance_print_throughput(struct buf *b, const struct performance *p)
{
	double seconds = (double)(p->to_ns - p->from_ns) / (double)NS_PER_S;
	buf_printf(b, "%.0f requests/s", seconds > 0 ? p->successes / seconds : 0);
}

static void print_ms(struct buf *b, const char *label, int64_t ns)
{
	double ms = (double)ns / (double)NS_PER_MS;
	buf_printf(b, "%s %.*f ms", label, ms < 10, ms);
}

void performance_print_latency(struct buf *b, const struct performance *p)
{
	if (!p->successes)
		return;
	print_ms(b, "median", p->median_ns);
	print_ms(b, ", p99", p->p99_ns);
}

static void print_nodes(struct buf *b, const struct lanes *lanes, lane_set nodes)
{
	enum { NAMES_MAX = 4 };
	if (lanes->nodes > 1 && nodes == lanes_all_nodes(lanes))
		buf_str(b, "all nodes");
	else if (lane_set_count(nodes) > NAMES_MAX)
		buf_printf(b, "%d nodes", lane_set_count(nodes));
	else
		lane_set_print(b, lanes, nodes);
}

void performance_print_finding(struct buf *b, const struct performance *p, const struct lanes *lanes)
{
	enum node_strain strain = p->node[p->worst].strain;
	lane_set nodes = performance_nodes(p, strain);
	bool is_one = lane_set_count(nodes) == 1;
	if (strain == STRAIN_NONE) {
		buf_str(b, "No node is saturated");
	} else if (strain == STRAIN_BEHIND) {
		print_nodes(b, lanes, nodes);
		buf_printf(b, " %s behind, but clients do not wait for %s", is_one ? "falls" : "fall", is_one ? "it" : "them");
	} else {
		buf_str(b, is_one ? "BOTTLENECK: " : "BOTTLENECKS: ");
		print_nodes(b, lanes, nodes);
	}
}

void performance_print_activity(struct buf *b, const struct activity *a, struct source *source)
{
	buf_printf(b, "%.0f%% %s", 100 * a->share, work_kind_name(a->kind));
	if (a->type)
		buf_printf(b, " %.*s", SLICE_ARG(source_type(source, a->type)));
}
