/* node_bars.c - a bar for each node's busy share, and a dot for each message in its queue. Only a bottleneck's bar is
 * solid, so it stands out without colour too. */
#include <math.h>

#include "base/compare.h"
#include "screen/overflow.h"
#include "view_performance.h"

enum { PERCENT_W = 5, COUNT_W = 5, ROLE_W = 12, COST_W = 7, ROW_H_MAX = 4, DETAILS_FROM_W = 66 };
enum { COST_HEADING_OVERHANG = 2 }; /* into the column on its left, which has no heading */

/* The columns of a table's row. One that is left out has no width. */
struct row_layout {
	struct rect name, role, cost, bar, percent, count, queue;
};

static int look_of(const struct node_performance *n)
{
	static const int looks[] = { [STRAIN_NONE] = LOOK_GREEN, [STRAIN_BEHIND] = LOOK_YELLOW,
		[STRAIN_BOTTLENECK] = LOOK_RED };
	return looks[n->strain];
}

static int name_width(const struct cluster_state *s)
{
	return 1 + (int)strlen(lane_name(s->lanes, s->lanes->nodes - 1));
}

/* The first column is left free for the mark of the selected node. */
static void draw_name(const struct cluster_state *s, const struct performance *p, int node, struct rect r)
{
	bool is_bottleneck = p->node[node].strain == STRAIN_BOTTLENECK;
	int look = is_bottleneck ? LOOK_RED | LOOK_REVERSE | LOOK_STRONG : LOOK_BOLD;
	grid_str(s->g, r.x + 1, r.y, r.w - 1, look, lane_name(s->lanes, node));
	grid_node_spot(s->g, (struct rect){ r.x, r.y, r.w, 1 }, node);
}

static void draw_bar(struct grid *g, const struct node_performance *n, struct rect r)
{
	static const char *const labels[] = { [STRAIN_NONE] = "", [STRAIN_BEHIND] = " falls behind ",
		[STRAIN_BOTTLENECK] = " BOTTLENECK " };
	int filled = (int)lround(n->busy * r.w), label_w = (int)strlen(labels[n->strain]);
	enum glyph fill = n->strain == STRAIN_BOTTLENECK ? GLYPH_BAR : GLYPH_MID;
	grid_fill(g, r, LOOK_DIM, grid_glyph(g, GLYPH_LIGHT));
	grid_fill(g, (struct rect){ r.x, r.y, filled, r.h }, look_of(n), grid_glyph(g, fill));
	if (label_w && label_w + 2 <= filled)
		grid_str(g, r.x + (filled - label_w) / 2, r.y + (r.h - 1) / 2, label_w,
			look_of(n) | LOOK_REVERSE | LOOK_STRONG, labels[n->strain]);
}

static int number_look(const struct node_performance *n)
{
	return n->strain == STRAIN_NONE ? LOOK_PLAIN : look_of(n) | LOOK_STRONG;
}

/* --- a table --- */

/* The dots fill one column after the other. */
static void draw_queue(struct grid *g, const struct node_performance *n, struct rect r)
{
	for (int i = 0; i < n->queue && i < r.w * r.h; i++)
		grid_put(g, r.x + i / r.h, r.y + i % r.h, look_of(n), grid_glyph(g, GLYPH_DOT));
	if (n->queue > r.w * r.h)
		grid_put(g, r.x + r.w - 1, r.y + r.h - 1, look_of(n), grid_glyph(g, GLYPH_ELLIPSIS));
}

static struct rect take_left(struct rect *r, int w)
{
	struct rect left = { r->x, r->y, w, r->h };
	r->x += w;
	r->w -= w;
	return left;
}

static bool has_roles(const struct cluster_state *s)
{
	for (int node = 0; node < s->lanes->nodes; node++)
		if (*node_status(s, node).word)
			return true;
	return false;
}

static struct row_layout lay_out_row(const struct cluster_state *s, struct rect r)
{
	struct row_layout l;
	bool has_details = r.w >= DETAILS_FROM_W;
	l.name = take_left(&r, name_width(s) + 1);
	l.role = take_left(&r, has_roles(s) ? (has_details ? ROLE_W : 2) : 0);
	l.cost = take_left(&r, has_details ? COST_W : 0);
	l.bar = take_left(&r, (r.w - PERCENT_W - COUNT_W) * 3 / 5);
	l.percent = take_left(&r, PERCENT_W);
	l.count = take_left(&r, COUNT_W + 2);
	l.queue = r;
	return l;
}

