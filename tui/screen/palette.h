/* palette.h - colours for the values of a table. There are only six, so two values may prefer the same one. A value
 * gives way if that would make it look like a different value in its own column or the one before. */
#ifndef DLAB_PALETTE_H
#define DLAB_PALETTE_H

#include "grid.h"

enum { PALETTE_VALUES = 256, PALETTE_TONES = LOOK_COUNT - LOOK_TONE };

/* All zero: empty. */
struct palette {
	uint8_t tone[PALETTE_VALUES]; /* by value; from 1, and 0 until it is added */
	int used[PALETTE_TONES];      /* 2 + the last column that has this tone */
};

/* Call it for each cell, column by column from 0. `preferred` is as for look_tone, and 0 means no colour. */
void palette_add(struct palette *, uint8_t value, int preferred, int column);
/* For values that are all seen together, and prefer the tone of their number. Reserved looks are avoided too. */
void palette_reserve(struct palette *, int look);
void palette_add_all(struct palette *, const bool is_wanted[PALETTE_VALUES]);
/* A value that was not added has its preferred tone. */
int palette_look(const struct palette *, uint8_t value, int preferred);

#endif
