/* arena_text.h - strings that move into an arena, so that nothing is left to free. */
#ifndef DLAB_ARENA_TEXT_H
#define DLAB_ARENA_TEXT_H

#include <stdlib.h>

#include "arena.h"
#include "files.h"

/* Frees the string. NULL becomes "". */
static inline const char *arena_adopt(struct arena *a, char *owned)
{
	const char *text = arena_copy(a, slice_of(owned)).s;
	free(owned);
	return text;
}

/* A file of at most `limit` bytes, followed by a NUL. SLICE_NONE and an error. */
static inline struct slice arena_read(struct arena *a, const char *path, size_t limit, struct err *e)
{
	struct buf file = {};
	struct slice text = file_read(path, limit, &file, e) == 0 ? arena_copy(a, buf_as_slice(&file)) : SLICE_NONE;
	buf_done(&file);
	return text;
}

#endif
