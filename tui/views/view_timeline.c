/* view_timeline.c - the whole run on one screen: density per node and time, losses, operations, who led, cuts, other
 * faults, and what the verdict rests on. */
#include <stdio.h>

#include "view_board.h"
#include "dash.h"
#include "overflow.h"
#include "shorten.h"
#include "view_controls.h"

enum { NAME_W = 9, FAULT_ROWS = 3, REIGN_ROWS = 2, CUT_ROWS = 2, WORDS_MAX = 120, SIDES_LEAST = 7 /* "n1 | n2" */ };
enum { FAULT_ROWS_MAX = 24, SPAN_ROWS_MAX = 6 };

struct axis {
	struct rect r; /* of the plot */
	int64_t from, to;
};

static int x_of(const struct axis *a, int64_t t_ns)
{
	double part = (double)(t_ns - a->from) / (double)(a->to - a->from);
	return a->r.x + (int)(part * (a->r.w - 1));
}

static bool on_axis(const struct axis *a, int64_t t_ns)
{
	return t_ns >= a->from && t_ns <= a->to;
}

static int64_t t_of(const struct axis *a, int column)
{
	return a->from + (a->to - a->from) * column / a->r.w;
}

/* Events of a column: whole buckets, so that nothing is counted twice. */
static uint64_t count_in(const struct survey *s, const uint32_t *counts, const struct axis *a, int column)
{
	int64_t lo = t_of(a, column) / s->bucket_ns, hi = t_of(a, column + 1) / s->bucket_ns;
	uint64_t sum = 0;
	for (int64_t b = lo; b <= hi && b < SURVEY_BUCKETS; b++)
		if (b < hi || hi == lo)
			sum += counts[b];
	return sum;
}

static uint64_t most(const struct survey *s, const struct axis *a)
{
	uint64_t max = 1;
	for (int n = 0; n < s->nodes; n++)
		for (int c = 0; c < a->r.w; c++) {
			uint64_t v = count_in(s, s->count + n * SURVEY_BUCKETS, a, c);
			max = v > max ? v : max;
		}
	return max;
}

/* One row for `n` nodes, which shows the busiest of them in each column. */
static void draw_density(struct dash *d, struct grid *g, const struct axis *a, int y, int node, int n, uint64_t max)
{
	static const int steps[] = { GLYPH_LIGHT, GLYPH_EMPTY, GLYPH_MID, GLYPH_HEAVY, GLYPH_BAR };
	const struct survey *s = &d->survey;
	if (n > 1)
		overflow_count(g, a->r.x - NAME_W - 1, y, NAME_W + 1, n, "");
	else
		grid_printf(g, a->r.x - NAME_W, y, NAME_W - 1, LOOK_PLAIN, "%s", lane_name(source_lanes(d->source), node));
	if (n == 1)
		grid_spot(g, (struct spot){ .r = { a->r.x - NAME_W, y, NAME_W - 1, 1 }, .kind = SPOT_NODE, .value = node });
	for (int c = 0; c < a->r.w; c++) {
		uint64_t v = 0;
		for (int i = node; i < node + n; i++) {
			uint64_t count = count_in(s, s->count + i * SURVEY_BUCKETS, a, c);
			v = count > v ? count : v;
		}
		if (v) {
			uint64_t step = v * (ARRAY_LEN(steps) - 1) / max;
			grid_put(g, a->r.x + c, y, LOOK_BLUE, grid_glyph(g, (enum glyph)steps[step]));
		}
	}
}

static void draw_lost(struct dash *d, struct grid *g, const struct axis *a, int y)
{
	grid_str(g, a->r.x - NAME_W, y, NAME_W - 1, LOOK_RED, "lost");
	for (int c = 0; c < a->r.w; c++)
		if (count_in(&d->survey, d->survey.lost, a, c))
			grid_put(g, a->r.x + c, y, LOOK_RED, grid_glyph(g, GLYPH_GONE));
}

/* In the right margin of a row that leaves out a label or an item. Zooming in shows it. */
static void mark_omission(struct grid *g, const struct axis *a, int y)
{
	grid_put(g, a->r.x + a->r.w, y, LOOK_YELLOW, grid_glyph(g, GLYPH_ELLIPSIS));
}

