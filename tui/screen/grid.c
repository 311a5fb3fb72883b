#include "grid.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/array.h"
#include "base/shorten.h"
#include "base/text.h"
#include "base/utf8.h"

/* What grid_style's strings are made of: STEER and a letter, 'a' + look. */
enum { STEER = GRID_STYLE_MARK };

static const int32_t glyphs[][2] = {
#define X(name, utf8, ascii) [GLYPH_##name] = { utf8, ascii },
	GRID_GLYPHS(X)
#undef X
};

int32_t grid_glyph(const struct grid *g, enum glyph glyph)
{
	return glyphs[glyph][g->ascii];
}

void grid_init(struct grid *g, int w, int h, bool ascii)
{
	w = w < 1 ? 1 : w > GRID_MAX ? GRID_MAX : w;
	h = h < 1 ? 1 : h > GRID_MAX ? GRID_MAX : h;
	*g = (struct grid){ .w = w, .h = h, .ascii = ascii, .cells = xcalloc((size_t)w * (size_t)h, sizeof(struct cell)) };
	grid_clear(g);
}

void grid_done(struct grid *g)
{
	free(g->cells);
	free(g->spots);
	g->cells = NULL;
	g->spots = NULL;
	g->spots_n = g->spots_cap = 0;
}

void grid_clear(struct grid *g)
{
	for (int i = 0; i < g->w * g->h; i++)
		g->cells[i] = (struct cell){ .c = ' ' };
	g->cursor_x = g->cursor_y = 0;
	g->spots_n = 0;
	g->clip = (struct rect){ 0, 0, g->w, g->h };
}

struct rect grid_clip(struct grid *g, struct rect r)
{
	struct rect old = g->clip;
	int x = r.x > old.x ? r.x : old.x, right = r.x + r.w < old.x + old.w ? r.x + r.w : old.x + old.w;
	int y = r.y > old.y ? r.y : old.y, bottom = r.y + r.h < old.y + old.h ? r.y + r.h : old.y + old.h;
	g->clip = (struct rect){ x, y, right - x, bottom - y };
	return old;
}

void grid_spot(struct grid *g, struct spot spot)
{
	HEAP_APPEND(g->spots, g->spots_n, g->spots_cap, spot);
}

const struct spot *grid_spot_at(const struct grid *g, int x, int y)
{
	for (size_t i = g->spots_n; i-- > 0;) {
		const struct rect *r = &g->spots[i].r;
		if (x >= r->x && x < r->x + r->w && y >= r->y && y < r->y + r->h)
			return &g->spots[i];
	}
	return NULL;
}

static struct cell *cell_at(struct grid *g, int x, int y)
{
	const struct rect *r = &g->clip;
	return x >= r->x && y >= r->y && x < r->x + r->w && y < r->y + r->h ? &g->cells[y * g->w + x] : NULL;
}

/* A half of a wide character that loses its other half becomes a space. */
static void part_from_neighbours(struct grid *g, int x, int y)
{
	struct cell *here = cell_at(g, x, y), *left = cell_at(g, x - 1, y), *right = cell_at(g, x + 1, y);
	if (here->c == 0 && left)
		left->c = ' ';
	if (here->c > 0 && text_char_columns(here->c) == 2 && right)
		right->c = ' ';
}

void grid_put(struct grid *g, int x, int y, int look, int32_t c)
{
	struct cell *cell = cell_at(g, x, y);
	if (!cell)
		return;
	bool wide = text_char_columns(c) == 2;
	struct cell *right = wide ? cell_at(g, x + 1, y) : NULL;
	part_from_neighbours(g, x, y);
	if (wide && !right) {
		*cell = (struct cell){ .c = '?', .look = (uint8_t)look };
		return;
	}
	if (right) {
		part_from_neighbours(g, x + 1, y);
		*right = (struct cell){ .c = 0, .look = (uint8_t)look };
	}
	*cell = (struct cell){ .c = c, .look = (uint8_t)look };
}

static void put_mark(struct grid *g, int x, int y, int32_t c)
{
	struct cell *cell = cell_at(g, x, y);
	if (cell && cell->c == 0)
		cell = cell_at(g, x - 1, y);
	for (int i = 0; cell && i < MARKS_MAX; i++)
		if (!cell->mark[i]) {
			cell->mark[i] = c;
			return;
		}
}

/* Where a text that is being written stands. */
struct pen {
	struct grid *g;
	int x, y, start, end; /* columns */
	int look;
	bool full;
};

static bool is_digit_at(struct grid *g, int x, int y)
{
	const struct cell *cell = cell_at(g, x, y);
	return cell && cell->c >= '0' && cell->c <= '9';
}

static bool in_number_at(struct grid *g, int x, int y)
{
	return is_digit_at(g, x, y) || (is_digit_at(g, x - 1, y) && is_digit_at(g, x + 1, y) && cell_at(g, x, y)->c == '.');
}

