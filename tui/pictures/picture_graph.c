/* picture_graph.c - draws a graph: lines, then vertices, then arrowheads and labels where there is room. */
#include <math.h>
#include <stdlib.h>

#include "base/compare.h"
#include "base/text.h"
#include "screen/dots.h"
#include "screen/overflow.h"
#include "graph.h"

enum { BOX_DRAWING = 0x2500, LIGHT = 1, HEAVY = 2, PANEL_MIN_W = 10, PANEL_ROOMY_W = 28 };

struct omissions {
	int vertices, edges, labels;
};

/* A cell of the graph's area. */
struct place {
	uint8_t weight[COMPASS_POINTS]; /* of the line to each neighbour: 0, LIGHT or HEAVY */
	int16_t edge;                   /* 1 + the edge that was drawn here last */
	int16_t edges;
	bool taken;                     /* by a vertex, an arrowhead or a label */
};

struct canvas {
	const struct graph *graph;
	struct grid *grid;
	struct place *place; /* owned */
};

/* Later ones are drawn over earlier ones. */
static const enum item_mark painting_order[] = { ITEM_FAINT, ITEM_GONE, ITEM_PLAIN, ITEM_FOCUS };
static const int edge_looks[] = {
	[ITEM_PLAIN] = LOOK_PLAIN, [ITEM_FOCUS] = LOOK_BLUE | LOOK_STRONG, [ITEM_FAINT] = LOOK_DIM, [ITEM_GONE] = LOOK_RED,
};

static struct place *place_at(const struct canvas *c, int x, int y)
{
	struct rect a = c->graph->area;
	return &c->place[(y - a.y) * a.w + x - a.x];
}

static bool is_dashed(const struct graph_edge *e)
{
	return e->mark == ITEM_FAINT || e->mark == ITEM_GONE;
}

/* --- lines --- */

static int32_t line_glyph(const struct grid *g, const uint8_t w[COMPASS_POINTS], bool dashed)
{
	/* Offsets from BOX_DRAWING, by the four weights as digits in base 3. */
	static const uint8_t joints[] = {
		0x00, 0x76, 0x7a, 0x77, 0x0c, 0x0d, 0x7b, 0x0e, 0x0f, 0x74, 0x00, 0x7c, 0x10, 0x2c, 0x2e, 0x12, 0x30, 0x32,
		0x78, 0x7e, 0x01, 0x11, 0x2d, 0x2f, 0x13, 0x31, 0x33, 0x75, 0x14, 0x15, 0x02, 0x1c, 0x1d, 0x7d, 0x1f, 0x22,
		0x18, 0x34, 0x36, 0x24, 0x3c, 0x3e, 0x27, 0x41, 0x46, 0x19, 0x35, 0x37, 0x25, 0x3d, 0x3f, 0x2a, 0x45, 0x48,
		0x79, 0x16, 0x17, 0x7f, 0x1e, 0x21, 0x03, 0x20, 0x23, 0x1a, 0x38, 0x3a, 0x26, 0x40, 0x44, 0x28, 0x42, 0x4a,
		0x1b, 0x39, 0x3b, 0x29, 0x43, 0x47, 0x2b, 0x49, 0x4b,
	};
	bool across = w[EAST] || w[WEST], down = w[SOUTH] || w[NORTH];
	bool heavy = (w[EAST] | w[SOUTH] | w[WEST] | w[NORTH]) & HEAVY;
	if (dashed && across != down)
		return g->ascii ? (across ? '.' : ':') : (across ? 0x254c : 0x254e);
	if (g->ascii)
		return across && down ? '+' : heavy ? (across ? '=' : '#') : (across ? '-' : '|');
	return BOX_DRAWING + joints[w[EAST] + 3 * w[SOUTH] + 9 * w[WEST] + 27 * w[NORTH]];
}

