/* view_plot.c - the latency and throughput plot (plot.h): Timeline's second picture, and the wide layout's strip. */
#include <math.h>
#include <stdio.h>

#include "overflow.h"
#include "plot.h"
#include "view_wide.h"

enum {
	NAME_W = 12, PEAK_W = 14, LEVELS = 8, LOW_WINDOW_H = 22, HIGH_WINDOW_H = 34,
	FRAME_H = 4, /* the legend, two headings and the time axis */
	LATENCY_LEAST = 4, LATENCY_MOST = 14, RATE_MOST = 6, LABEL_LEAST = 4
};

static const struct {
	enum glyph glyph;
	int look;
} marks[PLOT_OUTCOMES] = {
	{ GLYPH_DOT, LOOK_GREEN }, { GLYPH_GONE, LOOK_RED }, { GLYPH_ABOVE, LOOK_YELLOW }, { GLYPH_DASH, LOOK_YELLOW },
};

struct canvas {
	struct dash *d;
	struct grid *g;
	struct plot_window w;
	int x; /* of the first column */
};

/* The whole run, unless `to_ns` is after `from_ns`. */
static struct canvas canvas_of(struct dash *d, struct grid *g, struct rect r, int64_t from_ns, int64_t to_ns)
{
	bool is_read = d->survey.seen == source_count(d->source);
	int64_t now_ns = is_read ? dash_present_ns(d) : d->survey.end_ns;
	struct canvas c = { d, g, { .plot = d->survey.plot, .from_ns = from_ns, .to_ns = to_ns > from_ns ? to_ns : now_ns,
		.now_ns = now_ns, .columns = r.w - NAME_W }, r.x + NAME_W };
	if (is_read && source_finished(d->source))
		plot_read_history(d->survey.plot, source_run(d->source), &(struct err){ "" });
	plot_window_init(&c.w);
	return c;
}

/* --- elements --- */

static void draw_name(const struct canvas *c, int y, int look, const char *name)
{
	grid_printf(c->g, c->x - NAME_W, y, NAME_W, look, "%*s", NAME_W - 1, name);
}

static void draw_mark(const struct canvas *c, int x, int y, int outcome)
{
	grid_put(c->g, x, y, marks[outcome].look, grid_glyph(c->g, marks[outcome].glyph));
}

/* Any bar is visible, and none touches the row above. */
static void draw_bar(const struct canvas *c, struct rect r, int look, double fraction)
{
	int height = 2 + (int)(fraction * (r.h * LEVELS - 3));
	for (int y = r.y + r.h - 1; y >= r.y && height > 0; y--, height -= LEVELS) {
		int level = height < LEVELS ? height : LEVELS;
		grid_put(c->g, r.x, y, look, !c->g->ascii ? 0x2580 + level : level > LEVELS / 2 ? '#' : 'o');
	}
}

/* Empty if the band is outside the window. */
static struct rect band_rect(const struct canvas *c, const struct plot_band *b, int y, int h)
{
	int first = plot_column(&c->w, b->from_ns), end = plot_column(&c->w, b->to_ns) + 1;
	return (struct rect){ c->x + first, y, b->to_ns < c->w.from_ns || b->from_ns > c->w.to_ns ? 0 : end - first, h };
}

/* A node's row is shaded only by the faults of that node. */
static void shade(const struct canvas *c, int y, int h, int node)
{
	const struct plot_bands *faults = c->w.plot->faults;
	for (const struct plot_bands *row = faults + PLOT_NETWORK; row < faults + PLOT_FAULTS; row++)
		for (size_t i = 0; i < row->n; i++)
			if (node == PLOT_ALL || row->band[i].nodes & lane_bit(node))
				grid_fill(c->g, band_rect(c, &row->band[i], y, h), LOOK_DIM, grid_glyph(c->g, GLYPH_EMPTY));
}

/* It covers no other label. */
static void label_band(const struct canvas *c, const struct plot_band *b, struct rect r, int look)
{
	struct buf label = BUF_EMPTY;
	plot_print_band(&label, c->w.plot, b, r.w - 2);
	int x = r.x + (r.w - (int)label.n) / 2;
	bool is_free = r.y < c->g->h;
	for (int i = -1; i <= (int)label.n && is_free; i++)
		is_free = !(c->g->cells[r.y * c->g->w + x + i].look & LOOK_REVERSE);
	if (is_free)
		grid_text(c->g, x, r.y, -1, look | LOOK_REVERSE, buf_as_slice(&label));
	buf_done(&label);
}

