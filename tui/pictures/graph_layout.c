/* graph_layout.c - gives each vertex the largest box that leaves room for the edges.
 *
 * If the smallest boxes do not fit, it shows the layers and rows around one vertex: the newest in focus, or else the
 * newest. */
#include <math.h>

#include "base/compare.h"
#include "base/text.h"
#include "screen/dots.h"
#include "graph.h"

enum {
	BOX_MIN_W = 10, /* a wider box is never narrowed to less */
	BOX_MAX_H = 5, PADDING_MAX = 12,
	GAP_MIN_W = 3, GAP_GOOD_W = 7, GAP_MAX_W = 30, GAP_MIN_H = 1, GAP_GOOD_H = 2, GAP_MAX_H = 6,
	PITCH_MAX_H = 10, PITCH_MAX_W = 40, RING_ASPECT_MAX = 5
};

struct layer {
	int columns, label_columns; /* of its widest vertex */
	int edge_columns;           /* of the longest label between it and the next layer */
	double spacing;             /* the least distance between its rows */
	bool has_detail;
	int start, size;            /* along the arrows */
};

/* What is on the screen. */
struct window {
	struct layer layer[DRAWING_ITEMS];
	int first, layers;
	double first_row, rows; /* rows: from the first to the last, so 0 for a single one */
};

/* Rounding errors, which differ between processors, do not change it. */
static int nearest(double v)
{
	return (int)floor(v + 0.5 + 1e-6);
}

static void measure_layers(struct window *w, const struct graph *g)
{
	*w = (struct window){ .layers = g->layers, .rows = g->last_row };
	for (int i = 0; i < g->layers; i++)
		w->layer[i].spacing = g->last_row + 1;
	for (const struct graph_vertex *v = g->vertex; v < g->vertex + g->vertices; v++) {
		struct layer *l = &w->layer[v->layer];
		l->columns = int_max(l->columns, v->columns);
		l->label_columns = int_max(l->label_columns, v->label_columns);
		l->has_detail |= v->has_detail;
		if (g->layout != GRAPH_TREE)
			l->columns = int_max(l->columns, columns_in(v->heading));
		for (const struct graph_vertex *other = g->vertex; other < v; other++)
			if (other->layer == v->layer)
				l->spacing = fmin(l->spacing, fabs(other->row - v->row));
	}
	for (const struct graph_edge *e = g->edge; e < g->edge + g->edges; e++) {
		int a = g->vertex[e->from].layer, b = g->vertex[e->to].layer;
		struct layer *l = &w->layer[int_min(a, b)];
		if (a != b)
			l->edge_columns = int_max(l->edge_columns, columns_in(e->label));
	}
}

static const struct graph_vertex *key_vertex(const struct graph *g)
{
	const struct graph_vertex *best = g->vertex;
	for (const struct graph_vertex *v = g->vertex; v < g->vertex + g->vertices; v++) {
		int focus = (v->item->mark == ITEM_FOCUS) - (best->item->mark == ITEM_FOCUS);
		if (focus > 0 || (!focus && v->item->since_ms >= best->item->since_ms))
			best = v;
	}
	return best;
}

static void drop_farthest_layer(struct window *w, int keep)
{
	w->layers--;
	w->first += keep - w->first >= w->first + w->layers - keep;
}

static void limit_rows(struct window *w, const struct graph *g, int room)
{
	if (w->rows + 1 <= room)
		return;
	w->rows = room - 1;
	w->first_row = fmax(0, fmin(key_vertex(g)->row - floor(w->rows / 2), g->last_row - w->rows));
}

static bool is_in_window(const struct window *w, const struct graph_vertex *v)
{
	return v->layer >= w->first && v->layer < w->first + w->layers && v->row > w->first_row - 1e-6 &&
		v->row < w->first_row + w->rows + 1e-6;
}

/* A label is in the middle of its box, and so is a label with its detail. */
static int box_height(int limit, bool has_detail)
{
	limit = int_min(limit, BOX_MAX_H + has_detail);
	return int_max(1, limit - (limit % 2 == has_detail));
}

/* --- layers from left to right --- */

/* Each form is wider than the one before: shortened labels, whole labels, details, edge labels, and then padding. */
enum { FORM_LABELS = DRAWING_NAME, FORM_DETAILS = 2 * DRAWING_NAME, FORM_EDGE_LABELS, FORM_GAPS,
	FORM_WIDEST = FORM_GAPS + PADDING_MAX / 2 };

static int box_width(const struct layer *l, int form)
{
	if (form <= FORM_LABELS)
		return int_max(1, int_min(l->label_columns, BOX_MIN_W + form));
	if (form <= FORM_DETAILS)
		return int_max(1, int_max(l->label_columns, int_min(l->columns, form - FORM_LABELS)));
	return l->columns + 2 * int_max(0, form - FORM_GAPS);
}

