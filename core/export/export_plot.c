/* export_plot.c - panels on one time axis: the faults, latency, throughput, and the throughput of each node.
 *
 * No information is in colour alone: a success is a dot or a bar, an error a cross, and a timeout a triangle. */

#include <math.h>
#include <stdlib.h>

#include "base/text.h"
#include "export_scene.h"
#include "plot.h"
#include "plot_svg.h"

enum {
	WIDTH = PLOT_SVG_WIDTH, LEFT = 90, COLUMNS = 110, COLUMN_W = 9, AREA_W = COLUMNS * COLUMN_W, CHAR_W = 7,
	HEAD_H = 64, LINE_H = 20, LATENCY_H = 160, RATE_H = 110, NODE_H = 36, LOW_NODE_H = 24, HIGH_NODES_MOST = 10,
	MARK_H = 10, TITLE_COLUMNS = 110,
	DOT_CELL = 3, /* of the points that share such a square, one is drawn */
};
enum panel { PANEL_LATENCY = 1, PANEL_RATE = 2 };

struct figure {
	struct plot_window w;
	struct buf b;
	int y; /* of the next panel */
};

/* --- elements --- */

static double x_at(const struct figure *f, int64_t t_ns)
{
	return LEFT + plot_x(&f->w, t_ns) * AREA_W;
}

static void add_text(struct figure *f, const char *class, double x, double y, const char *text)
{
	plot_svg_text(&f->b, class, x, y, text);
}

static void add_rect(struct figure *f, const char *class, double x, double y, double w, double h)
{
	buf_printf(&f->b, "<rect class=\"%s\" x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\"/>\n", class, x, y, w, h);
}

static void add_mark(struct figure *f, int outcome, double x, double y)
{
	static const char *const shapes[] = { "h.1", "m-3-3l6 6m0-6l-6 6", "m0-4l4 7h-8z", "m-4.5 0h9" };
	buf_printf(&f->b, "<path class=\"%s\" d=\"M%.1f %.1f%s\"/>\n", plot_outcome_names[outcome], x, y, shapes[outcome]);
}

static void add_rule(struct figure *f, double y, const char *name)
{
	buf_printf(&f->b, "<path class=\"grid\" d=\"M%d %.1fh%d\"/>\n", LEFT, y, AREA_W);
	add_text(f, "name", LEFT - 8, y + 4, name);
}

/* Draws the bands of a kind that affect one of `nodes`; with 0, all of them. Those one line high get labels. */
static void add_bands(struct figure *f, int kind, lane_set nodes, const char *class, int h)
{
	const struct plot_bands *row = &f->w.plot->faults[kind];
	double drawn = 0;
	for (size_t i = 0; i < row->n; i++) {
		const struct plot_band *b = &row->band[i];
		double x = x_at(f, b->from_ns), w = fmax(2, x_at(f, b->to_ns) - x);
		if (b->to_ns < f->w.from_ns || b->from_ns > f->w.to_ns || (nodes && !(b->nodes & nodes)) || x + w < drawn + 1)
			continue;
		drawn = x + w;
		add_rect(f, class, x, f->y, w, h);
		struct buf label = BUF_EMPTY;
		plot_print_band(&label, f->w.plot, b, h == LINE_H ? w / CHAR_W : 0);
		if (label.n)
			add_text(f, "centred", x + w / 2, f->y + 14, buf_cstr(&label));
		buf_done(&label);
	}
}

/* --- panels --- */

/* The heading, and the background of an area of that height, with the time axis below it. */
static void begin_panel(struct figure *f, const char *heading, int h)
{
	char tick[AXIS_TICK_TEXT], label[AXIS_TICK_TEXT + 2];
	int64_t t_ns;
	add_text(f, "heading", LEFT, f->y + LINE_H, heading);
	f->y += LINE_H + 8;
	for (int kind = PLOT_NETWORK; kind < PLOT_FAULTS; kind++)
		add_bands(f, kind, 0, "shade", h);
	for (int n = 0; (t_ns = plot_tick(&f->w, AREA_W / CHAR_W, n, tick)) >= 0; n++) {
		buf_printf(&f->b, "<path class=\"grid\" d=\"M%.1f %dv%d\"/>\n", x_at(f, t_ns), f->y, h + 4);
		snprintf(label, sizeof label, "%s s", tick);
		add_text(f, "centred", x_at(f, t_ns), f->y + h + 17, label);
	}
}

static void add_faults(struct figure *f)
{
	for (int kind = PLOT_FAULTS; kind-- > 0;)
		if (f->w.plot->faults[kind].n) {
			add_text(f, "name", LEFT - 8, f->y + 14, plot_fault_names[kind]);
			add_bands(f, kind, 0, "band", LINE_H);
			f->y += LINE_H + 2;
		}
}

