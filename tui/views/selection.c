/* selection.c - the places at which nodes and links can be clicked, and the mark of the selected node. */
#include <math.h>

#include "model/injection.h"
#include "view_controls.h"

static int32_t character_at(const struct grid *g, int x, int y)
{
	return x >= 0 && x < g->w && y >= 0 && y < g->h ? g->cells[y * g->w + x].c : 0;
}

void selection_add_names(struct dash *d, struct grid *g, struct rect r)
{
	if (!inject_is_possible(d))
		return;
	const struct lanes *l = source_lanes(d->source);
	for (int node = 0; node < l->nodes; node++) {
		struct rect name = grid_find_word(g, r, lane_name(l, node));
		if (name.w)
			grid_node_spot(g, name, node);
	}
}

void selection_add_link(struct grid *g, struct xy from, struct xy to, int a, int b)
{
	int steps = 1 + (int)fmax(fabs(to.x - from.x), 2 * fabs(to.y - from.y));
	for (int i = 0; i <= steps; i++) {
		struct rect cell = xy_cell(xy_between(from, to, (double)i / steps));
		grid_spot(g, (struct spot){ .r = { cell.x - 1, cell.y, 3, 1 }, .kind = SPOT_LINK, .value = a < b ? a : b,
			.more = a < b ? b : a });
	}
}

static bool put_if_free(struct grid *g, int x, int y, int32_t mark)
{
	int32_t c = character_at(g, x, y);
	if (c != ' ' && c != mark && c != grid_glyph(g, GLYPH_DASH) && !is_dots(c))
		return false;
	int look = g->cells[y * g->w + x].look;
	grid_put(g, x, y, look & LOOK_REVERSE ? look : LOOK_BOLD, mark);
	return true;
}

/* At the edge of a filled label, the pointer would look like a notch in it. */
static int pointer_column(const struct grid *g, struct rect name)
{
	const struct cell *first = &g->cells[name.y * g->w + name.x];
	bool at_edge = character_at(g, name.x - 2, name.y) == ' ' && first[-1].c == ' ' &&
		(first[-1].look & ~first[-2].look & LOOK_REVERSE) && name.x - 2 >= g->clip.x;
	return name.x - 1 - at_edge;
}

void selection_accuse(const struct dash *d, struct grid *g, int node)
{
	for (size_t i = 0; i < g->spots_n; i++) {
		const struct spot *s = &g->spots[i];
		const char *text = lane_name(source_lanes(d->source), node);
		bool is_its = s->kind == SPOT_NODE && s->value == node;
		struct rect name = is_its ? grid_find_word(g, s->r, text) : (struct rect){ 0 };
		if (!name.w)
			continue;
		grid_str(g, name.x, name.y, name.w, LOOK_RED | LOOK_REVERSE | LOOK_STRONG, text);
		int after = name.x + name.w;
		if (character_at(g, after, name.y) == ' ' && character_at(g, after + 1, name.y) == ' ')
			grid_put(g, after, name.y, LOOK_RED | LOOK_REVERSE | LOOK_STRONG, '!');
	}
}

void selection_mark(const struct dash *d, struct grid *g)
{
	for (size_t i = 0; i < g->spots_n; i++) {
		const struct spot *s = &g->spots[i];
		if (s->kind != SPOT_NODE || s->value != d->node)
			continue;
		struct rect name = grid_find_word(g, s->r, lane_name(source_lanes(d->source), d->node));
		if (name.w && !put_if_free(g, pointer_column(g, name), name.y, grid_glyph(g, GLYPH_CURSOR)))
			put_if_free(g, name.x + name.w, name.y, g->ascii ? '<' : 0x25c0);
	}
}
