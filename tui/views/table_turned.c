/* table_turned.c - the table of a large cluster, with a column for each node and a line for each of its columns.
 *
 * A cell has as much of its text as fits, or is a block if all cells of its group are equal. Each line ends with the
 * commonest value and the number of nodes that have it. If the nodes have no room, that is all there is. */
#include "node_table.h"

#include "base/compare.h"
#include "base/shorten.h"
#include "base/text.h"
#include "screen/overflow.h"

enum { COUNT_W = 15, CELL_MOST = 4, NAMED_CELL_LEAST = 4, HEAD_H = 3, WALL_W = 2 };

/* --- the nodes --- */

/* A node's number stands in for a name that has no room. */
static void draw_node(const struct table *t, int node, struct rect r)
{
	const struct cluster_state *s = t->s;
	char room[SHORT_NAME_MAX + 1];
	int number = node + s->lanes->first;
	int look = s->moment->node[node].life == LIFE_DOWN ? LOOK_RED : dash_selection_look(s->d, node);
	if (s->lanes->has_own_names && r.w >= NAMED_CELL_LEAST) {
		grid_str(t->g, r.x, r.y, -1, look, shorten_name(room, t->row[node].name, r.w - 1));
	} else {
		if (number >= 10)
			grid_put(t->g, r.x, r.y, look, '0' + number / 10 % 10);
		grid_put(t->g, r.x, r.y + 1, look, '0' + number % 10);
	}
	grid_str(t->g, r.x, r.y + 2, 1, look & ~LOOK_REVERSE, node_status(s, node).sign);
	grid_node_spot(t->g, r, node);
}

static void draw_nodes(struct turned_table *turned)
{
	const struct table *t = turned->t;
	const struct cluster_state *s = t->s;
	int x = t->r.x + TURNED_NAME_W, room = t->r.w - TURNED_NAME_W - COUNT_W - 1 - WALL_W * (s->sides - 1);
	turned->cell_w = int_min(int_max(0, room / t->nodes), int_max(CELL_MOST, lanes_name_width(s->lanes) + 1));
	if (!turned->cell_w)
		overflow_count(t->g, x + 1, t->r.y, t->r.w - TURNED_NAME_W - 1, t->nodes, "nodes");
	for (int place = 0; place < t->nodes && turned->cell_w; place++) {
		int node = s->order[place];
		if (place > 0 && s->side[node] != s->side[s->order[place - 1]]) {
			grid_fill(t->g, (struct rect){ x, t->r.y, 1, t->bottom - t->r.y }, LOOK_RED, t->g->ascii ? '|' : 0x2503);
			grid_put(t->g, x, t->r.y, LOOK_RED | LOOK_STRONG, grid_glyph(t->g, GLYPH_GONE));
			x += WALL_W;
		}
		turned->x[node] = x;
		draw_node(t, node, (struct rect){ x, t->r.y, turned->cell_w, t->r.h });
		x += turned->cell_w;
	}
}

/* --- the cells --- */

static int count_equal(const struct table *t, const struct table_column *c, const struct table_cell *cell)
{
	int n = 0;
	for (const struct table_cell *other = c->cell; other < c->cell + t->nodes; other++)
		n += other->text && other->hash == cell->hash;
	return n;
}

static bool is_uniform(const struct table *t, int group, const struct table_cell *cell)
{
	for (const struct table_column *c = t->column; c < t->end; c++)
		for (int node = 0; node < t->nodes && c->group == group; node++)
			if (c->cell[node].text && c->cell[node].hash != cell->hash)
				return false;
	return true;
}

/* Never the first digit of a longer number. */
static int32_t initial(const struct grid *g, struct slice text)
{
	int32_t first = text_next(&text);
	if (text.n && (first == '-' || (first >= '0' && first <= '9')))
		return grid_glyph(g, GLYPH_ELLIPSIS);
	return !text_is_harmful(first) && text_char_columns(first) == 1 && (first < 0x7f || !g->ascii) ? first : '?';
}

