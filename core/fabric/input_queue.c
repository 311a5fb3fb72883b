#include "route.h"

#include <stdlib.h>

#include "move_texts.h"

static size_t list_length(const struct input_list *l)
{
	return l->end - l->first;
}

static void list_add(struct input_list *l, struct queued_input input)
{
	if (l->end == l->cap) {
		size_t n = list_length(l);
		if (n)
			memmove(l->inputs, l->inputs + l->first, n * sizeof *l->inputs);
		l->first = 0;
		l->end = n;
		l->cap = 2 * n + 16;
		l->inputs = xrealloc(l->inputs, l->cap * sizeof *l->inputs);
	}
	l->inputs[l->end++] = input;
}

void input_queue_done(struct input_queue *q)
{
	free(q->messages.inputs);
	free(q->timers.inputs);
}

bool input_queue_is_empty(const struct input_queue *q)
{
	return !list_length(&q->messages) && !list_length(&q->timers);
}

size_t input_queue_messages(const struct input_queue *q)
{
	return list_length(&q->messages);
}

bool input_queue_add(struct input_queue *q, const struct link_item *item, int64_t now_ns)
{
	bool is_timer = item->kind == ITEM_TIMER;
	if (!is_timer && list_length(&q->messages) == QUEUED_MESSAGES_MAX)
		return false;
	q->is_in_timers &= !input_queue_is_empty(q);
	list_add(is_timer ? &q->timers : &q->messages, (struct queued_input){ *item, now_ns });
	return true;
}

static bool is_timer_next(struct input_queue *q)
{
	const struct input_list *timers = &q->timers;
	if (!list_length(timers))
		return false;
	if (!q->is_in_timers)
		q->timers_due_ns = timers->inputs[timers->end - 1].arrived_ns;
	return !list_length(&q->messages) || timers->inputs[timers->first].arrived_ns <= q->timers_due_ns;
}

bool input_queue_take(struct input_queue *q, struct queued_input *input)
{
	if (input_queue_is_empty(q))
		return false;
	q->is_in_timers = is_timer_next(q);
	struct input_list *from = q->is_in_timers ? &q->timers : &q->messages;
	assert(list_length(from) > 0);
	*input = from->inputs[from->first++];
	return true;
}

void input_queue_cancel_timer(struct input_queue *q, struct slice name)
{
	struct input_list *l = &q->timers;
	size_t kept = l->first;
	for (size_t i = l->first; i < l->end; i++)
		if (!slice_eq(l->inputs[i].item.body, name))
			l->inputs[kept++] = l->inputs[i];
	l->end = kept;
}

void input_queue_move_texts(struct input_queue *q, struct arena *arena)
{
	for (size_t i = q->messages.first; i < q->messages.end; i++)
		link_items_move_texts(&q->messages.inputs[i].item, 1, arena);
}