static int gap_width(const struct layer *l, int form)
{
	if (form < FORM_EDGE_LABELS)
		return GAP_MIN_W;
	int labelled = l->edge_columns ? l->edge_columns + 3 : 0;
	return form < FORM_GAPS ? int_max(GAP_MIN_W, labelled) : int_max(GAP_GOOD_W, labelled + 4) + 2 * (form - FORM_GAPS);
}

static int total_width(const struct window *w, int form)
{
	int sum = 0;
	for (int i = w->first; i < w->first + w->layers; i++)
		sum += box_width(&w->layer[i], form) + (i > w->first ? gap_width(&w->layer[i - 1], form) : 0);
	return sum;
}

static void place_columns(struct window *w, const struct graph *g)
{
	struct rect r = g->area;
	for (int keep = key_vertex(g)->layer; w->layers > 1 && total_width(w, 0) > r.w;)
		drop_farthest_layer(w, keep);
	int form = FORM_WIDEST;
	while (form > 0 && total_width(w, form) > r.w)
		form--;
	int spare = int_max(0, r.w - total_width(w, form)), gaps = w->layers - 1;
	int extra = gaps ? int_min(spare / gaps, GAP_MAX_W - GAP_GOOD_W - PADDING_MAX) : 0;
	int x = r.x + (spare - extra * gaps) / 2;
	for (struct layer *l = w->layer + w->first; l < w->layer + w->first + w->layers; l++) {
		l->start = x;
		l->size = int_min(box_width(l, form), r.w);
		x += l->size + gap_width(l, form) + extra;
	}
}

/* An edge within a layer needs lines between the rows. */
static int gap_between_rows(const struct graph *g)
{
	int gap = 0;
	for (const struct graph_edge *e = g->edge; e < g->edge + g->edges; e++)
		if (g->vertex[e->from].layer == g->vertex[e->to].layer)
			gap = int_max(gap, *e->label ? 3 : 2);
	return gap;
}

static bool any_detail(const struct window *w)
{
	for (int i = w->first; i < w->first + w->layers; i++)
		if (w->layer[i].has_detail)
			return true;
	return false;
}

static int row_pitch(const struct window *w, int lines, int h)
{
	return w->rows > 0 ? (int)fmin((lines - h) / w->rows + 1e-6, PITCH_MAX_H) : PITCH_MAX_H;
}

static void place_across(struct graph *g, struct window *w)
{
	struct rect r = g->area;
	place_columns(w, g);
	limit_rows(w, g, r.h);
	bool detail = any_detail(w);
	int h = box_height(g->has_low_boxes ? int_min(r.h, 1 + detail) : r.h, detail);
	int gap = int_max(1, gap_between_rows(g));
	while (h > 1 && row_pitch(w, r.h, h) < h + (h > 2 ? gap : 1))
		h = h > 3 ? box_height(h - 1, detail) : h - 1;
	int pitch = row_pitch(w, r.h, h), top = r.y + (r.h - h - nearest(w->rows * pitch) + g->has_low_boxes) / 2;
	for (struct graph_vertex *v = g->vertex; v < g->vertex + g->vertices; v++) {
		const struct layer *l = &w->layer[v->layer];
		if (is_in_window(w, v))
			v->box = (struct rect){ l->start, top + nearest((v->row - w->first_row) * pitch), l->size,
				h == 2 ? h : box_height(h, l->has_detail) };
	}
}

/* --- layers from top to bottom --- */

static int total_height(const struct window *w, int h, int gap)
{
	int sum = -gap;
	for (int i = w->first; i < w->first + w->layers; i++)
		sum += box_height(h, w->layer[i].has_detail) + gap;
	return sum;
}

static void place_lines(struct window *w, const struct graph *g, int h)
{
	struct rect r = g->area;
	for (int keep = key_vertex(g)->layer; w->layers > 1 && total_height(w, 1, GAP_MIN_H) > r.h;)
		drop_farthest_layer(w, keep);
	while (h > 1 && total_height(w, h, h > 2 ? GAP_GOOD_H + h / 4 : GAP_MIN_H) > r.h)
		h--;
	int gap = GAP_MAX_H;
	while (gap > GAP_MIN_H && total_height(w, h, gap) > r.h)
		gap--;
	int y = r.y + (r.h - total_height(w, h, gap)) / 2;
	for (struct layer *l = w->layer + w->first; l < w->layer + w->first + w->layers; l++) {
		l->start = y;
		l->size = box_height(h, l->has_detail);
		y += l->size + gap;
	}
}

static int rows_that_fit(const struct graph *g, const struct window *w, int unpadded)
{
	int narrowest = 1;
	for (const struct layer *l = w->layer; l < w->layer + g->layers; l++)
		narrowest = int_max(narrowest, (int)ceil(int_min(l->label_columns - unpadded, BOX_MIN_W) / l->spacing));
	return int_max(1, (g->area.w + 1) / (narrowest + 1));
}

