/* view_timeline.c - the whole run on one screen, as bands (periods.c). A band has a label if that fits inside it.
 * Everything else is named only under the cursor (timeline_caption.h). */
#include <math.h>
#include <stdio.h>

#include "base/compare.h"
#include "base/shorten.h"
#include "base/text.h"
#include "export/axis_scale.h"
#include "screen/overflow.h"
#include "screen/palette.h"
#include "node_summary.h"
#include "timeline_caption.h"
#include "view_findings.h"
#include "view_wide.h"

enum { NAME_W = 10, SCALE_H = 1, CURSOR_H = 1, LEGEND_H = 1, SIDES_LEAST = 9 /* " n1 | n2 " */ };

/* The rows below those of the nodes. Each appears only if the run has something for it. */
enum extra_row { ROW_CUTS, ROW_LINKS, ROW_FAULTS, EXTRA_ROWS };

enum sign { SIGN_LEADER, SIGN_UP, SIGN_PAUSED, SIGN_CRASH, SIGN_FAULT, SIGN_EVIDENCE, SIGNS };

static const struct {
	int32_t utf8, ascii;
	int look;
	const char *meaning; /* NULL: the name of its row says it, or the lab has a word for it */
} signs[SIGNS] = {
	[SIGN_LEADER] = { 0x2588, '#', LOOK_TONE, NULL }, [SIGN_UP] = { 0x2591, '.', LOOK_DIM, "up" },
	[SIGN_PAUSED] = { 0x2016, '=', LOOK_YELLOW, "paused" }, [SIGN_CRASH] = { 0x2717, 'x', LOOK_RED, "crash" },
	[SIGN_FAULT] = { 0x25c6, '*', LOOK_YELLOW, NULL },
	[SIGN_EVIDENCE] = { '!', '!', LOOK_RED | LOOK_REVERSE | LOOK_STRONG, "evidence" },
};

struct timeline {
	struct dash *d;
	struct grid *g;
	const struct lab_terms *terms;
	struct axis_scale scale; /* in seconds */
	int64_t from_ns, to_ns;
	int top, tall, pitch;    /* of the nodes' rows */
	int nodes;               /* that have a row */
	bool used[SIGNS];
	int leader_look;         /* of the last such band, for the legend */
	bool cited[GRID_MAX];    /* by column: the row that is being drawn has evidence there */
};

static int x_of(const struct timeline *t, int64_t t_ns)
{
	return axis_column(&t->scale, (double)t_ns / (double)NS_PER_S);
}

static bool on_axis(const struct timeline *t, int64_t t_ns)
{
	return t_ns >= t->from_ns && t_ns <= t->to_ns;
}

static int32_t glyph_of(const struct timeline *t, enum sign sign)
{
	return t->g->ascii ? signs[sign].ascii : signs[sign].utf8;
}

static void fill(struct timeline *t, struct rect r, enum sign sign)
{
	grid_fill(t->g, r, signs[sign].look, glyph_of(t, sign));
	t->used[sign] = true;
}

static void draw_name(const struct timeline *t, int y, int look, const char *name)
{
	grid_str(t->g, t->scale.x - NAME_W, y, NAME_W - 1, look, name);
}

/* --- bands --- */

/* If it fits whole: in the middle of the widest stretch of a band that no evidence will cover. */
static bool draw_label(const struct timeline *t, struct rect r, int look, const char *label)
{
	int w = columns_in(label) + 2, best_x = r.x, best_w = 0;
	for (int x = r.x, from = r.x; x < r.x + r.w; x++) {
		if (t->cited[x - t->scale.x]) {
			from = x + 1;
		} else if (x + 1 - from > best_w) {
			best_x = from;
			best_w = x + 1 - from;
		}
	}
	if (w > best_w || !*label)
		return false;
	grid_printf(t->g, best_x + (best_w - w) / 2, r.y + (r.h - 1) / 2, w, look, " %s ", label);
	return true;
}

/* Neighbouring terms differ in colour. */
static void draw_leader(struct timeline *t, struct rect r, const struct period *p)
{
	char label[64];
	int look = look_tone(p->detail > 0 ? p->detail % PALETTE_TONES + 1 : 1);
	grid_fill(t->g, r, look | LOOK_REVERSE, t->g->ascii ? '#' : ' ');
	t->used[SIGN_LEADER] = true;
	t->leader_look = look;
	if (p->detail < 0)
		return;
	snprintf(label, sizeof label, "%s of %s %d", t->terms->leader, t->terms->term, (int)p->detail);
	if (draw_label(t, r, look | LOOK_REVERSE, label) ||
	    draw_label(t, r, look | LOOK_REVERSE, label + strlen(t->terms->leader) + strlen(" of ")))
		return;
	draw_label(t, r, look | LOOK_REVERSE, strrchr(label, ' ') + 1);
}

