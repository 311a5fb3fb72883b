#include "redelivery.h"

#include "trace/loops.h"
#include "trace/message_fault.h"

static void drop_smallest(struct past_messages *m)
{
	int smallest = 0;
	for (int i = 1; i < m->n; i++)
		smallest = m->send[i]->text.n < m->send[smallest]->text.n ? i : smallest;
	for (m->n--; smallest < m->n; smallest++)
		m->send[smallest] = m->send[smallest + 1];
}

struct past_messages past_messages(const struct play *p, uint64_t since, lane_set from, lane_set to)
{
	const struct trace *t = play_trace(p);
	struct past_messages m = { .n = 0 };
	FOR_TRACE(e, t, since + 1) {
		if (!message_fault_can_name(t, e) || !(from & lane_bit(e->src)) || !(to & lane_bit(e->dst)))
			continue;
		if (m.n == PAST_MESSAGES_MAX)
			drop_smallest(&m);
		m.send[m.n++] = e;
	}
	return m;
}

void redeliver(struct play *p, const struct event *send)
{
	play_fault(p, message_fault(play_trace(p), send, FAULT_REDELIVER));
}

void redeliver_all(struct play *p, const struct past_messages *m)
{
	for (int i = 0; i < m->n; i++)
		redeliver(p, m->send[i]);
}