static void add_latency(struct figure *f)
{
	enum { ACROSS = WIDTH / DOT_CELL + 1, DOWN = (2 * LINE_H + LATENCY_H) / DOT_CELL + 1 };
	uint8_t (*drawn)[ACROSS] = xcalloc(DOWN, sizeof *drawn);
	const struct plot_window *w = &f->w;
	char label[AXIS_TICK_TEXT];
	int base = 3 * LINE_H / 2 + LATENCY_H;
	begin_panel(f, "Latency of each request (the lowest line includes faster ones)", base + 6);
	add_text(f, "name", LEFT - 8, f->y + LINE_H / 2.0 + 4, "timeout");
	for (int decade = w->low; decade <= w->high; decade++) {
		plot_print_decade(decade, label);
		add_rule(f, f->y + base - (double)LATENCY_H * (decade - w->low) / (w->high - w->low), label);
	}
	for (size_t i = 0; i < w->plot->requests_n; i++) {
		struct plot_request r;
		int64_t t_ns = plot_point(w, i, &r);
		if (t_ns < 0 || r.outcome == PLOT_WAITING)
			continue;
		double y = r.outcome == PLOT_TIMEOUT ? LINE_H / 2.0 : base - plot_y(w, r.end_ns - r.sent_ns) * LATENCY_H;
		uint8_t *outcomes = &drawn[(int)y / DOT_CELL][(int)x_at(f, t_ns) / DOT_CELL];
		if (!(*outcomes >> r.outcome & 1))
			add_mark(f, r.outcome, x_at(f, t_ns), f->y + y);
		*outcomes |= (uint8_t)(1 << r.outcome);
	}
	f->y += base + 6 + LINE_H;
	free((void *)drawn);
}

/* Successes are bars. The marks of failures are at the height of their rate, as far as the row goes, except in a node's
 * row. A mark is lifted rather than hide a low bar. */
static void add_row(struct figure *f, int node, int h)
{
	const struct plot_cell *row = plot_row(&f->w, node);
	double unit = (h - 6) / fmax(1, node == PLOT_ALL ? f->w.peak : f->w.node_peak), base = f->y + h;
	for (int i = 0; i < COLUMNS; i++) {
		const uint32_t *count = row[i].count;
		double x = LEFT + i * COLUMN_W, bar = count[PLOT_OK] ? fmin(h - 6, fmax(3, count[PLOT_OK] * unit)) : 0;
		double lowest = bar < MARK_H ? bar + MARK_H / 2.0 : MARK_H / 2.0, highest = node == PLOT_ALL ? h - 6 : 0;
		if (count[PLOT_OK])
			add_rect(f, "bar", x, base - bar, COLUMN_W - 1, bar);
		else if (count[PLOT_WAITING] && !count[PLOT_ERROR] && !count[PLOT_TIMEOUT])
			add_mark(f, PLOT_WAITING, x + COLUMN_W / 2.0, base - lowest);
		for (int outcome = PLOT_TIMEOUT; outcome > PLOT_OK; outcome--)
			if (count[outcome])
				add_mark(f, outcome, x + COLUMN_W / 2.0, base - fmax(lowest, fmin(highest, count[outcome] * unit)));
	}
	add_rule(f, base, node == PLOT_ALL ? "0" : "");
	f->y += h;
}

static void add_rate(struct figure *f)
{
	char peak[AXIS_TICK_TEXT];
	double rate = plot_rate(&f->w, fmax(1, f->w.peak));
	begin_panel(f, "Throughput of all nodes: successes (bars), errors and timeouts per second", RATE_H);
	snprintf(peak, sizeof peak, "%.*f/s", rate < 10, rate);
	add_rule(f, f->y + 6, peak);
	for (struct plot_gap gap = { 0 }; plot_next_gap(&f->w, (double)COLUMN_W / (CHAR_W - 1), &gap);)
		add_text(f, "centred gap", LEFT + (gap.first + gap.end) * COLUMN_W / 2.0, f->y + LINE_H, gap.label);
	add_row(f, PLOT_ALL, RATE_H);
	f->y += LINE_H;
}

static void add_nodes(struct figure *f)
{
	int h = f->w.nodes > HIGH_NODES_MOST ? LOW_NODE_H : NODE_H;
	begin_panel(f, "Throughput by the node that was asked (darker: it is down, paused or in a minority)",
		f->w.nodes * h);
	for (int node = 0; node < f->w.nodes; node++) {
		for (int kind = PLOT_PARTITION; kind < PLOT_FAULTS; kind++)
			add_bands(f, kind, lane_bit(node), "band", h);
		add_text(f, "name heading", LEFT - 8, f->y + h - 6, lane_name(f->w.plot->lanes, node));
		add_row(f, node, h);
	}
	f->y += LINE_H;
}