static void draw_bands(const struct canvas *c, int y, int kind, bool labels)
{
	const struct plot_bands *row = &c->w.plot->faults[kind];
	int look = kind == PLOT_PARTITION || kind == PLOT_CRASH ? LOOK_RED : LOOK_YELLOW;
	for (size_t i = 0; i < row->n; i++) {
		struct rect r = band_rect(c, &row->band[i], y, 1);
		if (!labels)
			grid_fill(c->g, r, look, grid_glyph(c->g, GLYPH_MID));
		else if (r.w >= LABEL_LEAST)
			label_band(c, &row->band[i], r, look);
	}
}

static void draw_heading(const struct canvas *c, int y, const char *text)
{
	int x = c->x - NAME_W;
	grid_fill(c->g, (struct rect){ x, y, NAME_W + c->w.columns, 1 }, LOOK_DIM, grid_glyph(c->g, GLYPH_DASH));
	grid_printf(c->g, x + 1, y, -1, LOOK_BOLD, " %s ", text);
}

static void draw_legend(const struct canvas *c, int x, int y)
{
	for (int outcome = 0; outcome < PLOT_OUTCOMES; outcome++) {
		int mark = x + 1;
		x = grid_printf(c->g, x, y, -1, LOOK_PLAIN, "   %s", plot_outcome_names[outcome]);
		if (outcome != PLOT_WAITING || c->w.total[outcome])
			x = grid_printf(c->g, x, y, -1, LOOK_PLAIN, ": %u", c->w.total[outcome]);
		x = grid_str(c->g, x, y, -1, LOOK_PLAIN, " ");
		draw_mark(c, mark, y, outcome);
	}
}

/* Marks the playhead where it covers no data, and lets a click move it. */
static void draw_playhead(const struct canvas *c, int y, int h)
{
	struct grid *g = c->g;
	grid_spot(g, (struct spot){ { c->x, y, c->w.columns, h }, SPOT_TIME, c->w.from_ns, c->w.to_ns });
	int x = c->x + plot_column(&c->w, c->d->t_ns);
	for (int line = y; line < y + h && line < g->h && c->d->t_ns >= c->w.from_ns && c->d->t_ns <= c->w.to_ns; line++) {
		const struct cell *cell = &g->cells[line * g->w + x];
		if (cell->look == LOOK_DIM ? cell->c == grid_glyph(g, GLYPH_EMPTY) : cell->c == ' ' && cell->look == LOOK_PLAIN)
			grid_put(g, x, line, LOOK_BOLD, grid_glyph(g, GLYPH_UP));
	}
}

/* --- panels --- */

/* A row for each kind that the run has, or one for all. Returns the next row. */
static int draw_faults(const struct canvas *c, int y, bool merged)
{
	int row = y;
	for (int labels = 0; labels < 2; labels++) {
		row = y;
		for (int kind = 0; kind < PLOT_FAULTS; kind++)
			if (c->w.plot->faults[kind].n) {
				draw_name(c, row, LOOK_PLAIN, merged ? "faults" : plot_fault_names[kind]);
				draw_bands(c, row, kind, labels);
				row += !merged;
			}
	}
	return row + merged;
}

/* The top row has the timeouts. Errors cover successes. */
static void draw_latency(const struct canvas *c, int y, int h)
{
	const struct plot_window *w = &c->w;
	char label[AXIS_TICK_TEXT];
	int base = y + h - 1, steps = h - 2, decades = w->high - w->low;
	shade(c, y, h, PLOT_ALL);
	draw_name(c, y, LOOK_DIM, "timeout");
	for (int i = decades; i >= 0; i--) {
		plot_print_decade(w->low + i, label);
		if (steps >= decades || i == 0 || i == decades)
			draw_name(c, base - (int)lround((double)i * steps / decades), LOOK_DIM, label);
	}
	for (int outcome = PLOT_OK; outcome < PLOT_WAITING; outcome++)
		for (size_t i = 0; i < w->plot->requests_n && w->total[outcome]; i++) {
			struct plot_request r;
			int64_t t_ns = plot_point(w, i, &r);
			if (t_ns >= 0 && r.outcome == outcome)
				draw_mark(c, c->x + plot_column(w, t_ns),
					outcome == PLOT_TIMEOUT ? y : base - (int)lround(plot_y(w, r.end_ns - r.sent_ns) * steps), outcome);
		}
}

