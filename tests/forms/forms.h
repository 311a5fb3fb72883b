/* forms.h - the ways in which JSON libraries write one message, and the filter that gives them to any node.
 *
 * The filter is linked into a copy of dlab, between the nodes' pipes and the router (filter.c). The node is therefore
 * started as usual, and the router reads exactly the bytes that another library would have written.
 *
 *   FORMS         names of forms, separated by commas. Without any, the filter only records the node's fields
 *   FORMS_FIELDS  the file for those fields (struct_fields.h) */
#ifndef DLAB_FORMS_H
#define DLAB_FORMS_H

#include "base/base.h"

/* run.py reads this table. Each form is in one of the two combinations, and the forms of one go together. */
#define FORMS(X) \
	X(SORTED_KEYS, "sorted-keys", "struct")         /* Go's maps */ \
	X(CRLF, "crlf", "struct") \
	X(ESCAPES, "escapes", "struct")                 /* of = < > & ' / and non-ASCII: Gson, Go, PHP, Python */ \
	X(ZERO_IDS, "zero-ids", "struct")               /* 0 for an unset msg_id or in_reply_to */ \
	X(ZERO_FIELDS, "zero-fields", "struct")         /* the zero value of each field of the other message types */ \
	X(OMITTED_NULLS, "omitted-nulls", "struct")     /* in reports and between nodes: Gson, Go's omitempty */ \
	X(HUGE_FIELD, "huge-field", "struct")           /* a private field of 2^63 or more */ \
	X(LONG_IDS, "long-ids", "struct")               /* a timestamp in nanoseconds */ \
	X(NEGATIVE_IDS, "negative-ids", "struct") \
	X(UNSIGNED_IDS, "unsigned-ids", "struct")       /* just below 2^64 */ \
	X(REVERSED_KEYS, "reversed-keys", "map") \
	X(SPACES, "spaces", "map") \
	X(ESCAPED_LETTERS, "escaped-letters", "map")    /* the first letter of each key and string */ \
	X(FLOATS, "floats", "map")                      /* 5.0 and 1.0E10: Gson */ \
	X(NULLS, "nulls", "map")                        /* null for each unset field */ \
	X(FRACTION_FIELD, "fraction-field", "map")      /* a private field with more digits than a double has */ \
	X(NUMBERED_REPLIES, "numbered-replies", "map")  /* each reply has a msg_id */ \
	X(EXTRA_KEYS, "extra-keys", "map")              /* each reply names its sender */ \
	X(IDS_FROM_ZERO, "ids-from-zero", "map") \
	X(IDS_PER_PEER, "ids-per-peer", "map") \
	X(RANDOM_IDS, "random-ids", "map")

enum form {
#define X(id, name, combination) FORM_##id,
	FORMS(X)
#undef X
	FORM_COUNT
};

typedef uint32_t form_set;
#define FORM(id) ((form_set)1 << FORM_##id)

/* Appends a valid JSON value in the spelling of these forms: its order of keys, spaces, escapes and numbers. */
void spelling_write(struct buf *, struct slice value, form_set);
/* Appends a valid JSON value with 5 for 5.0. With `strings`, also without spaces and needless escapes. */
void spelling_undo(struct buf *, struct slice value, bool strings);

#endif