/* The boxes give up their padding before one is left out. */
static void place_down(struct graph *g, struct window *w)
{
	struct rect r = g->area;
	if (w->rows + 1 > rows_that_fit(g, w, BLOCK_EDGES))
		limit_rows(w, g, rows_that_fit(g, w, 0));
	int pitch = (int)fmin((r.w + 1) / (w->rows + 1), PITCH_MAX_W);
	int left = r.x + (r.w + 1 - nearest((w->rows + 1) * pitch)) / 2;
	place_lines(w, g, int_max(2, int_min(BOX_MAX_H + 1, pitch / 3 + 1)));
	for (struct graph_vertex *v = g->vertex; v < g->vertex + g->vertices; v++) {
		const struct layer *l = &w->layer[v->layer];
		if (!is_in_window(w, v))
			continue;
		int middle = left + nearest((v->row - w->first_row) * pitch) + (pitch - 1) / 2;
		int room = int_min((int)(l->spacing * pitch + 1e-6) - 1, 2 * int_min(middle - r.x, r.x + r.w - middle) + 1);
		int width = int_min(room, int_max(l->columns, int_min(l->columns + 2 * l->size, room - 2)));
		width = int_max(1, int_min(width, r.w));
		v->box = (struct rect){ int_max(r.x, int_min(middle - width / 2, r.x + r.w - width)), l->start, width,
			l->size };
	}
}

/* --- a ring --- */

static bool too_close(struct rect a, struct rect b, int gap)
{
	return a.x < b.x + b.w + 1 + 2 * gap && b.x < a.x + a.w + 1 + 2 * gap && a.y < b.y + b.h + gap &&
		b.y < a.y + a.h + gap;
}

/* Places the first n positions on an ellipse. */
static bool try_ring(struct graph *g, int n, int w, int h, int gap)
{
	struct rect r = g->area;
	if (w > r.w || h > r.h || (h > 1 && 4 * n * w * h > r.w * r.h))
		return false;
	for (struct graph_vertex *v = g->vertex; v < g->vertex + g->vertices; v++) {
		struct xy middle = xy_on_ring(r, w, h, n, v->row, RING_ASPECT_MAX);
		v->box = (struct rect){ nearest(middle.x - w / 2.0), nearest(middle.y - h / 2.0), v->row < n ? w : 0, h };
		for (const struct graph_vertex *other = g->vertex; v->box.w && other < v; other++)
			if (other->box.w && too_close(other->box, v->box, gap))
				return false;
	}
	return true;
}

static void place_ring(struct graph *g, const struct layer *l)
{
	int n = g->vertices, shortest = int_max(1, int_min(int_min(l->label_columns, BOX_MIN_W), g->area.w));
	for (int h = BOX_MAX_H + l->has_detail; h > 0; h -= 2)
		if (try_ring(g, n, l->columns + 2 * h - 2, h, 1 + (h > 2)) ||
		    try_ring(g, n, l->columns, h, 1 + (h > 2)))
			return;
	for (int w = l->label_columns; w > shortest; w--)
		if (try_ring(g, n, w, 1, 0))
			return;
	while (!try_ring(g, n, shortest, 1, 0))
		n -= 1 + n / 16;
}

/* Headings are above the layers, or on the left of a tree. */
static struct rect without_headings(const struct graph *g, struct rect r)
{
	int w = 0;
	if (g->layout != GRAPH_TREE)
		return r.h > 1 ? rect_below(r, 1) : r;
	for (int i = 0; i < g->vertices; i++)
		w = int_max(w, 1 + columns_in(g->vertex[i].heading));
	w = int_min(w, r.w / 4);
	return (struct rect){ r.x + w, r.y, r.w - w, r.h };
}

void graph_place(struct graph *g, struct rect r)
{
	struct window w;
	measure_layers(&w, g);
	g->area = g->has_headings ? without_headings(g, r) : r;
	for (int i = 0; i < g->vertices; i++)
		g->vertex[i].box = (struct rect){ 0 };
	if (g->layout == GRAPH_RING)
		place_ring(g, &w.layer[0]);
	else if (g->layout == GRAPH_TREE)
		place_down(g, &w);
	else
		place_across(g, &w);
}

/* The gaps between the layers are too narrow for them. */
static bool has_labels_above(const struct window *w, int width)
{
	int labelled = total_width(w, FORM_EDGE_LABELS);
	return labelled > width && labelled > total_width(w, FORM_DETAILS);
}

int graph_lines(const struct graph *g, int width)
{
	struct window w;
	measure_layers(&w, g);
	if (g->layout == GRAPH_RING)
		return g->vertices < 3 ? 1 :
			int_max(g->vertices, g->vertices * (w.layer[0].label_columns + 1) / int_max(width, 1));
	if (g->layout == GRAPH_TREE)
		return total_height(&w, 2, GAP_GOOD_H);
	int h = 1 + any_detail(&w);
	int rows = (int)fmin(ceil(g->last_row * (h + int_max(h - 1, gap_between_rows(g)))), GRID_MAX);
	return g->has_headings + has_labels_above(&w, width) + h + rows;
}
