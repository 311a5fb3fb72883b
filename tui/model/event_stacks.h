/* event_stacks.h - from an event of a failed run to the learner's source (call_stacks.h).
 * Strings are borrowed until source_close. */
#ifndef DLAB_EVENT_STACKS_H
#define DLAB_EVENT_STACKS_H

#include "trace/call_stacks.h"
#include "source.h"

/* The run's table; or NULL. It is added shortly after the run has ended. */
const json_t *source_call_stacks(struct source *);
/* Where a message was sent, also for its arrival or loss; or where a node crashed or hung. */
struct call_stack event_stack(struct source *, const struct event *);

struct handler_action {
	const char *file; /* that was saved; or NULL */
	uint64_t seq;     /* of the message that was sent; or 0 */
	struct stack_frame place;
};

/* Of the handler that an event started or came from: the files that it saved, and then its messages, which leave when
 * it returns. Fills at most `max`, and returns how many there are. */
size_t handler_actions(struct source *, const struct event *, struct handler_action *, size_t max);

#endif
