/* chart_table.c - draws a table of a lab's picture. Of one that is too wide, it shows a failure's subject and its
 * neighbours, or else the columns that changed last. */
#include <stdlib.h>

#include "base/compare.h"
#include "base/text.h"
#include "model/failure_screen.h"
#include "pictures/view_picture.h"
#include "screen/overflow.h"
#include "screen/palette.h"
#include "view_chart.h"

enum { ROWS_MAX = NODES_MAX + CHART_NAMED_ROWS, MARK_W = 2, PADDING_MIN = 2, PADDING_MAX = 6, HEAD_H = 2 };
enum { FEW_COLUMNS = 4, CONTEXT_COLUMNS = 6, SUBJECT_COLUMNS = 3, NARROW_W = 12, TALL = 3, LEGEND_H = 1 };
enum { LIMIT_LABEL_W = 14 };

struct table_plan {
	const struct cluster_state *s;
	const struct chart_table *t;
	const struct table_form *form;
	int row[ROWS_MAX], rows; /* that are shown, from the top */
	int w[CHART_COLUMNS];    /* 0: not shown */
	int columns, head_w, width;
	int tall, pitch;         /* the lines of a cell, and from one row to the next */
	bool walls;              /* between the sides of a partition */
	bool subject_only;       /* see chart_table_draw_subject */
	struct palette palette;  /* by look, without CHART_FILLED */
};

void chart_title(struct grid *g, struct rect r, const char *title, const char *note)
{
	int note_w = *note ? columns_in(note) + 1 : 0;
	int x = overflow_text(g, r.x, r.y, r.w - note_w, LOOK_BOLD, title) + 1, end = r.x + r.w - note_w;
	if (x < end)
		grid_fill(g, (struct rect){ x, r.y, end - x, 1 }, LOOK_DIM, grid_glyph(g, GLYPH_DASH));
	if (*note)
		grid_str(g, end + 1, r.y, note_w - 1, LOOK_DIM, note);
}

struct rect chart_long_title(struct grid *g, struct rect r, const char *title, const char *note, int spare)
{
	struct slice rest = slice_of(title);
	int note_w = *note ? columns_in(note) + 1 : 0;
	for (; spare > 0 && rest.n && (int)text_columns(rest) + note_w > r.w; spare--, r.h--)
		grid_text(g, r.x, r.y++, r.w, LOOK_BOLD, grid_next_line(&rest, r.w));
	chart_title(g, r, rest.s, note);
	return r;
}

static int wall_count(const struct cluster_state *s, const struct chart_table *t)
{
	return t->node_rows ? s->sides - 1 : 0;
}

int chart_table_lines(const struct cluster_state *s, const struct chart_table *t)
{
	return HEAD_H + t->node_rows + t->named_rows + wall_count(s, t);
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
	p->walls = !p->subject_only && wall_count(p->s, p->t) && h >= chart_table_lines(p->s, p->t);
	for (int place = 0; place < n; place++) {
		int row = p->walls && place < p->t->node_rows ? p->s->order[place] : place;
		if (!priority[row])
			p->row[p->rows++] = row;
	}
}

/* A wall goes in the gap between two rows if there is one, so that a partition moves nothing. */
static void choose_heights(struct table_plan *p, int h)
{
	int room = p->subject_only ? h - HEAD_H + 1 : h - HEAD_H - LEGEND_H;
	p->tall = p->rows * (TALL + 1) <= room && !p->t->column[0].has_amounts ? TALL : 1;
	p->pitch = p->tall + (p->rows * 2 <= room);
}

static struct chart_text cut_off(const struct table_plan *p, int row)
{
	struct buf b = BUF_EMPTY;
	if (row >= 0 && row < p->t->node_rows && !p->walls)
		reachability_print_cut_off(&b, p->s->lanes, p->s->side, row);
	struct chart_text text = chart_text_of(buf_as_slice(&b));
	buf_done(&b);
	return text;
}

/* Such a row may be about a node too, as "n2 watermark" is. Returns its look. */
static int named_row_heading(const struct table_plan *p, int row, char heading[ITEM_LABEL_MAX])
{
	struct picture_view v = { .grid = p->s->g, .moment = p->s->moment, .board = p->s->board, .lanes = p->s->lanes };
	return picture_heading(&v, chart_row_name(p->t, p->s->lanes, row), heading);
}

