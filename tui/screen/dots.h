/* dots.h - lines and curves made of Braille dots, two across and four down in each cell.
 *
 * A cell is twice as high as it is wide, so the dots form a square raster. Dots never overwrite text. In ASCII, a cell
 * with any dot is a full stop. */
#ifndef DLAB_DOTS_H
#define DLAB_DOTS_H

#include "grid.h"

enum { DOTS_ACROSS = 2, DOTS_DOWN = 4 };

/* A position in cells: { 0.5, 0.5 } is the middle of the first cell. */
struct xy {
	double x, y;
};

static inline struct xy xy_between(struct xy a, struct xy b, double part)
{
	return (struct xy){ a.x + (b.x - a.x) * part, a.y + (b.y - a.y) * part };
}

/* The middle of box number `index` of `n` boxes, each `w` by `h`, on the largest ellipse that keeps them all inside the
 * rectangle and is at most `aspect` times as wide as high. The first is at the top; an index may lie between two. */
struct xy xy_on_ring(struct rect, int w, int h, int n, double index, double aspect);
/* The cell that holds a position. Rounding errors, which differ between processors, do not change it. */
struct rect xy_cell(struct xy);
void dots_put(struct grid *, struct xy, int look);
void dots_line(struct grid *, struct xy from, struct xy to, int look);
bool is_dots(int32_t c);
/* Whether a character is a Braille pattern with this dot. */
bool dots_has(int32_t c, int column, int row);

#endif
