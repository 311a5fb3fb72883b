#include "moment.h"

#include "base/slice_split.h"
#include "event_types.h"
#include "field.h"
#include "message_fault.h"
#include "proto.h"

enum { VALUE_MAX = 40 }; /* bytes of a value that is shown */

void node_moment_apply(struct node_moment *n, const struct event *e)
{
	switch (e->kind) {
	case EVENT_START: *n = (struct node_moment){ .life = LIFE_UP }; break;
	case EVENT_READY: n->ready = true; break;
	case EVENT_PAUSE:
	case EVENT_RESUME:
		n->life = e->kind == EVENT_PAUSE ? LIFE_PAUSED : LIFE_UP;
		n->scripted = event_is_scripting(e);
		break;
	case EVENT_KILL: n->killed = true; break;
	case EVENT_EXIT: *n = (struct node_moment){ .life = LIFE_DOWN }; break;
	case EVENT_STATE: n->report = e->seq; break;
	default: break;
	}
}

void moment_init_up(struct moment *m)
{
	*m = (struct moment){ 0 };
	for (int i = 0; i < NODES_MAX; i++)
		m->node[i].life = LIFE_UP;
}

static void set_links(lane_set *from, const struct fault *f, bool on)
{
	for (int to = 0; to < NODES_MAX + SERVICES; to++)
		if (f->to >> to & 1)
			from[to] = on ? from[to] | f->from : from[to] & ~f->from;
}

static void set_late(struct moment *m, const struct fault *f)
{
	for (int to = 0; to < NODES_MAX + SERVICES; to++)
		if (f->to >> to & 1)
			m->late[to] = (struct late_moment){ f->from, m->t_ns + f->mean_ns, f->reporter, f->reports };
}

static void count_report(struct moment *m, int node)
{
	for (struct late_moment *l = m->late; l < m->late + NODES_MAX + SERVICES; l++)
		if (l->reports > 0 && l->reporter == node && --l->reports == 0)
			l->from = 0;
}

#define BIT_IF_LASTING(id, name, takes, flags, ...) | ((flags) & FAULT_LASTS ? FAULT_BIT(FAULT_##id) : 0)

/* Its row in moment.links. The first lasting kinds have their own numbers. */
static int row_of(int kind)
{
	return __builtin_popcount((0u FAULT_KINDS(BIT_IF_LASTING)) & (FAULT_BIT(kind) - 1));
}

const lane_set *moment_links(const struct moment *m, int kind)
{
	return m->links[row_of(kind)];
}

bool moment_has_fault(const struct moment *m, int kind, int receivers)
{
	const lane_set *senders = fault_has(kind, FAULT_LASTS) ? moment_links(m, kind) : NULL;
	for (int to = 0; senders && to < receivers; to++)
		if (senders[to])
			return true;
	return false;
}

/* Faults on every message of a type add up, so only a repeat overrides one. */
static bool can_override(const struct fault *later, const struct fault *f)
{
	bool is_repeat = later->from == f->from && later->to == f->to && strcmp(later->type, f->type) == 0;
	return later->kind == f->kind && (is_repeat || !fault_is_of_every_message(f->kind));
}

lane_set moment_setting_senders(const struct moment *m, int i, int to)
{
	const struct fault *f = &m->setting[i];
	lane_set senders = f->to & lane_bit(to) ? f->from & ~lane_bit(to) : 0;
	for (const struct fault *later = f + 1; senders && later < m->setting + m->settings; later++)
		if (can_override(later, f) && (later->to & lane_bit(to)))
			senders &= ~later->from;
	return senders;
}

static bool is_overridden(const struct moment *m, int i)
{
	for (int to = 0; to < NODES_MAX + SERVICES && m->setting[i].to >> to; to++)
		if (moment_setting_senders(m, i, to))
			return false;
	return true;
}

static void remove_setting(struct moment *m, int i)
{
	memmove(&m->setting[i], &m->setting[i + 1], (size_t)(--m->settings - i) * sizeof *m->setting);
}

static void add_setting(struct moment *m, const struct fault *f)
{
	if (m->settings == MOMENT_SETTINGS_MAX)
		remove_setting(m, 0);
	m->setting[m->settings++] = *f;
	for (int i = m->settings; i-- > 0;)
		if (m->setting[i].kind == f->kind && is_overridden(m, i))
			remove_setting(m, i);
}

static void heal(struct moment *m)
{
	memset(m->links, 0, sizeof m->links);
	memset(m->total_loss, 0, sizeof m->total_loss);
	memset(m->late, 0, sizeof m->late);
	m->settings = 0;
	m->needs_heal = false;
}

