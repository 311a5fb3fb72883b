#include "picture_layout.h"

#include <math.h>
#include <stdlib.h>

#include "base/compare.h"
#include "base/text.h"

enum {
	BLOCK_H_MAX = 7,
	LABEL_W_MIN = 12, /* a label is not shortened to less than this to fit more blocks */
	COUNT_W = 11,     /* "… 256 more" */
	UNIT_MAX = 100000,
	SEARCH_STEPS = 48
};
static const double SIZE_LIMIT = 1e9;

/* --- reading the items --- */

static int columns_of_key(const struct drawing_item *item, const char *key)
{
	char text[DRAWING_NAME];
	return item && drawing_text(item_keys(item), key, text) ? columns_in(text) : 0;
}

/* 0 if the key is missing or not positive. */
static double amount(struct slice keys, const char *key)
{
	double value;
	if (!drawing_number(keys, key, &value) || value <= 0)
		return 0;
	return value < SIZE_LIMIT ? value : SIZE_LIMIT;
}

static int find_row(struct levels_layout *l, struct slice keys)
{
	struct levels_part named = { 0 };
	int i = 0;
	drawing_text(keys, "row", named.name);
	while (i < l->rows && strcmp(l->row[i].name, named.name) != 0)
		i++;
	if (i == l->rows)
		l->row[l->rows++] = named;
	drawing_number(keys, "rank", &l->row[i].order);
	return i;
}

/* -1: the item declares its row. */
static int find_group(struct levels_layout *l, struct slice keys, int row)
{
	struct levels_part named = { .row = row };
	named.is_box = drawing_text(keys, "box", named.name);
	if (!named.is_box && drawing_flag(keys, "empty"))
		return -1;
	for (int i = 0; named.is_box && i < l->groups; i++)
		if (l->group[i].is_box && l->group[i].row == row && strcmp(l->group[i].name, named.name) == 0)
			return i;
	drawing_number(keys, "index", &named.order);
	drawing_number(keys, "order", &named.order);
	l->group[l->groups] = named;
	return l->groups++;
}

static void read_item(const struct picture_view *v, struct levels_layout *l, const struct drawing_item *item)
{
	char label[ITEM_LABEL_MAX];
	struct slice keys = item_keys(item);
	int row = find_row(l, keys), group = find_group(l, keys, row);
	double size = amount(keys, "size"), column = 0;
	double planned = amount(keys, "rows");
	l->planned_rows = int_max(l->planned_rows, planned < DRAWING_ITEMS ? (int)planned : DRAWING_ITEMS);
	l->row[row].sized |= size > 0 || drawing_number(keys, "column", &column);
	column = amount(keys, "column");
	if (drawing_flag(keys, "empty")) {
		struct levels_part *part = group < 0 ? &l->row[row] : &l->group[group];
		part->declaration = item;
		part->capacity = size;
		if (group >= 0)
			drawing_number(keys, "order", &part->order);
		return;
	}
	int label_w = item_label(v, item, label);
	l->block[l->blocks++] = (struct levels_block){ .item = item, .row = row, .group = group, .column = column,
		.size = size > 0 ? size : 1, .label_w = label_w, .text_w = int_max(label_w, columns_of_key(item, "detail")),
		.arrow = columns_of_key(item, "arrow") > 0, .index = NAN };
	if (!l->group[group].is_box)
		drawing_number(keys, "index", &l->block[l->blocks - 1].index);
}

static void add_empty_places(struct levels_layout *l)
{
	bool row_used[DRAWING_ITEMS] = { false }, group_used[DRAWING_ITEMS] = { false };
	for (int i = 0; i < l->blocks; i++)
		group_used[l->block[i].group] = true;
	for (int i = 0; i < l->groups; i++) {
		row_used[l->group[i].row] = true;
		if (!group_used[i] && l->group[i].is_box)
			l->block[l->blocks++] = (struct levels_block){ .row = l->group[i].row, .group = i };
	}
	for (int i = 0; i < l->rows; i++)
		if (!row_used[i])
			l->block[l->blocks++] = (struct levels_block){ .row = i, .group = -1 };
}

static int compare_parts(const struct levels_part *parts, int a, int b)
{
	return parts[a].order < parts[b].order ? -1 : parts[a].order > parts[b].order ? 1 : a - b;
}

struct sort_key {
	struct levels_block block;
	double order;
};

static bool precedes(const struct levels_layout *l, const struct sort_key *a, const struct sort_key *b)
{
	if (a->block.row != b->block.row)
		return compare_parts(l->row, a->block.row, b->block.row) < 0;
	if (a->block.group != b->block.group)
		return compare_parts(l->group, a->block.group, b->block.group) < 0;
	return a->order < b->order;
}

/* Stable, so that blocks without an order stay as they first appeared. */
static void sort_blocks(struct levels_layout *l)
{
	struct sort_key *sorted = xcalloc((size_t)l->blocks + 1, sizeof *sorted);
	for (int i = 0; i < l->blocks; i++) {
		struct sort_key key = { l->block[i], 0 };
		int at = i;
		if (key.block.item)
			drawing_number(item_keys(key.block.item), "order", &key.order);
		for (; at > 0 && precedes(l, &key, &sorted[at - 1]); at--)
			sorted[at] = sorted[at - 1];
		sorted[at] = key;
	}
	for (int i = 0; i < l->blocks; i++)
		l->block[i] = sorted[i].block;
	free(sorted);
}

