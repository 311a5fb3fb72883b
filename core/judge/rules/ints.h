/* ints.h - lists of whole numbers, read where they stand in an answer: thousands of answers have hundreds each. */
#ifndef DLAB_INTS_H
#define DLAB_INTS_H

#include "trace/proto.h"

enum { INTS_MAX = LINE_MAX_BYTES / 2 }; /* in one line */

/* The numbers of a list that is known to be valid JSON, in its order, and how many they are; -1: it is no such list.
 * null is an empty one: that is what Go writes. out has room for INTS_MAX. */
int ints_read(struct slice list, int64_t *out);

#endif
