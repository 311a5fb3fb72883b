/* guide_keys.h - what the reader can do in a guide that the dashboard shows. */
#ifndef DLAB_GUIDE_KEYS_H
#define DLAB_GUIDE_KEYS_H

#include "model/dash.h"

/* --- guide_find.c: searches the guide that the dashboard shows. Case, styles and line breaks are ignored, and the
 * folds open if they contain a match --- */

/* The length in bytes of a match of `phrase` at the start of a styled text; 0 if there is none. */
size_t guide_match_length(struct slice text, const char *phrase);
/* Scrolls to the next (by > 0) or previous line where a match of `find` starts, wrapping around at the ends. */
void guide_find(struct dash *, int by);
/* Scrolls to the first line that begins with the phrase, if there is one. */
void guide_go_to(struct dash *, const char *phrase);

/* --- guide_folds.c: opens and closes the folds of the guide that the dashboard shows. They all move together --- */
/* Wraps the text again. What is at the top of the window stays there, unless it is folded away. */
void guide_folds_set(struct dash *, bool open);
/* The key: toggles the folds, and brings the nearest one into view. */
void guide_folds_key(struct dash *, const char *arg);
/* Whether a line of dash.guide is the title of a fold. */
bool guide_line_is_fold(struct slice line);

#endif
