/* long_dash.h - the typographic dashes that web pages and word processors put in place of "-" and "--". */
#ifndef DLAB_LONG_DASH_H
#define DLAB_LONG_DASH_H

#include "base.h"

/* The code point of the first such dash in the word; 0 if it has none. */
unsigned long_dash_find(struct slice word);
/* Whether the word starts like an option, and has such a dash before any "=". */
bool long_dash_in_option(const char *word);
/* Replaces each such dash with "-", in place. */
void long_dash_replace(char *word);
/* Respells such an option in place: "-" before a single letter, otherwise "--". A value after "=" is kept. */
void long_dash_fix_option(char *word);

#endif
