#include "message_fault.h"

bool message_fault_can_name(const struct trace *t, const struct event *e)
{
	const struct lanes *l = trace_lanes(t);
	return e->kind == EVENT_SEND && e->src != e->dst && !lane_is_client(l, e->src) && !lane_is_client(l, e->dst);
}

struct fault message_fault(const struct trace *t, const struct event *send, int kind)
{
	assert(message_fault_can_name(t, send));
	struct fault f = { .kind = (uint8_t)kind, .from = lane_bit(send->src), .to = lane_bit(send->dst) };
	fault_set_type(&f, trace_type_name(t, send->type));
	if (!fault_matches_message(&f, send->src, send->dst, send->text)) /* the body spells its type with escapes */
		f.type[0] = '\0';
	for (uint64_t seq = 1; seq <= send->seq; seq++) {
		const struct event *e = trace_at(t, seq);
		f.number += e->kind == EVENT_SEND && e->src == send->src && e->dst == send->dst &&
			fault_matches_message(&f, e->src, e->dst, e->text);
	}
	return f;
}
