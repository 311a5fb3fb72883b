/* picture.h - a screen as an SVG picture, for documents. */
#ifndef DLAB_PICTURE_H
#define DLAB_PICTURE_H

#include "grid.h"

/* Appends. A standalone picture: in the chosen theme, or else light or dark as the reader's page is,
 * every character in its column whatever the font. */
void picture_print(struct buf *, const struct grid *, const char *title);

/* The steps of picture_print, for animations. picture_begin appends all that precedes the content, with more CSS. */
void picture_begin(struct buf *, int columns, int rows, const char *title, const char *style);
/* The same for an element of an HTML page, which shows only these cells. The page sets its size and background. */
void picture_begin_inline(struct buf *, struct rect cells);
/* `svg` is one element, borrowed for the call. A background must be drawn before the other elements. */
typedef void picture_piece_fn(void *ctx, const char *svg, bool background);
/* With `fine`, the markup is shorter and each digit is a piece of its own, so that a counter reuses its pieces. */
void picture_pieces(const struct grid *, bool fine, picture_piece_fn *, void *ctx);

#endif
