#include "fault_summary.h"

#include <stdlib.h>

#include "base/array.h"
#include "trace/byzantine_mark.h"
#include "trace/event_types.h"
#include "trace/message_fault.h"

enum { NAMES_MAX = 6 }; /* of the largest group in a partition */

static int first_node(lane_set nodes)
{
	return lane_set_count((nodes & -nodes) - 1);
}

/* Takes the buffer. */
static void add_line(struct fault_summary *s, struct buf *b, bool is_crash)
{
	HEAP_APPEND(s->line, s->n, s->cap, (struct fault_line){ xstrdup(buf_cstr(b)), is_crash, 0, 0 });
	buf_done(b);
}

static void add_nodes(struct buf *b, const struct lanes *l, lane_set nodes)
{
	const char *comma = "";
	for (int i = 0; i < l->nodes; i++)
		if (nodes & lane_bit(i)) {
			buf_printf(b, "%s%s", comma, lane_name(l, i));
			comma = ",";
		}
}

/* The next event at the same instant; NULL if there is none. */
static const struct event *next_simultaneous(const struct trace *t, const struct event *e)
{
	const struct event *next = e->seq < trace_count(t) ? trace_at(t, e->seq + 1) : NULL;
	return next && next->t_ns == e->t_ns ? next : NULL;
}

/* --- crashes and pauses --- */

static const struct event *next_on_node(const struct trace *t, const struct event *from, int kind, int node)
{
	for (uint64_t seq = from->seq + 1; seq <= trace_count(t); seq++)
		if (trace_at(t, seq)->kind == kind && trace_at(t, seq)->src == node)
			return trace_at(t, seq);
	return NULL;
}

static int64_t restart_ns(const struct trace *t, const struct event *crash, int node)
{
	const struct event *start = next_on_node(t, crash, EVENT_START, node);
	return start ? start->t_ns : -1;
}

/* The nodes that crash at the same instant as this one, and restart with it. */
static lane_set crashed_together(const struct trace *t, const struct event *kill)
{
	lane_set nodes = 0;
	for (const struct event *e = kill; e; e = next_simultaneous(t, e))
		if (e->kind == EVENT_KILL && restart_ns(t, e, e->src) == restart_ns(t, kill, kill->src))
			nodes |= lane_bit(e->src);
	return nodes;
}

static void add_crash(struct fault_summary *s, const struct trace *t, const struct event *e, lane_set nodes)
{
	struct buf b = BUF_EMPTY;
	const struct event *start = next_on_node(t, e, EVENT_START, first_node(nodes));
	add_nodes(&b, trace_lanes(t), nodes);
	buf_printf(&b, " %s at %.3f s", e->kind == EVENT_KILL ? "crashed" : "lost power", event_seconds(e));
	if (start)
		buf_printf(&b, " and restarted at %.3f s", event_seconds(start));
	add_line(s, &b, true);
}

static void add_period(struct buf *b, const struct event *from, const struct event *until)
{
	if (until && until->t_ns - from->t_ns < NS_PER_MS)
		buf_printf(b, " for an instant at %.3f s", event_seconds(from));
	else if (until)
		buf_printf(b, " from %.3f s to %.3f s", event_seconds(from), event_seconds(until));
	else
		buf_printf(b, " from %.3f s on", event_seconds(from));
}

static void add_pause(struct fault_summary *s, const struct trace *t, const struct event *e)
{
	struct buf b = BUF_EMPTY;
	const struct event *resume = next_on_node(t, e, EVENT_RESUME, e->src),
		*kill = next_on_node(t, e, EVENT_KILL, e->src);
	buf_printf(&b, "%s was paused", lane_name(trace_lanes(t), e->src));
	add_period(&b, e, kill && (!resume || kill->seq < resume->seq) ? kill : resume);
	add_line(s, &b, false);
}

/* --- links and clocks --- */

static bool ends(const struct fault *later, const struct fault *f)
{
	if (fault_is_of_every_message(f->kind))
		return fault_cancels(later, f);
	return later->kind == FAULT_HEAL ||
		(later->kind == fault_info(f->kind)->undo && (later->from & f->from) && (later->to & f->to));
}

/* The event that heals or replaces a link fault; NULL if it lasts to the end. */
static const struct event *end_of(const struct trace *t, const struct event *e, const struct fault *f)
{
	struct fault later[2];
	for (uint64_t seq = e->seq + 1; seq <= trace_count(t); seq++)
		if (event_faults(trace_lanes(t), trace_at(t, seq), later) && ends(later, f))
			return trace_at(t, seq);
	return NULL;
}

/* Writes "n1,n2 | n3" if the cuts divide the nodes into groups that are fully connected inside. */
static bool add_groups(struct buf *b, const struct lanes *l, const struct partition *p)
{
	lane_set all = lanes_all_nodes(l);
	for (int i = 0; i < l->nodes; i++) {
		if (!p->drop[i] || (p->drop[i] & (~all | lane_bit(i))))
			return false;
		for (int k = 0; k < l->nodes; k++)
			if (!(p->drop[i] & lane_bit(k)) && p->drop[k] != p->drop[i])
				return false;
	}
	for (int i = 0; i < l->nodes; i++)
		if (first_node(all & ~p->drop[i]) == i) {
			buf_str(b, i ? " | " : "");
			int size = lane_set_count(all & ~p->drop[i]);
			if (size > NAMES_MAX && 2 * size > l->nodes)
				buf_printf(b, "%d other nodes", size);
			else
				add_nodes(b, l, all & ~p->drop[i]);
		}
	return true;
}