/* The first column, from `least` on, of the number that covers column x; x if there is none. */
static int number_start(struct grid *g, int x, int y, int least)
{
	while (x > least && in_number_at(g, x, y) && in_number_at(g, x - 1, y))
		x--;
	return x;
}

void grid_mark_cut(struct grid *g, int x, int y)
{
	const struct cell *cell = cell_at(g, x, y);
	if (!cell)
		return;
	int look = cell->look, from = number_start(g, x, y, g->clip.x);
	grid_fill(g, (struct rect){ from, y, x - from + 1, 1 }, look, ' ');
	grid_put(g, from, y, look, grid_glyph(g, GLYPH_ELLIPSIS));
}

static void pen_cut(struct pen *p)
{
	enum { DOTS = 3 };
	if (p->end <= p->start) {
		grid_mark_cut(p->g, p->end - 1, p->y);
	} else if (p->end - p->start < DOTS) {
		grid_fill(p->g, (struct rect){ p->start, p->y, p->end - p->start, 1 }, p->look, ' ');
		grid_put(p->g, p->start, p->y, p->look, grid_glyph(p->g, GLYPH_ELLIPSIS));
	} else {
		int from = number_start(p->g, p->end - DOTS, p->y, p->start);
		for (int x = from; x < p->end; x++)
			grid_put(p->g, x, p->y, p->look, x < from + DOTS ? '.' : ' ');
	}
	p->x = p->end > p->start ? p->end : p->start;
	p->full = true;
}

static void pen_put(struct pen *p, int32_t c)
{
	if (text_is_harmful(c) || (p->g->ascii && c > 126))
		c = '?';
	int columns = text_char_columns(c);
	if (columns == 0) {
		if (p->x > p->start)
			put_mark(p->g, p->x - 1, p->y, c);
		return;
	}
	if (p->x + columns > p->end) {
		if (c != ' ') /* trailing spaces are no loss */
			pen_cut(p);
		return;
	}
	grid_put(p->g, p->x, p->y, p->look, c);
	p->x += columns;
}

static struct pen pen_at(struct grid *g, int x, int y, int columns, int look)
{
	int edge = g->clip.x + g->clip.w, end = columns == -1 || x + columns > edge ? edge : x + columns;
	return (struct pen){ .g = g, .x = x, .y = y, .start = x, .end = end, .look = look };
}

int grid_text(struct grid *g, int x, int y, int columns, int look, struct slice s)
{
	struct pen p = pen_at(g, x, y, columns, look);
	while (s.n && !p.full)
		pen_put(&p, text_next(&s));
	return p.x;
}

int grid_str(struct grid *g, int x, int y, int columns, int look, const char *s)
{
	return grid_text(g, x, y, columns, look, slice_of(s));
}

int grid_printf(struct grid *g, int x, int y, int columns, int look, const char *fmt, ...)
{
	struct buf b = BUF_EMPTY;
	va_list ap;
	va_start(ap, fmt);
	buf_vprintf(&b, fmt, ap);
	va_end(ap);
	x = grid_text(g, x, y, columns, look, buf_as_slice(&b));
	buf_done(&b);
	return x;
}

/* Bytes of the first line of a text that has so many columns of room. */
static size_t line_of(struct slice s, int room)
{
	size_t space = 0;
	int columns = 0;
	for (struct slice rest = s; rest.n;) {
		size_t at = s.n - rest.n;
		if (*rest.s == '\n')
			return at;
		if (*rest.s == ' ')
			space = at;
		columns += text_char_columns(text_next(&rest));
		if (columns > room)
			return space ? space : shorten_boundary(s, at) ? shorten_boundary(s, at) : at ? at : 1;
	}
	return s.n;
}

struct slice grid_next_line(struct slice *s, int columns)
{
	struct slice line = { s->s, line_of(*s, columns) };
	size_t n = line.n;
	while (n < s->n && s->s[n] == ' ')
		n++;
	n += n < s->n && s->s[n] == '\n';
	*s = (struct slice){ s->s + n, s->n - n };
	return line;
}

int grid_count_lines(struct slice s, int columns)
{
	int lines = 0;
	for (; s.n; lines++)
		grid_next_line(&s, columns);
	return lines;
}

int grid_wrapped(struct grid *g, struct rect r, int look, struct slice s)
{
	int lines = 0;
	for (; s.n && lines < r.h && r.w > 0; lines++) {
		int x = grid_text(g, r.x, r.y + lines, r.w, look, grid_next_line(&s, r.w));
		if (s.n && lines == r.h - 1)
			grid_mark_cut(g, x < r.x + r.w ? x : x - 1, r.y + lines);
	}
	return lines;
}

int grid_styled(struct grid *g, int x, int y, int columns, int look, struct slice s)
{
	struct pen p = pen_at(g, x, y, columns, look);
	while (s.n && !p.full) {
		if (s.s[0] == STEER && s.n > 1) {
			int told = s.s[1] - 'a';
			p.look = told == LOOK_PLAIN ? look : told;
			s = (struct slice){ s.s + 2, s.n - 2 };
			continue;
		}
		pen_put(&p, text_next(&s));
	}
	return p.x;
}

