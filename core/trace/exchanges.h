/* exchanges.h - links each reply to its request while a trace grows. Others ask trace.h or stored_links.h.
 *
 * An exchange is a sender, a receiver and a msg_id. Retransmissions with one id belong to one exchange. An id is any
 * 64-bit integer, signed or not, or any other JSON value but null, because the services echo those too.
 *
 * A node that uses one struct for all messages writes 0 for the ids that it has not set. But 0 can also be its first
 * real id. So a message with "msg_id":0 that has an in_reply_to too is a request only if it is the sender's one such
 * message to that receiver, and only TYPE_ok or an error answers it. */
#ifndef DLAB_EXCHANGES_H
#define DLAB_EXCHANGES_H

#include "trace.h"

/* All zero: empty. */
struct exchanges {
	struct exchange *all; /* owned; [0] is unused */
	uint32_t n, cap;
	uint32_t *buckets;    /* owned; `cap` chains, by sender and id */
	struct message_link *messages; /* owned; by message number */
	uint64_t messages_cap;
};

/* The names of the events' types. */
struct type_names {
	struct slice (*of)(void *ctx, uint16_t type);
	void *ctx;
};

/* Records the next event of a run, and sets its `request`. */
void exchanges_add(struct exchanges *, struct type_names, struct event *);
void exchanges_done(struct exchanges *);
size_t exchanges_memory(const struct exchanges *);

/* These take a message's number. Those that return an event give its seq, or 0. */
uint64_t exchanges_first_event(const struct exchanges *, uint64_t msg);
uint32_t exchanges_request(const struct exchanges *, uint64_t msg);
uint64_t exchanges_first_reply(const struct exchanges *, uint64_t msg);
/* 0 if the message has no msg_id. */
uint32_t exchanges_number(const struct exchanges *, uint64_t msg);
/* The message has a msg_id that is more than an unset field. */
bool exchanges_has_id(const struct exchanges *, uint64_t msg);
int64_t exchanges_id(const struct exchanges *, uint64_t msg);

#endif