/* Lines that merge get a joint. Of two that only cross, the later one passes over the other. */
static void draw_angled(const struct canvas *c, const struct graph_edge *e)
{
	for (int i = 0; i < e->steps; i++) {
		struct graph_step s = e->step[i];
		struct place *p = place_at(c, s.x, s.y);
		if (p->edge && !graph_may_merge(c->graph, e, &c->graph->edge[p->edge - 1]))
			memset(p->weight, 0, sizeof p->weight);
		p->weight[s.in ^ 2] = p->weight[s.out] = e->mark == ITEM_FOCUS ? HEAVY : LIGHT;
		p->edge = (int16_t)(e - c->graph->edge + 1);
		grid_put(c->grid, s.x, s.y, edge_looks[e->mark], line_glyph(c->grid, p->weight, is_dashed(e)));
	}
}

static struct xy middle_of(const struct canvas *c, int vertex)
{
	struct rect centre = graph_centre(c->graph->vertex[vertex].box);
	return (struct xy){ centre.x + 0.5, centre.y + 0.5 };
}

static int32_t ascii_slope(const struct graph_edge *e, struct xy a, struct xy b)
{
	double across = fabs(b.x - a.x), down = 2 * fabs(b.y - a.y);
	if (e->mark != ITEM_PLAIN)
		return e->mark == ITEM_FOCUS ? '#' : '.';
	return 2 * down < across ? '-' : 2 * across < down ? '|' : (b.x > a.x) == (b.y > a.y) ? '\\' : '/';
}

/* A line in focus is two dots wide. */
static void draw_straight(const struct canvas *c, const struct graph_edge *e)
{
	struct xy a = middle_of(c, e->from), b = middle_of(c, e->to);
	int look = edge_looks[e->mark];
	if (c->grid->ascii) {
		for (int i = 0; i < e->steps; i++)
			grid_put(c->grid, e->step[i].x, e->step[i].y, look, ascii_slope(e, a, b));
		return;
	}
	double across = fabs(b.x - a.x) * DOTS_ACROSS, down = fabs(b.y - a.y) * DOTS_DOWN;
	int dots = (int)fmax(across, down);
	for (int i = 0; i <= dots; i += is_dashed(e) ? 2 : 1) {
		struct xy p = xy_between(a, b, (double)i / dots);
		dots_put(c->grid, p, look);
		if (e->mark == ITEM_FOCUS)
			dots_put(c->grid, across > down ? (struct xy){ p.x, p.y - 1.0 / DOTS_DOWN } :
				(struct xy){ p.x - 1.0 / DOTS_ACROSS, p.y }, look);
	}
}

static void draw_line(const struct canvas *c, const struct graph_edge *e)
{
	for (int i = 0; i < e->steps; i++)
		place_at(c, e->step[i].x, e->step[i].y)->edges++;
	if (c->graph->layout == GRAPH_RING)
		draw_straight(c, e);
	else
		draw_angled(c, e);
}

/* --- arrowheads and labels --- */

static void take(const struct canvas *c, struct rect r)
{
	for (int y = r.y; y < r.y + r.h; y++)
		for (int x = r.x; x < r.x + r.w; x++)
			place_at(c, x, y)->taken = true;
}

/* An edge that is gone ends in a cross, even if it has no direction. */
static void draw_head(const struct canvas *c, const struct graph_edge *e)
{
	static const int32_t heads[] = { [EAST] = 0x25b6, [SOUTH] = 0x25bc, [WEST] = 0x25c0, [NORTH] = 0x25b2 };
	struct graph_step s = e->step[e->steps - 1];
	if (!e->directed && e->mark != ITEM_GONE)
		return;
	int32_t head = e->mark == ITEM_GONE ? grid_glyph(c->grid, GLYPH_GONE) :
		c->grid->ascii ? ">v<^"[s.out] : heads[s.out];
	grid_put(c->grid, s.x, s.y, edge_looks[e->mark], head);
	place_at(c, s.x, s.y)->taken = true;
}

static bool is_on_path(const struct graph_edge *e, int x, int y)
{
	for (int i = 0; i < e->steps; i++)
		if (e->step[i].x == x && e->step[i].y == y)
			return true;
	return false;
}

/* A label may cover its own line. On a ring, where lines are dense, it may cover any. */
static bool has_room(const struct canvas *c, const struct graph_edge *e, struct rect r, bool covers_others)
{
	for (int x = r.x; x < r.x + r.w; x++) {
		if (!rect_has(c->graph->area, x, r.y))
			return false;
		const struct place *p = place_at(c, x, r.y);
		bool is_bend = (p->weight[EAST] || p->weight[WEST]) && (p->weight[SOUTH] || p->weight[NORTH]);
		if (p->taken || is_bend || (!covers_others && p->edges > is_on_path(e, x, r.y)))
			return false;
	}
	return true;
}

