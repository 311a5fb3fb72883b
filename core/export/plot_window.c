/* plot_window.c - counts a plot's requests in columns, and has its axes. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/compare.h"
#include "vtime/time_units.h"
#include "plot.h"

enum { DECADES_LEAST = 3, MS_DECADES = 3, IDLE_PARTS = 7, STEADY_LEAST = 2 };

double plot_x(const struct plot_window *w, int64_t t_ns)
{
	if (t_ns >= w->to_ns)
		return 1;
	return t_ns > w->from_ns ? (double)(t_ns - w->from_ns) / (double)(w->to_ns - w->from_ns) : 0;
}

double plot_y(const struct plot_window *w, int64_t latency_ns)
{
	return latency_ns ? fmax(0, (log10((double)latency_ns / (double)NS_PER_MS) - w->low) / (w->high - w->low)) : 0;
}

int plot_column(const struct plot_window *w, int64_t t_ns)
{
	int column = (int)(plot_x(w, t_ns) * w->columns);
	return column < w->columns ? column : w->columns - 1;
}

double plot_rate(const struct plot_window *w, double count)
{
	return count * w->columns / ns_to_seconds(w->to_ns - w->from_ns);
}

int64_t plot_tick(const struct plot_window *w, int characters, int n, char label[AXIS_TICK_TEXT])
{
	struct axis_scale scale = axis_scale_of(ns_to_seconds(w->from_ns), ns_to_seconds(w->to_ns), 0, characters);
	return axis_tick(&scale, n, label) < 0 ? -1 : llround(strtod(label, NULL) * (double)NS_PER_S);
}

void plot_print_decade(int exponent, char label[AXIS_TICK_TEXT])
{
	bool in_ms = exponent < MS_DECADES;
	snprintf(label, AXIS_TICK_TEXT, "%g %s", pow(10, in_ms ? exponent : exponent - MS_DECADES), in_ms ? "ms" : "s");
}

/* --- columns --- */

struct plot_cell *plot_row(const struct plot_window *w, int node)
{
	return w->cells + (ptrdiff_t)(node + 1) * w->columns;
}

int64_t plot_point(const struct plot_window *w, size_t i, struct plot_request *r)
{
	const struct plot *p = w->plot;
	*r = p->requests[i];
	r->is_redirect |= r->lacks_leader && r->end_ns < w->ready_ns; /* the first election is no outage */
	if (r->outcome == PLOT_WAITING && !p->has_history && w->now_ns - r->sent_ns >= p->timeout_ns)
		r->outcome = PLOT_TIMEOUT;
	if (r->outcome >= PLOT_TIMEOUT)
		r->end_ns = r->outcome == PLOT_TIMEOUT ? r->sent_ns + p->timeout_ns : INT64_MAX;
	int64_t t_ns = r->outcome >= PLOT_TIMEOUT ? r->sent_ns : r->end_ns;
	return t_ns >= w->from_ns && t_ns <= w->to_ns && !r->is_redirect ? t_ns : -1;
}

static void count_point(struct plot_cell *c, const struct plot_request *r)
{
	if (r->outcome == PLOT_OK) {
		c->first_ok_ns = c->count[PLOT_OK] && c->first_ok_ns < r->end_ns ? c->first_ok_ns : r->end_ns;
		c->last_ok_ns = c->last_ok_ns > r->end_ns ? c->last_ok_ns : r->end_ns;
	}
	if (r->outcome < PLOT_TIMEOUT && r->end_ns - r->sent_ns > c->slowest_ns)
		c->slowest_ns = r->end_ns - r->sent_ns;
	c->count[r->outcome] += r->outcome != PLOT_WAITING;
}

