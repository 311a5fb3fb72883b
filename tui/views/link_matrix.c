/* link_matrix.c - a table of all links between nodes, for what a line between the sides of a partition cannot show. */
#include "base/compare.h"
#include "base/shorten.h"
#include "node_summary.h"

enum { HEAD_W = 5, HEAD_H = 2, LEGEND_H = 2, LEAST_W = 15, PICTURE_LEAST_W = 50, GAP = 2 };

static int column_width(const struct cluster_state *s)
{
	return lanes_name_width(s->lanes) < HEAD_W ? lanes_name_width(s->lanes) + 1 : HEAD_W;
}

static void draw_link(const struct cluster_state *s, int from, int to, int x, int y)
{
	if (from == to)
		return;
	if (link_is_blocked(s->moment, from, to))
		grid_put(s->g, x, y, LOOK_RED | LOOK_REVERSE | LOOK_STRONG, grid_glyph(s->g, GLYPH_GONE));
	else if (s->moment->node[from].life == LIFE_DOWN || s->moment->node[to].life == LIFE_DOWN)
		grid_put(s->g, x, y, LOOK_DIM, '-');
	else
		grid_put(s->g, x, y, LOOK_GREEN, s->g->ascii ? '+' : grid_glyph(s->g, GLYPH_PASS));
}

struct rect link_matrix_draw(const struct cluster_state *s, struct rect r)
{
	struct grid *g = s->g;
	int nodes = s->lanes->nodes, step = column_width(s), w = HEAD_W + nodes * step;
	w = int_max(w, LEAST_W);
	if (r.w - w - GAP < PICTURE_LEAST_W || r.h < HEAD_H + nodes)
		return r;
	int left = r.x + r.w - w, y = r.y + HEAD_H;
	grid_fill(g, (struct rect){ left - GAP, r.y, 1, r.h }, LOOK_DIM, grid_glyph(g, GLYPH_UP));
	grid_str(g, left, r.y, HEAD_W, LOOK_BOLD, "Link");
	grid_str(g, left + HEAD_W, r.y, -1, LOOK_PLAIN, "to");
	grid_str(g, left, r.y + 1, HEAD_W, LOOK_PLAIN, "from");
	for (int i = 0; i < nodes; i++, y++) {
		char room[SHORT_NAME_MAX + 1];
		const char *name = shorten_name(room, lane_name(s->lanes, s->order[i]), HEAD_W - 1);
		grid_str(g, left + HEAD_W + i * step, r.y + 1, step, LOOK_BOLD, name);
		grid_str(g, left, y, HEAD_W, LOOK_BOLD, name);
		for (int k = 0; k < nodes; k++)
			draw_link(s, s->order[i], s->order[k], left + HEAD_W + k * step + 1, y);
	}
	if (y + LEGEND_H <= r.y + r.h)
		grid_str(g, left, y + 1, w, LOOK_DIM, utf8_or(g, "\u2717 drops all", "x drops all"));
	r.w -= w + GAP;
	return r;
}
