/* message_fields.h - reads message bodies from a run file, which may hold anything. */
#ifndef DLAB_MESSAGE_FIELDS_H
#define DLAB_MESSAGE_FIELDS_H

#include "field.h"
#include "proto.h"

static inline bool body_is_object(struct slice body)
{
	return body.n && body.s[0] == '{' && json_valid(body, NULL);
}

/* A non-negative integer member of a valid object; otherwise -1. */
static inline int64_t body_number(struct slice body, const char *key)
{
	int64_t n = field_int_or(body, key, -1);
	return n >= 0 ? n : -1;
}

#endif
