/* json_string.h - the text of a JSON value, for displays. */
#ifndef DLAB_JSON_STRING_H
#define DLAB_JSON_STRING_H

#include "proto.h"

/* A string without its quotes and escapes, for which there is `room`, as for json_key. Any other value is unchanged. */
static inline struct slice json_unquoted(struct slice value, char *room, size_t cap)
{
	if (value.n < 2 || value.s[0] != '"')
		return value;
	return json_key((struct slice){ value.s + 1, value.n - 2 }, room, cap);
}

#endif