static void draw_bracket(const struct timeline *t, struct rect r, int look, struct buf *label)
{
	struct grid *g = t->g;
	grid_fill(g, r, look, g->ascii ? '=' : 0x2550);
	if (r.w > 1) {
		grid_put(g, r.x, r.y, look, g->ascii ? '[' : 0x255e);
		grid_put(g, r.x + r.w - 1, r.y, look, g->ascii ? ']' : 0x2561);
	}
	draw_label(t, (struct rect){ r.x + 1, r.y, r.w - 2, 1 }, look, buf_cstr(label));
	buf_done(label);
}

/* "n1 n3 | n2 n4 n5" for a partition. Other cuts are named, so that they cannot be mistaken for one. */
static void draw_cut(struct timeline *t, struct rect r, const struct period *p)
{
	const struct lanes *l = source_lanes(t->d->source);
	struct buf cuts = BUF_EMPTY, label = BUF_EMPTY;
	if (r.w - 2 >= SIDES_LEAST) { /* this replays a part of the run */
		struct moment m;
		survey_moment(&t->d->survey, t->d->source, p->seq, &m);
		reachability_print_cuts(&cuts, &m, l, l->nodes + (t->d->survey.services ? SERVICES : 0));
	}
	bool has_label = slice_starts_with(buf_as_slice(&cuts), PARTITION_LABEL);
	buf_str(&label, buf_cstr(&cuts) + (has_label ? strlen(PARTITION_LABEL) : 0));
	buf_done(&cuts);
	draw_bracket(t, r, p->detail ? LOOK_DIM : LOOK_RED, &label);
}

static void draw_link_faults(struct timeline *t, struct rect r, const struct period *p)
{
	struct buf label = BUF_EMPTY;
	for (int kind = 0; kind < FAULT_KIND_COUNT; kind++)
		if ((uint32_t)p->detail & FAULT_BIT(kind))
			buf_printf(&label, "%s%s", label.n ? ", " : "", kind == FAULT_LATENCY ? "delay" : fault_kind_name(kind));
	draw_bracket(t, r, LOOK_YELLOW, &label);
}

static void draw_period(struct timeline *t, struct rect r, const struct period *p)
{
	switch (p->kind) {
	case PERIOD_UP: fill(t, r, SIGN_UP); break;
	case PERIOD_LEADER: draw_leader(t, r, p); break;
	case PERIOD_PAUSED: fill(t, r, SIGN_PAUSED); break;
	case PERIOD_SCRIPTED:
		grid_fill(t->g, r, LOOK_DIM, grid_glyph(t->g, GLYPH_LIGHT));
		draw_label(t, r, LOOK_DIM, "played by the grader");
		break;
	case PERIOD_DOWN:
		grid_fill(t->g, r, LOOK_PLAIN, ' ');
		if (p->from_ns >= t->from_ns)
			fill(t, (struct rect){ r.x, r.y, 1, r.h }, SIGN_CRASH);
		draw_label(t, (struct rect){ r.x + 1, r.y, r.w - 1, r.h }, LOOK_RED, "down");
		break;
	case PERIOD_CUT: draw_cut(t, r, p); break;
	case PERIOD_LINKS: draw_link_faults(t, r, p); break;
	default: break;
	}
}

/* Every period gets at least a column. Where they share one, the later kind of enum period_kind covers the other. */
static void draw_band(struct timeline *t, const struct period_row *row, int y, int h)
{
	size_t first = periods_begun(row, t->from_ns), end = periods_begun(row, t->to_ns);
	for (int kind = PERIOD_UP; kind <= PERIOD_LINKS; kind++)
		for (size_t i = first ? first - 1 : 0; i < end; i++) {
			const struct period *p = &row->period[i];
			if (p->kind != kind)
				continue;
			int x = x_of(t, p->from_ns), next = i + 1 < end ? x_of(t, p[1].from_ns) : t->scale.x + t->scale.columns;
			draw_period(t, (struct rect){ x, y, next > x ? next - x : 1, h }, p);
		}
}

