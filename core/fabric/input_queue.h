/* input_queue.h - the messages and timers that wait for a slow node (FAULT_SLOW).
 *
 * Messages keep their order. A timer that is due goes ahead of them, so that an overloaded node still sends its
 * heartbeats. A timer that comes due while other timers are handled lets one message pass first, because two timers
 * could otherwise take turns for ever. */
#ifndef DLAB_INPUT_QUEUE_H
#define DLAB_INPUT_QUEUE_H

#include "arena.h"
#include "link.h"

/* Bounds the memory that a collapsed node takes. */
enum { QUEUED_MESSAGES_MAX = 100000 };

struct queued_input {
	struct link_item item;
	int64_t arrived_ns;
};

struct input_list {
	struct queued_input *inputs; /* owned; those from `first` to `end` wait */
	size_t first, end, cap;
};

/* All zero: empty. */
struct input_queue {
	struct input_list messages, timers;
	bool is_in_timers;      /* the last input that was taken was a timer */
	int64_t timers_due_ns;  /* then: only timers that were due by this time go ahead of the next message */
};

void input_queue_done(struct input_queue *);
bool input_queue_is_empty(const struct input_queue *);
size_t input_queue_messages(const struct input_queue *);
/* False for a message that finds the queue full. */
bool input_queue_add(struct input_queue *, const struct link_item *, int64_t now_ns);
/* False if the queue is empty. */
bool input_queue_take(struct input_queue *, struct queued_input *);
/* The node has cancelled this timer or set it again, so it must not fire for its old deadline. */
void input_queue_cancel_timer(struct input_queue *, struct slice name);
/* See fabric_ops.move_texts. */
void input_queue_move_texts(struct input_queue *, struct arena *);

#endif
