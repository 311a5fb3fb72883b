#include "suspects.h"

#include "judge/lab/calls.h"
#include "judge/play/kit.h"
#include "judge/play/past.h"
#include "judge/play/play.h"
#include "trace/event_types.h"

enum { SLOW_MS = 50 }; /* far beyond the latency of a network without faults */

/* Events with a node among `nodes` as their receiver or subject. */
static uint64_t find_last(const struct play *p, bool (*matches)(const struct play *, const struct event *),
	lane_set nodes, uint64_t from, uint64_t until)
{
	for (uint64_t seq = until < trace_count(p->trace) ? until : trace_count(p->trace); seq > 0 && seq >= from; seq--) {
		const struct event *e = trace_at(p->trace, seq);
		if (lane_is_node(&p->lanes, e->dst) && (nodes & lane_bit(e->dst)) && matches(p, e))
			return seq;
	}
	return 0;
}

static bool is_crash(const struct play *, const struct event *e)
{
	return e->kind == EVENT_KILL;
}

static bool is_start(const struct play *, const struct event *e)
{
	return e->kind == EVENT_START;
}

static bool is_loss(const struct play *p, const struct event *e)
{
	return e->kind == EVENT_DROP && e->why != DROP_END && lane_is_node(&p->lanes, e->src);
}

static bool is_duplicate(const struct play *, const struct event *e)
{
	return event_is_duplicate(e);
}

static bool is_request(const struct play *p, const struct event *e)
{
	return (e->kind == EVENT_CALL || e->kind == EVENT_SEND) && lane_is_client(&p->lanes, e->src) &&
		!slice_is(trace_type_name(p->trace, e->type), "init");
}

uint64_t suspect_crash(const struct play *p, lane_set nodes, uint64_t from, uint64_t until)
{
	return find_last(p, is_crash, nodes, from, until);
}

uint64_t if_blamed(const struct play *p, uint64_t seq)
{
	return p->spec->crashes == CRASHES_NOT_BLAMED ? 0 : seq;
}

uint64_t blamed_crash(const struct play *p, lane_set nodes, uint64_t from, uint64_t until)
{
	return if_blamed(p, suspect_crash(p, nodes, from, until));
}

uint64_t blamed_restart(const struct play *p, int node, uint64_t from, uint64_t until)
{
	return if_blamed(p, find_last(p, is_start, lane_bit(node), from + 1, until));
}

uint64_t suspect_torn_save(const struct play *p, lane_set nodes, uint64_t from, uint64_t until)
{
	for (uint64_t kill; (kill = suspect_crash(p, nodes, from, until)); until = kill - 1) {
		const struct event *crash = trace_at(p->trace, kill);
		bool is_torn = crash->arg == FAULT_WRITECRASH;
		for (uint64_t seq = kill + 1; !is_torn && seq <= trace_count(p->trace); seq++) {
			const struct event *e = trace_at(p->trace, seq);
			if (e->kind == EVENT_START && e->dst == crash->dst)
				break;
			is_torn = (event_is_note(e, NOTE_TORN_FILES) || event_is_note(e, NOTE_TORN_SAVES)) && e->why == crash->dst;
		}
		if (is_torn)
			return kill;
	}
	return 0;
}

uint64_t suspect_informed_crash(struct play *p, uint64_t from, uint64_t until)
{
	uint64_t crash = blamed_crash(p, ANY_LANE, from, until);
	while (crash && !was_known(p, from, crash, PAST_POSSIBLE))
		crash = suspect_crash(p, ANY_LANE, from, crash - 1);
	return crash;
}

uint64_t suspect_loss(const struct play *p, lane_set nodes, uint64_t from, uint64_t until)
{
	return find_last(p, is_loss, nodes, from, until);
}

