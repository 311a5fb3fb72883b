/* chart_table.c - a table of a lab's picture, with its title and legend. Of one that is too wide, it shows a failure's
 * subject and its neighbours, or else the columns that changed last. */
#include <math.h>
#include <stdlib.h>

#include "base/compare.h"
#include "base/text.h"
#include "model/failure_screen.h"
#include "pictures/view_picture.h"
#include "screen/overflow.h"
#include "node_table.h"
#include "view_chart.h"

enum { HEAD_H = 2, PADDING = 6, FEW_COLUMNS = 4, NARROW_W = 12, CONTEXT_COLUMNS = 7, SUBJECT_COLUMNS = 3 };
enum { LIMIT_LABEL_W = 14 };

/* A table of bars does not use the first. */
static const struct row_size row_sizes[] = { { 3, 4 }, { 1, 2 }, { 1, 1 } };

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

int chart_table_lines(const struct cluster_state *s, const struct chart_table *t)
{
	return HEAD_H + t->node_rows + t->named_rows + (t->node_rows ? s->sides - 1 : 0);
}

/* --- from the chart to the table --- */

struct claim_marks claim_marks(const struct grid *g, bool is_wrong)
{
	if (!is_wrong)
		return (struct claim_marks){ '[', ']', LOOK_BLUE };
	return (struct claim_marks){ grid_glyph(g, GLYPH_CURSOR), g->ascii ? '<' : 0x25c0, LOOK_RED | LOOK_STRONG };
}

/* Only the colours of chart_colour may change: the others have a fixed meaning. In an excerpt, only claims have one. */
static struct table_cell read_cell(const struct table *t, const struct chart_cell *from)
{
	int colour = from->look & CHART_COLOUR;
	struct table_cell cell = { .text = from->text.s, .least_w = columns_in(from->text.s), .look = LOOK_DIM,
		.is_filled = from->look & CHART_FILLED && !t->is_excerpt, .is_claim = from->evidence };
	if (t->columns <= FEW_COLUMNS) /* a few wide columns are shortened rather than hidden */
		cell.least_w = int_min(cell.least_w, NARROW_W);
	if (colour != CHART_DIM && !t->is_excerpt) {
		bool is_in_doubt = colour == CHART_GREEN && failure_doubts(t->s->d, from->changed);
		cell.look = is_in_doubt ? LOOK_PLAIN : look_tone(colour);
	}
	if (cell.is_claim) {
		struct claim_marks marks = claim_marks(t->g, from->is_wrong);
		cell.left = marks.left;
		cell.right = marks.right;
		cell.least_w += 2;
		if (from->is_wrong || t->is_excerpt) {
			cell.look = marks.look;
			cell.is_filled = true;
		}
	}
	if (from->look >= CHART_SHADE && colour && cell.look == look_tone(colour))
		cell.shade = (uint8_t)(from->look & ~CHART_FILLED);
	return cell;
}

/* The subject comes first, and then its neighbours. Without one, the columns that changed last. */
static void choose_priorities(struct table *t, const struct chart_table *chart)
{
	int subject = -1, most = t->is_excerpt ? SUBJECT_COLUMNS : CONTEXT_COLUMNS;
	for (int i = 0; i < t->columns; i++)
		if (chart->column[i].evidence)
			subject = i;
	int first = int_max(0, int_min(subject - most / 2, t->columns - most));
	for (int i = 0; i < t->columns; i++)
		if (subject < 0)
			t->column[i].priority = (uint64_t)chart->column[i].changed + 1;
		else if (i >= first && i < first + most)
			t->column[i].priority = (uint64_t)(CHART_COLUMNS - abs(i - subject));
}

/* Such a row may be about a node too, as "n2 watermark" is. */
static struct table_row named_row(struct table *t, const char *name)
{
	struct picture_view v = { .grid = t->g, .moment = t->s->moment, .board = t->s->board, .lanes = t->s->lanes };
	char *heading = arena_alloc(&t->arena, ITEM_LABEL_MAX);
	int look = picture_heading(&v, name, heading);
	return (struct table_row){ .name = heading, .status = "", .term = "", .note = "",
		.name_look = t->is_excerpt ? LOOK_BOLD : look };
}

/* `t` has its rectangle, which includes the title's line. */
static void lay_out(struct table *t, const struct cluster_state *s, const struct observer *v, int which)
{
	const struct chart_table *chart = &v->chart.table[which];
	const struct table_form *form = &v->picture->table[which];
	bool has_amounts = chart->column[0].has_amounts;
	rect_take_top(&t->r, 1);
	t->nodes = chart->node_rows;
	t->rows = chart->node_rows + chart->named_rows;
	t->columns = chart->columns;
	t->sizes = row_sizes + has_amounts;
	t->blank = form->rows == ROWS_NODE_STATE ? '?' : grid_glyph(s->g, GLYPH_LIGHT);
	t->padding = has_amounts ? 0 : PADDING;
	t->usual_below = !t->is_excerpt; /* for the legend */
	t->head_w = columns_in(form->columns) + 2;
	table_init(t, s);
	for (int row = t->nodes; row < t->rows; row++)
		t->row[row] = named_row(t, chart_row_name(chart, s->lanes, row));
	for (int i = 0; i < t->columns; i++) {
		const struct chart_column *from = &chart->column[i];
		struct table_column *c = &t->column[i];
		c->name = c->heading = from->name.s;
		c->need[WIDTH_PADDED] = columns_in(c->name) + 3;
		c->look = from->evidence ? LOOK_RED | LOOK_STRONG : LOOK_BOLD;
		for (int row = 0; row < t->rows; row++) {
			if (*chart_cell(from, row)->text.s)
				c->cell[row] = read_cell(t, chart_cell(from, row));
			t->row[row].has_claim |= c->cell[row].is_claim;
		}
	}
	choose_priorities(t, chart);
	table_layout(t);
}

