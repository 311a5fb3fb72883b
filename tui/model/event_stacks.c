#include "event_stacks.h"

#include "trace/node_steps.h"

enum { LOOK_AHEAD = 256 };

struct call_stack event_stack(struct source *s, const struct event *e)
{
	const struct event *sent = source_sent(s, e);
	return call_stack_at(source_call_stacks(s), sent ? sent->seq : e->seq);
}

static void add_action(struct handler_action *out, size_t max, size_t *n, struct handler_action action)
{
	if (*n < max)
		out[*n] = action;
	++*n;
}

size_t handler_actions(struct source *s, const struct event *e, struct handler_action *out, size_t max)
{
	const json_t *table = source_call_stacks(s);
	bool is_input = step_receiver(source_lanes(s), e) != LANE_NONE;
	if (!table || (!is_input && step_writer(source_lanes(s), e) == LANE_NONE))
		return 0;
	uint64_t handler = is_input ? e->seq : e->cause;
	size_t n = 0;
	struct file_write write;
	for (size_t i = 0; call_stacks_write(table, handler, i, &write); i++)
		if (write.stack.n)
			add_action(out, max, &n, (struct handler_action){ .file = write.name, .place = write.stack.frame[0] });
	for (uint64_t seq = handler + 1; seq <= handler + LOOK_AHEAD; seq++) {
		const struct event *later = source_at(s, seq);
		if (!later || later->cause != handler || (later->kind != EVENT_SEND && later->kind != EVENT_REPLY))
			continue;
		struct call_stack stack = call_stack_at(table, seq);
		if (stack.n)
			add_action(out, max, &n, (struct handler_action){ .seq = seq, .place = stack.frame[stack.site] });
	}
	return n;
}