/* A wait is counted where it begins and ends, and sum_row fills the columns between. */
static void count_request(struct plot_window *w, size_t i)
{
	struct plot_request r;
	int64_t t_ns = plot_point(w, i, &r);
	int first = r.sent_ns < w->from_ns ? 0 : plot_column(w, r.sent_ns) + (r.outcome != PLOT_WAITING);
	int end = r.end_ns > w->to_ns ? w->columns : plot_column(w, r.end_ns);
	struct plot_cell *rows[] = { plot_row(w, PLOT_ALL), w->nodes ? plot_row(w, r.node) : NULL };
	w->total[r.outcome] += t_ns >= 0;
	w->negative += t_ns >= 0 && r.is_negative;
	for (size_t k = 0; k < ARRAY_LEN(rows) && rows[k] && r.sent_ns <= w->to_ns; k++) {
		if (t_ns >= 0)
			count_point(&rows[k][plot_column(w, t_ns)], &r);
		if (r.is_redirect && r.end_ns >= w->from_ns && end < w->columns)
			rows[k][end].redirects++;
		if (first >= end)
			continue;
		rows[k][first].count[PLOT_WAITING]++;
		rows[k][first].doomed += r.outcome == PLOT_TIMEOUT;
		if (end < w->columns) {
			rows[k][end].count[PLOT_WAITING]--;
			rows[k][end].doomed -= r.outcome == PLOT_TIMEOUT;
		}
	}
}

/* Sorts the values. 0 if there are none. */
static int quantile(int *values, int n, double q)
{
	qsort(values, (size_t)n, sizeof *values, compare_int);
	return n ? values[(int)(q * (n - 1))] : 0;
}

/* The highest count, unless that is a burst. */
static double full_bar(const struct plot_window *w, const struct plot_cell *row)
{
	int *counts = xcalloc((size_t)w->columns, sizeof *counts), n = 0;
	for (int i = 0; i < w->columns; i++)
		if (row[i].count[PLOT_OK])
			counts[n++] = (int)row[i].count[PLOT_OK];
	double full = fmin(quantile(counts, n, 1), 2 * quantile(counts, n, 0.85));
	free(counts);
	return full;
}

static int usual_spacing(const struct plot_window *w, const struct plot_cell *row)
{
	int *distances = xcalloc((size_t)w->columns, sizeof *distances), n = 0;
	for (int i = 0, before = -1; i < w->columns; i++) {
		if (row[i].count[PLOT_OK] && before >= 0)
			distances[n++] = i - before;
		before = row[i].count[PLOT_OK] ? i : before;
	}
	int spacing = n >= STEADY_LEAST ? quantile(distances, n, 0.5) : 1;
	free(distances);
	return spacing;
}

uint32_t plot_failures(const struct plot_cell *c)
{
	return c->count[PLOT_ERROR] + c->count[PLOT_TIMEOUT] + (uint32_t)c->doomed;
}

/* Steady requests do not fall evenly into columns, and would look like a flickering service. So a column shares its
 * successes with a short space before it, and is then averaged with its neighbours. */
static void even_out(const struct plot_window *w, struct plot_cell *row)
{
	int spacing = usual_spacing(w, row);
	const struct plot_cell *all = plot_row(w, PLOT_ALL);
	for (int i = 0, before = -1; i < w->columns; i++) {
		int width = before >= 0 && i - before <= 2 * spacing ? i - before : 1;
		for (int k = 0; k < width && row[i].count[PLOT_OK]; k++)
			row[i - k].flow = (double)row[i].count[PLOT_OK] / width;
		if (row[i].count[PLOT_OK])
			before = i;
		else if (all[i].is_idle || (plot_failures(&row[i]) && i - before >= spacing))
			before = -1;
	}
	double left = 0;
	for (int i = 0; i < w->columns; i++) {
		double own = row[i].flow, right = i + 1 < w->columns ? row[i + 1].flow : 0;
		row[i].flow = own > 0 ? (left + own + right) / (1 + (left > 0) + (right > 0)) : 0;
		left = own;
	}
}

static void sum_row(struct plot_window *w, int node)
{
	struct plot_cell *row = plot_row(w, node);
	double *peak = node == PLOT_ALL ? &w->peak : &w->node_peak;
	for (int i = 0; i < w->columns; i++) {
		row[i].count[PLOT_WAITING] += i ? row[i - 1].count[PLOT_WAITING] : 0;
		row[i].doomed += i ? row[i - 1].doomed : 0;
		while (node == PLOT_ALL && (double)row[i].slowest_ns > pow(10, w->high) * (double)NS_PER_MS)
			w->high++;
	}
	*peak = fmax(*peak, full_bar(w, row));
}

static bool has_requests(const struct plot_cell *c)
{
	return c->count[PLOT_OK] || plot_failures(c) || c->count[PLOT_WAITING] || c->redirects;
}

