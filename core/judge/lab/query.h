/* query.h - short forms for what every lab does: keep its state, and go through events and operations. */
#ifndef DLAB_QUERY_H
#define DLAB_QUERY_H

#include "lab.h"

/* The lab's state for this run (play_data), zeroed at its first use. */
#define PLAY_STATE(p, type) ((type *)play_state((p), sizeof(type)))
void *play_state(struct play *, size_t size);

/* The message or the request has this type. False for NULL. */
bool event_is(const struct play *, const struct event *, const char *type);
bool op_is(const struct op *, const char *type);

/* The first event of a kind after place `since`; NULL if there is none. A `type` of NULL matches any. */
const struct event *event_after(const struct play *, uint64_t since, int kind, const char *type);
/* The first operation from *index on; moves the index past it. */
const struct op *op_from(const struct play *, size_t *index, const char *type);

/* Both loops declare their variable, and also visit what their body adds to the run. */
#define FOR_EVENTS(e, p, since, kind, type) \
	for (const struct event *(e) = event_after(p, since, kind, type); (e); (e) = event_after(p, (e)->seq, kind, type))
#define FOR_OPS(name, p, type) \
	for (size_t name##_index = 0, name##_once = 1; name##_once; name##_once = 0) \
		for (const struct op *(name); ((name) = op_from(p, &name##_index, type));)

#endif
