/* grid.h - a screen as a value: cells with a character and a look, which a test can compare and term.c shows.
 *
 * Everything but term.c draws here. Nothing that is drawn can leave the grid: what lies outside is cut, characters that
 * could steer a terminal become "?", a wide character takes two cells, a combining one joins the cell before it. */
#ifndef DLAB_GRID_H
#define DLAB_GRID_H

#include "base/base.h"
#include "base/style.h"

enum look {
	LOOK_PLAIN, LOOK_DIM, LOOK_BOLD, LOOK_RED, LOOK_GREEN, LOOK_YELLOW, LOOK_BLUE,
	LOOK_TONE, /* the first of those that tell things apart: terms, owners, versions */
	LOOK_COUNT = LOOK_TONE + 6,
	LOOK_REVERSE = 16, LOOK_STRONG = 32
};
enum { MARKS_MAX = 2, GRID_MAX = 1000 };
enum { GRID_STYLE_MARK = 1 }; /* in a styled text, this byte and the next one select a look */

struct cell {
	int32_t c;               /* 0: the right half of a wide character */
	int32_t mark[MARKS_MAX]; /* combining characters, 0: none */
	uint8_t look;            /* enum look, | LOOK_REVERSE, | LOOK_STRONG */
};

struct rect {
	int x, y, w, h;
};

/* The rectangle without its first lines. */
static inline struct rect rect_below(struct rect r, int lines)
{
	return (struct rect){ r.x, r.y + lines, r.w, r.h - lines };
}

/* Removes that many lines from the top, or as many as it has, and returns them. */
static inline struct rect rect_take_top(struct rect *r, int lines)
{
	struct rect top = { r->x, r->y, r->w, lines < r->h ? lines : r->h };
	r->y += top.h;
	r->h -= top.h;
	return top;
}

/* What a click at a place means. */
enum spot_kind { SPOT_EVENT, SPOT_NODE, SPOT_TIME, SPOT_LAB, SPOT_KEY, SPOT_LINK, SPOT_ITEM };
struct spot {
	struct rect r;
	enum spot_kind kind;
	int64_t value; /* a seq, a node, a time at the left edge, an index of home, a key, a lane, a menu's item */
	int64_t more;  /* SPOT_TIME: the time at the right edge; SPOT_EVENT: the line of the list; SPOT_LINK: a lane */
};

struct grid {
	int w, h;
	struct cell *cells; /* owned; w * h */
	bool ascii;
	struct rect clip;   /* nothing is drawn outside it */
	int cursor_x, cursor_y; /* where the terminal's own cursor stands: on what is chosen */
	struct spot *spots;     /* owned */
	size_t spots_n, spots_cap;
};

/* The n'th tone, from 1 on; 0: none. */
static inline int look_tone(int n)
{
	return n > 0 ? LOOK_TONE + (n - 1) % (LOOK_COUNT - LOOK_TONE) : LOOK_PLAIN;
}

void grid_init(struct grid *, int w, int h, bool ascii);
void grid_done(struct grid *);
void grid_clear(struct grid *);
/* Confines drawing to the part of `r` inside the current clip. Returns the previous clip, to assign to `clip` later. */
struct rect grid_clip(struct grid *, struct rect r);
/* Writes a text into at most `columns` columns (-1: up to the edge of the clip), and returns the next column. A text
 * that is shortened ends in "...", never in part of a number. One with no room at all leaves a mark on its left. */
int grid_text(struct grid *, int x, int y, int columns, int look, struct slice);
int grid_str(struct grid *, int x, int y, int columns, int look, const char *);
int grid_printf(struct grid *, int x, int y, int columns, int look, const char *fmt, ...) PRINTF_LIKE(6, 7);
/* A text with the marks of grid_style in it, as rows.h and markdown.h write it; `look` where they say nothing. */
int grid_styled(struct grid *, int x, int y, int columns, int look, struct slice);
/* Several lines of a text, broken at spaces. Returns how many lines were used, at most r.h. If more were needed,
 * the last one ends in a mark. */
int grid_wrapped(struct grid *, struct rect r, int look, struct slice);
/* Removes the first line, as grid_wrapped breaks it, from a text that is not empty. */
struct slice grid_next_line(struct slice *, int columns);
/* The number of lines that grid_wrapped needs. */
int grid_count_lines(struct slice, int columns);
/* Puts an ellipsis in a cell, and erases the beginning of a number that it would interrupt. */
void grid_mark_cut(struct grid *, int x, int y);
void grid_put(struct grid *, int x, int y, int look, int32_t c);
void grid_fill(struct grid *, struct rect, int look, int32_t c);
/* Changes how cells look, not what they say. */
void grid_look(struct grid *, struct rect, int look);
void grid_frame(struct grid *, struct rect, int look, const char *title);
/* A place to click at. Where two lie over each other, the later one counts. */
void grid_spot(struct grid *, struct spot);
static inline void grid_node_spot(struct grid *g, struct rect r, int node)
{
	grid_spot(g, (struct spot){ .r = r, .kind = SPOT_NODE, .value = node });
}
/* The spot there; NULL: none. Borrowed until the next is added. */
const struct spot *grid_spot_at(const struct grid *, int x, int y);
/* A style whose marks grid_styled understands; they hold a control character, which no text of a node can. */
struct style grid_style(int width, bool ascii);

/* Glyphs that exist in ASCII too. */
#define GRID_GLYPHS(X) \
	X(BAR, 0x2588, '#') X(EMPTY, 0x2591, '.') X(DOT, 0x25cf, '*') X(RING, 0x25cb, 'o') X(GONE, 0x2717, 'x') \
	X(UP, 0x2502, '|') X(DASH, 0x2500, '-') X(TL, 0x250c, '+') X(TR, 0x2510, '+') X(BL, 0x2514, '+') X(BR, 0x2518, '+') \
	X(CURSOR, 0x25b6, '>') X(PASS, 0x2713, '+') X(LIGHT, 0x00b7, '.') X(MID, 0x2592, ':') X(HEAVY, 0x2593, '%') \
	X(TILDE, '~', '~') X(PAUSED, 0x2016, '=') X(ELLIPSIS, 0x2026, '~') X(ABOVE, 0x25b2, '^') X(BELOW, 0x25bc, 'v')

enum glyph {
#define X(name, utf8, ascii) GLYPH_##name,
	GRID_GLYPHS(X)
#undef X
};
int32_t grid_glyph(const struct grid *, enum glyph);
/* Whether a character has been drawn in `r`, so that a legend can leave out the others. */
bool grid_has(const struct grid *, struct rect r, int32_t c);
/* The first occurrence of ASCII text in `r`, as whole words; without width if there is none. */
struct rect grid_find_word(const struct grid *, struct rect r, const char *word);

/* The grid as text, a line a row, without the spaces at their ends. With `looks` a second block: a letter for each
 * cell that is not plain. */
void grid_print(struct buf *, const struct grid *, bool looks);
/* One cell as UTF-8. */
void cell_print(struct buf *, const struct cell *);

#endif