/* --- spans: [n3 term 1-----] --- */

/* "n1 n3 | n2 n4 n5" for a partition. Other cuts are named, so that they cannot be mistaken for one. */
static void print_sides(struct dash *d, const struct span *s, char out[WORDS_MAX])
{
	const struct lanes *l = source_lanes(d->source);
	struct moment m;
	struct buf text = BUF_EMPTY;
	survey_moment(&d->survey, d->source, s->seq, &m);
	reachability_print_cuts(&text, &m, l, l->nodes + (d->survey.services ? SERVICES : 0));
	size_t name = strlen("partition ");
	const char *words = buf_cstr(&text);
	shorten_copy(out, WORDS_MAX, slice_of(strncmp(words, "partition ", name) ? words : words + name));
	buf_done(&text);
}

/* "n3 term 1" */
static void print_leader(struct dash *d, const struct span *s, char out[WORDS_MAX])
{
	const char *name = lane_name(source_lanes(d->source), s->node);
	if (s->term < 0)
		snprintf(out, WORDS_MAX, "%s", name);
	else
		snprintf(out, WORDS_MAX, "%s %s %d", name, board_terms(d)->term, (int)s->term);
}

static void draw_span(struct grid *g, struct rect r, int look, const char *words)
{
	grid_fill(g, r, look, grid_glyph(g, GLYPH_DASH));
	grid_put(g, r.x, r.y, look, '[');
	if (r.w > 1)
		grid_put(g, r.x + r.w - 1, r.y, look, ']');
	if (r.w > 2)
		overflow_text(g, r.x + 1, r.y, r.w - 2, look, words);
}

static bool is_shown(const struct axis *a, const struct span *s, bool cuts)
{
	if (cuts && s->to_ns == s->from_ns) /* healed in the same instant */
		return false;
	return (s->node < 0) == cuts && s->from_ns <= a->to && (s->to_ns < 0 || s->to_ns >= a->from);
}

static int count_spans(const struct dash *d, const struct axis *a, bool cuts)
{
	int n = 0;
	for (size_t i = 0; i < d->survey.spans_n; i++)
		n += is_shown(a, &d->survey.spans[i], cuts);
	return n;
}

/* A span with a row of its own has its words beside it, if they fit only there. */
static bool draw_beside(struct grid *g, const struct axis *a, struct rect r, int look, const char *words)
{
	int w = (int)strlen(words), x = r.x + r.w + 1 + w <= a->r.x + a->r.w ? r.x + r.w + 1 : r.x - 1 - w;
	if (w <= r.w - 2 || x < a->r.x)
		return false;
	draw_span(g, r, look, "");
	grid_str(g, x, r.y, w, look, words);
	return true;
}

/* Those of one kind: a row for each if there are enough, or else as few rows as they need. None covers another. */
static void draw_spans(struct dash *d, struct grid *g, const struct axis *a, int y, int rows, bool cuts)
{
	int free_from[SPAN_ROWS_MAX] = { 0 }, look = cuts ? LOOK_YELLOW : LOOK_GREEN;
	bool own_rows = count_spans(d, a, cuts) <= rows;
	grid_str(g, a->r.x - NAME_W, y, NAME_W - 1, look, cuts ? "cuts" : "leaders");
	for (size_t i = 0; i < d->survey.spans_n; i++) {
		const struct span *s = &d->survey.spans[i];
		if (!is_shown(a, s, cuts))
			continue;
		int x = x_of(a, s->from_ns < a->from ? a->from : s->from_ns), row = 0;
		char words[WORDS_MAX] = "";
		while (row < rows && free_from[row] > x)
			row++;
		if (row == rows) {
			mark_omission(g, a, y + rows - 1);
			continue;
		}
		struct rect r = { x, y + row, x_of(a, s->to_ns < 0 || s->to_ns > a->to ? a->to : s->to_ns) - x + 1, 1 };
		bool has_room = r.w - 2 >= (cuts ? SIDES_LEAST : 1);
		if (!cuts)
			print_leader(d, s, words);
		else if (has_room || own_rows) /* this reads the run up to there */
			print_sides(d, s, words);
		free_from[row] = own_rows ? a->r.x + a->r.w : r.x + r.w;
		if (own_rows && draw_beside(g, a, r, look, words))
			continue;
		if (!has_room)
			mark_omission(g, a, r.y);
		draw_span(g, r, look, words);
	}
}

