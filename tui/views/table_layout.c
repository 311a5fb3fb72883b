/* table_layout.c - how a table fits into its rectangle.
 *
 * The nodes of each side of a partition are together. The rows' size allows for one partition and for the lines that
 * usually follow the table, so that it seldom changes while a run plays. Columns that do not all fit give up their
 * padding, then their subscripts, and then the ends of long words. After that, the least important are left out. */
#include "node_table.h"

#include "base/compare.h"
#include "base/text.h"
#include "screen/palette.h"

enum { GROUP_GAP = 2, REPORTS_MOST_W = 28 };

/* --- rows --- */

/* Rows stay in place while the run plays: after those with claims come the selected node and those that follow it. */
static void choose_rows(struct table *t)
{
	bool is_shown[TABLE_ROWS] = {};
	int room = t->r.h - 1;
	for (int i = 0; i < 2 * t->rows && room > 0; i++) {
		int place = i % t->rows;
		int row = place < t->nodes ? (place + t->s->d->node) % t->nodes : place;
		if (!is_shown[row] && (i >= t->rows || t->row[row].has_claim)) {
			is_shown[row] = true;
			room--;
		}
	}
	for (int place = 0; place < t->rows; place++) {
		int row = t->walls && place < t->nodes ? t->s->order[place] : place;
		if (is_shown[row])
			t->order[t->shown_rows++] = row;
	}
}

/* Returns the lines that the headings and rows take. */
static int stack_rows(struct table *t)
{
	int y = t->r.y + 1;
	t->bottom = y;
	for (int i = 0; i < t->shown_rows; i++) {
		struct table_row *row = &t->row[t->order[i]];
		y += table_has_wall_above(t, i);
		row->y = y + t->size.tall / 2;
		bool has_note_below = *row->note && !table_has_inline_notes(t);
		t->bottom = int_max(y + t->size.tall, row->y + 1 + has_note_below);
		y += t->size.pitch;
	}
	return t->bottom - t->r.y;
}

void table_place_rows(struct table *t)
{
	int usual_walls = t->nodes > 1 && !t->is_excerpt;
	for (const struct row_size *size = t->sizes;; size++) {
		t->size = *size;
		int usual = 1 + (t->shown_rows - 1) * size->pitch + size->tall + usual_walls + t->usual_below;
		int needed = stack_rows(t) + t->least_below;
		if (int_max(usual, needed) <= t->r.h || size->pitch == 1)
			return;
	}
}

/* With the gap after it. A status such as "paused" needs none before a track, so that it moves nothing. */
static int heading_width(const struct table *t, const struct table_row *row)
{
	int w = columns_in(row->name) + (*row->status != '\0') + columns_in(row->status) + columns_in(row->term);
	int note_w = columns_in(row->note);
	if (note_w && table_has_inline_notes(t))
		w += note_w + 2;
	else if (t->track_w)
		w -= 2;
	return int_max(int_max(w, row->least_w), note_w - t->track_w) + 2;
}

/* --- columns --- */

static void measure(const struct table *t, struct table_column *c)
{
	int *need = c->need;
	need[WIDTH_LEAST] = int_max(need[WIDTH_LEAST], int_max(1, columns_in(c->name)) + 1);
	for (int i = 0; i < t->shown_rows; i++) {
		const struct table_cell *cell = &c->cell[t->order[i]];
		if (!cell->text)
			continue;
		int text_w = int_max(columns_in(cell->text), cell->least_w), padded_w = text_w;
		int around = cell->left || t->size.tall > 1 ? 3 : 1;
		if (cell->subscript)
			padded_w = int_max(text_w, (t->size.tall > 1 ? 0 : text_w + 1) + columns_in(cell->subscript));
		need[WIDTH_LEAST] = int_max(need[WIDTH_LEAST], cell->least_w + around);
		need[WIDTH_WHOLE] = int_max(need[WIDTH_WHOLE], text_w + around);
		need[WIDTH_PADDED] = int_max(need[WIDTH_PADDED], padded_w + 3);
	}
	need[WIDTH_PADDED] = int_max(need[WIDTH_PADDED], need[WIDTH_LEAST]);
	need[WIDTH_HEADING] = int_max(need[WIDTH_PADDED], columns_in(c->heading) + 2);
	need[WIDTH_IDEAL] = int_max(need[WIDTH_IDEAL], need[WIDTH_HEADING] + t->padding);
}

