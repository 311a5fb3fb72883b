#include "session_state.h"

#include "trace/link_settings.h"
#include "trace/loops.h"
#include "trace/message_fault.h"
#include "trace/reachability.h"
#include "trace/rows.h"
#include "trace/work_meter.h"

/* A node need not report every change, so some fields may be out of date. */
static void print_report(struct buf *b, const struct play *p, const struct event *report)
{
	rows_print_body(b, report->text);
	if (report->t_ns < play_now(p))
		buf_printf(b, " (as of %.3f s)", (double)report->t_ns / (double)NS_PER_S);
}

static void print_node(struct buf *b, const struct play *p, const struct run_state *s, int node)
{
	static const char *const words[] = { [LIFE_DOWN] = "down", [LIFE_UP] = "up", [LIFE_PAUSED] = "paused" };
	struct buf details = BUF_EMPTY;
	if (s->now->node[node].report)
		print_report(&details, p, trace_at(p->trace, s->now->node[node].report));
	moment_print_clock(&details, s->now, node);
	if (play_traitors(p) & lane_bit(node))
		buf_printf(&details, "%sByzantine", details.n ? "  " : "");
	int name_w = s->lanes->has_own_names ? lanes_name_width(s->lanes) : 4;
	buf_printf(b, "  %-*s %-7s %s\n", name_w, lane_name(s->lanes, node), words[run_state_life(s, node)],
		buf_cstr(&details));
	buf_done(&details);
}

/* --- slow nodes and the load --- */

/* The window is the last second, or the time since the last command that changed the nodes' speed or the load. */
static int64_t window_begin_ns(const struct play *p)
{
	int64_t begin_ns = play_now(p) > NS_PER_S ? play_now(p) - NS_PER_S : 0;
	for (uint64_t seq = trace_count(p->trace); seq > 0 && trace_at(p->trace, seq)->t_ns > begin_ns; seq--) {
		const struct event *e = trace_at(p->trace, seq);
		if ((e->kind == EVENT_FAULT && e->arg == FAULT_SLOW) || run_is_load_on(run_command_of(e)))
			return e->t_ns;
	}
	return begin_ns;
}

static void measure_work(struct work_meter *m, const struct play *p)
{
	int64_t begin_ns = window_begin_ns(p);
	uint64_t seq = 1;
	for (; seq <= trace_count(p->trace) && trace_at(p->trace, seq)->t_ns < begin_ns; seq++)
		work_meter_add(m, &p->lanes, trace_at(p->trace, seq));
	work_meter_restart(m, begin_ns);
	for (; seq <= trace_count(p->trace); seq++)
		work_meter_add(m, &p->lanes, trace_at(p->trace, seq));
}

static void print_slow_nodes(struct buf *b, const struct play *p)
{
	struct work_meter m = { 0 };
	measure_work(&m, p);
	for (int node = 0; node < play_nodes(p); node++) {
		const struct node_work *w = &m.node[node];
		if (!w->cost_ns)
			continue;
		buf_printf(b, "  slow %s %gms", play_node_name(p, node), (double)w->cost_ns / (double)NS_PER_MS);
		if (!p->full_trace)
			buf_printf(b, ": %.0f%% busy, %d queued", 100 * work_busy_share(&m, node, play_now(p)), w->queue);
		buf_char(b, '\n');
	}
}

static void print_load(struct buf *b, const struct live_load *load)
{
	if (!load->is_on)
		return;
	if (load->rate)
		buf_printf(b, "  load %d/s clients %d", load->rate, load->clients);
	else if (load->clients)
		buf_printf(b, "  load %d", load->clients);
	else
		buf_str(b, "  load on");
	if (load->reads_percent >= 0)
		buf_printf(b, " reads %d%%", load->reads_percent);
	if (load->hot_percent >= 0)
		buf_printf(b, " hot %d%%", load->hot_percent);
	buf_char(b, '\n');
}

/* --- the network --- */

/* The nodes, and the services too if the run uses them. */
static int peers_of(const struct play *p)
{
	for (uint64_t seq = trace_count(p->trace); seq > 0; seq--)
		if (lane_is_service(&p->lanes, trace_at(p->trace, seq)->dst))
			return p->lanes.nodes + SERVICES;
	return p->lanes.nodes;
}

static void print_links(struct buf *b, const struct run_state *s, int peers)
{
	struct buf faults = BUF_EMPTY;
	reachability_print_cuts(&faults, s->now, s->lanes, peers);
	link_settings_print(&faults, s->now, s->lanes, peers, "\n  ");
	if (faults.n)
		buf_printf(b, "  %s\n", buf_cstr(&faults));
	buf_done(&faults);
}

static bool is_waiting(const struct trace *t, const struct event *e)
{
	return message_fault_is_pending(t, e) && !message_fault_target(t, e);
}

/* The lose and hold faults whose message is not sent yet, in flight, or held. */
static void print_pending(struct buf *b, const struct trace *t)
{
	FOR_TRACE(e, t, 1)
		if (message_fault_is_pending(t, e))
			buf_printf(b, "  %.*s%s\n", SLICE_ARG(e->text), is_waiting(t, e) ? " (waiting)" : "");
}

/* Each message as `deliver`, `lose` and `redeliver` name it. */
static void print_in_flight(struct buf *b, const struct run_state *s)
{
	struct pending_messages list;
	if (s->now->manual)
		buf_str(b, "  manual mode: timers wait for `fire`, and messages for `deliver`\n");
	pending_messages_find(&list, s);
	if (list.omitted)
		buf_printf(b, "  in flight: %zu earlier messages\n", list.omitted);
	for (const struct pending_message *m = list.message; m < list.message + list.n; m++) {
		struct buf name = BUF_EMPTY;
		fault_print(&name, s->lanes, &m->name);
		buf_printf(b, "  in flight:%s\n", strchr(buf_cstr(&name), ' '));
		buf_done(&name);
	}
}

void session_state_print(struct buf *b, struct live_commands *c)
{
	const struct play *p = c->play;
	struct run_state state = live_state(c);
	buf_printf(b, "%.3f s\n", (double)play_now(p) / (double)NS_PER_S);
	for (int node = 0; node < play_nodes(p); node++)
		print_node(b, p, &state, node);
	if (p->slow)
		print_slow_nodes(b, p);
	print_load(b, &c->load);
	print_links(b, &state, peers_of(p));
	print_pending(b, p->trace);
	if (!state.sockets && !state.servers && p->ops->deterministic)
		print_in_flight(b, &state);
}

void session_state_print_missed(struct buf *b, const struct trace *t, const struct fault *repair)
{
	struct fault f[2];
	FOR_TRACE(e, t, 1)
		if (is_waiting(t, e) && event_faults(trace_lanes(t), e, f) == 1 && fault_cancels(repair, f))
			buf_printf(b, "%.*s hit nothing\n", SLICE_ARG(e->text));
}
