/* gob.h - reads Go's gob encoding, as the documentation of encoding/gob specifies it. A stream defines each type once,
 * with the names of its fields, and later values refer to the type by number.
 *
 * A reader that meets a malformed or truncated value sets `failed`, and returns zeros from then on. */
#ifndef DLAB_GOB_H
#define DLAB_GOB_H

#include "base.h"

enum { GOB_TYPES_MAX = 64, GOB_FIRST_USER_TYPE = 64 };

struct gob_reader {
	struct slice rest;
	bool failed;
	const char *continued_at; /* it stopped here, at a type definition inside a value; a later message has the rest */
};

/* The types of one stream, as they were encoded. All zero: none. */
struct gob_types {
	struct { int64_t id; size_t at; } type[GOB_TYPES_MAX];
	int n;
	struct buf definitions;
};

/* In the order of the fields of Go's wireType. The later ones are types that encode themselves. */
enum gob_kind { GOB_UNKNOWN, GOB_ARRAY, GOB_SLICE, GOB_STRUCT, GOB_MAP, GOB_LAST_KIND = 7 };

struct gob_type {
	enum gob_kind kind;
	int64_t id, key, element;
	struct slice name;        /* borrowed from the types, as `fields` is */
	uint64_t field_count;
	struct gob_reader fields; /* for gob_next_field */
};

uint64_t gob_uint(struct gob_reader *);
int64_t gob_int(struct gob_reader *);
struct slice gob_string(struct gob_reader *);

struct gob_type gob_parse_type(struct slice definition);
/* Returns the field's name. */
struct slice gob_next_field(struct gob_type *, int64_t *type_id);
/* A type that does not fit in the table stays unknown. */
void gob_define(struct gob_types *, int64_t id, struct slice definition);
struct gob_type gob_find_type(const struct gob_types *, int64_t id);
/* Prints a message's value, such as `Term=2 Granted=false`, and learns the types that are defined inside it. */
void gob_print(struct buf *, struct gob_types *, int64_t type_id, struct gob_reader *);

#endif
