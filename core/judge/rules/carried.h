/* carried.h - which messages had a number in them: to tell the way of a value in a verdict, never to judge by it. How
 * nodes write to one another is their own affair. */
#ifndef DLAB_CARRIED_H
#define DLAB_CARRIED_H

#include "judge/lab/lab.h"

/* The JSON text has this number as a value, or as a whole number inside a string or key. Message ids do not count. */
bool text_holds_number(struct slice text, int64_t number);
/* It has this JSON string, number or boolean as a value or key. */
bool text_holds_value(struct slice text, struct slice value);

/* The next SEND, RECV or DROP of a message between nodes that holds the number, at the place `from` or after it, up to
 * `until`; NULL: none. */
const struct event *next_carrying(struct play *, int kind, int64_t number, uint64_t from, uint64_t until, lane_set src,
	lane_set dst);
/* The last RECV from `from` to `until` of a message between nodes that holds this JSON value; or NULL. */
const struct event *last_arrival_of(struct play *, struct slice value, lane_set src, lane_set dst, uint64_t from,
	uint64_t until);

#endif
