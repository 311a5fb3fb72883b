/* table_draw.c - draws a table after its layout: the headings, the cells, and the walls of a partition. */
#include "node_table.h"

#include "base/compare.h"
#include "base/text.h"
#include "screen/overflow.h"

enum { CELL_WIDE = 12, SHADE_LEAST = 2, WALL_MARKS_W = 8, WALL_NAME_W = 10 };

/* --- cells --- */

/* A wide cell of one line has no frame, so it is shaded on both sides of its text to be seen from afar. */
static void shade_margins(struct grid *g, struct rect r, const struct table_cell *cell)
{
	int margin = (r.w - columns_in(cell->text)) / 2 - 2;
	if (margin < SHADE_LEAST || g->ascii)
		return;
	grid_fill(g, (struct rect){ r.x + 1, r.y, margin, 1 }, cell->look, grid_glyph(g, GLYPH_EMPTY));
	grid_fill(g, (struct rect){ r.x + r.w - 1 - margin, r.y, margin, 1 }, cell->look, grid_glyph(g, GLYPH_EMPTY));
}

/* The text, and the subscript in the lower right corner. A subscript never extends a number. Where it has no room, a
 * mark replaces the right edge, unless the text already ends in one. */
static void draw_content(struct grid *g, struct rect r, int look, const struct table_cell *cell)
{
	int text_w = columns_in(cell->text), digits = cell->subscript ? columns_in(cell->subscript) : 0;
	int edge = cell->left || r.h > 1, room = r.w - 2 * edge;
	int last_y = r.y + r.h - 1, last_x = r.x + r.w - 1, beside = 0;
	if (digits && r.h == 1) {
		bool ends_in_digit = *cell->text && isdigit((unsigned char)cell->text[strlen(cell->text) - 1]);
		beside = text_w + (g->ascii || ends_in_digit);
	}
	bool has_subscript = digits && beside + digits <= room;
	if (text_w > room && r.w < CELL_WIDE) { /* a word may cover the edges */
		grid_fill(g, (struct rect){ r.x, r.y + r.h / 2, r.w, 1 }, look, ' ');
		edge = 0;
		room = r.w;
	}
	if (has_subscript && beside && (room - text_w) / 2 + beside + digits > room)
		grid_str(g, last_x - digits - beside, last_y, text_w, look, cell->text);
	else
		overflow_centred(g, r.x + edge, r.y + r.h / 2, room, look, cell->text);
	look &= ~LOOK_STRONG;
	if (digits && !has_subscript && (text_w <= room || r.h > 1))
		grid_put(g, last_x, last_y, look, grid_glyph(g, GLYPH_ELLIPSIS));
	for (int i = 0; i < digits && has_subscript; i++)
		grid_put(g, last_x - digits + i, last_y, look, (g->ascii ? '0' : 0x2080) + cell->subscript[i] - '0');
}

static void draw_cell(const struct table *t, struct rect r, const struct table_cell *cell)
{
	struct grid *g = t->g;
	int y = r.y + r.h / 2;
	if (!cell->text) {
		grid_put(g, r.x + (r.w - 1) / 2, y, LOOK_DIM, t->blank);
		return;
	}
	int fill = cell->is_filled ? LOOK_REVERSE : 0, look = cell->look | fill;
	int edge_look = cell->is_new && (t->is_prominent || !fill) ? LOOK_BOLD | fill : look;
	grid_fill(g, r, fill ? look : LOOK_PLAIN, ' ');
	if (r.h > 1 && !fill && !cell->is_claim) {
		grid_frame(g, r, edge_look, nullptr);
	} else if (cell->left) {
		for (int line = r.y; line < r.y + r.h; line++) {
			bool is_marked = line == y || !cell->is_claim;
			grid_put(g, r.x, line, edge_look, is_marked ? cell->left : ' ');
			grid_put(g, r.x + r.w - 1, line, edge_look, is_marked ? cell->right : ' ');
		}
		if (t->is_prominent && cell->subscript && !fill)
			shade_margins(g, r, cell);
	}
	draw_content(g, r, cell->is_new || t->is_prominent ? look | LOOK_STRONG : look, cell);
	if (cell->is_broken)
		grid_put(g, r.x, y, LOOK_RED | LOOK_REVERSE | LOOK_STRONG, grid_glyph(g, GLYPH_GONE));
}

/* --- headings --- */

