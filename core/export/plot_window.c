/* plot_window.c - counts a plot's requests in columns, and has its axes. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "plot.h"

enum { DECADES_LEAST = 3, MS_DECADES = 3, GAP_COLUMNS_LEAST = 3, IDLE_PARTS = 7 };

static double to_seconds(int64_t ns)
{
	return (double)ns / (double)NS_PER_S;
}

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
	return count * w->columns / to_seconds(w->to_ns - w->from_ns);
}

int64_t plot_tick(const struct plot_window *w, int characters, int n, char label[AXIS_TICK_TEXT])
{
	struct axis_scale scale = axis_scale_of(to_seconds(w->from_ns), to_seconds(w->to_ns), 0, characters);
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
	if (r->outcome == PLOT_WAITING && !p->has_history && w->now_ns - r->sent_ns >= p->timeout_ns)
		r->outcome = PLOT_TIMEOUT;
	if (r->outcome >= PLOT_TIMEOUT)
		r->end_ns = r->outcome == PLOT_TIMEOUT ? r->sent_ns + p->timeout_ns : INT64_MAX;
	int64_t t_ns = r->outcome >= PLOT_TIMEOUT ? r->sent_ns : r->end_ns;
	return t_ns >= w->from_ns && t_ns <= w->to_ns ? t_ns : -1;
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
		if (first < end)
			rows[k][first].count[PLOT_WAITING]++;
		if (first < end && end < w->columns)
			rows[k][end].count[PLOT_WAITING]--;
	}
}

static void sum_row(struct plot_window *w, int node)
{
	struct plot_cell *row = plot_row(w, node);
	uint32_t *peak = node == PLOT_ALL ? &w->peak : &w->node_peak;
	for (int i = 0; i < w->columns; i++) {
		row[i].count[PLOT_WAITING] += i ? row[i - 1].count[PLOT_WAITING] : 0;
		*peak = row[i].count[PLOT_OK] > *peak ? row[i].count[PLOT_OK] : *peak;
		while (node == PLOT_ALL && (double)row[i].slowest_ns > pow(10, w->high) * (double)NS_PER_MS)
			w->high++;
	}
}

static bool has_requests(const struct plot_cell *c)
{
	return c->count[PLOT_OK] || c->count[PLOT_ERROR] || c->count[PLOT_TIMEOUT] || c->count[PLOT_WAITING];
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

void plot_window_init(struct plot_window *w)
{
	const struct plot *p = w->plot;
	w->to_ns = w->to_ns > w->from_ns ? w->to_ns : w->from_ns + NS_PER_MS;
	w->nodes = p->copies > p->calls ? 0 : p->lanes->nodes;
	w->cells = xcalloc((size_t)(w->nodes + 1) * (size_t)w->columns, sizeof *w->cells);
	w->high = 2;
	for (size_t i = 0; i < p->requests_n; i++)
		count_request(w, i);
	for (int node = PLOT_ALL; node < w->nodes; node++)
		sum_row(w, node);
	find_idle_times(w);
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
		buf_printf(&b, ends ? " %.*f" : " since %.*f s", decimals, to_seconds(row[gap->first - 1].last_ok_ns));
	if (ends)
		buf_printf(&b, began ? "-%.*f s" : " until %.*f s", decimals, to_seconds(row[gap->end].first_ok_ns));
	size_t cut = (double)b.n > room && began && ends ? sizeof prefix : 0;
	snprintf(gap->label, sizeof gap->label, "%s", (double)(b.n - cut) <= room ? buf_cstr(&b) + cut : "");
	buf_done(&b);
}

bool plot_next_gap(const struct plot_window *w, int node, double characters, struct plot_gap *gap)
{
	const struct plot_cell *row = plot_row(w, node), *all = plot_row(w, PLOT_ALL);
	for (int first = gap->end, end; first < w->columns; first = end > first ? end : end + 1) {
		int notable = 0;
		for (end = first; end < w->columns && !row[end].count[PLOT_OK] && all[end].is_idle == all[first].is_idle; end++)
			notable += has_requests(&row[end]) || row[end].is_idle;
		if (notable >= GAP_COLUMNS_LEAST) {
			*gap = (struct plot_gap){ .first = first, .end = end };
			label_gap(w, row, (end - first) * characters, gap);
			return true;
		}
	}
	return false;
}