static struct chart_text row_heading(const struct table_plan *p, int row)
{
	const char *name = chart_row_name(p->t, p->s->lanes, row);
	if (row >= p->t->node_rows) {
		char heading[ITEM_LABEL_MAX];
		named_row_heading(p, row, heading);
		return chart_text_of(slice_of(heading));
	}
	struct node_status status = node_status(p->s, row);
	struct buf b = BUF_EMPTY;
	buf_str(&b, name);
	const struct board_row *state = &p->s->board->row[row];
	if (*status.sign)
		buf_printf(&b, " %s %s", status.sign, status.word);
	if (state->leads && state->term >= 0 && p->s->moment->node[row].life == LIFE_UP)
		buf_printf(&b, ", %s %d", p->s->terms->term, state->term);
	if ((p->pitch == 1 || p->subject_only) && *cut_off(p, row).s)
		buf_printf(&b, ", %s", cut_off(p, row).s);
	moment_print_clock(&b, p->s->moment, row);
	struct chart_text text = chart_text_of(buf_as_slice(&b));
	buf_done(&b);
	return text;
}

static int column_width(const struct table_plan *p, const struct chart_column *c)
{
	int w = columns_in(c->name.s);
	for (int i = 0; i < p->rows; i++) {
		const struct chart_cell *cell = chart_cell(c, p->row[i]);
		int needed = columns_in(cell->text.s) + (cell->evidence ? 2 * MARK_W : 0);
		w = needed > w ? needed : w;
	}
	return w + PADDING_MIN;
}