/* --- what happened to nodes and network, but for cuts --- */

/* The words of mark i. "exit n1 n2" includes the equal marks of that instant, whose number it returns. */
static size_t print_mark(struct dash *d, const struct event *e, size_t i, char words[WORDS_MAX])
{
	const struct lanes *l = source_lanes(d->source);
	const struct mark *m = &d->survey.marks[i];
	if (m->kind == EVENT_FAULT || !lane_is_node(l, e->src)) {
		shorten_copy(words, WORDS_MAX, m->kind == EVENT_FAULT ? e->text : slice_of(event_kind_name(m->kind)));
		return 0;
	}
	struct buf text = BUF_EMPTY;
	lane_set nodes = lane_bit(e->src);
	size_t n = 1;
	for (; i + n < d->survey.marks_n && m[n].kind == m->kind && m[n].t_ns == m->t_ns; n++)
		if ((e = source_at(d->source, m[n].seq)) && lane_is_node(l, e->src))
			nodes |= lane_bit(e->src);
	buf_printf(&text, "%s ", event_kind_name(m->kind));
	reachability_print_names(&text, l, nodes);
	shorten_copy(words, WORDS_MAX, buf_as_slice(&text));
	buf_done(&text);
	return n - 1;
}

/* One mark each, with its words on the right or, near the right edge, on the left. */
static void draw_marks(struct dash *d, struct grid *g, const struct axis *a, int y, int rows)
{
	int free_from[FAULT_ROWS_MAX] = { 0 };
	grid_str(g, a->r.x - NAME_W, y, NAME_W - 1, LOOK_YELLOW, "faults");
	for (size_t i = 0; i < d->survey.marks_n; i++) {
		const struct mark *m = &d->survey.marks[i];
		char words[WORDS_MAX];
		int x = x_of(a, m->t_ns), row = on_axis(a, m->t_ns) ? 0 : rows;
		while (row < rows && free_from[row] > x)
			row++;
		if (row == rows && on_axis(a, m->t_ns))
			mark_omission(g, a, y + rows - 1);
		const struct event *e = row < rows ? source_at(d->source, m->seq) : NULL; /* a page of the file, perhaps */
		if (!e)
			continue;
		i += print_mark(d, e, i, words);
		int left = x - 1 - (int)strlen(words), spare = row;
		bool fits = x + 1 + (int)strlen(words) <= a->r.x + a->r.w;
		while (!fits && spare < rows && (free_from[spare] > left || left < a->r.x))
			spare++;
		row = spare < rows ? spare : row;
		grid_put(g, x, y + row, LOOK_YELLOW, grid_glyph(g, GLYPH_CURSOR));
		free_from[row] = x + 2;
		if (fits)
			free_from[row] += grid_str(g, x + 1, y + row, -1, LOOK_YELLOW, words) - x - 1;
		else if (spare < rows)
			grid_str(g, left, y + row, -1, LOOK_YELLOW, words);
		else
			mark_omission(g, a, y + row);
	}
}

static void draw_evidence(struct dash *d, struct grid *g, const struct axis *a, int y)
{
	const uint64_t *evidence;
	size_t n = source_evidence(d->source, &evidence);
	if (n)
		grid_str(g, a->r.x - NAME_W, y, NAME_W - 1, LOOK_RED, "evidence");
	for (size_t i = 0; i < n; i++) {
		const struct event *e = source_at(d->source, evidence[i]);
		if (e && on_axis(a, e->t_ns))
			grid_put(g, x_of(a, e->t_ns), y, LOOK_RED, '!');
	}
}

static void draw_ops(struct dash *d, struct grid *g, const struct axis *a, int y)
{
	grid_str(g, a->r.x - NAME_W, y, NAME_W - 1, LOOK_GREEN, "clients");
	int last = -1;
	for (size_t i = 0; i < d->survey.ops_n; i++) {
		const struct operation *op = &d->survey.ops[i];
		if (!on_axis(a, op->call_ns) || (x_of(a, op->call_ns) == last && op->reply))
			continue;
		last = x_of(a, op->call_ns);
		grid_put(g, last, y, op->reply ? LOOK_GREEN : LOOK_RED, grid_glyph(g, op->reply ? GLYPH_DASH : GLYPH_GONE));
	}
}

