/* observer.h - builds a chart from a run's events and a lab's description (lab_picture.h).
 *
 * It keeps the bodies of requests and of messages in flight, and passes on only valid bodies. Every event of a
 * failure (observed_failure.h) gets a marked item in the timeline, whether or not the description draws it. */
#ifndef DLAB_OBSERVER_H
#define DLAB_OBSERVER_H

#include "call_origin.h"
#include "lab_picture.h"
#include "observed_failure.h"

enum { OBSERVER_MESSAGES = 128 };

struct kept_message {
	char *body;          /* owned; NULL: the slot is free */
	uint32_t seq, ms;
	uint32_t request;    /* the event that it replies to, or 0 */
	uint32_t keep_until; /* the message with the lowest is replaced first */
	int16_t src, dst;
	enum call_origin origin; /* of a client's request */
};

struct observer {
	const struct lab_picture *picture; /* static */
	struct observed_failure failure;
	struct chart chart;
	uint64_t seq;                      /* after this event */
	lane_set down;                     /* nodes that have crashed and not restarted */
	lane_set cited_down;               /* those of them whose crash is evidence */
	void *memory;                      /* owned */
	struct kept_message message[2 * OBSERVER_MESSAGES]; /* those of nodes, then those of clients */
	size_t bytes;                      /* of a clone, when it was made */
};

struct observer *observer_new(const struct lab_picture *, int nodes, const struct observed_failure *);
struct observer *observer_clone(const struct observer *);
void observer_free(struct observer *); /* accepts NULL */
/* The kinds of events, as bits, that observer_apply needs. */
uint64_t observer_kinds(const struct observer *);
/* The next event, in order. */
void observer_apply(struct observer *, const struct lanes *, const struct event *);

#endif
