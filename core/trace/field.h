/* field.h - the one way to read a field of a message or report.
 *
 * JSON libraries write the same value in different ways, so nothing here depends on the spelling: escapes are resolved
 * in keys and strings, 5.0 and 5e0 are 5, and null is the same as no field. Other fields of the object cannot affect
 * the result. A grader that must tell the learner about a missing field uses need_field.h. */
#ifndef DLAB_FIELD_H
#define DLAB_FIELD_H

#include "base/arena.h"
#include "base/json.h"
#include "canon.h"

enum field_state {
	FIELD_ABSENT,     /* or null */
	FIELD_UNREADABLE, /* it has another type, or is a number that does not fit */
	FIELD_READ,
};

/* The value as written, for json_same, json_item_next or the functions below; s == NULL if it is absent. */
struct slice field_value(struct slice object, const char *key);

/* These leave *out alone unless they return FIELD_READ. */
enum field_state field_int(struct slice object, const char *key, int64_t *out);
enum field_state field_bool(struct slice object, const char *key, bool *out);
/* The string is in the arena, and followed by a NUL. */
enum field_state field_string(struct arena *, struct slice object, const char *key, struct slice *out);

/* For pictures and wording, where a field that cannot be read changes no verdict. */
int64_t field_int_or(struct slice object, const char *key, int64_t otherwise);
bool field_is_true(struct slice object, const char *key);
/* The field is this string. */
bool field_is(struct slice object, const char *key, const char *string);
/* Both objects have the same value, or none, for each of the keys, which are separated by spaces. */
bool fields_same(struct slice a, struct slice b, const char *keys);
/* "msg_id" or "in_reply_to", as json_member_next gives a key. Only the trace reads those (trace.h). */
bool field_is_message_id(struct slice key);

/* The same for a value, such as an item of an array. slice_int reads an integer. */
bool json_text_is(struct slice value, const char *string);
bool json_text_string(struct arena *, struct slice value, struct slice *out);

/* A message or any part of it as a document, which the caller owns; NULL only if the text is not JSON. Each whole
 * number that fits into 64 bits is an integer, however it is written. Any other number is the nearest real. */
json_t *field_document(struct slice);

#endif
