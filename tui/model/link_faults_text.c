/* A moment knows which links have a fault, but not its value. The values come from the latest fault events. */
#include "link_faults_text.h"

#include "reachability.h"

enum { PEERS_MAX = NODES_MAX + SERVICES, EVENTS_MAX = 32 };

/* Goes back through the faults of one kind. */
struct search {
	int kind, peers;
	lane_set unexplained[PEERS_MAX]; /* by receiver: links with such a fault, whose event has not been found yet */
	lane_set decided[PEERS_MAX];     /* links that a later event has set or cleared */
};

static bool is_done(const struct search *s)
{
	for (int to = 0; to < s->peers; to++)
		if (s->unexplained[to])
			return false;
	return true;
}

/* Whether this event has the last word on some link. */
static bool decides_a_link(struct search *s, const struct lanes *l, const struct event *e)
{
	struct fault f[2];
	struct err ignored;
	bool decides = false;
	for (int i = fault_parse(l, e->text, f, &ignored) - 1; i >= 0 && f[i].kind == s->kind; i--)
		for (int to = 0; to < s->peers; to++) {
			lane_set from = f[i].to & lane_bit(to) ? f[i].from & ~lane_bit(to) : 0;
			decides |= (from & (s->kind == FAULT_LATE ? s->unexplained[to] : ~s->decided[to])) != 0;
			s->decided[to] |= from;
			s->unexplained[to] &= ~from;
		}
	return decides;
}

static void print_kind(struct buf *b, struct dash *d, struct search *s)
{
	uint32_t found[EVENTS_MAX];
	int n = 0, read = 0;
	size_t i = is_done(s) ? 0 : d->survey.marks_n;
	while (i-- > 0 && read < EVENTS_MAX) {
		const struct mark *mark = &d->survey.marks[i];
		if (mark->seq > d->at || mark->kind != EVENT_FAULT)
			continue;
		const struct event *e = source_at(d->source, mark->seq);
		read++;
		if (e && decides_a_link(s, source_lanes(d->source), e))
			found[n++] = mark->seq;
		if (is_done(s))
			break;
	}
	if (!is_done(s))
		buf_printf(b, "%s%s ... (see Timeline)", b->n ? "   " : "", fault_kind_name(s->kind));
	while (n-- > 0) {
		const struct event *e = source_at(d->source, found[n]);
		if (e)
			buf_printf(b, "%s%.*s", b->n ? "   " : "", SLICE_ARG(e->text));
	}
}

void link_faults_print(struct buf *b, struct dash *d)
{
	static const int kinds[] = { FAULT_LOSS, FAULT_LATENCY, FAULT_DUPLICATE, FAULT_REORDER, FAULT_RATE, FAULT_LATE };
	const struct moment *m = dash_moment(d);
	const struct lanes *l = source_lanes(d->source);
	int peers = l->nodes + (d->survey.services ? SERVICES : 0);
	struct buf cuts = BUF_EMPTY;
	reachability_print_cuts(&cuts, m, l, peers);
	buf_printf(b, "%s%s", b->n && cuts.n ? "   " : "", buf_cstr(&cuts));
	buf_done(&cuts);
	for (size_t i = 0; i < ARRAY_LEN(kinds); i++) {
		struct search s = { .kind = kinds[i], .peers = peers };
		for (int to = 0; to < peers; to++)
			s.unexplained[to] = (s.kind == FAULT_LATE ? moment_late(m, to) : m->links[s.kind][to]) & ~lane_bit(to);
		print_kind(b, d, &s);
	}
}