static void add_legend(struct figure *f)
{
	struct buf text = BUF_EMPTY;
	double x = LEFT, y = HEAD_H - 16;
	for (int outcome = 0; outcome < PLOT_OUTCOMES; outcome++) {
		buf_str(&text, plot_outcome_names[outcome]);
		if (outcome != PLOT_WAITING || f->w.total[outcome])
			buf_printf(&text, ": %u", f->w.total[outcome]);
		if (outcome == PLOT_OK && f->w.negative)
			buf_printf(&text, " (%u of them a missing key or failed cas)", f->w.negative);
		add_mark(f, outcome, x + 4, y - 4);
		add_text(f, "key", x + 14, y, buf_cstr(&text));
		x += (double)(text.n * CHAR_W) + 30;
		buf_done(&text);
	}
	add_rect(f, "band", x, y - 11, 24, 14);
	add_text(f, "key", x + 30, y, "fault");
}

static void add_figure(struct export *x, struct figure *f, unsigned panels)
{
	struct buf whole = BUF_EMPTY, title = BUF_EMPTY;
	scene_print_title(x, &whole);
	text_add(&title, buf_as_slice(&whole), TITLE_COLUMNS, false);
	add_text(f, "title", LEFT, 24, buf_cstr(&title));
	add_legend(f);
	add_faults(f);
	if (panels & PANEL_LATENCY)
		add_latency(f);
	if (panels & PANEL_RATE)
		add_rate(f);
	if (panels & PANEL_RATE && f->w.nodes > 1)
		add_nodes(f);
	add_text(f, "note", LEFT, f->y + LINE_H,
		"A reply is drawn when it arrived, and a timeout when its request was sent. "
		"Redirects to the leader are left out, and bursts are clipped.");
	plot_svg_document(&x->out, buf_as_slice(&title), "The clients' requests and the faults, over time.",
		f->y + 2 * LINE_H, buf_cstr(&f->b));
	buf_done(&whole);
	buf_done(&title);
}

/* --- reading the run --- */

/* With a history, most events can be skipped. Returns the time of the last event. */
static int64_t read_run(struct export *x, struct plot *p, struct err *err)
{
	struct event_selection s = { 1, store_events(x->run), UINT64_MAX };
	struct moment m = { 0 };
	export_rewind(x);
	if (!s.last || plot_read_history(p, x->run, err) != 0)
		return 0;
	s.kinds = p->has_history ? PLOT_KINDS : s.kinds;
	for (int n; (n = store_select(x->run, s, x->page, EXPORT_PAGE, &x->texts, err)) > 0;) {
		for (struct event *e = x->page; e < x->page + n; e++) {
			stored_links_set(&x->links, x->run, e);
			moment_apply(&m, x->lanes, e);
			plot_see(p, &m, e, export_type(x, e));
		}
		s.first = m.seq + 1;
		arena_done(&x->texts);
		arena_init(&x->texts);
	}
	return store_page(x->run, s.last, x->page, 1, &x->texts, err) == 1 ? x->page[0].t_ns : 0;
}

/* Returns the number of requests in the plot. */
static uint64_t draw_plot(struct export *x, unsigned panels, bool in_page, struct err *err)
{
	struct plot *p = plot_new(x->lanes);
	int64_t end_ns = read_run(x, p, err), to_ns = x->ask->to_ns < end_ns ? x->ask->to_ns : end_ns;
	struct figure f = { .w = { .plot = p, .from_ns = x->ask->from_ns, .to_ns = to_ns, .now_ns = end_ns,
		.columns = COLUMNS }, .y = HEAD_H };
	uint64_t requests = 0;
	plot_window_init(&f.w);
	for (int outcome = 0; outcome < PLOT_OUTCOMES; outcome++)
		requests += f.w.total[outcome];
	if (!err->text[0] && (requests || !in_page)) {
		buf_str(&x->out, in_page ? "<h2>Latency and throughput</h2>\n<figure>\n" : "");
		add_figure(x, &f, panels);
		buf_str(&x->out, in_page ? "</figure>\n" : "");
	}
	buf_done(&f.b);
	plot_window_done(&f.w);
	plot_free(p);
	return requests;
}

void export_plot_section(struct export *x, struct err *err)
{
	draw_plot(x, PANEL_LATENCY | PANEL_RATE, true, err);
}

static int write_panels(struct export *x, unsigned panels, struct err *err)
{
	if (x->ask->nodes.n || x->ask->types.n || x->ask->most) {
		err_set(err, "--as plot takes no --node, --type or --most; --from and --to select its time range");
		return EXPORT_ASKED_WRONGLY;
	}
	x->shown = draw_plot(x, panels, false, err);
	return err->text[0] ? -1 : 0;
}

static int write_plot(struct export *x, struct err *err)
{
	return write_panels(x, PANEL_LATENCY | PANEL_RATE, err);
}

static int write_latency(struct export *x, struct err *err)
{
	return write_panels(x, PANEL_LATENCY, err);
}

static int write_rate(struct export *x, struct err *err)
{
	return write_panels(x, PANEL_RATE, err);
}

const struct export_format export_plot = { .name = "plot", .what = "latency and throughput", .write = write_plot },
	export_latency_plot = { .write = write_latency }, export_rate_plot = { .write = write_rate };