void grid_fill(struct grid *g, struct rect r, int look, int32_t c)
{
	for (int y = r.y; y < r.y + r.h; y++)
		for (int x = r.x; x < r.x + r.w; x++)
			grid_put(g, x, y, look, c);
}

bool grid_has(const struct grid *g, struct rect r, int32_t c)
{
	for (int y = r.y < 0 ? 0 : r.y; y < r.y + r.h && y < g->h; y++)
		for (int x = r.x < 0 ? 0 : r.x; x < r.x + r.w && x < g->w; x++)
			if (g->cells[y * g->w + x].c == c)
				return true;
	return false;
}

static bool is_alphanumeric_at(const struct grid *g, int x, int y)
{
	int32_t c = x >= 0 && x < g->w ? g->cells[y * g->w + x].c : 0;
	return c > 0 && c < 128 && isalnum(c);
}

static bool has_word_at(const struct grid *g, int x, int y, const char *word)
{
	int n = 0;
	while (word[n] && x + n < g->w && g->cells[y * g->w + x + n].c == word[n])
		n++;
	return !word[n] && !is_alphanumeric_at(g, x - 1, y) && !is_alphanumeric_at(g, x + n, y);
}

struct rect grid_find_word(const struct grid *g, struct rect r, const char *word)
{
	for (int y = r.y < 0 ? 0 : r.y; y < r.y + r.h && y < g->h; y++)
		for (int x = r.x < 0 ? 0 : r.x; x < r.x + r.w; x++)
			if (has_word_at(g, x, y, word))
				return (struct rect){ x, y, (int)strlen(word), 1 };
	return (struct rect){ 0 };
}

void grid_look(struct grid *g, struct rect r, int look)
{
	for (int y = r.y; y < r.y + r.h; y++)
		for (int x = r.x; x < r.x + r.w; x++) {
			struct cell *cell = cell_at(g, x, y);
			if (cell)
				cell->look = (uint8_t)look;
		}
}

void grid_frame(struct grid *g, struct rect r, int look, const char *title)
{
	int right = r.x + r.w - 1, bottom = r.y + r.h - 1;
	for (int x = r.x + 1; x < right; x++) {
		grid_put(g, x, r.y, look, grid_glyph(g, GLYPH_DASH));
		grid_put(g, x, bottom, look, grid_glyph(g, GLYPH_DASH));
	}
	for (int y = r.y + 1; y < bottom; y++) {
		grid_put(g, r.x, y, look, grid_glyph(g, GLYPH_UP));
		grid_put(g, right, y, look, grid_glyph(g, GLYPH_UP));
	}
	grid_put(g, r.x, r.y, look, grid_glyph(g, GLYPH_TL));
	grid_put(g, right, r.y, look, grid_glyph(g, GLYPH_TR));
	grid_put(g, r.x, bottom, look, grid_glyph(g, GLYPH_BL));
	grid_put(g, right, bottom, look, grid_glyph(g, GLYPH_BR));
	if (title)
		grid_printf(g, r.x + 2, r.y, r.w - 4, look, " %s ", title);
}

struct style grid_style(int width, bool ascii)
{
	return (struct style){ .bold = "\001c", .dim = "\001b", .red = "\001d", .green = "\001e", .yellow = "\001f",
		.blue = "\001g", .off = "\001a", .pass = ascii ? "ok" : "\xe2\x9c\x93", .fail = ascii ? "FAILED" : "\xe2\x9c\x97",
		.unknown = "?", .skip = "-", .arrow = ascii ? "->" : "\xe2\x86\x92", .bar_full = ascii ? "#" : "\xe2\x96\x88",
		.bar_empty = ascii ? "-" : "\xe2\x96\x91", .width = width };
}

void cell_print(struct buf *b, const struct cell *cell)
{
	if (cell->c == 0)
		return;
	buf_code_point(b, (uint32_t)cell->c);
	for (int i = 0; i < MARKS_MAX && cell->mark[i]; i++)
		buf_code_point(b, (uint32_t)cell->mark[i]);
}

static char look_letter(int look)
{
	static const char plain[LOOK_COUNT + 1] = " dbrgyu123456", reversed[LOOK_COUNT + 1] = "#DBRGYU!@$%^&";
	int base = look & (LOOK_REVERSE - 1);
	return base >= LOOK_COUNT ? '?' : look & LOOK_REVERSE ? reversed[base] : plain[base];
}

static void end_line(struct buf *b)
{
	while (b->n && b->s[b->n - 1] == ' ')
		b->n--;
	buf_char(b, '\n');
}

void grid_print(struct buf *b, const struct grid *g, bool looks)
{
	for (int y = 0; y < g->h; y++) {
		for (int x = 0; x < g->w; x++)
			cell_print(b, &g->cells[y * g->w + x]);
		end_line(b);
	}
	for (int y = 0; looks && y < g->h; y++) {
		for (int x = 0; x < g->w; x++)
			buf_char(b, look_letter(g->cells[y * g->w + x].look));
		end_line(b);
	}
}
