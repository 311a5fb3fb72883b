/* chart_table.c - draws a table of a lab's picture. Of one that is too wide, it shows the evidence and the columns that
 * changed last. */
#include "overflow.h"
#include "text.h"
#include "view_chart.h"

enum { ROWS_MAX = NODES_MAX + CHART_NAMED_ROWS, MARK_W = 2, PADDING_MAX = 6, HEAD_H = 2 };
enum { FEW_COLUMNS = 4, NARROW_W = 12 };

struct table_plan {
	const struct cluster_state *s;
	const struct chart_table *t;
	const struct table_form *form;
	int row[ROWS_MAX], rows; /* that are shown, from the top */
	int w[CHART_COLUMNS];    /* 0: not shown */
	int columns, head_w;
	bool walls;
};

static int width_of(const char *s)
{
	return (int)text_columns(slice_of(s));
}

void chart_title(struct grid *g, struct rect r, const char *title, const char *note)
{
	int note_w = *note ? width_of(note) + 1 : 0;
	int x = overflow_text(g, r.x, r.y, r.w - note_w, LOOK_BOLD, title) + 1, end = r.x + r.w - note_w;
	if (x < end)
		grid_fill(g, (struct rect){ x, r.y, end - x, 1 }, LOOK_DIM, grid_glyph(g, GLYPH_DASH));
	if (*note)
		grid_str(g, end + 1, r.y, note_w - 1, LOOK_DIM, note);
}

int chart_table_lines(const struct cluster_state *s, const struct chart_table *t)
{
	return t->columns ? HEAD_H + t->node_rows + t->named_rows + (t->node_rows ? s->sides - 1 : 0) : 0;
}

/* --- what fits --- */

/* The index of the highest priority, which then becomes 0; -1 if all are 0. */
static int take_highest(uint64_t *priority, int n)
{
	int best = 0;
	for (int i = 1; i < n; i++)
		best = priority[i] > priority[best] ? i : best;
	if (n == 0 || priority[best] == 0)
		return -1;
	priority[best] = 0;
	return best;
}

/* Rows stay in place while the run plays: after the evidence come the selected node and those that follow it. */
static uint64_t row_priority(const struct table_plan *p, int row)
{
	uint64_t evidence = 0;
	for (int i = 0; i < p->t->columns; i++)
		evidence |= chart_cell(&p->t->column[i], row)->evidence;
	int nodes = p->t->node_rows;
	return evidence << 32 | (uint64_t)(ROWS_MAX - (row < nodes ? (row - p->s->d->node + nodes) % nodes : row));
}

static void choose_rows(struct table_plan *p, int h)
{
	uint64_t priority[ROWS_MAX] = { 0 };
	int n = p->t->node_rows + p->t->named_rows;
	for (int row = 0; row < n; row++)
		priority[row] = row_priority(p, row);
	for (int i = 0; i < h - HEAD_H && i < n; i++)
		take_highest(priority, n);
	p->walls = p->t->node_rows && h >= chart_table_lines(p->s, p->t);
	for (int i = 0; i < n; i++) {
		int row = i < p->t->node_rows && p->walls ? p->s->order[i] : i;
		if (!priority[row])
			p->row[p->rows++] = row;
	}
}

static struct chart_text row_heading(const struct table_plan *p, int row)
{
	const char *name = chart_row_name(p->t, p->s->lanes, row);
	if (row >= p->t->node_rows)
		return chart_text_of(slice_of(name));
	struct node_status status = node_status(p->s, row);
	struct buf b = BUF_EMPTY;
	buf_str(&b, name);
	if (*status.sign)
		buf_printf(&b, " %s %s", status.sign, status.word);
	moment_print_clock(&b, p->s->moment, row);
	struct chart_text text = chart_text_of(buf_as_slice(&b));
	buf_done(&b);
	return text;
}

static int column_width(const struct table_plan *p, const struct chart_column *c)
{
	int w = width_of(c->name.s);
	for (int i = 0; i < p->rows; i++) {
		const struct chart_cell *cell = chart_cell(c, p->row[i]);
		int needed = width_of(cell->text.s) + (cell->evidence ? 2 * MARK_W : 0);
		w = needed > w ? needed : w;
	}
	return w + 2;
}

/* A few wide columns are shortened rather than hidden. */
static void narrow(int *w, int n, int room)
{
	int total = 0;
	for (int i = 0; i < n; i++)
		total += w[i] + 1;
	for (; n <= FEW_COLUMNS && total > room; total--) {
		int widest = 0;
		for (int i = 1; i < n; i++)
			widest = w[i] > w[widest] ? i : widest;
		w[widest] -= w[widest] > NARROW_W;
	}
}

