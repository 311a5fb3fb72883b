/* slice_split.h - the parts of a slice. A function whose name has `take` also removes that part from the slice. */
#ifndef DLAB_SLICE_SPLIT_H
#define DLAB_SLICE_SPLIT_H

#include "compare.h"

/* Without its first n bytes, or as many as it has. */
static inline struct slice slice_skip(struct slice s, size_t n)
{
	n = size_min(n, s.n);
	return n ? (struct slice){ s.s + n, s.n - n } : s;
}

/* All of it if the byte does not occur. */
static inline struct slice slice_before(struct slice s, char end)
{
	const char *at = s.n ? memchr(s.s, end, s.n) : NULL;
	return at ? (struct slice){ s.s, (size_t)(at - s.s) } : s;
}

/* It also removes the separator, which is not part of the result. */
static inline struct slice slice_take_until(struct slice *s, char separator)
{
	struct slice taken = slice_before(*s, separator);
	*s = slice_skip(*s, taken.n + 1);
	return taken;
}

static inline struct slice slice_take_line(struct slice *s)
{
	return slice_take_until(s, '\n');
}

/* False, and no change, if it does not begin with the prefix. */
static inline bool slice_take_prefix(struct slice *s, const char *prefix)
{
	if (!slice_starts_with(*s, prefix))
		return false;
	*s = slice_skip(*s, strlen(prefix));
	return true;
}

/* A JSON string without its quotes; any other value as it is. Escapes are not resolved. */
static inline struct slice slice_unquoted(struct slice json)
{
	return json.n >= 2 && json.s[0] == '"' ? (struct slice){ json.s + 1, json.n - 2 } : json;
}

#endif