/* A partition is traced as consecutive cuts. Returns the last of them. */
static const struct event *add_partition(struct fault_summary *s, const struct trace *t, const struct event *first,
	const struct fault *cut)
{
	const struct lanes *l = trace_lanes(t);
	const struct event *last = first;
	struct partition p = { { 0 } };
	struct buf b = BUF_EMPTY, cuts = BUF_EMPTY;
	struct fault f[2];
	bool has_services = false;
	for (const struct event *e = first; e; e = next_simultaneous(t, e)) {
		if (!event_faults(l, e, f) || f->kind != FAULT_CUT)
			break;
		for (int i = 0; i < l->nodes; i++)
			p.drop[i] |= f->to & lane_bit(i) ? f->from & lanes_all_nodes(l) : 0;
		has_services |= ((f->from | f->to) & ~lanes_all_nodes(l)) != 0;
		buf_printf(&cuts, "%s%.*s", cuts.n ? "; " : "", SLICE_ARG(e->text));
		last = e;
	}
	buf_str(&b, fault_info(FAULT_CUT)->title);
	add_period(&b, first, end_of(t, last, cut));
	buf_str(&b, " (");
	if (!add_groups(&b, l, &p))
		buf_slice(&b, buf_as_slice(&cuts));
	else if (has_services)
		buf_str(&b, "; services too");
	buf_char(&b, ')');
	buf_done(&cuts);
	add_line(s, &b, false);
	return last;
}

static void add_other(struct fault_summary *s, const struct trace *t, const struct event *e, const struct fault *f)
{
	struct buf b = BUF_EMPTY;
	buf_str(&b, fault_info(f->kind)->title);
	if (fault_has(f->kind, FAULT_LASTS))
		add_period(&b, e, end_of(t, e, f));
	else
		buf_printf(&b, " at %.3f s", event_seconds(e));
	buf_printf(&b, " (%.*s)", SLICE_ARG(e->text));
	add_line(s, &b, false);
}

/* A fault whose message was never sent has had no effect. */
static void add_one_message(struct fault_summary *s, const struct trace *t, const struct event *e)
{
	struct buf b = BUF_EMPTY;
	if (message_fault_describe(&b, t, e))
		add_line(s, &b, false);
}

static void add_generated(struct fault_summary *s, const struct event *note)
{
	struct buf b = BUF_EMPTY;
	buf_printf(&b, "at %.3f s, %.*s", event_seconds(note), SLICE_ARG(note->text));
	add_line(s, &b, false);
}

void fault_summary_read(struct fault_summary *s, const struct trace *t, const struct network *base, int64_t until_ns)
{
	lane_set listed = 0; /* nodes whose present crash already has a line */
	fault_summary_done(s);
	for (uint64_t seq = 1; seq <= trace_count(t) && trace_at(t, seq)->t_ns <= until_ns; seq++) {
		const struct event *e = trace_at(t, seq);
		size_t lines = s->n;
		struct fault f[2];
		s->has_lies |= event_is_lie(e) || event_is_by_twin(e);
		s->has_loss |= (e->kind == EVENT_DROP && e->why == DROP_LOSS) || event_is_duplicate(e);
		if (event_is_scripting(e) || event_is_probe(e))
			continue;
		if (e->kind == EVENT_START) {
			listed &= ~lane_bit(e->src);
		} else if (e->kind == EVENT_KILL && !(listed & lane_bit(e->src))) {
			lane_set nodes = crashed_together(t, e) & ~listed;
			add_crash(s, t, e, nodes);
			listed |= nodes;
		} else if (e->kind == EVENT_PAUSE) {
			add_pause(s, t, e);
		} else if (e->kind == EVENT_NOTE && e->arg == NOTE_BYZANTINE_FAULT) {
			add_generated(s, e);
		} else if (!event_faults(trace_lanes(t), e, f) || fault_restores(f, base)) {
			continue;
		} else if (f->kind == FAULT_POWERLOSS) {
			add_crash(s, t, e, f->from);
			listed |= f->from;
		} else if (fault_is_of_one_message(f->kind) && fault_is_momentary(f->kind) && f->kind != FAULT_DELIVER) {
			add_one_message(s, t, e);
		} else if (f->kind == FAULT_CUT) {
			seq = add_partition(s, t, e, f)->seq;
		} else {
			add_other(s, t, e, f);
		}
		if (s->n > lines) {
			s->line[lines].seq = e->seq;
			s->line[lines].t_ns = e->t_ns;
		}
	}
}

void fault_summary_done(struct fault_summary *s)
{
	for (size_t i = 0; i < s->n; i++)
		free(s->line[i].text);
	free(s->line);
	*s = (struct fault_summary){ 0 };
}
