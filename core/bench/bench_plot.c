/* bench_plot.c - a sweep as SVG: throughput and latency, against the load or the cluster size.
 *
 * The x axis has one place for each value of the sweep. Each cluster size has a colour. Every curve also has its name
 * at its end, and the reference's curves are dashed, so that no information is in colour alone. */
#include "bench.h"

#include <math.h>
#include <stdlib.h>

#include "export/axis_scale.h"
#include "export/plot_svg.h"
#include "export/tint.h"

enum {
	LEFT = 90, AREA_W = 760, AREA_H = 200, HEAD_H = 76, PANEL_H = AREA_H + 84, LINE_H = 14, MARGIN = 30,
	NAMES_H = AREA_H + 50, /* the names of many curves may continue below the area */
	COLOURS = 6,
	AXIS_CHARACTERS = 50   /* decides how many ticks the y axis has */
};

struct curve_name {
	const struct bench_point *first; /* of its curve */
	double end_x, end_y;             /* likewise */
	double y;
};

struct panel {
	const struct bench *bench;
	struct buf *svg;
	const struct bench_list *x; /* the swept values */
	int top;
	double peak;                /* the value at the top */
	struct curve_name name[2 * BENCH_LIST_MAX];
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
	const char *load = p->bench->plan->rates.n ? "requests due per second" : "clients";
	plot_svg_text(p->svg, "centred", LEFT + AREA_W / 2.0, p->top + AREA_H + 36,
		p->x == &p->bench->plan->nodes ? "nodes" : load);
}

static void add_colours(struct buf *svg)
{
	static const char light[] = "--c0:#0b57c4;--c1:#b34700;--c2:#0a7a4b;--c3:#8e3bb8;--c4:#c2185b;--c5:#55606b;";
	static const char dark[] = "--c0:#7db4ff;--c1:#ffab66;--c2:#5fd6a0;--c3:#d3a0f0;--c4:#ff8ab5;--c5:#b4bec8;";
	struct buf rules = BUF_EMPTY;
	for (int i = 0; i < COLOURS; i++)
		buf_printf(&rules, ".plot path.c%d{stroke:var(--c%d);fill:none}.plot text.c%d,.plot circle.c%d"
			"{fill:var(--c%d)}", i, i, i, i, i);
	buf_str(svg, "<style>");
	tint_print(svg, buf_cstr(&rules), light, dark);
	buf_str(svg, "</style>\n");
	buf_done(&rules);
}

/* If each node has only one curve, the colours tell the two nodes apart instead. */
static int colour_of(const struct panel *p, const struct bench_point *first)
{
	size_t curve = (size_t)(first - p->bench->points) / p->x->n, curves_per_node = p->bench->per_node / p->x->n;
	return (int)((curves_per_node > 1 ? curve % curves_per_node : curve) % COLOURS);
}

static int compare_names(const void *a, const void *b)
{
	const struct curve_name *x = a, *y = b;
	if (x->end_y < y->end_y || x->end_y > y->end_y)
		return x->end_y < y->end_y ? -1 : 1;
	return (x->first > y->first) - (x->first < y->first);
}

/* Moves the names apart, and keeps them in the order in which their curves end. */
static void place_names(struct panel *p)
{
	double pitch = fmin(LINE_H, NAMES_H / fmax(1, (double)p->names)), limit = p->top;
	qsort(p->name, p->names, sizeof *p->name, compare_names);
	for (size_t i = 0; i < p->names; i++) {
		p->name[i].y = fmax(p->name[i].end_y, limit);
		limit = p->name[i].y + pitch;
	}
	limit = p->top + NAMES_H;
	for (size_t i = p->names; i-- > 0;) {
		p->name[i].y = fmin(p->name[i].y, limit);
		limit = p->name[i].y - pitch;
	}
}