/* The middle of the part of a path that no other edge shares. */
static int own_middle(const struct canvas *c, const struct graph_edge *e)
{
	int best = e->steps / 2, longest = 0;
	for (int i = 0, run = 0; i < e->steps; i++) {
		bool is_own = place_at(c, e->step[i].x, e->step[i].y)->edges == 1 && e->step[i].in == e->step[i].out;
		run = is_own ? run + 1 : 0;
		if (run > longest) {
			longest = run;
			best = i - run / 2;
		}
	}
	return c->graph->layout == GRAPH_RING ? e->steps / 2 : best;
}

enum label_place { ON_LINE_PADDED, ABOVE, BELOW, ON_LINE, RIGHT, LEFT, OVER_OTHERS, LABEL_PLACES };

static bool try_label(const struct canvas *c, const struct graph_edge *e, struct graph_step s, enum label_place where)
{
	int columns = columns_in(e->label), padding = where == ON_LINE_PADDED;
	struct rect r = { s.x - (columns - 1) / 2 - padding, s.y + (where == BELOW) - (where == ABOVE),
		columns + 2 * padding, 1 };
	r.x = where == RIGHT ? s.x + 1 : where == LEFT ? s.x - columns : r.x;
	bool covers_others = where == OVER_OTHERS && c->graph->layout == GRAPH_RING;
	if ((place_at(c, s.x, s.y)->edges > 1 && where != OVER_OTHERS) || !has_room(c, e, r, covers_others))
		return false;
	grid_fill(c->grid, r, LOOK_PLAIN, ' ');
	grid_str(c->grid, r.x + padding, r.y, columns, edge_looks[e->mark], e->label);
	take(c, r);
	return true;
}

/* False if it has no room. */
static bool draw_label(const struct canvas *c, const struct graph_edge *e)
{
	int middle = own_middle(c, e);
	for (enum label_place where = 0; where < LABEL_PLACES; where++)
		for (int i = 0; i < 2 * e->steps; i++) {
			int at = middle + (i % 2 ? (i + 1) / 2 : -i / 2);
			if (at >= 0 && at < e->steps && try_label(c, e, e->step[at], where))
				return true;
		}
	return false;
}

/* --- the whole --- */

static void each_edge(const struct canvas *c, void (*draw)(const struct canvas *, const struct graph_edge *))
{
	for (size_t i = 0; i < ARRAY_LEN(painting_order); i++)
		for (const struct graph_edge *e = c->graph->edge; e < c->graph->edge + c->graph->edges; e++)
			if (e->steps && e->mark == painting_order[i])
				draw(c, e);
}

static void draw_headings(const struct canvas *c, struct rect r)
{
	const struct graph *g = c->graph;
	bool done[DRAWING_ITEMS] = { false };
	for (const struct graph_vertex *v = g->vertex; v < g->vertex + g->vertices; v++) {
		if (!*v->heading || !v->box.w || done[v->layer])
			continue;
		done[v->layer] = true;
		if (g->area.x > r.x)
			overflow_text(c->grid, r.x, graph_centre(v->box).y, g->area.x - r.x - 1, v->heading_look, v->heading);
		int top = v->box.y;
		for (int i = 0; i < g->vertices; i++)
			top = g->vertex[i].box.w && g->vertex[i].box.y < top ? g->vertex[i].box.y : top;
		if (g->area.y > r.y) {
			overflow_centred(c->grid, v->box.x, top - 1, v->box.w, v->heading_look, v->heading);
			if (top > g->area.y)
				take(c, (struct rect){ v->box.x, top - 1, v->box.w, 1 });
		}
	}
}

