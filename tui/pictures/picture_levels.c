/* picture_levels.c - a `levels` picture: named rows of blocks, some of them in boxes. */
#include <stdlib.h>

#include "base/compare.h"
#include "base/text.h"
#include "screen/overflow.h"
#include "trace/reachability.h"
#include "picture_layout.h"

static int heading_look(const struct picture_view *v, const struct levels_part *part)
{
	char name[ITEM_LABEL_MAX];
	struct drawing_item heading;
	return levels_heading_item(part, &heading) ? item_heading_look(v, &heading) : picture_heading(v, part->name, name);
}

/* The name, and below it the detail. Each takes several lines if it must. */
static void draw_row_name(const struct picture_view *v, const struct levels_part *row, struct rect r)
{
	char name[ITEM_LABEL_MAX], detail[DRAWING_NAME] = "";
	if (r.w < 1)
		return;
	levels_heading(v, row, name);
	if (row->declaration)
		drawing_text(item_keys(row->declaration), "detail", detail);
	int name_h = grid_count_lines(slice_of(name), r.w), detail_h = *detail ?
		grid_count_lines(slice_of(detail), r.w) : 0;
	int above = name_h + detail_h < r.h ? (r.h - name_h - detail_h) / 2 : 0;
	r.y += above;
	r.h -= above;
	int used = grid_wrapped(v->grid, r, heading_look(v, row), slice_of(name));
	if (*detail && used < r.h)
		grid_wrapped(v->grid, rect_below(r, used), LOOK_PLAIN, slice_of(detail));
	else if (*detail)
		grid_put(v->grid, r.x + r.w, r.y, LOOK_DIM, grid_glyph(v->grid, GLYPH_ELLIPSIS));
}

static void draw_box(const struct picture_view *v, const struct levels_part *box, struct rect r, bool framed)
{
	struct grid *g = v->grid;
	char name[ITEM_LABEL_MAX];
	int look = heading_look(v, box), edge = look == LOOK_BOLD ? LOOK_PLAIN : look;
	levels_heading(v, box, name);
	if (framed) {
		grid_frame(g, r, edge, NULL);
		grid_printf(g, r.x + 1, r.y, -1, look, " %s ", name);
		return;
	}
	int x = grid_str(g, r.x, r.y + (r.h - 1) / 2, -1, look, name);
	grid_fill(g, (struct rect){ x + 1, r.y, 1, r.h }, edge, '{');
	grid_fill(g, (struct rect){ r.x + r.w - 1, r.y, 1, r.h }, edge, '}');
}

/* Centred above its block, and from column `left` on. Returns the next free column. */
static int draw_arrow(const struct picture_view *v, const struct levels_block *b, int x, int y, int left)
{
	struct grid *g = v->grid;
	char text[DRAWING_NAME];
	const char *head = g->ascii ? "v" : "\xe2\x96\xbc";
	drawing_text(item_keys(b->item), "arrow", text);
	int w = columns_in(text) + 6, right = g->clip.x + g->clip.w;
	x += (b->w - w) / 2;
	x = x + w > right ? right - w : x;
	return grid_printf(g, int_max(x, left), y, -1, LOOK_YELLOW | LOOK_STRONG, " %s %s %s ", head, text, head);
}

