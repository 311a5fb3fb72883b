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

/* --- animation.c: a series of screens as one looping SVG image, animated by CSS alone.
 *
 * Screens are taken apart into words, filled cells and dots. Each distinct piece is written once, with the frames in
 * which it is visible, so the size depends on how much changes. */

struct animation;

struct animation *animation_new(void);
void animation_free(struct animation *);
/* Appends a frame that lasts `ms`. All frames have the same size. */
void animation_add(struct animation *, const struct grid *, int ms);
/* Makes the latest frame the one for viewers that do not animate. By default it is the first. */
void animation_set_poster(struct animation *);
/* Appends the image. There is at least one frame. */
void animation_print(struct buf *, const struct animation *, const char *title);
/* Appends an element for an HTML page, which shows these cells and whose script chooses the frame. Each group lists in
 * `data-frames` the times at which it appears, disappears, appears, and so on. The poster's groups have the class
 * `on`. */
void animation_print_frames(struct buf *, const struct animation *, struct rect cells);

#endif