int table_width(const struct table *t, enum column_width width)
{
	int w = t->indent + t->head_w + t->track_w + t->right_w;
	for (const struct table_column *c = t->column; c < t->end; c++)
		w += c->need[width] + (c > t->column && c[-1].group != c->group) * GROUP_GAP;
	return w;
}

int table_shown_columns(const struct table *t)
{
	int n = 0;
	for (const struct table_column *c = t->column; c < t->end; c++)
		n += c->w > 0;
	return n;
}

void table_drop_column(struct table *t)
{
	struct table_column *least = nullptr;
	for (struct table_column *c = t->column; c < t->end; c++)
		if (c->w && (!least || c->priority <= least->priority))
			least = c;
	assert(least);
	least->w = 0;
}

/* The first column that is shown of a group has room for the group's name. Returns the room that is left. */
static int place_columns(struct table *t)
{
	int x = t->r.x + t->indent + t->head_w + t->track_w, group = -1;
	for (struct table_column *c = t->column; c < t->end; c++) {
		if (!c->w)
			continue;
		if (c->group != group) {
			x += group < 0 ? 0 : GROUP_GAP;
			c->w = int_max(c->w, columns_in(c->heading) + 1);
		}
		group = c->group;
		c->x = x;
		x += c->w;
	}
	return t->r.x + t->r.w + 1 - x;
}

/* The narrowest columns grow first, and together. */
static void widen(struct table *t, enum column_width width)
{
	int room = place_columns(t) - (width > WIDTH_WHOLE ? t->right_w : 0);
	for (int w = 1; w < t->r.w; w++) {
		for (struct table_column *c = t->column; c < t->end; c++)
			room -= c->w == w && w < c->need[width];
		if (room < 0)
			return;
		for (struct table_column *c = t->column; c < t->end; c++)
			c->w += c->w == w && w < c->need[width];
	}
}

/* If columns must be left out anyway, those that are not shortened keep their padding and subscripts. */
static void choose_columns(struct table *t)
{
	for (struct table_column *c = t->column; c < t->end; c++)
		c->w = c->priority ? c->need[WIDTH_LEAST] : 0;
	bool is_too_wide = place_columns(t) < 0;
	for (struct table_column *c = t->column; c < t->end; c++)
		if (c->w && is_too_wide && c->need[WIDTH_LEAST] >= c->need[WIDTH_WHOLE])
			c->w = c->need[WIDTH_PADDED];
	while (place_columns(t) < 0 && table_shown_columns(t) > 1)
		table_drop_column(t);
	for (enum column_width width = WIDTH_WHOLE; width < WIDTHS; width++)
		widen(t, width);
	int room = place_columns(t);
	for (struct table_column *c = t->column; c < t->end && room < 0; c++) /* even one column is too wide */
		c->w = int_max(0, c->w + room);
}

/* --- colours --- */

static void recolour(struct palette *palette, int *look, uint8_t shade, int place)
{
	if (!shade)
		return;
	palette_add(palette, shade, *look - LOOK_TONE + 1, place);
	*look = palette_look(palette, shade, 0);
}

static void choose_colours(struct table *t)
{
	struct palette palette = {};
	int place = 0;
	for (struct table_column *c = t->column; c < t->end; c++) {
		for (int i = 0; i < t->shown_rows && c->w; i++) {
			struct table_cell *cell = &c->cell[t->order[i]];
			recolour(&palette, &cell->look, cell->shade, place);
		}
		place += c->w > 0;
	}
	for (struct table_row *row = t->row; row < t->row + t->nodes; row++)
		recolour(&palette, &row->look, row->shade, place);
}

void table_layout(struct table *t)
{
	choose_rows(t);
	table_place_rows(t);
	for (int i = 0; i < t->shown_rows; i++)
		t->head_w = int_max(t->head_w, heading_width(t, &t->row[t->order[i]]));
	for (struct table_column *c = t->column; c < t->end; c++)
		measure(t, c);
	int most_w = t->shows_reports ? REPORTS_MOST_W : t->r.w / 2;
	int excess = table_width(t, WIDTH_PADDED) - t->r.w;
	t->head_w = int_min(t->head_w, int_max(most_w, t->head_w - excess));
	choose_columns(t);
	choose_colours(t);
}
