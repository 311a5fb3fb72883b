#include "moment.h"

#include "proto.h"

enum { VALUE_MAX = 40 }; /* bytes of a value that is shown */

void node_moment_apply(struct node_moment *n, const struct event *e)
{
	switch (e->kind) {
	case EVENT_START: *n = (struct node_moment){ .life = LIFE_UP }; break;
	case EVENT_READY: n->ready = true; break;
	case EVENT_PAUSE: n->life = LIFE_PAUSED; break;
	case EVENT_RESUME: n->life = LIFE_UP; break;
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

static void apply_fault(struct moment *m, const struct fault *f)
{
	for (int i = 0; fault_is_of_clocks(f->kind) && i < NODES_MAX; i++)
		if (f->from & lane_bit(i))
			fault_change_clock(f, m->t_ns, &m->clock[i]);
	if (f->kind == FAULT_LOSS)
		set_links(m->total_loss, f, f->p_million >= PPM);
	switch (f->kind) {
	case FAULT_CUT: set_links(m->links[FAULT_CUT], f, true); break;
	case FAULT_UNCUT: set_links(m->links[FAULT_CUT], f, false); break;
	case FAULT_LATENCY: set_links(m->links[f->kind], f, true); break;
	case FAULT_LOSS:
	case FAULT_DUPLICATE:
	case FAULT_REORDER: set_links(m->links[f->kind], f, f->p_million > 0); break;
	case FAULT_RATE: set_links(m->links[f->kind], f, f->rate_bps > 0); break;
	case FAULT_LATE: set_late(m, f); break;
	case FAULT_HEAL:
		memset(m->links, 0, sizeof m->links);
		memset(m->total_loss, 0, sizeof m->total_loss);
		memset(m->late, 0, sizeof m->late);
		break;
	default: break;
	}
}

/* A run's file has a fault as its text alone: this is the one place that reads it. */
static void read_fault(struct moment *m, const struct lanes *lanes, struct slice text)
{
	struct fault f[2];
	struct err ignored; /* a stranger's file may say anything */
	int n = fault_parse(lanes, text, f, &ignored);
	for (int i = 0; i < n; i++)
		apply_fault(m, &f[i]);
}

void moment_apply(struct moment *m, const struct lanes *lanes, const struct event *e)
{
	m->seq = e->seq;
	m->t_ns = e->t_ns;
	if (!(MOMENT_KINDS >> e->kind & 1))
		return;
	if (e->kind == EVENT_FAULT)
		read_fault(m, lanes, e->text);
	else if (lane_is_node(lanes, e->src))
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

static struct slice unquoted(struct slice v)
{
	return v.n >= 2 && v.s[0] == '"' ? (struct slice){ v.s + 1, v.n - 2 } : v;
}

bool report_print(struct slice report, struct buf *role, struct buf *rest)
{
	struct slice key, value;
	size_t pos = 0;
	if (!report.n || report.s[0] != '{' || !json_valid(report, NULL))
		return false;
	while (json_member_next(report, &pos, &key, &value)) {
		if (slice_is(key, "type") || slice_is(key, "msg_id"))
			continue;
		if (slice_is(key, "role")) {
			buf_slice(role, unquoted(value));
			continue;
		}
		buf_str(rest, rest->n ? " " : "");
		buf_slice(rest, key);
		buf_char(rest, '=');
		buf_slice(rest, value.n > VALUE_MAX ? SLICE("...") : unquoted(value));
	}
	return true;
}
