/* body_fields.h - prints the start of a message's body on one line, as `term=2 leader="n1"`. A body may be truncated
 * anywhere, so a parser for whole documents cannot do this. The output stops soon after DECODED_TEXT_SIZE bytes. */
#ifndef DLAB_BODY_FIELDS_H
#define DLAB_BODY_FIELDS_H

#include "framing.h"

/* A JSON object as its fields, other text as it is, and binary data as its size. */
void body_print(struct buf *, struct unit);
void body_print_size(struct buf *, size_t bytes);
/* A string inside a binary message: in quotes, or else as its size. */
void body_print_string(struct buf *, struct unit);
/* As numbered fields, since only the .proto file has their names. */
void body_print_protobuf(struct buf *, struct unit);
/* Leaves out the member whose value is `omitted`, a result of body_json_member; or none. */
void body_print_json(struct buf *, struct slice object, struct slice omitted);

bool body_is_json_object(struct slice);
/* The size of the JSON value that begins here; 0 if its end is missing. It matches only brackets and quotes. */
size_t body_json_extent(struct slice);
/* The same for a value that comes in pieces. All zero: at its beginning. */
struct json_scan {
	size_t depth;
	bool in_string, is_escaped;
};
size_t body_json_scan(struct json_scan *, struct slice piece);
/* A top-level value as it was written, ignoring the key's case. SLICE_NONE if it is absent or truncated. */
struct slice body_json_member(struct slice object, const char *key);

#define BODY_SPACES " \t\r\n"

#endif
