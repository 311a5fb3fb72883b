/* buf_take.h - the last step of building a string that should live in an arena. */
#ifndef DLAB_BUF_TAKE_H
#define DLAB_BUF_TAKE_H

#include "arena.h"

/* Copies the text into the arena, where a NUL follows it, and frees the buffer. */
static inline struct slice buf_take(struct arena *a, struct buf *b)
{
	struct slice text = arena_copy(a, buf_as_slice(b));
	buf_done(b);
	return text;
}

#endif
