/* demo_messages.h - the messages that the nodes of a demo have sent, for the conditions `sent` and `flying`. */
#ifndef DLAB_DEMO_MESSAGES_H
#define DLAB_DEMO_MESSAGES_H

#include "event.h"
#include "lanes.h"

struct demo_message {
	uint64_t msg;
	size_t body, body_n; /* in `bodies` of its type */
	int16_t src;
	bool flying;         /* between two nodes, and neither delivered nor dropped */
	bool counts;         /* its sender has not restarted since, and did not withhold it */
};

struct demo_message_type {
	struct buf name, bodies;      /* owned */
	struct demo_message *message; /* owned; in the order sent */
	size_t messages, messages_cap;
};

/* All zero: none. */
struct demo_messages {
	struct demo_message_type *type; /* owned */
	size_t types;
};

void demo_messages_done(struct demo_messages *);
/* The next event, in order. `type` is the name of its message's type. */
void demo_messages_add(struct demo_messages *, const struct lanes *, const struct event *, struct slice type);
/* NULL if no node has sent a message of this type. */
const struct demo_message_type *demo_messages_of(const struct demo_messages *, struct slice type);

static inline struct slice demo_message_body(const struct demo_message_type *t, const struct demo_message *m)
{
	return (struct slice){ m->body_n ? t->bodies.s + m->body : "", m->body_n };
}

#endif