/* The first column of a group always names the group. The others do if all of them have room for it. */
static bool names_group(const struct table *t, const struct table_column *column)
{
	bool is_first = true, all_fit = true;
	for (const struct table_column *c = t->column; c < t->end; c++)
		if (c->w && c->group == column->group) {
			is_first &= c >= column;
			all_fit &= c->w > columns_in(c->heading) + 1;
		}
	return is_first || all_fit;
}

static void draw_row_heading(const struct table *t, const struct table_row *row)
{
	struct grid *g = t->g;
	int left = t->r.x + t->indent, end = left + t->head_w - !t->track_w;
	int look = row->look, name_look = row->name_look, note_look = row->note_look;
	if (row->is_filled) {
		look |= LOOK_REVERSE | LOOK_STRONG;
		name_look = look;
		grid_fill(g, (struct rect){ left - 1, row->y - t->size.tall / 2, t->head_w, t->size.tall }, look, ' ');
		if (t->size.tall > 1 || table_has_inline_notes(t))
			note_look = look & ~LOOK_STRONG;
	}
	if (*row->term) {
		end -= columns_in(row->term) + 2;
		grid_str(g, end, row->y, -1, look, row->term);
	}
	int x = overflow_text(g, left, row->y, end - left, name_look, row->name);
	if (*row->status) {
		grid_put(g, x, row->y, look, ' ');
		x = overflow_text(g, x + 1, row->y, end - x - 1, look, row->status);
	}
	if (!table_has_inline_notes(t))
		overflow_text(g, left, row->y + 1, t->head_w + t->track_w - 1, note_look, row->note);
	else if (*row->note)
		grid_printf(g, x, row->y, int_max(0, end - x), note_look, ", %s", row->note);
}

/* --- between the sides of a partition --- */

/* "2 of 5: no majority (1 down)", or as much of it as fits on one side of the wall's name. */
static struct chart_text side_votes(const struct table *t, int side)
{
	const struct cluster_state *s = t->s;
	struct buf text = BUF_EMPTY;
	lane_set members = reachability_members(s->side, t->nodes, side);
	bool has_quorum = s->board->votes && !s->terms->group_size && t->r.w >= MIN_W - WALL_MARKS_W;
	reachability_print_votes(&text, s->moment, t->nodes, members, has_quorum);
	size_t brief = text.n;
	reachability_print_absent(&text, s->moment, members);
	if ((int)text.n + WALL_MARKS_W > t->r.w / 2 + 1)
		text.n = brief;
	struct chart_text votes = chart_text_of(buf_as_slice(&text));
	buf_done(&text);
	return votes;
}

static void draw_wall(const struct table *t, int y, int side_below)
{
	struct grid *g = t->g;
	struct chart_text above = side_votes(t, side_below - 1), below = side_votes(t, side_below);
	int middle = t->r.x + t->r.w / 2;
	bool is_named = int_max(columns_in(above.s), columns_in(below.s)) + WALL_NAME_W + 1 <= t->r.w / 2;
	int half = is_named ? 7 : 2;
	grid_fill(g, (struct rect){ t->r.x, y, t->r.w, 1 }, LOOK_RED, g->ascii ? '-' : 0x2501);
	grid_printf(g, middle - half - 5 - columns_in(above.s), y, -1, LOOK_RED, " %s %s ", utf8_or(g, "\u25b2", "^"),
		above.s);
	grid_printf(g, middle - half, y, -1, LOOK_RED | LOOK_REVERSE | LOOK_STRONG, " %s %-*s", utf8_or(g, "\u2717", "x"),
		is_named * WALL_NAME_W, is_named ? reachability_wall_name(t->s->moment) : "");
	grid_printf(g, middle + half, y, -1, LOOK_RED, " %s %s ", below.s, utf8_or(g, "\u25bc", "v"));
}

void table_draw(const struct table *t)
{
	for (const struct table_column *c = t->column; c < t->end; c++)
		if (c->w)
			overflow_centred(t->g, c->x, t->r.y, c->w - 1, c->look, names_group(t, c) ? c->heading : c->name);
	for (int place = 0; place < t->shown_rows; place++) {
		int row = t->order[place], top = t->row[row].y - t->size.tall / 2;
		if (table_has_wall_above(t, place))
			draw_wall(t, top - 1, t->s->side[row]);
		draw_row_heading(t, &t->row[row]);
		for (const struct table_column *c = t->column; c < t->end; c++)
			if (c->w)
				draw_cell(t, (struct rect){ c->x, top, c->w - 1, t->size.tall }, &c->cell[row]);
		if (row < t->nodes)
			grid_node_spot(t->g, (struct rect){ t->r.x, top, t->r.w, t->size.pitch }, row);
	}
}