static void draw_row(const struct cluster_state *s, const struct performance *p, int node, struct rect r)
{
	const struct node_performance *n = &p->node[node];
	struct row_layout l = lay_out_row(s, r);
	struct node_status status = node_status(s, node);
	int y = r.y + (r.h - 1) / 2;
	draw_name(s, p, node, (struct rect){ l.name.x, y, l.name.w, 1 });
	if (l.role.w)
		grid_str(s->g, l.role.x, y, 1, status.look, status.sign);
	if (l.role.w == ROLE_W)
		overflow_text(s->g, l.role.x + 2, y, ROLE_W - 3, status.look, status.word);
	if (l.cost.w && n->cost_ns)
		grid_printf(s->g, l.cost.x, y, l.cost.w - 1, LOOK_PLAIN, "%.4gms", (double)n->cost_ns / (double)NS_PER_MS);
	draw_bar(s->g, n, l.bar);
	grid_printf(s->g, l.percent.x, y, l.percent.w, number_look(n), "%4.0f%%", 100 * n->busy);
	grid_printf(s->g, l.count.x, y, l.count.w, number_look(n), "%*d", l.count.w - 1, n->queue);
	draw_queue(s->g, n, l.queue);
}

void node_bars_draw_table(const struct cluster_state *s, const struct performance *p, struct rect r)
{
	struct row_layout l = lay_out_row(s, r);
	int pitch = int_min((r.h - 1) / p->nodes, ROW_H_MAX);
	if (l.cost.w)
		grid_str(s->g, l.cost.x - COST_HEADING_OVERHANG, r.y, l.cost.w + COST_HEADING_OVERHANG, LOOK_DIM, "cost/msg");
	grid_str(s->g, l.bar.x, r.y, l.bar.w, LOOK_DIM, "busy");
	grid_str(s->g, l.count.x + 1, r.y, l.count.w, LOOK_DIM, "queue");
	for (int node = 0; node < p->nodes; node++)
		draw_row(s, p, node, (struct rect){ r.x, r.y + 1 + node * pitch, r.w, int_max(1, pitch - 1) });
}

/* --- narrow cells --- */

static void draw_cell(const struct cluster_state *s, const struct performance *p, int node, struct rect r)
{
	const struct node_performance *n = &p->node[node];
	struct node_status status = node_status(s, node);
	draw_name(s, p, node, take_left(&r, name_width(s)));
	grid_str(s->g, take_left(&r, 1).x, r.y, 1, status.look, status.sign);
	draw_bar(s->g, n, take_left(&r, r.w - PERCENT_W - COUNT_W));
	grid_printf(s->g, r.x, r.y, r.w + 1, number_look(n), "%4.0f%% q%d", 100 * n->busy, n->queue);
}

static int rank_of(const struct performance *p, int node)
{
	int rank = 0;
	for (int other = 0; other < p->nodes; other++)
		rank += bottleneck_compare(p->node, other, node) < 0;
	return rank;
}

static struct rect cell_at(struct rect r, int columns, int index)
{
	int w = (r.w + 1) / columns;
	return (struct rect){ r.x + index / r.h * w, r.y + index % r.h, w - 1, 1 };
}

void node_bars_draw(const struct cluster_state *s, const struct performance *p, struct rect r)
{
	if (r.h < 1)
		return;
	int columns = int_min((p->nodes + r.h - 1) / r.h, int_max(1, (r.w + 1) / NODE_BARS_NARROW_W));
	int shown = columns * r.h < p->nodes ? columns * r.h - 1 : p->nodes, drawn = 0;
	for (int node = 0; node < p->nodes; node++)
		if (rank_of(p, node) < shown)
			draw_cell(s, p, node, cell_at(r, columns, drawn++));
	struct rect last = cell_at(r, columns, drawn);
	if (shown < p->nodes)
		overflow_count(s->g, last.x + 1, last.y, last.w - 1, p->nodes - shown, "nodes");
}