static void draw_cell(struct turned_table *turned, int x, int y, const struct table_cell *cell, bool is_block)
{
	struct grid *g = turned->t->g;
	int w = turned->cell_w > 2 ? turned->cell_w - 1 : 1;
	int look = cell->look | cell->is_new * LOOK_STRONG | cell->is_filled * LOOK_REVERSE;
	if (!cell->text) {
		grid_put(g, x, y, LOOK_DIM, turned->t->blank);
		return;
	}
	is_block |= !*cell->text;
	grid_fill(g, (struct rect){ x, y, w, 1 }, look, is_block && !cell->is_filled ? grid_glyph(g, GLYPH_EMPTY) : ' ');
	if (is_block)
		return;
	if (w > 1)
		overflow_text(g, x, y, w, look, cell->text);
	else
		grid_put(g, x, y, look, initial(g, slice_of(cell->text)));
	turned->initials |= w == 1 && columns_in(cell->text) > 1;
}

static void draw_column(struct turned_table *turned, int y, const struct table_column *c)
{
	const struct table *t = turned->t;
	const struct table_cell *commonest = nullptr;
	int count = 0, end = t->r.x + t->r.w + 1;
	for (const struct table_cell *cell = c->cell; cell < c->cell + t->nodes; cell++) {
		turned->subscripts |= cell->subscript != nullptr;
		if (cell->text && count_equal(t, c, cell) > count) {
			count = count_equal(t, c, cell);
			commonest = cell;
		}
	}
	bool is_block = commonest && is_uniform(t, c->group, commonest);
	grid_str(t->g, t->r.x + 1, y, TURNED_NAME_W - 2, c->look == LOOK_DIM ? LOOK_BOLD : c->look, c->name);
	for (int node = 0; node < t->nodes && turned->cell_w; node++)
		draw_cell(turned, turned->x[node], y, &c->cell[node], is_block);
	int x = grid_printf(t->g, end - COUNT_W - 1, y, -1, count == t->nodes ? LOOK_GREEN : LOOK_PLAIN, "%d of %d%s",
		count, t->nodes,
		commonest ? ":" : "");
	if (commonest)
		overflow_text(t->g, x + 1, y, end - x - 1, LOOK_DIM, commonest->text);
}

/* --- all of it --- */

/* Each column that is shown has a line, and so has the name of each group but the first. A column's x is its line.
 * Returns whether they fit. */
static bool place_columns(struct table *t)
{
	int group = -1;
	t->bottom = t->r.y + HEAD_H;
	for (struct table_column *c = t->column; c < t->end; c++)
		if (c->w) {
			t->bottom += group >= 0 && c->group != group;
			group = c->group;
			c->x = t->bottom++;
		}
	return t->bottom + t->least_below <= t->r.y + t->r.h;
}

struct turned_table table_draw_turned(struct table *t)
{
	struct turned_table turned = { .t = t };
	const char *mark = utf8_or(t->g, "\u2026", "~");
	for (struct table_column *c = t->column; c < t->end; c++)
		c->w = 1;
	while (!place_columns(t) && table_shown_columns(t))
		table_drop_column(t);
	draw_nodes(&turned);
	int group = -1, x = t->r.x + t->r.w - COUNT_W;
	for (const struct table_column *c = t->column; c < t->end; c++) {
		if (!c->w)
			continue;
		if (c->group != group)
			grid_str(t->g, t->r.x, c->x - 1, TURNED_NAME_W - 1, LOOK_DIM, t->s->board->group[c->group].what);
		group = c->group;
		draw_column(&turned, c->x, c);
	}
	if (turned.initials)
		grid_printf(t->g, x, t->r.y + 2, -1, LOOK_YELLOW, "%s initials only", mark);
	if (turned.subscripts)
		grid_printf(t->g, x, t->r.y + 1, -1, LOOK_YELLOW, "%s no subscripts", mark);
	return turned;
}
