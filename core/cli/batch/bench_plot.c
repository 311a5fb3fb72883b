/* bench_plot.c - a sweep as SVG: throughput and latency, against the clients or the cluster size.
 *
 * The x axis has one place for each value of the sweep. Every curve has its name at its end, and the reference's curves
 * are dashed, so that no information is in colour alone. */
#include "bench_report.h"

#include <math.h>

#include "axis_scale.h"
#include "plot_svg.h"

enum {
	LEFT = 90, AREA_W = 760, AREA_H = 200, HEAD_H = 56, PANEL_H = AREA_H + 84, LINE_H = 14, MARGIN = 30,
	AXIS_CHARACTERS = 50 /* decides how many ticks the y axis has */
};

struct panel {
	const struct bench *bench;
	struct buf *svg;
	const struct bench_list *x; /* the swept values */
	int top;
	double peak;                /* the value at the top */
	double named_y[4 * BENCH_LIST_MAX];
	size_t names;
};

static double x_of(const struct panel *p, size_t place)
{
	if (p->x->n == 1)
		return LEFT + AREA_W / 2.0;
	return LEFT + MARGIN + (double)place * (AREA_W - 2 * MARGIN) / (double)(p->x->n - 1);
}

static double y_of(const struct panel *p, double value)
{
	return p->top + AREA_H * (1 - value / p->peak);
}

static void add_axes(const struct panel *p, const char *heading)
{
	struct axis_scale scale = axis_scale_of(0, p->peak, 0, AXIS_CHARACTERS);
	char label[AXIS_TICK_TEXT];
	plot_svg_text(p->svg, "heading", LEFT, p->top - 12, heading);
	for (int n = 0; axis_tick(&scale, n, label) >= 0; n++) {
		double y = y_of(p, n * scale.step);
		buf_printf(p->svg, "<path class=\"grid\" d=\"M%d %.1fh%d\"/>\n", LEFT, y, AREA_W);
		plot_svg_text(p->svg, "name", LEFT - 8, y + 4, label);
	}
	for (size_t i = 0; i < p->x->n; i++) {
		snprintf(label, sizeof label, "%d", p->x->value[i]);
		plot_svg_text(p->svg, "centred", x_of(p, i), p->top + AREA_H + 18, label);
	}
	plot_svg_text(p->svg, "centred", LEFT + AREA_W / 2.0, p->top + AREA_H + 36,
		p->x == &p->bench->plan->nodes ? "nodes" : "clients");
}

/* Moves a name down until it covers no earlier one. */
static double place_name(struct panel *p, double y)
{
	for (size_t i = 0; i < p->names;)
		if (fabs(y - p->named_y[i]) < LINE_H - 1) {
			y = p->named_y[i] + LINE_H;
			i = 0;
		} else {
			i++;
		}
	return p->named_y[p->names++] = y;
}

static void add_name(struct panel *p, const struct bench_point *first, const char *figure, double y)
{
	struct buf name = BUF_EMPTY;
	buf_str(&name, bench_node_name(first->node));
	if (p->x->n < p->bench->per_node)
		buf_printf(&name, ", %d node%s", first->nodes, first->nodes == 1 ? "" : "s");
	buf_str(&name, figure);
	plot_svg_text(p->svg, "note", LEFT + AREA_W + 8, place_name(p, y) + 4, buf_cstr(&name));
	buf_done(&name);
}

/* A point without a figure leaves a gap. */
static void add_curve(struct panel *p, const struct bench_point *first, const char *key, const char *name,
	const char *class)
{
	struct buf line = BUF_EMPTY;
	bool is_drawing = false, is_second = first >= p->bench->points + p->bench->per_node;
	double y = 0;
	for (size_t i = 0; i < p->x->n; i++) {
		double value = bench_figure(&first[i], key);
		if (value >= 0) {
			y = y_of(p, value);
			buf_printf(&line, "%c%.1f %.1f", is_drawing ? 'L' : 'M', x_of(p, i), y);
			buf_printf(p->svg, "<circle class=\"%s\" cx=\"%.1f\" cy=\"%.1f\" r=\"2\"/>\n", class, x_of(p, i), y);
		}
		is_drawing = value >= 0;
	}
	if (line.n) {
		buf_printf(p->svg, "<path class=\"%s\" style=\"fill:none;stroke-width:2%s\" d=\"%s\"/>\n", class,
			is_second ? ";stroke-dasharray:4 6" : "", buf_cstr(&line));
		add_name(p, first, name, y);
	}
	buf_done(&line);
}

static void add_curves(struct panel *p, const char *key, const char *name, const char *class)
{
	for (size_t i = 0; i < p->bench->n; i += p->x->n)
		add_curve(p, &p->bench->points[i], key, name, class);
}

static struct panel begin_panel(struct buf *svg, const struct bench *b, int number, const char *heading,
	const char *highest)
{
	struct panel p = { .bench = b, .svg = svg, .top = HEAD_H + 20 + number * PANEL_H, .peak = 1,
		.x = b->plan->clients.n > 1 ? &b->plan->clients : &b->plan->nodes };
	for (size_t i = 0; i < b->n; i++)
		p.peak = fmax(p.peak, 1.1 * bench_figure(&b->points[i], highest));
	add_axes(&p, heading);
	return p;
}

void bench_report_svg(struct buf *out, const struct bench *b)
{
	struct buf svg = BUF_EMPTY, title = BUF_EMPTY;
	buf_printf(&title, "%s: ", b->plan->lab->id);
	if (b->plan->nodes.n == 1)
		buf_printf(&title, "%d node%s, ", b->points->nodes, b->points->nodes == 1 ? "" : "s");
	if (b->plan->clients.n == 1)
		buf_printf(&title, "%d client%s, ", b->points->clients, b->points->clients == 1 ? "" : "s");
	bench_print_conditions(&title, b->plan);
	plot_svg_text(&svg, "title", LEFT, 24, buf_cstr(&title));
	plot_svg_text(&svg, "note", LEFT, 42, "A model: nodes pay for messages and disk syncs, and not for computation.");
	struct panel rate = begin_panel(&svg, b, 0, "Successful requests per second", "requests_per_second");
	add_curves(&rate, "requests_per_second", "", "ok");
	struct panel latency = begin_panel(&svg, b, 1, "Latency in milliseconds", "p99_ms");
	add_curves(&latency, "p99_ms", ", p99", "timeout");
	add_curves(&latency, "median_ms", ", median", "ok");
	plot_svg_document(out, buf_as_slice(&title), "Throughput and latency at each point of a sweep.",
		HEAD_H + 2 * PANEL_H, buf_cstr(&svg));
	buf_done(&title);
	buf_done(&svg);
}