uint64_t suspect_any_loss(const struct play *p, uint64_t from, uint64_t until)
{
	for (uint64_t seq = until < trace_count(p->trace) ? until : trace_count(p->trace); seq > 0 && seq >= from; seq--)
		if (trace_at(p->trace, seq)->kind == EVENT_DROP && trace_at(p->trace, seq)->why != DROP_END)
			return seq;
	return 0;
}

/* `newest` has the highest message number that has arrived on each link between nodes. */
static bool arrives_late(const struct play *p, const struct event *e, uint64_t *newest)
{
	const struct event *sent = trace_message(p->trace, e->msg);
	if (event_is_duplicate(e) || (sent && e->t_ns - sent->t_ns >= SLOW_MS * NS_PER_MS))
		return true;
	if (!lane_is_node(&p->lanes, e->src) || !lane_is_node(&p->lanes, e->dst))
		return false;
	uint64_t *link = &newest[e->src * p->lanes.nodes + e->dst], before = *link;
	*link = e->msg;
	return e->msg < before;
}

uint64_t suspect_delay(struct play *p, uint64_t until)
{
	uint64_t *newest = arena_zero(&p->arena, (size_t)p->lanes.nodes * (size_t)p->lanes.nodes * sizeof *newest);
	for (uint64_t seq = 1; seq <= until && seq <= trace_count(p->trace); seq++) {
		const struct event *e = trace_at(p->trace, seq);
		if (e->kind == EVENT_PAUSE || (e->kind == EVENT_FAULT && e->arg == FAULT_LATE) ||
			(e->kind == EVENT_RECV && arrives_late(p, e, newest)))
			return seq;
	}
	return 0;
}

uint64_t suspect_timeout(struct play *p, lane_set nodes, int64_t ms, uint64_t until)
{
	until = until < trace_count(p->trace) ? until : trace_count(p->trace);
	for (uint64_t seq = 1; seq <= until; seq++) {
		const struct event *e = trace_at(p->trace, seq);
		if (e->kind != EVENT_SEND || !lane_is_node(&p->lanes, e->src) || !lane_is_node(&p->lanes, e->dst) ||
			!(nodes & lane_bit(e->src)) || !(nodes & lane_bit(e->dst)))
			continue;
		const struct event *end = message_end(p, seq);
		bool arrived = end && end->kind == EVENT_RECV && end->seq < until;
		if (trace_at(p->trace, arrived ? end->seq : until)->t_ns - e->t_ns >= ms * NS_PER_MS)
			return seq;
	}
	return 0;
}

uint64_t suspect_duplicate(const struct play *p, lane_set nodes, uint64_t from, uint64_t until)
{
	return find_last(p, is_duplicate, nodes, from, until);
}

uint64_t suspect_malformed(struct play *p, lane_set nodes, uint64_t from, uint64_t until)
{
	for (uint64_t seq; (seq = find_last(p, is_request, nodes & p->thrown, from, until)); until = seq - 1) {
		const struct event *e = trace_at(p->trace, seq);
		const struct call *call = p->lab->calls ? call_asked(p->lab, trace_type_name(p->trace, e->type)) : NULL;
		if (!call || call_misfit(p, call->ask, e->text))
			return seq;
	}
	return 0;
}

uint64_t suspect_any_fault(const struct play *p, uint64_t from, uint64_t until)
{
	for (uint64_t seq = until < trace_count(p->trace) ? until : trace_count(p->trace); seq > 0 && seq >= from; seq--) {
		const struct event *e = trace_at(p->trace, seq);
		if (e->kind == EVENT_KILL || e->kind == EVENT_PAUSE || e->kind == EVENT_DROP ||
			(e->kind == EVENT_FAULT && e->arg != FAULT_HEAL && e->arg != FAULT_UNCUT && e->arg != FAULT_LATENCY))
			return seq;
	}
	return 0;
}

const char *hint_for_invented(struct play *p, const char *where, const struct op *read)
{
	return play_text(p, "check every place %s. Can it alter a value%s?", where,
		suspect_malformed(p, ANY_LANE, 1, read->return_seq) ? ", or accept a malformed message" : "");
}