static bool is_boxed(const struct levels_layout *l, int block)
{
	return l->block[block].group >= 0 && l->group[l->block[block].group].is_box;
}

static struct levels_shelf shelf_of(const struct levels_layout *l, int first, int count)
{
	struct levels_shelf s = { .row = l->block[first].row, .first = first, .count = count };
	for (int i = first; i < first + count; i++) {
		s.boxed |= is_boxed(l, i);
		s.arrow |= l->block[i].arrow;
	}
	return s;
}

bool levels_heading_item(const struct levels_part *part, struct drawing_item *out)
{
	if (!part->declaration)
		return false;
	*out = *part->declaration;
	if (!drawing_text(item_keys(out), "label", out->label))
		memcpy(out->label, part->name, sizeof out->label);
	return true;
}

int levels_heading(const struct picture_view *v, const struct levels_part *part, char out[ITEM_LABEL_MAX])
{
	struct drawing_item heading;
	if (levels_heading_item(part, &heading))
		return item_label(v, &heading, out);
	picture_heading(v, part->name, out);
	return columns_in(out);
}

/* One shelf for each row. */
static struct levels_layout *read_picture(const struct picture_view *v, int width)
{
	struct levels_layout *l = xcalloc(1, sizeof *l);
	char heading[ITEM_LABEL_MAX];
	for (int i = 0; i < v->picture->items; i++)
		read_item(v, l, &v->picture->item[i]);
	levels_align(l);
	add_empty_places(l);
	sort_blocks(l);
	for (int first = 0, i = 1; i <= l->blocks; i++)
		if (i == l->blocks || l->block[i].row != l->block[first].row) {
			l->shelf[l->shelves++] = shelf_of(l, first, i - first);
			first = i;
		}
	for (int i = 0; i < l->rows; i++) {
		int w = int_max(levels_heading(v, &l->row[i], heading), columns_of_key(l->row[i].declaration, "detail"));
		l->name_w = int_max(l->name_w, w ? int_min(w + 2, width / 4) : 0);
	}
	return l;
}

/* --- widths. A block's slot includes the column that separates it from the next --- */

static int scaled(double size, double unit)
{
	return size * unit < GRID_MAX ? (int)(size * unit) : GRID_MAX;
}

static int slot_width(const struct levels_layout *l, const struct levels_shelf *s, const struct levels_block *b,
	double unit)
{
	int least = l->row[s->row].sized ? 2 : (s->roomy ? b->text_w : int_min(b->label_w, LABEL_W_MIN)) + 3;
	return int_max(least, scaled(b->size, unit));
}

/* Places blocks from `origin` on, and returns the column after the last. */
static int place_blocks(struct levels_layout *l, const struct levels_shelf *s, int first, int end, int origin, int x,
	double unit)
{
	for (struct levels_block *b = &l->block[first]; b < &l->block[end]; b++) {
		b->x = int_max(x, origin + scaled(b->column, unit));
		b->w = b->item ? slot_width(l, s, b, unit) - 1 : 0;
		x = b->item ? b->x + b->w + 1 : x;
	}
	return x;
}

/* Places a shelf's blocks from column 0 on, and returns their width. */
static int place_shelf(const struct picture_view *v, struct levels_layout *l, const struct levels_shelf *s, double unit)
{
	int x = 0, last = s->first + s->count;
	for (int first = s->first, end = first; first < last; first = end) {
		while (end < last && l->block[end].group == l->block[first].group)
			end++;
		if (!is_boxed(l, first)) {
			x = place_blocks(l, s, first, end, 0, x, unit);
			continue;
		}
		char heading[ITEM_LABEL_MAX];
		const struct levels_part *box = &l->group[l->block[first].group];
		int heading_w = levels_heading(v, box, heading), inside = x + 2 + (l->framed ? 0 : heading_w + 1);
		int right = place_blocks(l, s, first, end, inside, inside, unit);
		right = int_max(right, inside + scaled(box->capacity > 0 ? box->capacity : !l->row[s->row].sized, unit));
		right = int_max(right, x + heading_w + 4);
		l->block[first].box_x = x;
		l->block[first].box_w = right + 1 - x;
		x = right + 2;
	}
	return int_max(x, scaled(l->row[s->row].capacity, unit)) - 1;
}

/* How many of a shelf's blocks fit in their narrowest form; at least one. */
static int blocks_that_fit(const struct picture_view *v, struct levels_layout *l, struct levels_shelf s, int width)
{
	int all = s.count;
	for (s.count = 2; s.count <= all && place_shelf(v, l, &s, 0) <= width;)
		s.count++;
	return s.count - 1;
}