static void choose_columns(struct table_plan *p, int room)
{
	uint64_t priority[CHART_COLUMNS] = { 0 };
	int n = p->t->columns, w[CHART_COLUMNS] = { 0 };
	for (int i = 0; i < n; i++) {
		const struct chart_column *c = &p->t->column[i];
		priority[i] = (uint64_t)c->evidence << 33 | (uint64_t)c->changed << 1 | 1;
		w[i] = column_width(p, c);
	}
	narrow(w, n, room);
	for (int i; room > 1 && (i = take_highest(priority, n)) >= 0 && (w[i] < room || !p->columns); p->columns++) {
		p->w[i] = w[i] < room ? w[i] : room - 1;
		room -= p->w[i] + 1;
	}
	for (int i = 0; i < n && p->columns; i++)
		if (p->w[i])
			p->w[i] += room / p->columns < PADDING_MAX ? room / p->columns : PADDING_MAX;
}

/* --- drawing --- */

static void draw_cell(const struct table_plan *p, const struct chart_cell *cell, struct rect r)
{
	struct grid *g = p->s->g;
	if (!*cell->text.s) {
		grid_put(g, r.x + (r.w - 1) / 2, r.y, LOOK_DIM, p->form->rows == ROWS_NODE_STATE ? '?' : grid_glyph(g, GLYPH_LIGHT));
		return;
	}
	int colour = cell->look & CHART_COLOUR, edge = cell->evidence && r.w > 2 * MARK_W ? MARK_W : 0;
	int look = (colour == CHART_DIM ? LOOK_DIM : look_tone(colour)) | (cell->look & CHART_FILLED ? LOOK_REVERSE : 0);
	if (cell->evidence)
		look = LOOK_RED | LOOK_REVERSE | LOOK_STRONG;
	grid_fill(g, r, look, ' ');
	overflow_centred(g, r.x + edge, r.y, r.w - 2 * edge, look, cell->text.s);
	if (edge) {
		grid_put(g, r.x, r.y, look, grid_glyph(g, GLYPH_CURSOR));
		grid_put(g, r.x + r.w - 1, r.y, look, g->ascii ? '<' : 0x25c0);
	}
}

/* Row -1 has the headings, with a mark where columns are left out between two. */
static void draw_row(const struct table_plan *p, int row, int left, int y)
{
	struct grid *g = p->s->g;
	bool is_node = row >= 0 && row < p->t->node_rows;
	int look = row < 0 ? LOOK_DIM : is_node && *node_status(p->s, row).sign ? node_status(p->s, row).look : LOOK_BOLD;
	struct chart_text heading = row < 0 ? chart_text_of(slice_of(p->form->columns)) : row_heading(p, row);
	overflow_text(g, left, y, p->head_w - 1, look, heading.s);
	if (is_node)
		grid_spot(g, (struct spot){ .r = { left, y, p->head_w - 1, 1 }, .kind = SPOT_NODE, .value = row });
	for (int i = 0, x = left + p->head_w; i < p->t->columns; i++) {
		const struct chart_column *c = &p->t->column[i];
		if (!p->w[i])
			continue;
		if (row >= 0)
			draw_cell(p, chart_cell(c, row), (struct rect){ x, y, p->w[i], 1 });
		else
			overflow_centred(g, x, y, p->w[i], c->evidence ? LOOK_RED | LOOK_STRONG : LOOK_BOLD, c->name.s);
		if (row < 0 && i > 0 && !p->w[i - 1])
			grid_put(g, x - 1, y, LOOK_DIM, grid_glyph(g, GLYPH_ELLIPSIS));
		x += p->w[i] + 1;
	}
}

static void draw_wall(struct grid *g, struct rect r)
{
	grid_fill(g, r, LOOK_RED, grid_glyph(g, GLYPH_DASH));
	grid_str(g, r.x + 2, r.y, r.w - 2, LOOK_RED, " network partition ");
}

static struct chart_text omissions(const struct table_plan *p)
{
	const char *mark = utf8_or(p->s->g, "\xe2\x80\xa6", "~");
	int rows = p->t->node_rows + p->t->named_rows - p->rows;
	bool columns = p->columns < p->t->columns || p->t->dropped;
	if (rows)
		return chart_printf("%s %d more row%s%s%s", mark, rows, rows > 1 ? "s" : "",
			p->t->node_rows && !p->s->d->on_page ? " (Tab)" : "",
			columns ? ", more columns" : "");
	return columns ? chart_printf("%s more", mark) : (struct chart_text){ "" };
}

void chart_table_draw(const struct cluster_state *s, const struct chart_table *t, const struct table_form *form,
	struct rect r)
{
	struct table_plan p = { .s = s, .t = t, .form = form, .head_w = width_of(form->columns) + 2 };
	choose_rows(&p, r.h);
	for (int i = 0; i < p.rows; i++) {
		int w = width_of(row_heading(&p, p.row[i]).s) + 2;
		p.head_w = w <= p.head_w ? p.head_w : w < r.w / 2 ? w : r.w / 2;
	}
	choose_columns(&p, r.w - p.head_w + 1);
	chart_title(s->g, r, form->title, omissions(&p).s);
	draw_row(&p, -1, r.x, r.y + 1);
	for (int i = 0, y = r.y + HEAD_H; i < p.rows; i++) {
		if (p.walls && i > 0 && i < t->node_rows && s->side[p.row[i]] != s->side[p.row[i - 1]])
			draw_wall(s->g, (struct rect){ r.x, y++, r.w, 1 });
		draw_row(&p, p.row[i], r.x, y++);
	}
}
