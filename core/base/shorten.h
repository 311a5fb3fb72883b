/* shorten.h - shortens text for display. A shortened text ends in "...", and never in part of a number: 10704 is shown
 * whole or not at all, because "107..." is too easily read as a value. */
#ifndef DLAB_SHORTEN_H
#define DLAB_SHORTEN_H

#include "base.h"

/* The last offset up to `at` that is inside neither a UTF-8 sequence nor a number, such as 10704 or 1.25. */
size_t shorten_boundary(struct slice, size_t at);
/* Copies a text into `cap` bytes, including the NUL. `cap` is at least 4. */
void shorten_copy(char *to, size_t cap, struct slice);
/* Like text_add, but keeps numbers whole. */
size_t shorten_add(struct buf *, struct slice, size_t columns, bool ascii);
/* A node's name in at most `columns`, which are at least 2. It keeps its end, where replicas differ: "repl~-1".
 * Returns `name` if that fits, and otherwise `room`. */
enum { SHORT_NAME_MAX = 32 };
const char *shorten_name(char room[SHORT_NAME_MAX + 1], const char *name, int columns);

#endif