/* A column with successes and failures has its mark in the top row. With one row, it shows what it has more of. */
static void draw_throughput(const struct canvas *c, int y, int h, int node)
{
	const struct plot_cell *row = plot_row(&c->w, node);
	double peak = node == PLOT_ALL ? c->w.peak : c->w.node_peak;
	shade(c, y, h, node);
	for (int i = 0; i < c->w.columns; i++) {
		const uint32_t *count = row[i].count;
		uint32_t failures = count[PLOT_ERROR] + count[PLOT_TIMEOUT];
		int failure = count[PLOT_ERROR] > count[PLOT_TIMEOUT] ? PLOT_ERROR : PLOT_TIMEOUT;
		if (count[PLOT_OK])
			draw_bar(c, (struct rect){ c->x + i, y, 1, h }, LOOK_GREEN, count[PLOT_OK] / peak);
		if (failures > (h > 1 ? 0 : count[PLOT_OK]))
			draw_mark(c, c->x + i, count[PLOT_OK] ? y : y + h - 1, failure);
		else if (count[PLOT_WAITING] && !count[PLOT_OK])
			draw_mark(c, c->x + i, y + h - 1, PLOT_WAITING);
	}
}

static void draw_row(const struct canvas *c, int y, int h, int node)
{
	draw_throughput(c, y, h, node);
	draw_name(c, y + h - 1, LOOK_BOLD, node == PLOT_ALL ? "all nodes" : lane_name(c->w.plot->lanes, node));
	if (node != PLOT_ALL)
		grid_spot(c->g, (struct spot){ .r = { c->x - 5, y + h - 1, 4, 1 }, .kind = SPOT_NODE, .value = node });
	for (struct plot_gap gap = { 0 }; plot_next_gap(&c->w, node, h > 1 ? 1 : 0.8, &gap);)
		grid_str(c->g, c->x + (gap.first + gap.end - (int)strlen(gap.label)) / 2, h > 1 ? y + h - 2 : y, -1, LOOK_BOLD,
			gap.label);
}

static void draw_axis(const struct canvas *c, int y)
{
	char label[AXIS_TICK_TEXT];
	int64_t t_ns;
	for (int n = 0; (t_ns = plot_tick(&c->w, c->w.columns, n, label)) >= 0; n++) {
		int column = plot_column(&c->w, t_ns);
		grid_put(c->g, c->x + column, y, LOOK_DIM, grid_glyph(c->g, GLYPH_BL));
		if (column + (int)strlen(label) + 3 <= c->w.columns + 1)
			grid_printf(c->g, c->x + column + 1, y, -1, LOOK_DIM, "%s s", label);
	}
}

struct heights {
	bool merged;     /* the faults share a row */
	int latency, rate, node;
	int nodes, more; /* the nodes that have a row; 1 if a row counts the others */
};

/* The nodes' rows come first, since they show who has lost service. */
static struct heights heights_of(const struct plot_window *w, int h)
{
	int kinds = 0, nodes = w->nodes > 1 ? w->nodes : 0, least = LATENCY_LEAST + 1;
	for (int kind = 0; kind < PLOT_FAULTS; kind++)
		kinds += w->plot->faults[kind].n > 0;
	struct heights s = { .merged = kinds > 1 && h - FRAME_H - kinds - nodes < least + 2, .nodes = nodes };
	int room = h - FRAME_H - (s.merged ? 1 : kinds);
	s.node = room - 2 * nodes >= least + 2 ? 2 : 1;
	s.more = nodes && room - nodes < least;
	if (s.more)
		s.nodes = room - least - 1 > 1 ? room - least - 1 : 1;
	room -= s.nodes * s.node + s.more;
	int decades = w->high - w->low, steps = (int)fmin(LATENCY_MOST, room - fmax(1, floor(room / 4.0))) - 2;
	s.latency = (int)fmax(LATENCY_LEAST, 2 + (steps < decades ? steps : steps - steps % decades));
	s.rate = (int)fmax(1, fmin(RATE_MOST, room - s.latency));
	return s;
}

