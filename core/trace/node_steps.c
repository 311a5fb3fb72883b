#include "node_steps.h"

#include <stdlib.h>

#include "event_types.h"
#include "loops.h"

enum { EVENTS_CHECKED = 512 };

static int if_node(const struct lanes *lanes, int lane)
{
	return lane_is_node(lanes, lane) ? lane : LANE_NONE;
}

int step_receiver(const struct lanes *lanes, const struct event *e)
{
	bool is_input = e->kind == EVENT_CALL || e->kind == EVENT_RECV || e->kind == EVENT_TIMER;
	return is_input && e->src >= 0 ? if_node(lanes, e->dst) : LANE_NONE;
}

int step_writer(const struct lanes *lanes, const struct event *e)
{
	bool is_output = e->kind == EVENT_SEND || e->kind == EVENT_REPLY || e->kind == EVENT_ARM ||
		e->kind == EVENT_STATE || e->kind == EVENT_APPLY;
	return is_output ? if_node(lanes, e->src) : LANE_NONE;
}

bool message_is_forged(const struct trace *t, const struct event *e)
{
	const struct event *sent = trace_message(t, e->msg);
	return sent && sent->seq > 1 && event_is_note(trace_at(t, sent->seq - 1), NOTE_INJECTION);
}

/* Only what the node has printed comes between the input and its costs. */
bool step_takes_time(const struct trace *t, const struct event *input)
{
	FOR_TRACE(e, t, input->seq + 1)
		if (e->kind != EVENT_LOG && e->kind != EVENT_BAD && e->kind != EVENT_LINT && e->kind != EVENT_NOTE)
			return e->kind == EVENT_COST && e->src == input->dst && e->t_ns == input->t_ns;
	return false;
}

/* --- whether a run has steps --- */

bool steps_are_lockstep(const struct trace *t)
{
	int64_t input_ns[NODES_MAX] = { 0 };
	bool is_paying[NODES_MAX] = { false };
	FOR_TRACE(e, t, 1) {
		int receiver = step_receiver(trace_lanes(t), e), writer = step_writer(trace_lanes(t), e);
		if (receiver != LANE_NONE) {
			input_ns[receiver] = e->t_ns;
			is_paying[receiver] = step_takes_time(t, e);
		}
		if (writer != LANE_NONE && e->t_ns != input_ns[writer] && !is_paying[writer] && !message_is_forged(t, e))
			return false;
	}
	return true;
}

static int check_inputs(const struct lanes *lanes, const struct event *events, int n, struct err *e)
{
	for (const struct event *event = events; event < events + n; event++) {
		if (step_receiver(lanes, event) != LANE_NONE)
			return 0;
		if (event->kind == EVENT_READY)
			return err_set(e, "its nodes use raw sockets, and a run does not record their system calls");
	}
	return err_set(e, "no node received a JSON message");
}

int steps_check(struct store_run *run, struct err *e)
{
	if (!slice_is(store_meta_get(run, STORE_FABRIC), "sim"))
		return err_set(e, "it ran in real time, which does not repeat. Run the test again with --fabric sim");
	if (store_meta_get(run, STORE_DISK).s)
		return err_set(e, "it used simulated disks, and a run does not record what they stored");
	if (store_meta_get(run, STORE_SERVERS).s)
		return err_set(e, "its servers use sockets, and a run does not record their system calls");
	struct arena arena;
	struct event *events = xcalloc(EVENTS_CHECKED, sizeof *events);
	arena_init(&arena);
	int n = store_page(run, 1, events, EVENTS_CHECKED, &arena, e);
	int rc = n < 0 ? -1 : check_inputs(store_lanes(run), events, n, e);
	arena_done(&arena);
	free(events);
	return rc;
}

/* --- finding a step --- */

uint64_t step_before(const struct trace *t, uint64_t seq, int node)
{
	for (; seq > 0; seq--) {
		int receiver = step_receiver(trace_lanes(t), trace_at(t, seq));
		if (receiver != LANE_NONE && (node == LANE_NONE || receiver == node))
			return seq;
	}
	return 0;
}

/* The node's next input from `seq` on; with `msg`, the delivery of that message. */
static uint64_t step_after(const struct trace *t, uint64_t seq, int node, uint64_t msg)
{
	for (; seq <= trace_count(t); seq++) {
		const struct event *e = trace_at(t, seq);
		if (step_receiver(trace_lanes(t), e) == node && (!msg || e->msg == msg))
			return seq;
	}
	return 0;
}

/* As step_of_event, but 0 if the event does not involve the node. */
static uint64_t step_involving(const struct trace *t, uint64_t seq, int node)
{
	const struct event *e = trace_at(t, seq), *sent = trace_message(t, e->msg);
	int receiver = step_receiver(trace_lanes(t), e);
	int src = message_is_forged(t, e) ? LANE_NONE : if_node(trace_lanes(t), e->src);
	int dst = if_node(trace_lanes(t), e->dst);
	if (receiver != LANE_NONE && (node == LANE_NONE || node == receiver))
		return seq;
	if (src != LANE_NONE && (node == LANE_NONE || node == src))
		return e->kind == EVENT_START ? step_after(t, seq, src, 0) : step_before(t, sent ? sent->seq : seq, src);
	if (dst != LANE_NONE && (node == LANE_NONE || node == dst) && e->msg)
		return step_after(t, seq, dst, e->msg);
	return 0;
}

uint64_t step_of_event(const struct trace *t, uint64_t seq, int node)
{
	uint64_t step = step_involving(t, seq, node);
	return step || node == LANE_NONE ? step : step_before(t, seq, node);
}

/* A crash, pause or restart that the lab caused is no action of the node. */
static bool is_injected(const struct trace *t, const struct event *e)
{
	if (e->kind != EVENT_EXIT)
		return e->kind == EVENT_KILL || e->kind == EVENT_PAUSE || e->kind == EVENT_RESUME || e->kind == EVENT_START;
	uint64_t seq = e->seq;
	while (seq > 1 && trace_at(t, seq - 1)->kind == EVENT_LOG)
		seq--;
	return seq > 1 && trace_at(t, seq - 1)->kind == EVENT_KILL;
}

uint64_t step_behind(const struct trace *t, uint64_t seq, int lane)
{
	const struct event *e = trace_at(t, seq);
	bool is_of_lab = is_injected(t, e) || e->kind == EVENT_FAULT || e->kind == EVENT_NOTE;
	return lane_is_node(trace_lanes(t), lane) && !is_of_lab ? step_involving(t, seq, lane) : 0;
}