static void add_name(const struct panel *p, const struct curve_name *name)
{
	struct buf text = BUF_EMPTY;
	char class[16];
	int x = LEFT + AREA_W + 8, nodes = name->first->nodes;
	snprintf(class, sizeof class, "c%d", colour_of(p, name->first));
	buf_str(&text, bench_node_name(name->first->node));
	if (p->x->n < p->bench->per_node)
		buf_printf(&text, ", %d node%s", nodes, nodes == 1 ? "" : "s");
	if (name->end_x >= x_of(p, p->x->n - 1)) /* a longer line could be taken for a part of the curve */
		buf_printf(p->svg, "<path class=\"%s\" stroke-width=\"0.5\" d=\"M%.1f %.1f %d %.1f\"/>\n", class,
			name->end_x + 6, name->end_y, x - 3, name->y);
	plot_svg_text(p->svg, class, x, name->y + 4, buf_cstr(&text));
	buf_done(&text);
}

/* A point without a figure leaves a gap. */
static void add_curve(struct panel *p, const struct bench_point *first, const char *key)
{
	struct buf line = BUF_EMPTY;
	struct curve_name name = { .first = first };
	bool is_drawing = false, is_second = first >= p->bench->points + p->bench->per_node;
	int colour = colour_of(p, first);
	for (size_t i = 0; i < p->x->n; i++) {
		double value = bench_figure(&first[i], key);
		if (value >= 0) {
			name.end_x = x_of(p, i);
			name.end_y = y_of(p, value);
			buf_printf(&line, "%c%.1f %.1f", is_drawing ? 'L' : 'M', name.end_x, name.end_y);
			buf_printf(p->svg, "<circle class=\"c%d\" cx=\"%.1f\" cy=\"%.1f\" r=\"3\"/>\n", colour, name.end_x,
				name.end_y);
		}
		is_drawing = value >= 0;
	}
	if (line.n) {
		buf_printf(p->svg, "<path class=\"c%d\" stroke-width=\"2\"%s d=\"%s\"/>\n", colour,
			is_second ? " stroke-dasharray=\"6 6\"" : "", buf_cstr(&line));
		p->name[p->names++] = name;
	}
	buf_done(&line);
}

static void add_panel(struct buf *svg, const struct bench *b, int number, const char *heading, const char *key)
{
	const struct bench_list *loads = b->plan->rates.n ? &b->plan->rates : &b->plan->clients;
	struct panel p = { .bench = b, .svg = svg, .top = HEAD_H + 20 + number * PANEL_H, .peak = 1,
		.x = loads->n > 1 ? loads : &b->plan->nodes };
	for (size_t i = 0; i < b->n; i++)
		p.peak = fmax(p.peak, 1.1 * bench_figure(&b->points[i], key));
	add_axes(&p, heading);
	for (size_t i = 0; i < b->n; i += p.x->n)
		add_curve(&p, &b->points[i], key);
	place_names(&p);
	for (size_t i = 0; i < p.names; i++)
		add_name(&p, &p.name[i]);
}

void bench_report_svg(struct buf *out, const struct bench *b)
{
	struct buf svg = BUF_EMPTY, title = BUF_EMPTY;
	buf_printf(&title, "%s: ", b->plan->lab->id);
	if (b->plan->nodes.n == 1)
		buf_printf(&title, "%d node%s, ", b->points->nodes, b->points->nodes == 1 ? "" : "s");
	if (b->per_node == b->plan->nodes.n) {
		bench_point_print_load(&title, b->points);
		buf_str(&title, ", ");
	}
	bench_print_conditions(&title, b->plan);
	plot_svg_text(&svg, "title", LEFT, 24, buf_cstr(&title));
	plot_svg_text(&svg, "note", LEFT, 42, "A model: nodes pay for messages and disk syncs, and not for computation.");
	if (b->n > b->per_node)
		plot_svg_text(&svg, "note", LEFT, 58, "Solid lines are your node, and dashed lines are the reference.");
	add_colours(&svg);
	add_panel(&svg, b, 0, "Successful requests per second", "requests_per_second");
	add_panel(&svg, b, 1, "Median latency in milliseconds", "median_ms");
	add_panel(&svg, b, 2, "p99 latency in milliseconds", "p99_ms");
	plot_svg_document(out, buf_as_slice(&title), "Throughput and latency at each point of a sweep.",
		HEAD_H + 3 * PANEL_H, buf_cstr(&svg));
	buf_done(&title);
	buf_done(&svg);
}
