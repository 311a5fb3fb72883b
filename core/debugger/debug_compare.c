#include "debug_replay.h"

#include "base/text.h"
#include "trace/loops.h"
#include "trace/node_steps.h"

enum { OUTPUT_COLUMNS = 400 };

/* The event after `e` that the step's node caused before its next input; NULL at the end of the step. */
static const struct event *next_in_step(const struct trace *t, const struct event *input, const struct event *e)
{
	bool takes_time = step_takes_time(t, input);
	for (uint64_t seq = e->seq + 1; seq <= trace_count(t); seq++) {
		e = trace_at(t, seq);
		if ((e->t_ns != input->t_ns && !takes_time) || step_receiver(trace_lanes(t), e) == input->dst)
			break;
		if (e->src == input->dst && e->kind != EVENT_RECV && e->kind != EVENT_DROP && !message_is_forged(t, e))
			return e;
	}
	return NULL;
}

static const struct event *find_in_step(const struct trace *t, const struct event *input, int kind)
{
	const struct event *e = next_in_step(t, input, input);
	while (e && e->kind != kind)
		e = next_in_step(t, input, e);
	return e;
}

const struct event *timed_step_crash(const struct trace *t, uint64_t step)
{
	int node = trace_at(t, step)->dst;
	FOR_TRACE(e, t, step + 1) {
		if (step_receiver(trace_lanes(t), e) == node || (e->src == node && e->kind == EVENT_KILL))
			break;
		if (e->src == node && e->kind == EVENT_EXIT)
			return e;
	}
	return NULL;
}

const struct event *step_crash(const struct trace *t, uint64_t step)
{
	const struct event *input = trace_at(t, step);
	return find_in_step(t, input, EVENT_KILL) ? NULL : find_in_step(t, input, EVENT_EXIT);
}

bool step_is_interrupted(const struct trace *t, uint64_t step)
{
	const struct event *crash = find_in_step(t, trace_at(t, step), EVENT_KILL);
	return crash && crash->arg == FAULT_WRITECRASH;
}

/* A test stops at the first violation, which can be in the middle of the last step's outputs. */
static bool is_cut_short(const struct trace *t, const struct event *input)
{
	return step_before(t, trace_count(t), step_takes_time(t, input) ? input->dst : LANE_NONE) == input->seq;
}

static bool is_compared(const struct lanes *lanes, const struct event *e, bool is_byzantine)
{
	return step_writer(lanes, e) != LANE_NONE && !(is_byzantine && e->msg);
}

static bool same_json(struct slice a, struct slice b)
{
	struct err ignored;
	json_t *x = json_read(a, &ignored), *y = json_read(b, &ignored);
	bool same = x && y && json_equal(x, y);
	json_decref(x);
	json_decref(y);
	return same;
}

static bool same_output(const struct event *a, const struct event *b)
{
	if (!a || !b || a->kind != b->kind || a->dst != b->dst)
		return false;
	if (a->kind == EVENT_ARM)
		return a->arg == b->arg && slice_eq(a->text, b->text);
	return slice_eq(a->text, b->text) || same_json(a->text, b->text);
}

static void print_output(struct buf *out, const struct lanes *lanes, const struct event *e)
{
	struct buf b = BUF_EMPTY;
	if (!e)
		buf_str(&b, "(no further output)");
	else if (e->kind == EVENT_ARM && e->arg < 0)
		buf_printf(&b, "cancels timer \"%.*s\"", SLICE_ARG(e->text));
	else if (e->kind == EVENT_ARM)
		buf_printf(&b, "sets timer \"%.*s\" to %lld ms", SLICE_ARG(e->text), (long long)e->arg);
	else
		buf_printf(&b, "to %s: %.*s", e->msg ? lane_name(lanes, e->dst) : "dlab", SLICE_ARG(e->text));
	text_add(out, buf_as_slice(&b), OUTPUT_COLUMNS, false);
	buf_done(&b);
}

bool output_differs(const struct lanes *lanes, const struct event *recorded, const struct event *now,
	struct step_difference *d)
{
	if (same_output(recorded, now))
		return false;
	print_output(&d->recorded, lanes, recorded);
	print_output(&d->now, lanes, now);
	return true;
}

bool step_differs(const struct trace *t, uint64_t step, struct router *router, bool is_byzantine,
	struct step_difference *d)
{
	const struct lanes *lanes = trace_lanes(t);
	const struct event *input = trace_at(t, step), *recorded = input, *first = next_in_step(t, input, input);
	/* The recording lacks the outputs if a line was too long, or if dlab never read the answer to init. */
	const struct event *bad = find_in_step(t, input, EVENT_BAD);
	bool is_init = input->src == lane_client(lanes, 0) && slice_is(trace_type_name(t, input->type), "init");
	if ((bad && bad->why == BAD_TOO_LONG) || (is_init && (!first || first->kind == EVENT_KILL)))
		return false;
	if (step_takes_time(t, input) && find_in_step(t, input, EVENT_KILL)) /* its messages may never have left */
		return false;
	for (;;) {
		struct event written;
		const struct event *now = NULL;
		while (!now && router_next(router, &written))
			now = is_compared(lanes, &written, is_byzantine) ? &written : NULL;
		do
			recorded = next_in_step(t, input, recorded);
		while (recorded && !is_compared(lanes, recorded, is_byzantine));
		if (!recorded && (!now || is_cut_short(t, input)))
			return false;
		if (output_differs(lanes, recorded, now, d))
			return true;
	}
}
