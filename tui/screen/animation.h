/* animation.h - a series of screens as one looping SVG image, animated by CSS alone.
 *
 * Screens are taken apart into words, filled cells and dots. Each distinct piece is written once, with the frames in
 * which it is visible, so the size depends on how much changes. */
#ifndef DLAB_ANIMATION_H
#define DLAB_ANIMATION_H

#include "grid.h"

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
