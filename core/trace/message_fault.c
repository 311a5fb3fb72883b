#include "message_fault.h"

#include "loops.h"

bool message_fault_can_name(const struct trace *t, const struct event *e)
{
	const struct lanes *l = trace_lanes(t);
	return e->kind == EVENT_SEND && e->src != e->dst && e->src >= 0 && e->dst >= 0 && !lane_is_client(l, e->src) &&
		!lane_is_client(l, e->dst);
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

const struct event *message_fault_target(const struct trace *t, const struct event *fault)
{
	struct fault f[2];
	if (event_faults(trace_lanes(t), fault, f) != 1 || !fault_is_of_one_message(f->kind) || f->kind == FAULT_RELEASE ||
	    f->kind == FAULT_DELIVER || fault_is_of_every_message(f->kind))
		return NULL;
	bool looks_back = f->kind == FAULT_REDELIVER;
	uint64_t first = f->number || looks_back ? 1 : fault->seq, last = looks_back ? fault->seq : trace_count(t);
	uint32_t wanted = f->number || looks_back ? f->number : 1, count = 0;
	const struct event *latest = NULL;
	for (uint64_t seq = first; seq <= last; seq++) {
		const struct event *e = trace_at(t, seq);
		if (!message_fault_can_name(t, e) || !fault_matches_message(f, e->src, e->dst, e->text))
			continue;
		latest = e;
		if (++count == wanted)
			return e;
	}
	return wanted ? NULL : latest;
}

static const struct event *arrival_after(const struct trace *t, const struct event *send, uint64_t after)
{
	FOR_TRACE(e, t, after + 1)
		if (e->msg == send->msg && (e->kind == EVENT_RECV || e->kind == EVENT_DROP))
			return e;
	return NULL;
}

bool message_fault_describe(struct buf *b, const struct trace *t, const struct event *fault)
{
	const struct event *send = message_fault_target(t, fault);
	if (!send)
		return false;
	const struct event *arrival = arrival_after(t, send, fault->seq);
	const struct lanes *l = trace_lanes(t);
	struct fault named = message_fault(t, send, (int)fault->arg);
	buf_printf(b, "the %s%smessage that %s sent to %s at %.3f s was ", named.type, *named.type ? " " : "",
		lane_name(l, send->src), lane_name(l, send->dst), event_seconds(send));
	if (fault->arg == FAULT_LOSE)
		buf_str(b, "lost");
	else if (fault->arg == FAULT_REDELIVER)
		buf_printf(b, "redelivered at %.3f s", event_seconds(fault));
	else if (arrival)
		buf_printf(b, "held until %.3f s", event_seconds(arrival));
	else
		buf_str(b, "held, and never arrived");
	return true;
}

bool fault_cancels(const struct fault *repair, const struct fault *f)
{
	if (repair->kind == FAULT_HEAL)
		return f->kind != FAULT_HOLD || f->mean_ns > 0;
	bool can_release = f->kind == FAULT_HOLD || f->kind == FAULT_HOLD_EVERY ||
		(f->kind == FAULT_LOSE_EVERY && *repair->type);
	return repair->kind == FAULT_RELEASE && can_release && !(f->from & ~repair->from) &&
		!(f->to & ~repair->to) && (!*repair->type || strcmp(repair->type, f->type) == 0) &&
		(!repair->number || repair->number == f->number);
}

bool message_fault_is_pending(const struct trace *t, const struct event *e)
{
	struct fault f[2], later[2];
	if (event_faults(trace_lanes(t), e, f) != 1 || (f->kind != FAULT_LOSE && f->kind != FAULT_HOLD))
		return false;
	const struct event *send = message_fault_target(t, e);
	if (send)
		return !arrival_after(t, send, send->seq);
	for (uint64_t seq = e->seq + 1; seq <= trace_count(t); seq++)
		if (event_faults(trace_lanes(t), trace_at(t, seq), later) == 1 && fault_cancels(later, f))
			return false;
	return true;
}