/* The most columns for one unit of `size` with which a row fits. Row -1 stands for all rows that are to scale. */
static double largest_unit(const struct picture_view *v, struct levels_layout *l, int row, int width)
{
	double low = 0, high = row < 0 ? UNIT_MAX : width / 3.0;
	for (int step = 0; step < SEARCH_STEPS; step++) {
		double unit = (low + high) / 2;
		bool fits = true;
		for (const struct levels_shelf *s = l->shelf; fits && s < l->shelf + l->shelves; s++)
			if (row < 0 ? l->row[s->row].sized : s->row == row)
				fits = place_shelf(v, l, s, unit) <= width - (s->hidden ? COUNT_W : 0);
		*(fits ? &low : &high) = unit;
	}
	return low > 2 ? (int)low : low; /* whole columns keep the blocks of different rows aligned */
}

/* --- heights --- */

static bool has_rule(const struct levels_layout *l, int shelf, bool spaced)
{
	const struct levels_shelf *s = &l->shelf[shelf];
	return s->arrow || (spaced && shelf > 0 && !(l->framed && (s->boxed || s[-1].boxed)));
}

static int shelf_height(const struct levels_layout *l, const struct levels_shelf *s, int block_h)
{
	return block_h + (l->framed && s->boxed ? 2 : 0);
}

static int total_height(const struct levels_layout *l, int block_h, bool spaced)
{
	int h = 0;
	for (int i = 0; i < l->shelves; i++)
		h += shelf_height(l, &l->shelf[i], block_h) + has_rule(l, i, spaced);
	return h;
}

static void drop_rows(struct levels_layout *l, int height)
{
	while (l->shelves > 0 && total_height(l, 1, false) + (l->hidden_rows > 0) > height) {
		l->shelves--;
		l->hidden_rows++;
	}
}

/* Moves the blocks that do not fit to a new shelf, or leaves them out. */
static void wrap_shelf(const struct picture_view *v, struct levels_layout *l, int i, int width, int height)
{
	struct levels_shelf *s = &l->shelf[i], whole = *s;
	int count = blocks_that_fit(v, l, whole, width);
	if (count == whole.count)
		return;
	size_t later = (size_t)(l->shelves++ - i - 1) * sizeof *s;
	memmove(s + 2, s + 1, later);
	s[0] = shelf_of(l, whole.first, count);
	s[1] = shelf_of(l, whole.first + count, whole.count - count);
	if (total_height(l, 1, false) <= height)
		return;
	memmove(s + 1, s + 2, later);
	l->shelves--;
	*s = shelf_of(l, whole.first, blocks_that_fit(v, l, whole, width - COUNT_W));
	s->hidden = whole.count - s->count;
}

/* With a line between rows, and with the rows that are still to come. */
static int planned_height(const struct levels_layout *l, int block_h)
{
	return total_height(l, block_h, true) + int_max(0, l->planned_rows - l->shelves) * (block_h + 1);
}

static void place_vertically(struct levels_layout *l, struct rect r)
{
	int block_h = BLOCK_H_MAX;
	while (block_h > 1 && planned_height(l, block_h) > r.h)
		block_h--;
	bool spaced = total_height(l, block_h, true) <= r.h;
	int y = r.y + (r.h - total_height(l, block_h, spaced)) / 2;
	for (int i = 0; i < l->shelves; i++) {
		struct levels_shelf *s = &l->shelf[i];
		s->rule = has_rule(l, i, spaced);
		s->r = (struct rect){ r.x + l->name_w, y + s->rule, 0, shelf_height(l, s, block_h) };
		y = s->r.y + s->r.h;
	}
}

struct levels_layout *levels_layout(const struct picture_view *v, struct rect r)
{
	struct levels_layout *l = read_picture(v, r.w);
	int width = r.w - l->name_w;
	l->framed = true;
	l->framed = total_height(l, 1, false) <= r.h;
	drop_rows(l, r.h);
	r.h -= l->hidden_rows > 0;
	for (int i = 0; i < l->shelves; i++)
		wrap_shelf(v, l, i, width, r.h);
	place_vertically(l, r);
	for (struct levels_shelf *s = l->shelf; s < l->shelf + l->shelves; s++) {
		s->roomy = !s->hidden;
		s->roomy = s->roomy && place_shelf(v, l, s, 0) <= width;
	}
	double scale = largest_unit(v, l, -1, width), unit = 0;
	for (struct levels_shelf *s = l->shelf; s < l->shelf + l->shelves; s++) {
		if (s == l->shelf || s[-1].row != s->row)
			unit = l->row[s->row].sized ? scale : largest_unit(v, l, s->row, width);
		s->r.w = place_shelf(v, l, s, unit);
	}
	return l;
}

int picture_levels_lines(const struct picture_view *v, int width)
{
	struct levels_layout *l = read_picture(v, width);
	l->framed = true;
	for (int i = 0; i < l->shelves; i++)
		wrap_shelf(v, l, i, width - l->name_w, GRID_MAX);
	bool details = false;
	for (int i = 0; i < v->picture->items; i++)
		details |= columns_of_key(&v->picture->item[i], "detail") > 0;
	int lines = planned_height(l, 1 + details);
	free(l);
	return lines;
}