/* The node in whose band an event is marked; -1 if it has none. */
static int node_of(const struct timeline *t, const struct event *e)
{
	int node = e->kind == EVENT_REPLY ? e->src : e->kind == EVENT_CALL ||
		e->kind == EVENT_DROP ? e->dst : event_lane(e);
	return node >= 0 && node < t->nodes ? node : -1;
}

static void find_evidence(struct timeline *t, int node)
{
	const uint64_t *evidence;
	size_t n = source_evidence(t->d->source, &evidence);
	for (size_t i = 0; i < n; i++) {
		const struct event *e = source_at(t->d->source, evidence[i]);
		if (e && on_axis(t, e->t_ns) && node_of(t, e) == node)
			t->cited[x_of(t, e->t_ns) - t->scale.x] = true;
	}
}

/* Draws what find_evidence has found, and forgets it. */
static void draw_evidence(struct timeline *t, int y, int h)
{
	for (int i = 0; i < t->scale.columns; i++)
		if (t->cited[i])
			fill(t, (struct rect){ t->scale.x + i, y, 1, h }, SIGN_EVIDENCE);
	memset(t->cited, 0, sizeof t->cited);
}

static void draw_nodes(struct timeline *t)
{
	for (int node = 0; node < t->nodes; node++) {
		int y = t->top + node * t->pitch, middle = y + (t->tall - 1) / 2;
		char room[SHORT_NAME_MAX + 1];
		draw_name(t, middle, LOOK_BOLD, shorten_name(room, lane_name(source_lanes(t->d->source), node), NAME_W - 1));
		grid_node_spot(t->g, (struct rect){ t->scale.x - NAME_W, middle, NAME_W - 1, 1 }, node);
		find_evidence(t, node);
		draw_band(t, &t->d->survey.periods.row[node], y, t->tall);
		draw_evidence(t, y, t->tall);
	}
}

/* --- marks --- */

static bool has_period(const struct period_row *row)
{
	for (size_t i = 0; i < row->n; i++)
		if (row->period[i].kind != PERIOD_NONE)
			return true;
	return false;
}

static bool has_momentary_fault(const struct survey *s)
{
	for (size_t i = 0; i < s->marks_n; i++)
		if (mark_is_momentary(&s->marks[i]))
			return true;
	return false;
}

static void draw_faults(struct timeline *t, int y)
{
	const struct survey *s = &t->d->survey;
	for (const struct mark *m = s->marks; m < s->marks + s->marks_n; m++)
		if (mark_is_momentary(m) && on_axis(t, m->t_ns))
			fill(t, (struct rect){ x_of(t, m->t_ns), y, 1, 1 }, SIGN_FAULT);
}

static void draw_extra(struct timeline *t, enum extra_row row, int y)
{
	static const char *const names[] = { "partition", "network", "faults" };
	const struct periods *periods = &t->d->survey.periods;
	draw_name(t, y, LOOK_PLAIN, names[row]);
	if (row == ROW_FAULTS)
		draw_faults(t, y);
	else
		draw_band(t, &periods->row[row == ROW_CUTS ? PERIOD_ROW_CUTS : PERIOD_ROW_LINKS], y, 1);
}

/* --- around the bands --- */

static void draw_scale(const struct timeline *t, int y)
{
	char label[AXIS_TICK_TEXT];
	for (int n = 0, x; (x = axis_tick(&t->scale, n, label)) >= 0; n++)
		if (x + (int)strlen(label) + 2 <= t->scale.x + t->scale.columns + 1)
			grid_printf(t->g, x, y, -1, LOOK_DIM, "%s s", label);
}

/* A line through the empty cells, and an arrow below them. */
static void draw_cursor(const struct timeline *t, int x, int y)
{
	struct grid *g = t->g;
	for (int line = t->top; line < y && line < g->h && x < g->w; line++) {
		const struct cell *cell = &g->cells[line * g->w + x];
		if ((cell->c == ' ' && cell->look == LOOK_PLAIN) || cell->c == glyph_of(t, SIGN_UP))
			grid_put(g, x, line, LOOK_BOLD, grid_glyph(g, GLYPH_UP));
	}
	grid_put(g, x, y, LOOK_BOLD, grid_glyph(g, GLYPH_ABOVE));
	g->cursor_x = x;
	g->cursor_y = y;
}