static void draw_graph(const struct picture_view *view, const char *panel, struct rect r, bool has_low_boxes,
	struct omissions *omitted)
{
	struct graph *g = graph_read(view, panel);
	g->has_low_boxes = has_low_boxes;
	graph_assign_layers(g);
	graph_place(g, r);
	graph_route(g);
	struct canvas c = { g, view->grid, xcalloc((size_t)g->area.w * (size_t)g->area.h, sizeof *c.place) };
	each_edge(&c, draw_line);
	each_edge(&c, draw_head);
	for (const struct graph_vertex *v = g->vertex; v < g->vertex + g->vertices; v++) {
		if (!v->box.w)
			continue;
		item_block(view, v->item, v->box);
		take(&c, v->box);
		omitted->vertices--;
	}
	draw_headings(&c, r);
	omitted->edges += g->edges_dropped;
	for (const struct graph_edge *e = g->edge; e < g->edge + g->edges; e++) {
		omitted->edges += !e->steps;
		omitted->labels += e->steps && *e->label && !draw_label(&c, e);
	}
	free(c.place);
	graph_free(g);
}

static struct omissions draw_panels(const struct picture_view *view, struct rect r, bool has_low_boxes)
{
	struct omissions omitted = { .vertices = view->picture->items };
	struct graph_panels panels;
	graph_read_panels(&panels, view->picture);
	while (panels.count > 1 && (r.w + 1) / panels.count <= PANEL_MIN_W)
		panels.count--;
	int margin = panels.count > 1 && r.w / panels.count > PANEL_ROOMY_W;
	for (int i = 0, x = r.x; i < panels.count; i++) {
		int pitch = (r.w + panels.count - i) / panels.count;
		struct rect panel = { x + margin, r.y, pitch - 1 - 2 * margin, r.h };
		if (i)
			grid_fill(view->grid, (struct rect){ x - 1, r.y, 1, r.h }, LOOK_DIM, grid_glyph(view->grid, GLYPH_UP));
		x += pitch;
		if (*panels.title[i] && r.h > 1) {
			char title[ITEM_LABEL_MAX];
			int look = picture_heading(view, panels.title[i], title);
			overflow_centred(view->grid, panel.x, panel.y++, panel.w, look, title);
			panel.h--;
		}
		draw_graph(view, panels.title[i], panel, has_low_boxes, &omitted);
	}
	return omitted;
}

static bool is_complete(struct omissions o)
{
	return !o.vertices && !o.edges && !o.labels;
}

/* Only the largest kind of omission is counted: a box that is left out takes its lines with it. */
static void draw_omissions(struct grid *g, struct rect line, struct omissions o)
{
	if (o.vertices)
		overflow_count(g, line.x, line.y, line.w, o.vertices, "");
	else if (o.edges)
		overflow_count(g, line.x, line.y, line.w, o.edges, o.edges > 1 ? "lines" : "line");
	else
		overflow_count(g, line.x, line.y, line.w, o.labels, o.labels > 1 ? "labels" : "label");
}

/* Tall boxes may take the places of labels. */
static struct omissions draw_most(const struct picture_view *view, struct rect r)
{
	struct omissions tall = draw_panels(view, r, false);
	if (!tall.labels)
		return tall;
	grid_fill(view->grid, r, LOOK_PLAIN, ' ');
	struct omissions low = draw_panels(view, r, true);
	if (low.labels < tall.labels && low.edges <= tall.edges)
		return low;
	grid_fill(view->grid, r, LOOK_PLAIN, ' ');
	return draw_panels(view, r, false);
}

/* If anything is left out, the last line says so, and the graph is drawn again in the other lines. */
void picture_graph(const struct picture_view *view, struct rect r)
{
	if (is_complete(draw_most(view, r)))
		return;
	grid_fill(view->grid, r, LOOK_PLAIN, ' ');
	struct omissions omitted = { .vertices = view->picture->items };
	if (--r.h > 0)
		omitted = draw_most(view, r);
	if (!is_complete(omitted))
		draw_omissions(view->grid, (struct rect){ r.x, r.y + r.h, r.w, 1 }, omitted);
}

int picture_graph_lines(const struct picture_view *view, int width)
{
	struct graph_panels panels;
	graph_read_panels(&panels, view->picture);
	int most = 1;
	for (int i = 0; i < panels.count; i++) {
		struct graph *g = graph_read(view, panels.title[i]);
		graph_assign_layers(g);
		int lines = graph_lines(g, width / panels.count) + (*panels.title[i] != 0);
		most = int_max(lines, most);
		graph_free(g);
	}
	return most;
}
