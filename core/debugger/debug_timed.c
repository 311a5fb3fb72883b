#include "debug_replay.h"

#include <stdlib.h>
#include <sys/ioctl.h>
#include <time.h>

#include "trace/node_steps.h"

enum {
	IDLE_POLLS = 2, AT_PROMPT_POLL_MS = 20,
	BUSY_MS = 20, BUSY_UNDER_PDB_MS = 1000, /* what a node that never sleeps gets for an input */
	LATE_MS = 1000, LATE_AND_BUSY_MS = 10000, /* an output that is this late will not come */
};

void timed_replay_start(struct timed_replay *r, const struct event *init, char **env)
{
	static const char began[] = "DLAB_BEGAN_MS=";
	struct timespec now;
	clock_gettime(CLOCK_REALTIME, &now);
	long long began_ms = (now.tv_sec * NS_PER_S + now.tv_nsec - init->t_ns) / NS_PER_MS;
	for (char **entry = env; *entry; entry++)
		if (strncmp(*entry, began, strlen(began)) == 0) {
			free(*entry);
			*entry = xasprintf("%s%lld", began, began_ms);
		}
	r->matched = init->seq;
	r->offset_ns = clock_ns() - init->t_ns;
}

/* --- outputs --- */

/* The next one of this incarnation, up to the event `last`; NULL if there is none. */
static const struct event *expected_output(const struct timed_replay *r, uint64_t last)
{
	for (uint64_t seq = r->matched + 1; seq <= last && !r->diverged; seq++) {
		const struct event *e = trace_at(r->trace, seq);
		if (e->kind == EVENT_EXIT && e->src == r->node)
			break;
		if (step_writer(trace_lanes(r->trace), e) == r->node && !message_is_forged(r->trace, e))
			return e;
	}
	return NULL;
}

static void compare(struct timed_replay *r, const struct event *now, struct step_difference *d)
{
	const struct event *recorded = expected_output(r, trace_count(r->trace));
	if (recorded && output_differs(trace_lanes(r->trace), recorded, now, d))
		r->diverged = true;
	else if (recorded)
		r->matched = recorded->seq;
}

static void take_outputs(struct timed_replay *r, const struct event *input, struct step_difference *d)
{
	struct line_buf *out = &r->process->child.out_buf;
	struct slice line;
	for (enum line_kind kind; (kind = line_next(out, LARGE_LINE_MAX_BYTES, false, &line)) != LINE_NONE;)
		if (kind == LINE_WHOLE)
			router_line(r->router, input->t_ns, r->node, line);
	for (struct event e; router_next(r->router, &e);)
		if (step_writer(trace_lanes(r->trace), &e) == r->node)
			compare(r, &e, d);
}

/* --- waiting --- */

struct wait {
	const struct event *input;
	uint64_t last;    /* the last event before the node's next input */
	int64_t since_ns; /* when the node read the input, or the user last let it continue */
	int idle_polls;
};

static uint64_t last_of_step(const struct timed_replay *r, const struct event *input)
{
	uint64_t seq = input->seq;
	while (seq < trace_count(r->trace) && step_receiver(trace_lanes(r->trace), trace_at(r->trace, seq + 1)) != r->node)
		seq++;
	return seq;
}

/* A process that gdb or delve has stopped does not sleep, but one at pdb's prompt does. */
static void observe(struct debug_node *p, struct wait *w)
{
	int unread = 0;
	bool has_read = ioctl(p->child.in, FIONREAD, &unread) != 0 || unread == 0;
	bool sleeps = has_read && proc_tree_sleeps(p->child.pid);
	/* Afterwards, so that it finds all that was written before the sleep. */
	debug_node_poll_for(p, p->at_prompt ? AT_PROMPT_POLL_MS : sleeps ? 0 : 1);
	w->idle_polls = sleeps && !p->at_prompt ? w->idle_polls + 1 : 0;
	if (!has_read || p->at_prompt || (p->attached && !sleeps && !debug_node_uses_pdb(p)))
		w->since_ns = clock_ns();
}

static bool has_settled(const struct debug_node *p, const struct wait *w)
{
	return w->idle_polls >= IDLE_POLLS ||
		clock_ns() - w->since_ns > (p->attached ? BUSY_UNDER_PDB_MS : BUSY_MS) * NS_PER_MS;
}

/* Under an editor's debugger, an idle node may be at a breakpoint. */
static bool is_overdue(const struct timed_replay *r, const struct wait *w, const struct event *output)
{
	int64_t by_clock = r->offset_ns + output->t_ns, by_input = w->since_ns + output->t_ns - w->input->t_ns;
	int64_t late_ns = clock_ns() - (by_clock > by_input ? by_clock : by_input);
	return late_ns > (w->idle_polls >= IDLE_POLLS ? LATE_MS : LATE_AND_BUSY_MS) * NS_PER_MS &&
		!(r->process->attached && r->process->spec.external);
}

bool timed_replay_step(struct timed_replay *r, const struct event *input, struct step_difference *d)
{
	struct debug_node *p = r->process;
	struct wait w = { .input = input, .last = last_of_step(r, input), .since_ns = clock_ns() };
	for (;;) {
		observe(p, &w);
		take_outputs(r, input, d);
		if (p->quit || p->closed)
			return false;
		const struct event *awaited = expected_output(r, w.last);
		if (!awaited && has_settled(p, &w))
			return true;
		if (awaited && is_overdue(r, &w, awaited))
			compare(r, NULL, d);
		else if (awaited && w.idle_polls >= IDLE_POLLS)
			debug_node_poll(p);
	}
}