static void draw_legend(const struct timeline *t, struct rect r)
{
	int x = r.x, end = r.x + r.w;
	for (int sign = 0; sign < SIGNS; sign++) {
		const char *meaning = sign == SIGN_LEADER ? t->terms->leader : signs[sign].meaning;
		if (!t->used[sign] || !meaning)
			continue;
		if (x + 2 + (int)strlen(meaning) > end) {
			grid_put(t->g, x < end ? x : end - 1, r.y, LOOK_DIM, grid_glyph(t->g, GLYPH_ELLIPSIS));
			return;
		}
		grid_put(t->g, x, r.y, sign == SIGN_LEADER ? t->leader_look : signs[sign].look, glyph_of(t, (enum sign)sign));
		x = grid_str(t->g, x + 2, r.y, -1, LOOK_DIM, meaning) + 2;
	}
}

/* Takes the most generous layout that leaves room for the caption. Returns the pitch of the extra rows. */
static int choose_heights(struct timeline *t, int h, int extras)
{
	static const struct { int tall, pitch, extra; } sizes[] = { { 3, 4, 2 }, { 3, 4, 1 }, { 1, 2, 2 }, { 1, 2, 1 } };
	int room = h - SCALE_H - CURSOR_H - LEGEND_H;
	t->nodes = t->d->survey.nodes;
	for (size_t i = 0; i < ARRAY_LEN(sizes); i++) {
		t->tall = sizes[i].tall;
		t->pitch = sizes[i].pitch;
		if (t->nodes * t->pitch + extras * sizes[i].extra + TIMELINE_CAPTION_H - 1 <= room)
			return sizes[i].extra;
	}
	t->tall = t->pitch = 1;
	if (t->nodes + extras + 1 > room) /* one line for the caption, and one that counts the other nodes */
		t->nodes = int_max(room - extras - 2, 1);
	return 1;
}

void view_timeline(struct dash *d, struct grid *g, struct rect r)
{
	const struct survey *s = &d->survey;
	struct timeline t = { .d = d, .g = g, .terms = board_terms(d), .from_ns = d->from_ns };
	r = view_verdict(d, g, r);
	if (d->pane) {
		view_plot(d, g, r);
		return;
	}
	t.to_ns = d->to_ns > d->from_ns ? d->to_ns : s->end_ns > d->from_ns ? s->end_ns : d->from_ns + NS_PER_MS;
	t.scale = axis_scale_of((double)t.from_ns / (double)NS_PER_S, (double)t.to_ns / (double)NS_PER_S, r.x + 1 + NAME_W,
		r.w - NAME_W - 3);
	bool has[EXTRA_ROWS] = { has_period(&s->periods.row[PERIOD_ROW_CUTS]),
		has_period(&s->periods.row[PERIOD_ROW_LINKS]), has_momentary_fault(s) };
	int extras = 0;
	for (int row = 0; row < EXTRA_ROWS; row++)
		extras += has[row];
	int pitch = choose_heights(&t, r.h, extras), bottom = r.y + r.h - LEGEND_H;
	t.top = r.y + SCALE_H;
	int y = t.top + t.nodes * t.pitch;
	draw_scale(&t, r.y);
	draw_nodes(&t);
	if (t.nodes < s->nodes)
		overflow_count(g, r.x + 1, y++, r.w - 2, s->nodes - t.nodes, "");
	for (int row = 0; row < EXTRA_ROWS; row++)
		if (has[row]) {
			draw_extra(&t, (enum extra_row)row, y);
			y += pitch;
		}
	y -= extras ? pitch - 1 : t.pitch - t.tall;
	grid_spot(g, (struct spot){ .r = { t.scale.x, r.y, t.scale.columns, y + 1 - r.y }, .kind = SPOT_TIME,
		.value = t.from_ns, .more = t.to_ns });
	find_evidence(&t, -1);
	draw_evidence(&t, y, 1);
	if (on_axis(&t, d->t_ns)) {
		int x = x_of(&t, d->t_ns);
		double column_ns = (double)(t.to_ns - t.from_ns) / (t.scale.columns - 1);
		double middle_ns = (double)t.from_ns + (x - t.scale.x) * column_ns;
		draw_cursor(&t, x, y);
		timeline_caption(d, g, (struct rect){ r.x + 1, y + 1, r.w - 2, bottom - y - 1 }, x,
			(int64_t)floor(middle_ns - column_ns / 2), (int64_t)ceil(middle_ns + column_ns / 2));
	}
	draw_legend(&t, (struct rect){ r.x + 1, bottom, r.w - 2, 1 });
}
