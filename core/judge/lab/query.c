#include "query.h"

void *play_state(struct play *p, size_t size)
{
	if (!play_data(p))
		play_set_data(p, arena_zero(play_arena(p), size));
	return play_data(p);
}

bool event_is(const struct play *p, const struct event *e, const char *type)
{
	return e && slice_is(trace_type_name(play_trace(p), e->type), type);
}

bool op_is(const struct op *op, const char *type)
{
	return op && op->f && strcmp(op->f, type) == 0;
}

const struct event *event_after(const struct play *p, uint64_t since, int kind, const char *type)
{
	const struct trace *trace = play_trace(p);
	for (uint64_t seq = since + 1, last = trace_count(trace); seq <= last; seq++) {
		const struct event *e = trace_at(trace, seq);
		if (e->kind == kind && (!type || event_is(p, e, type)))
			return e;
	}
	return NULL;
}

const struct op *op_from(const struct play *p, size_t *index, const char *type)
{
	while (*index < history_count(play_history(p))) {
		const struct op *op = history_at(play_history(p), (*index)++);
		if (!type || op_is(op, type))
			return op;
	}
	return NULL;
}
