#include "chart.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/shorten.h"
#include "json_string.h"

/* --- tables --- */

void chart_clear(struct chart_table *t)
{
	while (t->columns > 0)
		free(t->column[--t->columns].cell);
	t->dropped = false;
}

void chart_done(struct chart *c)
{
	for (int i = 0; i < CHART_TABLES; i++)
		chart_clear(&c->table[i]);
}

size_t chart_unshare(struct chart *c)
{
	size_t total = 0;
	for (struct chart_table *t = c->table; t < c->table + CHART_TABLES; t++)
		for (struct chart_column *column = t->column; column < t->column + t->columns; column++) {
			size_t bytes = (size_t)column->cells * sizeof *column->cell;
			column->cell = bytes ? memcpy(xmalloc(bytes), column->cell, bytes) : NULL;
			total += bytes;
		}
	return total;
}

struct chart_column *chart_find_column(struct chart_table *t, uint64_t key)
{
	for (int i = t->columns - 1; i >= 0; i--)
		if (t->column[i].key == key)
			return &t->column[i];
	return NULL;
}

static uint64_t column_priority(const struct chart_column *c)
{
	return (uint64_t)c->evidence << 33 | (uint64_t)c->cited << 32 | c->changed;
}

static void drop_column(struct chart_table *t)
{
	int least = 0;
	for (int i = 1; i < t->columns; i++)
		if (column_priority(&t->column[i]) < column_priority(&t->column[least]))
			least = i;
	free(t->column[least].cell);
	memmove(&t->column[least], &t->column[least + 1], (size_t)(--t->columns - least) * sizeof t->column[0]);
	t->dropped = true;
}

static bool precedes(const struct chart_column *a, const struct chart_column *b)
{
	return a->order != b->order ? a->order < b->order : strverscmp(a->name.s, b->name.s) < 0;
}

struct chart_column *chart_add_column(struct chart_table *t, const struct chart_column *empty)
{
	if (t->columns == CHART_COLUMNS)
		drop_column(t);
	int at = t->columns++;
	for (; at > 0 && precedes(empty, &t->column[at - 1]); at--)
		t->column[at] = t->column[at - 1];
	t->column[at] = *empty;
	return &t->column[at];
}

int chart_row(struct chart_table *t, const char *name)
{
	for (int i = 0; i < t->named_rows; i++)
		if (!strcmp(t->row_name[i].s, name))
			return t->node_rows + i;
	if (t->named_rows == CHART_NAMED_ROWS) {
		t->dropped = true;
		return -1;
	}
	t->row_name[t->named_rows] = chart_text_of(slice_of(name));
	return t->node_rows + t->named_rows++;
}

const char *chart_row_name(const struct chart_table *t, const struct lanes *lanes, int row)
{
	return row < t->node_rows ? lane_name(lanes, row) : t->row_name[row - t->node_rows].s;
}

const struct chart_cell *chart_cell(const struct chart_column *c, int row)
{
	static const struct chart_cell unknown;
	return row >= 0 && row < c->cells ? &c->cell[row] : &unknown;
}

void chart_set(struct chart_column *c, int row, const struct chart_cell *cell)
{
	if (row >= c->cells) {
		c->cell = xrealloc(c->cell, (size_t)(row + 1) * sizeof *c->cell);
		memset(c->cell + c->cells, 0, (size_t)(row + 1 - c->cells) * sizeof *c->cell);
		c->cells = row + 1;
	}
	c->cell[row] = *cell;
	c->evidence |= cell->evidence;
}

/* --- the timeline --- */

/* The oldest of the major items or of the others, whichever are more. */
static struct chart_item *item_to_replace(struct chart *c)
{
	struct chart_item *oldest[2] = { c->item, c->item };
	int count[2] = { 0, 0 };
	for (struct chart_item *item = c->item; item < c->item + c->items; item++) {
		bool major = chart_item_is_major(item);
		if (!item->evidence && !item->context && (count[major]++ == 0 || item->changed < oldest[major]->changed))
			oldest[major] = item;
	}
	return oldest[count[1] > count[0]];
}

struct chart_item *chart_add_item(struct chart *c, const struct chart_item *item)
{
	struct chart_item *to = c->items < CHART_ITEMS ? &c->item[c->items++] : item_to_replace(c);
	*to = *item;
	to->id = ++c->ids;
	return to;
}

/* --- strings --- */

struct chart_text chart_text_of(struct slice s)
{
	struct chart_text text = { "" };
	if (s.n)
		shorten_copy(text.s, sizeof text.s, s);
	return text;
}

struct chart_text chart_printf(const char *fmt, ...)
{
	char whole[2 * CHART_TEXT];
	va_list ap;
	va_start(ap, fmt);
	vsnprintf(whole, sizeof whole, fmt, ap);
	va_end(ap);
	return chart_text_of(slice_of(whole));
}

struct chart_text chart_value(struct slice json)
{
	char room[4 * CHART_TEXT];
	if (json.n <= 2)
		return chart_text_of(json);
	if (json.s[0] == '"')
		return chart_text_of(json_unquoted(json, room, sizeof room));
	size_t n = 0;
	bool quoted = false, escaped = false;
	for (const char *c = json.s; c < json.s + json.n && n < sizeof room; c++) {
		if (*c == '"' && !escaped)
			quoted = !quoted;
		else if (quoted || *c != ' ')
			room[n++] = *c;
		escaped = *c == '\\' && !escaped;
	}
	return chart_text_of((struct slice){ room, n });
}

int chart_colour(const char *s)
{
	int64_t number;
	uint64_t n = slice_int(slice_of(s), &number) ? (uint64_t)number : hash_bytes(1, s, strlen(s));
	return CHART_BLUE + (int)(n % CHART_TAN) + CHART_SHADE * (int)(1 + n / CHART_TAN % (UINT8_MAX / CHART_SHADE));
}