static void draw_shelf(const struct picture_view *v, const struct levels_layout *l, const struct levels_shelf *s,
	struct rect whole)
{
	struct grid *g = v->grid;
	int inset = l->framed && s->boxed, right = whole.x + whole.w, arrow_x = whole.x;
	for (int i = s->first; i < s->first + s->count; i++) {
		const struct levels_block *b = &l->block[i];
		if (b->group >= 0 && l->group[b->group].is_box && (i == s->first || b[-1].group != b->group))
			draw_box(v, &l->group[b->group], (struct rect){ s->r.x + b->box_x, s->r.y, b->box_w, s->r.h }, l->framed);
		if (!b->item)
			continue;
		struct rect r = { s->r.x + b->x, s->r.y + inset, b->w, s->r.h - 2 * inset };
		r.w = r.x + r.w > right ? right - r.x : r.w;
		if (r.w > 0)
			item_block(v, b->item, r);
		if (b->arrow)
			arrow_x = draw_arrow(v, b, r.x, s->r.y - 1, arrow_x);
	}
	int middle = s->r.y + (s->r.h - 1) / 2, count_x = s->r.x + s->r.w + 1;
	if (l->block[s->first].group < 0)
		grid_str(g, s->r.x, middle, -1, LOOK_DIM, "empty");
	if (s->hidden && count_x < right)
		overflow_count(g, count_x, middle, right - count_x, s->hidden, "");
	else if (s->hidden || s->r.x + s->r.w > right)
		grid_mark_cut(g, right - 1, middle);
}

/* Appends what separates two nodes, or nothing. */
static void print_separation(struct buf *text, const struct picture_view *v, int a, int b)
{
	const char *cross = v->grid->ascii ? "x" : "\u2717";
	enum link_state state = link_between(v->moment, a, b);
	bool forward = link_is_blocked(v->moment, a, b);
	if (v->side[a] != v->side[b])
		buf_printf(text, " %s %s ", cross, reachability_wall_name(v->moment));
	else if (state != LINK_OPEN && !v->dash->has_link_matrix)
		buf_printf(text, " %s %s %s %s ", cross, lane_name(v->lanes, forward ? a : b),
			state == LINK_CLOSED ? "has no link to" : "can't send to", lane_name(v->lanes, forward ? b : a));
}

/* The line between two rows. It is a wall only if the nodes that declared them are on two sides of a partition.
 * Returns whether it is. */
static bool draw_rule(const struct picture_view *v, const struct drawing_item *above, const struct drawing_item *below,
	struct rect r)
{
	struct grid *g = v->grid;
	struct buf label = BUF_EMPTY;
	grid_fill(g, r, LOOK_DIM, grid_glyph(g, GLYPH_LIGHT));
	if (!above || !below)
		return false;
	bool wall = v->side[above->node] != v->side[below->node];
	if (wall)
		grid_fill(g, r, LOOK_RED, g->ascii ? '=' : 0x2501);
	print_separation(&label, v, above->node, below->node);
	int w = (int)text_columns(buf_as_slice(&label));
	if (w > 0 && w <= r.w)
		grid_str(g, r.x + (r.w - w) / 2, r.y, w, LOOK_RED | LOOK_STRONG | (wall ? LOOK_REVERSE : 0), buf_cstr(&label));
	buf_done(&label);
	return wall;
}

void picture_levels(const struct picture_view *v, struct rect r)
{
	struct grid *g = v->grid;
	struct levels_layout *l = levels_layout(v, r);
	lane_set nodes = 0;
	bool has_wall = false;
	for (int i = 0; i < l->shelves; i++) {
		const struct levels_shelf *s = &l->shelf[i];
		const struct drawing_item *declaration = l->row[s->row].declaration;
		bool begins_row = i == 0 || s[-1].row != s->row;
		if (s->rule && begins_row && i > 0)
			has_wall |= draw_rule(v, l->row[s[-1].row].declaration, declaration,
				(struct rect){ r.x, s->r.y - 1, r.w, 1 });
		nodes |= declaration ? lane_bit(declaration->node) : 0;
		if (begins_row)
			draw_row_name(v, &l->row[s->row], (struct rect){ r.x, s->r.y, l->name_w - 2, s->r.h });
		draw_shelf(v, l, s, r);
	}
	if (has_wall && v->walled)
		*v->walled |= nodes;
	if (l->hidden_rows)
		overflow_count(g, r.x, r.y + r.h - 1, r.w, l->hidden_rows, l->hidden_rows > 1 ? "rows" : "row");
	free(l);
}