/* Without a label, a test's quiet phase would look like an outage. */
static void find_idle_times(struct plot_window *w)
{
	struct plot_cell *row = plot_row(w, PLOT_ALL);
	for (int first = 0, end = 0; first < w->columns; first = ++end) {
		while (end < w->columns && !has_requests(&row[end]))
			end++;
		for (int i = first; i < end; i++)
			row[i].is_idle = end - first >= w->columns / IDLE_PARTS;
	}
}

static int64_t ready_ns(const struct plot *p)
{
	int64_t first_ns = INT64_MAX;
	for (size_t i = 0; i < p->requests_n; i++)
		if (p->requests[i].outcome == PLOT_OK && p->requests[i].end_ns < first_ns)
			first_ns = p->requests[i].end_ns;
	for (int kind = 0; kind < PLOT_FAULTS; kind++)
		if (p->faults[kind].n && p->faults[kind].band[0].from_ns < first_ns)
			return 0;
	return first_ns == INT64_MAX ? 0 : first_ns;
}

void plot_window_init(struct plot_window *w)
{
	const struct plot *p = w->plot;
	w->to_ns = w->to_ns > w->from_ns ? w->to_ns : w->from_ns + NS_PER_MS;
	w->nodes = p->copies > p->calls ? 0 : p->lanes->nodes;
	w->cells = xcalloc((size_t)(w->nodes + 1) * (size_t)w->columns, sizeof *w->cells);
	w->high = 2;
	w->ready_ns = ready_ns(p);
	for (size_t i = 0; i < p->requests_n; i++)
		count_request(w, i);
	for (int node = PLOT_ALL; node < w->nodes; node++)
		sum_row(w, node);
	w->spacing = usual_spacing(w, plot_row(w, PLOT_ALL));
	find_idle_times(w);
	for (int node = PLOT_ALL; node < w->nodes; node++)
		even_out(w, plot_row(w, node));
	w->low = w->high < DECADES_LEAST ? w->high - DECADES_LEAST : 0;
}

void plot_window_done(struct plot_window *w)
{
	free(w->cells);
}

/* --- gaps --- */

/* The times are those of the successes on either side, if there are any. */
static void label_gap(const struct plot_window *w, const struct plot_cell *row, double room, struct plot_gap *gap)
{
	static const char prefix[] = "no success";
	int decimals = w->to_ns - w->from_ns < NS_PER_S ? 3 : w->to_ns - w->from_ns < 10 * NS_PER_S ? 2 : 1;
	bool is_idle = row[gap->first].is_idle, began = !is_idle && gap->first && row[gap->first - 1].count[PLOT_OK];
	bool ends = !is_idle && gap->end < w->columns && row[gap->end].count[PLOT_OK];
	struct buf b = BUF_EMPTY;
	buf_str(&b, is_idle ? "no requests" : prefix);
	if (began)
		buf_printf(&b, ends ? " %.*f" : " since %.*f s", decimals, ns_to_seconds(row[gap->first - 1].last_ok_ns));
	if (ends)
		buf_printf(&b, began ? "-%.*f s" : " until %.*f s", decimals, ns_to_seconds(row[gap->end].first_ok_ns));
	size_t cut = (double)b.n > room && began && ends ? sizeof prefix : 0;
	snprintf(gap->label, sizeof gap->label, "%s", (double)(b.n - cut) <= room ? buf_cstr(&b) + cut : "");
	buf_done(&b);
}

bool plot_next_gap(const struct plot_window *w, double characters, struct plot_gap *gap)
{
	const struct plot_cell *row = plot_row(w, PLOT_ALL);
	for (int first = gap->end, end; first < w->columns; first = end > first ? end : end + 1) {
		bool is_idle = row[first].is_idle;
		int notable = 0, failed = 0;
		for (end = first; end < w->columns && !row[end].count[PLOT_OK] && row[end].is_idle == is_idle; end++) {
			notable += has_requests(&row[end]);
			failed += plot_failures(&row[end]) > 0;
		}
		bool interrupts = first > 0 && row[first - 1].count[PLOT_OK] && notable > 2 * w->spacing;
		if (is_idle || interrupts || failed > w->spacing) {
			*gap = (struct plot_gap){ .first = first, .end = end };
			label_gap(w, row, (end - first) * characters, gap);
			return true;
		}
	}
	return false;
}