static void draw_cursor(struct dash *d, struct grid *g, const struct axis *a)
{
	if (!on_axis(a, d->t_ns))
		return;
	int x = x_of(a, d->t_ns);
	for (int y = a->r.y; y < a->r.y + a->r.h; y++)
		if (x < g->w && y < g->h)
			g->cells[y * g->w + x].look |= LOOK_REVERSE;
	g->cursor_x = x;
	g->cursor_y = a->r.y;
}

/* How many rows each part of the plot gets. */
struct heights {
	int nodes, evidence, reigns, cuts, faults;
};

/* Gives each of a few spans its own row, if so many are spare. Returns how many it took. */
static int add_own_rows(int *rows, int spans, int spare)
{
	int more = spans - *rows;
	if (spans > SPAN_ROWS_MAX || more < 0 || more > spare)
		return 0;
	*rows = spans;
	return more;
}

/* Every part has one row first, then every node. Rows that remain go to overlapping spans and faults. */
static struct heights share_rows(const struct dash *d, const struct axis *a)
{
	int rows = a->r.h;
	const uint64_t *evidence;
	struct heights h = { 0, source_evidence(d->source, &evidence) > 0, 1, 1, 1 };
	rows -= 2 + h.evidence + h.reigns + h.cuts + h.faults;
	h.nodes = d->survey.nodes < rows ? d->survey.nodes : rows;
	rows -= h.nodes;
	h.reigns += rows > 0;
	h.faults += (rows > 1) + (rows > 3);
	h.cuts += rows > 2;
	rows -= 4;
	rows -= add_own_rows(&h.cuts, count_spans(d, a, true), rows / 2);
	rows -= add_own_rows(&h.reigns, count_spans(d, a, false), rows / 3);
	for (; rows > 0 && h.faults < FAULT_ROWS_MAX; rows--)
		h.faults++;
	return h;
}

static void draw_scale(struct grid *g, const struct axis *a, int y)
{
	char step[48], end[32];
	int step_w = snprintf(step, sizeof step, "%.1f ms per column", (double)(a->to - a->from) / a->r.w / 1e6);
	int end_w = snprintf(end, sizeof end, "%.3f s", (double)a->to / 1e9);
	int x = grid_printf(g, a->r.x, y, -1, LOOK_DIM, "%.3f s", (double)a->from / 1e9) + 1;
	int right = a->r.x + a->r.w - end_w, middle = a->r.x + (a->r.w - step_w) / 2;
	x = middle > x ? middle : x;
	overflow_text(g, x, y, right - x - 1, LOOK_DIM, step);
	grid_str(g, right, y, -1, LOOK_DIM, end);
}

void view_timeline(struct dash *d, struct grid *g, struct rect r)
{
	int64_t end = d->survey.end_ns > 0 ? d->survey.end_ns : 1;
	int nodes = d->survey.nodes, margin = r.h > nodes + 3 + REIGN_ROWS + CUT_ROWS + FAULT_ROWS + 2;
	struct axis a = { .r = { r.x + NAME_W + 1, r.y + margin, r.w - NAME_W - 3, r.h - 1 - 2 * margin },
		.from = d->from_ns, .to = d->to_ns > d->from_ns ? d->to_ns : end };
	struct heights h = share_rows(d, &a);
	grid_spot(g, (struct spot){ .r = a.r, .kind = SPOT_TIME, .value = a.from, .more = a.to });
	uint64_t max = most(&d->survey, &a);
	int y = a.r.y;
	for (int n = 0; n < h.nodes; n++)
		draw_density(d, g, &a, y++, n, n == h.nodes - 1 ? nodes - n : 1, max);
	draw_lost(d, g, &a, y++);
	draw_ops(d, g, &a, y++);
	draw_evidence(d, g, &a, y);
	draw_spans(d, g, &a, y += h.evidence, h.reigns, false);
	draw_spans(d, g, &a, y += h.reigns, h.cuts, true);
	draw_marks(d, g, &a, y + h.cuts, h.faults);
	draw_scale(g, &a, r.y + r.h - 1);
	draw_cursor(d, g, &a);
}