/* The columns give up their padding if all of them then fit. */
static void unpad(int *w, int n, int room)
{
	int total = 0;
	for (int i = 0; i < n; i++)
		total += w[i] + 1;
	for (int i = 0; i < n && total > room && total - n * PADDING_MIN <= room; i++)
		w[i] -= PADDING_MIN;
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

/* The subject comes first, and then its neighbours. Without one, the columns that changed last. */
static void choose_columns(struct table_plan *p, int room)
{
	uint64_t priority[CHART_COLUMNS] = { 0 };
	int n = p->t->columns, w[CHART_COLUMNS] = { 0 }, subject = -1;
	for (int i = 0; i < n; i++)
		subject = p->t->column[i].evidence ? i : subject;
	for (int i = 0; i < n; i++) {
		const struct chart_column *c = &p->t->column[i];
		priority[i] = subject < 0 ? (uint64_t)c->changed + 1 : (uint64_t)(CHART_COLUMNS - abs(i - subject));
		w[i] = column_width(p, c);
	}
	int most = subject < 0 ? n : p->subject_only ? SUBJECT_COLUMNS : 1 + CONTEXT_COLUMNS;
	if (p->tall == 1)
		unpad(w, n, room);
	narrow(w, n, room);
	for (int i; room > 1 && p->columns < most && (i = take_highest(priority, n)) >= 0 && (w[i] < room || !p->columns);
	     p->columns++) {
		p->w[i] = w[i] < room ? w[i] : room - 1;
		room -= p->w[i] + 1;
	}
	for (int i = 0; i < n && p->columns; i++)
		if (p->w[i] && !p->t->column[i].has_amounts)
			p->w[i] += room / p->columns < PADDING_MAX ? room / p->columns : PADDING_MAX;
}

static int cell_tone(const struct chart_cell *cell)
{
	int colour = cell->look & CHART_COLOUR;
	return colour == CHART_DIM || !*cell->text.s ? 0 : colour;
}

/* Only the colours of chart_colour may change: the others have a fixed meaning. */
static void choose_colours(struct table_plan *p)
{
	for (int i = 0, place = 0; i < p->t->columns; place += p->w[i++] > 0)
		for (int k = 0; k < p->rows && p->w[i]; k++) {
			const struct chart_cell *cell = chart_cell(&p->t->column[i], p->row[k]);
			if (cell->look >= CHART_SHADE)
				palette_add(&p->palette, (uint8_t)(cell->look & ~CHART_FILLED), cell_tone(cell), place);
		}
}

/* --- drawing --- */

static int cell_look(const struct table_plan *p, const struct chart_cell *cell)
{
	if (cell->is_wrong)
		return LOOK_RED | LOOK_REVERSE | LOOK_STRONG;
	if (p->subject_only)
		return cell->evidence ? LOOK_BLUE | LOOK_REVERSE : LOOK_DIM;
	int look = (cell->look & CHART_COLOUR) == CHART_DIM ? LOOK_DIM :
		palette_look(&p->palette, (uint8_t)(cell->look & ~CHART_FILLED), cell_tone(cell));
	if (look == look_tone(CHART_GREEN) && failure_doubts(p->s->d, cell->changed))
		look = LOOK_PLAIN;
	return look | (cell->look & CHART_FILLED ? LOOK_REVERSE : 0);
}

static int32_t blank_mark(const struct table_plan *p)
{
	return p->form->rows == ROWS_NODE_STATE ? '?' : grid_glyph(p->s->g, GLYPH_LIGHT);
}

void chart_mark_claim(struct grid *g, struct rect r, int look, bool is_wrong)
{
	const int32_t left_arrow = g->ascii ? '<' : 0x25c0;
	grid_put(g, r.x, r.y, look, is_wrong ? grid_glyph(g, GLYPH_CURSOR) : '[');
	grid_put(g, r.x + r.w - 1, r.y, look, is_wrong ? left_arrow : ']');
}

static void draw_cell(const struct table_plan *p, const struct chart_cell *cell, struct rect r)
{
	struct grid *g = p->s->g;
	int y = r.y + r.h / 2, look = cell_look(p, cell), edge = cell->evidence && r.w > 2 * MARK_W ? MARK_W : 0;
	if (!*cell->text.s) {
		grid_put(g, r.x + (r.w - 1) / 2, y, LOOK_DIM, blank_mark(p));
		return;
	}
	grid_fill(g, r, look, ' ');
	if (r.h == TALL && !(look & LOOK_REVERSE) && !cell->evidence && r.w > 2) {
		grid_frame(g, r, look, NULL);
		edge = 1;
	}
	overflow_centred(g, r.x + edge, y, r.w - 2 * edge, look, cell->text.s);
	if (edge == MARK_W)
		chart_mark_claim(g, (struct rect){ r.x, y, r.w, 1 }, look, cell->is_wrong);
}

/* With a mark where columns are left out between two. */
static void draw_headings(const struct table_plan *p, int left, int y)
{
	struct grid *g = p->s->g;
	overflow_text(g, left, y, p->head_w - 1, LOOK_DIM, p->form->columns);
	for (int i = 0, x = left + p->head_w; i < p->t->columns; i++) {
		const struct chart_column *c = &p->t->column[i];
		if (!p->w[i])
			continue;
		overflow_centred(g, x, y, p->w[i], c->evidence ? LOOK_RED | LOOK_STRONG : LOOK_BOLD, c->name.s);
		if (i > 0 && !p->w[i - 1])
			grid_put(g, x - 1, y, LOOK_DIM, grid_glyph(g, GLYPH_ELLIPSIS));
		x += p->w[i] + 1;
	}
}

/* The bars of a table's only column take the rest of the line. A failure's limit is a mark across them. */
static void draw_bar(const struct table_plan *p, int row, struct rect r)
{
	const struct chart_column *c = &p->t->column[0];
	struct grid *g = p->s->g;
	int64_t limit = c->evidence ? source_failure(p->s->d->source)->limit : 0;
	double most = limit > 1 ? (double)limit : 1, room = r.w - LIMIT_LABEL_W;
	for (int i = 0; i < c->cells; i++)
		most = c->cell[i].amount > most ? c->cell[i].amount : most;
	const struct chart_cell *cell = chart_cell(c, row);
	int w = (int)(room * cell->amount / most), limit_x = r.x + (int)(room * (double)(limit > 0 ? limit : 0) / most);
	grid_fill(g, (struct rect){ r.x, r.y, w, 1 }, cell->is_wrong ? LOOK_RED : LOOK_BLUE, grid_glyph(g, GLYPH_BAR));
	if (limit <= 0 || room <= 0)
		return;
	int top = row == p->row[0] ? r.y - 1 : r.y - p->pitch + 1;
	grid_fill(g, (struct rect){ limit_x, top, 1, r.y - top + 1 }, LOOK_BOLD, grid_glyph(g, GLYPH_UP));
	if (row == p->row[0])
		grid_printf(g, limit_x + 2, top, r.x + r.w - limit_x - 2, LOOK_BOLD, "limit %lld", (long long)limit);
}

static void draw_row(const struct table_plan *p, int row, int left, int top)
{
	struct grid *g = p->s->g;
	bool is_node = row < p->t->node_rows;
	char heading[ITEM_LABEL_MAX];
	int look = is_node ? LOOK_BOLD : named_row_heading(p, row, heading), y = top + p->tall / 2;
	if (is_node && *node_status(p->s, row).sign)
		look = node_status(p->s, row).look;
	if (look >= LOOK_TONE || p->subject_only) /* the cells give these colours another meaning */
		look = LOOK_BOLD;
	overflow_text(g, left, y, p->head_w - 1, look, row_heading(p, row).s);
	if (p->pitch > 1 && !p->subject_only)
		overflow_text(g, left, y + 1, p->head_w - 1, LOOK_RED, cut_off(p, row).s);
	if (is_node)
		grid_spot(g, (struct spot){ .r = { left, y, p->head_w - 1, 1 }, .kind = SPOT_NODE, .value = row });
	for (int i = 0, x = left + p->head_w; i < p->t->columns; i++)
		if (p->w[i]) {
			draw_cell(p, chart_cell(&p->t->column[i], row), (struct rect){ x, top, p->w[i], p->tall });
			x += p->w[i] + 1;
		}
	int bar_x = left + p->head_w + p->w[0] + 1;
	if (p->t->columns == 1 && p->t->column[0].has_amounts)
		draw_bar(p, row, (struct rect){ bar_x, y, left + p->width - bar_x, 1 });
}

static void draw_wall(const struct cluster_state *s, struct rect r)
{
	struct grid *g = s->g;
	grid_fill(g, r, LOOK_RED, grid_glyph(g, GLYPH_DASH));
	grid_str(g, r.x + 2, r.y, r.w - 2, LOOK_RED, s->moment->is_probe ? " set up by the test " : " network partition ");
}

/* The marks that occur. */
static void draw_legend(const struct table_plan *p, struct rect r)
{
	struct grid *g = p->s->g;
	bool blank = false, evidence = false;
	for (int i = 0; i < p->t->columns; i++)
		for (int k = 0; k < p->rows && p->w[i]; k++) {
			blank |= !*chart_cell(&p->t->column[i], p->row[k])->text.s;
			evidence |= chart_cell(&p->t->column[i], p->row[k])->is_wrong;
		}
	int x = r.x, end = r.x + r.w;
	if (evidence)
		x = grid_printf(g, x, r.y, r.w, LOOK_RED, "%s breaks the rule", utf8_or(g, "\u25b6 \u25c0", "> <")) + 3;
	if (blank && x + 2 < end) {
		grid_put(g, x, r.y, LOOK_DIM, blank_mark(p));
		grid_str(g, x + 2, r.y, end - x - 2, LOOK_DIM, p->form->rows == ROWS_NODE_STATE ? "not known" : "no record");
	}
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

static int heading_width(const struct table_plan *p)
{
	int w = columns_in(p->form->columns);
	for (int i = 0; i < p->rows; i++)
		w = int_max(w, int_max(columns_in(row_heading(p, p->row[i]).s), columns_in(cut_off(p, p->row[i]).s)));
	return w + 2;
}

static int columns_width(const struct table_plan *p)
{
	int w = 0;
	for (int i = 0; i < p->t->columns; i++)
		w += column_width(p, &p->t->column[i]) + 1;
	return w;
}

int chart_table_width(const struct cluster_state *s, const struct chart_table *t, const struct table_form *form)
{
	struct table_plan p = { .s = s, .t = t, .form = form };
	choose_rows(&p, GRID_MAX);
	return heading_width(&p) + columns_width(&p);
}

/* The title explains brackets only if a cell has them. The caller frees it. */
static char *title_of(const struct table_plan *p)
{
	const char *title = p->form->title ? p->form->title : "", *legend = strstr(title, "; (in brackets)");
	for (int i = 0; i < p->t->columns; i++)
		for (int k = 0; k < p->rows && p->w[i]; k++)
			if (strchr(chart_cell(&p->t->column[i], p->row[k])->text.s, '('))
				legend = NULL;
	return xasprintf("%.*s", legend ? (int)(legend - title) : (int)strlen(title), title);
}

static void draw_table(struct table_plan p, struct rect r)
{
	const struct cluster_state *s = p.s;
	const struct chart_table *t = p.t;
	p.width = r.w;
	choose_rows(&p, r.h);
	choose_heights(&p, r.h);
	p.head_w = int_min(heading_width(&p), int_max(r.w / 2, r.w - columns_width(&p)));
	choose_columns(&p, r.w - p.head_w + 1);
	choose_colours(&p);
	char *title = title_of(&p);
	r = chart_long_title(s->g, r, title, omissions(&p).s, r.h - chart_table_lines(s, t));
	free(title);
	choose_heights(&p, r.h);
	draw_headings(&p, r.x, r.y + 1);
	int y = r.y + HEAD_H;
	for (int i = 0; i < p.rows; i++, y += p.pitch) {
		if (p.walls && i > 0 && i < t->node_rows && s->side[p.row[i]] != s->side[p.row[i - 1]]) {
			y += p.pitch == 1;
			draw_wall(s, (struct rect){ r.x, y - 1, r.w, 1 });
		}
		draw_row(&p, p.row[i], r.x, y);
	}
	if (y < r.y + r.h)
		draw_legend(&p, (struct rect){ r.x + p.head_w, y, r.w - p.head_w, 1 });
}

void chart_table_draw(const struct cluster_state *s, const struct chart_table *t, const struct table_form *form,
	struct rect r)
{
	draw_table((struct table_plan){ .s = s, .t = t, .form = form }, r);
}

void chart_table_draw_subject(const struct cluster_state *s, const struct chart_table *t,
	const struct table_form *form, struct rect r)
{
	draw_table((struct table_plan){ .s = s, .t = t, .form = form, .subject_only = true }, r);
}
