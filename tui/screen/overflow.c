#include "overflow.h"

#include <stdio.h>

#include "base/shorten.h"
#include "base/text.h"

/* The longest prefix that leaves a column for the mark. */
static struct slice prefix(struct slice s, int columns)
{
	size_t n = 0;
	for (struct slice rest = s; rest.n; n = s.n - rest.n)
		if ((columns -= text_char_columns(text_next(&rest))) < 1)
			break;
	return (struct slice){ s.s, shorten_boundary(s, n) };
}

int overflow_text(struct grid *g, int x, int y, int columns, int look, const char *text)
{
	struct slice s = slice_of(text);
	if (columns < 1 || (int)text_columns(s) <= columns)
		return grid_text(g, x, y, columns < 1 ? 0 : columns, look, s);
	x = grid_text(g, x, y, columns, look, prefix(s, columns));
	grid_put(g, x, y, look, grid_glyph(g, GLYPH_ELLIPSIS));
	return x + 1;
}

void overflow_centred(struct grid *g, int x, int y, int columns, int look, const char *text)
{
	struct slice s = slice_of(text);
	int used = (int)text_columns(s);
	if (used > columns)
		used = (int)text_columns(prefix(s, columns)) + 1;
	int indent = used < columns ? (columns - used) / 2 : 0;
	overflow_text(g, x + indent, y, columns - indent, look, text);
}

void overflow_count(struct grid *g, int x, int y, int columns, int n, const char *what)
{
	char text[80];
	snprintf(text, sizeof text, "%d more%s%s", n, *what ? " " : "", what);
	grid_put(g, x, y, LOOK_YELLOW, grid_glyph(g, GLYPH_ELLIPSIS));
	if (columns > 2)
		overflow_text(g, x + 2, y, columns - 2, LOOK_YELLOW, text);
}

void overflow_scroll(struct grid *g, struct rect r, bool above, bool below)
{
	if (above)
		grid_put(g, r.x + r.w - 1, r.y, LOOK_YELLOW, grid_glyph(g, GLYPH_ABOVE));
	if (below)
		grid_put(g, r.x + r.w - 1, r.y + r.h - 1, LOOK_YELLOW, grid_glyph(g, GLYPH_BELOW));
}

void overflow_cover(struct grid *g, struct rect r)
{
	for (int y = r.y; y < r.y + r.h && y < g->h; y++)
		for (int x = r.x; x < r.x + r.w && x < g->w; x++)
			if (g->cells[y * g->w + x].c != ' ') {
				grid_mark_cut(g, r.x - 1, y);
				break;
			}
	grid_fill(g, r, LOOK_PLAIN, ' ');
}
