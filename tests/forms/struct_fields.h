/* struct_fields.h - the fields of the one struct that a node could use for all its messages, and another for reports.
 *
 * A run without forms appends a line `STRUCT TYPE KEY ZERO` to a file for each field that it sees in a type of message,
 * such as `0 vote term 0`. A run with forms reads that file. */
#ifndef DLAB_STRUCT_FIELDS_H
#define DLAB_STRUCT_FIELDS_H

#include "base/base.h"

enum node_struct { STRUCT_MESSAGE, STRUCT_REPORT };

void struct_fields_record(const char *path, enum node_struct, struct slice type, struct slice body);
void struct_fields_load(const char *path);

/* Appends `,"KEY":0` or its like for each field that no message of this type has. A real node could not write a zero
 * for an optional field either, because the zero would be a value. */
void struct_fields_add_zeros(struct buf *, enum node_struct, struct slice type, struct slice body);
/* Appends `,"KEY":null` for each field that the body lacks. */
void struct_fields_add_nulls(struct buf *, enum node_struct, struct slice body);
/* The key is a field of the struct for messages, but not of this type. */
bool struct_fields_is_unused(struct slice type, struct slice key);

#endif