int chart_table_width(const struct cluster_state *s, const struct observer *v, int which)
{
	struct table t = { .r = { 0, 0, GRID_MAX, GRID_MAX } };
	lay_out(&t, s, v, which);
	int w = table_width(&t, WIDTH_PADDED);
	table_done(&t);
	return w;
}

/* --- around the table --- */

/* The marks that are on the screen, and so need an explanation. */
struct marks_shown {
	bool blank, wrong, brackets;
};

static struct marks_shown find_marks(const struct table *t, const struct chart_table *chart)
{
	struct marks_shown marks = {};
	for (int i = 0; i < t->columns; i++)
		for (int k = 0; k < t->shown_rows && t->column[i].w; k++) {
			const struct chart_cell *cell = chart_cell(&chart->column[i], t->order[k]);
			marks.blank |= !*cell->text.s;
			marks.wrong |= cell->is_wrong;
			marks.brackets |= strchr(cell->text.s, '(') != nullptr;
		}
	return marks;
}

static void draw_legend(const struct table *t, struct marks_shown marks)
{
	int x = t->r.x + t->head_w, last_y = t->r.y + t->r.h - 1;
	int y = int_min(t->bottom + (t->size.pitch > 1), last_y);
	if (y < t->bottom)
		return;
	if (marks.wrong)
		x = grid_printf(t->g, x, y, -1, LOOK_RED, "%s breaks the rule", utf8_or(t->g, "\u25b6 \u25c0", "> <")) + 3;
	if (marks.blank)
		grid_str(t->g, x, y, -1, LOOK_DIM,
			t->blank == '?' ? "? not known" : utf8_or(t->g, "\u00b7 no record", ". no record"));
}

/* The bars of a table's only column take the rest of the line. A failure's limit is a mark across them. */
static void draw_bars(const struct table *t, const struct chart_column *c)
{
	struct grid *g = t->g;
	int64_t limit = c->evidence ? source_failure(t->s->d->source)->limit : 0;
	int x = t->column->x + t->column->w;
	double most = limit > 1 ? (double)limit : 1, room = t->r.x + t->r.w - x - LIMIT_LABEL_W;
	for (int i = 0; i < c->cells; i++)
		most = fmax(most, c->cell[i].amount);
	for (int i = 0; i < t->shown_rows; i++) {
		const struct chart_cell *cell = chart_cell(c, t->order[i]);
		grid_fill(g, (struct rect){ x, t->row[t->order[i]].y, (int)(room * cell->amount / most), 1 },
			cell->is_wrong ? LOOK_RED : LOOK_BLUE, grid_glyph(g, GLYPH_BAR));
	}
	if (limit <= 0 || room <= 0)
		return;
	x += (int)(room * (double)limit / most);
	grid_fill(g, (struct rect){ x, t->r.y, 1, t->bottom - t->r.y }, LOOK_BOLD, grid_glyph(g, GLYPH_UP));
	grid_printf(g, x + 2, t->r.y, -1, LOOK_BOLD, "limit %lld", (long long)limit);
}

static struct chart_text omissions(const struct table *t, const struct chart_table *chart)
{
	const char *mark = utf8_or(t->g, "\u2026", "~");
	int rows = t->rows - t->shown_rows;
	bool columns = table_shown_columns(t) < t->columns || chart->dropped;
	if (!rows)
		return columns ? chart_printf("%s more", mark) : (struct chart_text){ "" };
	return chart_printf("%s %d more row%s%s%s", mark, rows, rows > 1 ? "s" : "",
		t->nodes && !t->s->d->on_page ? " (Tab)" : "",
		columns ? ", more columns" : "");
}

void chart_table_draw(const struct cluster_state *s, const struct observer *v, int which, struct rect r,
	bool is_excerpt)
{
	const struct chart_table *chart = &v->chart.table[which];
	struct table t = { .r = r, .is_excerpt = is_excerpt };
	lay_out(&t, s, v, which);
	struct marks_shown marks = find_marks(&t, chart);
	char *title = picture_table_title(v->picture, which, marks.brackets);
	t.r = chart_long_title(t.g, r, title, omissions(&t, chart).s, r.h - chart_table_lines(s, chart));
	free(title);
	rect_take_top(&t.r, 1);
	table_place_rows(&t);
	overflow_text(t.g, r.x, t.r.y, t.head_w - 1, LOOK_DIM, v->picture->table[which].columns);
	for (int i = 1; i < t.columns; i++)
		if (t.column[i].w && !t.column[i - 1].w)
			grid_put(t.g, t.column[i].x - 1, t.r.y, LOOK_DIM, grid_glyph(t.g, GLYPH_ELLIPSIS));
	if (t.columns == 1 && chart->column[0].has_amounts)
		draw_bars(&t, &chart->column[0]);
	table_draw(&t);
	draw_legend(&t, marks);
	table_done(&t);
}