/* A link can have such a fault for several types, so those that remain mark their links again. */
static void release(struct moment *m, const struct fault *f)
{
	memset(m->links[row_of(FAULT_LOSE_EVERY)], 0, sizeof *m->links);
	memset(m->links[row_of(FAULT_HOLD_EVERY)], 0, sizeof *m->links);
	for (int i = m->settings; i-- > 0;)
		if (fault_cancels(f, &m->setting[i]))
			remove_setting(m, i);
		else if (fault_is_of_every_message(m->setting[i].kind))
			set_links(m->links[row_of(m->setting[i].kind)], &m->setting[i], true);
}

bool moment_keeps_setting(int kind)
{
	return fault_is_of_links(kind) && ((int)fault_info(kind)->undo == kind || fault_is_of_every_message(kind));
}

static void apply_link_fault(struct moment *m, const struct fault *f)
{
	static const struct network perfect;
	m->needs_heal |= f->kind != FAULT_DELIVER;
	if (f->kind == FAULT_LOSS)
		set_links(m->total_loss, f, f->p_million >= PPM);
	if (f->kind == FAULT_LATE)
		set_late(m, f);
	if (f->kind == FAULT_RELEASE)
		release(m, f);
	if (fault_has(f->kind, FAULT_LASTS)) /* a latency of 0 is a change too: the test's own is not known here */
		set_links(m->links[row_of(f->kind)], f, f->kind == FAULT_LATENCY || !fault_restores(f, &perfect));
	if (moment_keeps_setting(f->kind))
		add_setting(m, f);
}

static void apply_fault(struct moment *m, const struct fault *f)
{
	for (int i = 0; fault_is_of_clocks(f->kind) && i < NODES_MAX; i++)
		if (f->from & lane_bit(i))
			fault_change_clock(f, m->t_ns, &m->clock[i]);
	for (int i = 0; f->kind == FAULT_SLOW && i < NODES_MAX; i++)
		if (f->from & lane_bit(i))
			m->slow_ns[i] = f->mean_ns;
	if (f->kind == FAULT_MANUAL)
		m->manual = f->number ? m->manual | f->from : m->manual & ~f->from;
	else if (f->kind == FAULT_HEAL)
		heal(m);
	else if (f->kind == FAULT_CUT || f->kind == FAULT_UNCUT)
		set_links(m->links[FAULT_CUT], f, f->kind == FAULT_CUT);
	else if (fault_is_of_links(f->kind))
		apply_link_fault(m, f);
}

void moment_apply(struct moment *m, const struct lanes *lanes, const struct event *e)
{
	m->seq = e->seq;
	m->t_ns = e->t_ns;
	if (!(MOMENT_KINDS >> e->kind & 1))
		return;
	struct fault f[2];
	for (int i = 0, n = event_faults(lanes, e, f); i < n; i++)
		apply_fault(m, &f[i]);
	if (e->kind == EVENT_FAULT)
		m->is_probe = event_is_probe(e);
	if (lane_is_node(lanes, e->src))
		node_moment_apply(&m->node[e->src], e);
	if (e->kind == EVENT_STATE)
		count_report(m, e->src);
}

bool moment_links_are_whole(const struct moment *m)
{
	static const struct moment whole;
	return memcmp(m->links, whole.links, sizeof m->links) == 0;
}

void moment_print_clock(struct buf *b, const struct moment *m, int node)
{
	const struct local_clock *c = &m->clock[node];
	int64_t skew_ms = local_clock_skew(c, m->t_ns) / NS_PER_MS;
	if (!skew_ms && !c->drift_ppm)
		return;
	buf_str(b, b->n ? "  clock " : "clock ");
	if (skew_ms > -1000 && skew_ms < 1000)
		buf_printf(b, "%+lldms", (long long)skew_ms);
	else
		buf_printf(b, "%+.1fs", (double)skew_ms / 1000);
	if (c->drift_ppm)
		buf_printf(b, " drift %+g%%", (double)c->drift_ppm * 100 / PPM);
}

bool report_print(struct slice report, struct buf *role, struct buf *rest)
{
	struct slice key, value;
	size_t pos = 0;
	if (!report.n || report.s[0] != '{' || !json_valid(report, NULL))
		return false;
	while (json_member_next(report, &pos, &key, &value)) {
		if (slice_is(key, "type") || field_is_message_id(key))
			continue;
		if (slice_is(key, "role")) {
			buf_slice(role, slice_unquoted(value));
			continue;
		}
		buf_str(rest, rest->n ? " " : "");
		buf_slice(rest, key);
		buf_char(rest, '=');
		buf_slice(rest, value.n > VALUE_MAX ? SLICE("...") : slice_unquoted(value));
	}
	return true;
}
