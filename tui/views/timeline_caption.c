#include "timeline_caption.h"

#include "base/compare.h"
#include "base/text.h"
#include "trace/rows.h"
#include "node_summary.h"

enum { FAULTS_NAMED = 3 };

struct caption_line {
	struct buf text;
	int look;
};

bool mark_is_momentary(const struct mark *m)
{
	return m->kind == EVENT_FAULT && fault_is_momentary(m->fault);
}

/* The selected event, or else evidence in the cursor's column. */
static const struct event *event_to_name(struct dash *d, int64_t from_ns, int64_t to_ns)
{
	const uint64_t *evidence;
	size_t n = source_is_evidence(d->source, d->at) ? 0 : source_evidence(d->source, &evidence);
	for (size_t i = 0; i < n; i++) {
		const struct event *e = source_at(d->source, evidence[i]);
		if (e && e->t_ns >= from_ns && e->t_ns <= to_ns)
			return e;
	}
	const struct event *e = source_at(d->source, d->at);
	return e && e->t_ns >= from_ns ? e : NULL;
}

static void print_event(struct buf *b, struct dash *d, const struct event *event)
{
	const struct lanes *l = source_lanes(d->source);
	const struct event e = *event;
	if (e.src >= 0 && e.dst >= 0 && e.src != e.dst)
		buf_printf(b, "  %s %s %s%s  ", lane_name(l, e.src), d->ascii ? "->" : "\u2192", lane_name(l, e.dst),
			e.kind == EVENT_DROP ? " (lost)" : "");
	else if (e.src >= 0)
		buf_printf(b, "  %s  %s%s", lane_name(l, e.src), event_is_report(e.kind) ? "" : event_kind_name(e.kind),
			event_is_report(e.kind) ? "" : " ");
	else
		buf_str(b, "  ");
	struct packet_message packet;
	if (source_packet(d->source, &e, &packet))
		buf_str(b, packet.label);
	else
		rows_print_body(b, source_body(d->source, &e));
}

static void print_group(struct buf *b, const struct lanes *l, lane_set nodes, const char *state)
{
	if (!nodes)
		return;
	buf_str(b, b->n ? "; " : "");
	reachability_print_names(b, l, nodes);
	buf_printf(b, " %s %s", lane_set_count(nodes) > 1 ? "are" : "is", state);
}

static void print_nodes(struct buf *b, struct dash *d, struct grid *g)
{
	struct cluster_state s;
	lane_set down = 0, paused = 0, scripted = 0;
	cluster_state_init(&s, d, g);
	for (int node = 0; node < s.lanes->nodes; node++) {
		const struct board_row *row = &s.board->row[node];
		int life = s.moment->node[node].life;
		down |= life == LIFE_DOWN && row->started && !row->has_finished ? lane_bit(node) : 0;
		scripted |= s.moment->node[node].scripted ? lane_bit(node) : 0;
		paused |= life == LIFE_PAUSED ? lane_bit(node) : 0;
		if (life == LIFE_UP && !row->leads && s.traffic->pbft.primary == node)
			print_group(b, s.lanes, lane_bit(node), "primary");
		if (life != LIFE_UP || !row->leads)
			continue;
		print_group(b, s.lanes, lane_bit(node), lab_role(s.terms, row->role));
		if (row->term >= 0)
			buf_printf(b, " of %s %d", s.terms->term, row->term);
	}
	print_group(b, s.lanes, down, "down");
	print_group(b, s.lanes, paused & ~scripted, "paused");
	print_group(b, s.lanes, scripted, "played by the grader");
}

static const char *verb_of(const struct lanes *l, const struct event *e)
{
	if (event_finishes_job(l, e))
		return "finishes";
	return e->kind == EVENT_EXIT ? "crashes" : "restarts";
}

/* The crashes, restarts and momentary faults of the column. */
static void print_marks(struct buf *b, struct dash *d, int64_t from_ns, int64_t to_ns)
{
	int n = 0;
	for (const struct mark *m = d->survey.marks; m < d->survey.marks + d->survey.marks_n && m->t_ns <= to_ns; m++) {
		bool named = mark_is_momentary(m) || m->kind == EVENT_EXIT || m->kind == EVENT_START;
		if (!named || m->t_ns < from_ns || m->seq == d->at)
			continue;
		const struct event *e = n++ < FAULTS_NAMED ? source_at(d->source, m->seq) : NULL;
		if (e && e->kind == EVENT_FAULT)
			buf_printf(b, "%s%.*s", b->n ? "; " : "", SLICE_ARG(e->text));
		else if (e && lane_is_node(source_lanes(d->source), e->src))
			buf_printf(b, "%s%s %s", b->n ? "; " : "", lane_name(source_lanes(d->source), e->src),
				verb_of(source_lanes(d->source), e));
	}
	if (n > FAULTS_NAMED)
		buf_printf(b, "; %d more (zoom in)", n - FAULTS_NAMED);
}

void timeline_caption(struct dash *d, struct grid *g, struct rect r, int x, int64_t from_ns, int64_t to_ns)
{
	struct caption_line line[TIMELINE_CAPTION_H] = {
		{ BUF_EMPTY, LOOK_BOLD }, { BUF_EMPTY, LOOK_PLAIN }, { BUF_EMPTY, LOOK_YELLOW },
	};
	const struct event *e = event_to_name(d, from_ns, to_ns);
	buf_printf(&line[0].text, "%.3f s", (double)(e ? e->t_ns : d->t_ns) / (double)NS_PER_S);
	if (e && source_is_evidence(d->source, e->seq))
		line[0].look = LOOK_RED | LOOK_STRONG;
	if (e)
		print_event(&line[0].text, d, e);
	print_nodes(&line[1].text, d, g);
	print_marks(&line[2].text, d, from_ns, to_ns);
	int w = 0, end = r.x + r.w;
	for (int i = 0; i < TIMELINE_CAPTION_H; i++) {
		int needed = (int)text_columns(buf_as_slice(&line[i].text));
		w = int_max(needed, w);
	}
	int left = x + w <= end ? x : int_max(end - w, r.x);
	for (int i = 0, y = r.y; i < TIMELINE_CAPTION_H; i++) {
		if (line[i].text.n && y < r.y + r.h)
			grid_text(g, left, y++, end - left, line[i].look, buf_as_slice(&line[i].text));
		else if (line[i].text.n && r.h > 0)
			grid_put(g, end, y - 1, LOOK_DIM, grid_glyph(g, GLYPH_ELLIPSIS));
		buf_done(&line[i].text);
	}
}