void view_plot(struct dash *d, struct grid *g, struct rect r)
{
	struct canvas c = canvas_of(d, g, (struct rect){ r.x, r.y, r.w - 1, r.h }, d->from_ns, d->to_ns);
	struct heights s = heights_of(&c.w, r.h);
	char heading[96];
	double peak = plot_rate(&c.w, c.w.peak);
	draw_legend(&c, r.x, r.y);
	int y = draw_faults(&c, r.y + 1, s.merged), first = s.more ? d->node / s.nodes * s.nodes : 0;
	draw_heading(&c, y++, "Latency");
	draw_latency(&c, y, s.latency);
	y += s.latency;
	snprintf(heading, sizeof heading, "Successes per second, up to %.*f", peak > 0 && peak < 10, peak);
	draw_heading(&c, y++, heading);
	draw_row(&c, y, s.rate, PLOT_ALL);
	y += s.rate;
	first = first + s.nodes > c.w.nodes ? c.w.nodes - s.nodes : first;
	for (int node = first; node < first + s.nodes; node++, y += s.node)
		draw_row(&c, y, s.node, node);
	draw_playhead(&c, r.y + 1, y - r.y - 1);
	draw_axis(&c, y);
	if (s.more)
		overflow_count(g, r.x + 1, y + 1, r.w - 2, c.w.nodes - s.nodes, "nodes; Tab selects the next");
	plot_window_done(&c.w);
}

/* --- the strip --- */

int plot_strip_height(int window_h)
{
	return window_h < LOW_WINDOW_H ? 0 : window_h < HIGH_WINDOW_H ? 5 : 7;
}

static void draw_peak(const struct canvas *c, int y, const char *name, double peak)
{
	draw_name(c, y, LOOK_PLAIN, name);
	grid_printf(c->g, c->x + c->w.columns + 1, y, -1, LOOK_DIM, "peak %.*f", peak > 0 && peak < 10, peak);
}

/* Returns the highest value. */
static double draw_bars(const struct canvas *c, int y, int h, int look, const double *values)
{
	double peak = 0;
	for (int i = 0; i < c->w.columns; i++)
		peak = fmax(peak, values[i]);
	for (int i = 0; i < c->w.columns; i++)
		if (values[i] > 0)
			draw_bar(c, (struct rect){ c->x + i, y, 1, h }, look, values[i] / peak);
	return peak;
}

static size_t messages_before(const struct plot_window *w, int column)
{
	size_t low = 0, high = w->plot->messages_n;
	while (low < high) {
		size_t middle = low + (high - low) / 2;
		if (plot_column(w, w->plot->messages_ns[middle]) < column)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

void view_plot_strip(struct dash *d, struct grid *g, struct rect r)
{
	struct canvas c = canvas_of(d, g, (struct rect){ r.x, r.y, r.w - PEAK_W, r.h }, 0, 0);
	double messages[GRID_MAX] = { 0 }, latency_ms[GRID_MAX] = { 0 };
	char heading[64];
	int tall = (r.h - 3) / 2, y = r.y + 2;
	size_t before = 0;
	for (int i = 0; i < c.w.columns; i++) {
		size_t until = messages_before(&c.w, i + 1);
		messages[i] = plot_rate(&c.w, (double)until - (double)before);
		latency_ms[i] = (double)plot_row(&c.w, PLOT_ALL)[i].slowest_ns / (double)NS_PER_MS;
		before = until;
	}
	snprintf(heading, sizeof heading, "Whole run, 0 to %.3f s", (double)c.w.now_ns / (double)NS_PER_S);
	draw_heading(&c, r.y, heading);
	draw_legend(&c, r.x + (int)strlen(heading) + 5, r.y);
	draw_faults(&c, r.y + 1, true);
	draw_peak(&c, y, "messages/s", draw_bars(&c, y, 1, LOOK_BLUE, messages));
	draw_throughput(&c, y + 1, tall, PLOT_ALL);
	draw_peak(&c, y + tall, "replies/s", plot_rate(&c.w, c.w.peak));
	draw_peak(&c, y + 2 * tall, "latency ms", draw_bars(&c, y + tall + 1, tall, LOOK_YELLOW, latency_ms));
	draw_playhead(&c, r.y + 1, r.h - 1);
	plot_window_done(&c.w);
}
