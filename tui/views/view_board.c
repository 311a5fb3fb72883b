/* view_board.c - the board: a row for each node, a column for each thing, and what each node holds of it.
 *
 * What is settled is filled, what may still change is open; what changed just now is bold, and in a demo has white
 * ends. Messages on their way stand in the row of whom they are for, and what they bring stands where it will land. */
#include <stdio.h>

#include "view_board.h"
#include "base/compare.h"
#include "model/failure_screen.h"
#include "model/lesson.h"
#include "screen/overflow.h"
#include "base/text.h"
#include "view_chart.h"
#include "view_findings.h"

enum { REPLY_MARKS_W = 5 }; /* the gap before a reply, its tick, and spaces */
enum { FRESH_MS = 250, LOOK_AROUND = 1500, CELL_WIDE = 12, SHADE_LEAST = 2, SIDE_TEXT = 80, LEGEND_W = 21 };
enum { LONG_WAIT_MS = EXPERIMENT_LONG_WAIT_MS, WAITED_W = 15, TIMED_TEXT = 2 * BOARD_TEXT };
enum { COUNT_W = 32 };     /* for the count of earlier requests */
enum { ASK_FRAME_W = 22 }; /* the columns of a client's line that hold neither its request nor its reply */

const struct lab_terms *board_terms(const struct dash *d)
{
	return lab_terms_of(slice_of(source_meta(d->source, STORE_LAB)), slice_of(source_meta(d->source, STORE_OPTIONS)));
}

bool board_is_new(const struct painter *a, uint32_t since_ms)
{
	return since_ms >= a->fresh_ms && since_ms <= a->now_ms && since_ms > 0;
}

static int tone_look(const struct painter *a, uint8_t tone)
{
	return palette_look(&a->p.palette, tone, tone);
}

/* --- cells --- */

/* Between the edges of a cell. A word may cover them if it needs the room. Returns false if it is shortened. */
static bool draw_inside(struct grid *g, struct rect r, int look, const char *text)
{
	int columns = (int)text_columns(slice_of(text)), edge = columns > r.w - 2 && r.w < CELL_WIDE;
	if (edge)
		grid_fill(g, (struct rect){ r.x, r.y + r.h / 2, r.w, 1 }, look, ' ');
	overflow_centred(g, r.x + !edge, r.y + r.h / 2, r.w - 2 * !edge, look, text);
	return columns <= r.w - 2 * !edge;
}

/* The text, and the subscript in the lower right corner. A subscript never extends a number. Where it has no room, a
 * mark replaces the right edge, unless the text already ends in one. */
static void draw_content(const struct painter *a, struct rect r, int look, const char *text, const char *subscript)
{
	int n = (int)strlen(subscript), y = r.y + r.h - 1, end = r.x + r.w - 1, columns = (int)text_columns(slice_of(text));
	size_t length = strlen(text);
	bool gap = a->g->ascii || (length && text[length - 1] >= '0' && text[length - 1] <= '9');
	bool fits = r.h > 1 ? n <= r.w - 2 : columns + gap + n <= r.w - 2, whole = true;
	if (n && fits && r.h == 1 && (r.w - 2 - columns + 1) / 2 < gap + n)
		grid_str(a->g, end - n - gap - columns, y, columns, look, text);
	else
		whole = draw_inside(a->g, r, look, text);
	if (!fits && n && (whole || r.h > 1))
		grid_put(a->g, end, y, look & ~LOOK_STRONG, grid_glyph(a->g, GLYPH_ELLIPSIS));
	for (int i = 0; i < n && fits; i++)
		grid_put(a->g, end - n + i, y, look & ~LOOK_STRONG, either(a, 0x2080, '0') + subscript[i] - '0');
}

static void draw_settled(const struct painter *a, struct rect r, const struct board_cell *c, const char *says,
	const char *subscript, bool dead)
{
	bool fresh = board_is_new(a, c->since_ms);
	int look = (dead ? LOOK_DIM : c->tone ? tone_look(a, c->tone) : LOOK_BLUE) | LOOK_REVERSE | (fresh ? LOOK_STRONG : 0);
	int y = r.y + r.h / 2, end = fresh && a->p.style.fill ? LOOK_BOLD | LOOK_REVERSE : look;
	const char *text = c->held != HELD_FOLDED ? says : a->g->ascii ? "..." : "\xe2\x80\xa6";
	grid_fill(a->g, r, look, ' ');
	for (int i = 0; i < r.h; i++) {
		grid_put(a->g, r.x, r.y + i, end, a->g->ascii ? '[' : ' ');
		grid_put(a->g, r.x + r.w - 1, r.y + i, end, a->g->ascii ? ']' : ' ');
	}
	draw_content(a, r, look | (a->p.style.fill ? LOOK_STRONG : 0), text, subscript);
	if (c->broken)
		grid_put(a->g, r.x, y, LOOK_RED | LOOK_REVERSE | LOOK_STRONG, grid_glyph(a->g, GLYPH_GONE));
}

/* A wide cell of one line has no frame, so it is shaded on both sides of its text to be seen from afar. */
static void shade_margins(const struct painter *a, struct rect r, int look, const char *text)
{
	int margin = (r.w - 2 - (int)text_columns(slice_of(text))) / 2 - 1;
	if (margin < SHADE_LEAST)
		return;
	grid_fill(a->g, (struct rect){ r.x + 1, r.y, margin, 1 }, look, grid_glyph(a->g, GLYPH_EMPTY));
	grid_fill(a->g, (struct rect){ r.x + r.w - 1 - margin, r.y, margin, 1 }, look, grid_glyph(a->g, GLYPH_EMPTY));
}

static void draw_open(const struct painter *a, struct rect r, const struct board_cell *c, const char *subscript,
	bool dead)
{
	bool fresh = board_is_new(a, c->since_ms);
	int look = dead ? LOOK_DIM : tone_look(a, c->tone), edge = fresh ? LOOK_BOLD : look, y = r.y + r.h / 2;
	grid_fill(a->g, r, LOOK_PLAIN, ' ');
	if (r.h > 2) {
		grid_frame(a->g, r, edge, NULL);
	} else {
		grid_put(a->g, r.x, y, edge, either(a, 0x2502, '('));
		grid_put(a->g, r.x + r.w - 1, y, edge, either(a, 0x2502, ')'));
		if (a->p.style.fill && *subscript && !a->g->ascii)
			shade_margins(a, r, look, c->text);
	}
	draw_content(a, r, look | (fresh || a->p.style.fill ? LOOK_STRONG : 0), c->text, subscript);
}

/* The request that introduced a column: its only value is the column's name, and no node had that before. Or NULL. */
static const struct board_ask *origin_of(const struct board *b, int column)
{
	const struct board_ask *ask = b->ask;
	while (ask < b->ask + b->asks && (ask->refused || strcmp(ask->asked, b->column[column].name) != 0))
		ask++;
	if (ask == b->ask + b->asks)
		return NULL;
	for (int node = 0; node < b->nodes; node++)
		if (board_cell(b, node, column)->held && board_cell(b, node, column)->since_ms < ask->call_ms)
			return NULL;
	return ask;
}

/* Beside a log, an element of a set says how long it took to reach the node, if the cell has room for that. */
static const char *timed_text(const struct painter *a, int node, int i, char text[TIMED_TEXT])
{
	const struct board_cell *c = board_cell(a->p.b, node, a->p.column[i]);
	const struct board_ask *origin = a->log && !c->tone ? origin_of(a->p.b, a->p.column[i]) : NULL;
	if (!origin)
		return c->text;
	unsigned ms = c->since_ms - origin->call_ms;
	int room = a->p.w[i] - 3;
	bool fits = snprintf(text, TIMED_TEXT, "%s after %u ms", c->text, ms) <= room ||
		snprintf(text, TIMED_TEXT, "+%u ms", ms) <= room;
	return fits ? text : c->text;
}

static void draw_cells(const struct painter *a, int node, int top)
{
	bool dead = a->p.m->node[node].life == LIFE_DOWN;
	for (int i = 0; i < a->p.columns; i++) {
		const struct board_cell *c = board_cell(a->p.b, node, a->p.column[i]);
		struct rect r = { a->p.x[i], top, a->p.w[i] - 1, a->p.tall };
		char subscript[PLAN_SUBSCRIPT], timed[TIMED_TEXT];
		plan_subscript(&a->p, node, a->p.column[i], subscript);
		if (c->held >= HELD_SETTLED)
			draw_settled(a, r, c, timed_text(a, node, i, timed), subscript, dead);
		else if (c->held == HELD_OPEN)
			draw_open(a, r, c, subscript, dead);
		else
			grid_put(a->g, r.x + r.w / 2, top + a->p.tall / 2, LOOK_DIM, grid_glyph(a->g, GLYPH_LIGHT));
	}
}

/* What was taken out of the row for something else: for a moment; what had been settled, for ever. */
static void draw_lost(const struct painter *a, int node, int y)
{
	const struct board_row *r = &a->p.b->row[node];
	int last = a->p.columns - 1, x = last >= 0 ? a->p.x[last] + a->p.w[last] + 1 : 0;
	bool is_scripted = a->d->narration.title && !a->d->narration.branch; /* elsewhere it is mostly routine */
	char text[PLAN_LOST];
	if (last < 0 || !*r->lost || !(r->lost_settled || board_is_new(a, r->lost_ms)) ||
	    !plan_lost(&a->p, node, a->p.column[last], text))
		return;
	grid_printf(a->g, x, y, -1, r->lost_settled || is_scripted ? LOOK_RED : LOOK_DIM, "%s%s",
		r->lost_settled ? utf8_or(a->g, "\u2717 ", "x ") : "", text);
}

/* --- names --- */

/* The nodes on its own side to which it cannot send, over links in this state. */
static void say_gaps(const struct painter *a, struct buf *b, int node, enum link_state state)
{
	lane_set peers = 0;
	for (int peer = 0; peer < a->p.l->nodes; peer++)
		if (a->p.side[peer] == a->p.side[node] && link_is_blocked(a->p.m, node, peer) &&
		    link_between(a->p.m, node, peer) == state)
			peers |= lane_bit(peer);
	if (!peers)
		return;
	buf_str(b, b->n ? ", " : a->g->ascii ? "x " : "\u2717 ");
	if (state == LINK_ONE_WAY && lane_set_count(peers) == a->p.l->nodes - 1) {
		buf_str(b, "only receives");
		return;
	}
	buf_str(b, state == LINK_ONE_WAY ? "can't send to " : "no link to ");
	reachability_print_names(b, a->p.l, peers);
}

/* A test often delays every link, which the status line says once. */
static void say_delays(const struct painter *a, struct buf *b, int node)
{
	int nodes = a->p.l->nodes, slow_links = 0;
	lane_set peers = 0;
	for (int to = 0; to < nodes; to++) {
		lane_set senders = moment_slow(a->p.m, to) & ~lane_bit(to);
		peers |= senders & lane_bit(node) ? lane_bit(to) : 0;
		slow_links += lane_set_count(senders);
	}
	if (!peers || (slow_links >= nodes * (nodes - 1) && !a->p.style.fill && !a->d->live))
		return;
	bool all = nodes > 2 && lane_set_count(peers) == nodes - 1;
	buf_str(b, all ? "slow links" : "slow to ");
	reachability_print_names(b, a->p.l, all ? 0 : peers);
}

static void draw_state(const struct painter *a, int node, int x, int y, int end)
{
	const struct board_row *r = &a->p.b->row[node];
	if (r->term >= 0) {
		char term[24];
		int w = snprintf(term, sizeof term, "%s %d", a->p.style.terms->term, r->term);
		grid_str(a->g, end - w - 1, y, w, tone_look(a, r->tone), term);
		end -= w + 2;
	}
	const char *says = *r->role ? r->role : r->note;
	if (strcmp(says, "follower") != 0 || a->d->live)
		grid_str(a->g, x, y, end > x ? end - x : 0, *r->role ? tone_look(a, r->tone) : LOOK_PLAIN,
			strcmp(says, "follower") == 0 ? a->p.style.terms->follower : says);
}

static void draw_leader(const struct painter *a, int node, int x, int y, int top)
{
	const struct board_row *r = &a->p.b->row[node];
	int look = tone_look(a, r->tone) | LOOK_REVERSE | LOOK_STRONG, w = a->p.head_w - a->p.group_w - 1;
	const char *star = a->g->ascii ? "*" : "\xe2\x98\x85";
	grid_fill(a->g, (struct rect){ x, top, w, a->p.tall }, look, ' ');
	int at = grid_printf(a->g, x, y, w, look, " %s %s %s", lane_name(a->p.l, node), star,
		lab_role(a->p.style.terms, r->role));
	if (r->term >= 0)
		grid_printf(a->g, at, y, x + w - at, look, " %s %d", a->p.style.terms->term, r->term);
}

/* Whether the list below the table leaves out its beginning. */
static bool hides_earlier(const struct painter *a)
{
	if (a->log)
		return a->p.asks < a->log->lines || a->log->has_earlier;
	return a->p.asks < a->p.b->asks || a->p.b->asks_dropped;
}

static void draw_name(const struct painter *a, int place, int top)
{
	int node = a->p.order[place], x = a->p.r.x + 1 + a->p.group_w, y = top + a->p.tall / 2;
	int end = a->p.r.x + 1 + a->p.head_w;
	const char *name = lane_name(a->p.l, node);
	int life = a->p.m->node[node].life, chosen = dash_selection_look(a->d, node);
	if (life == LIFE_UP && a->p.b->row[node].leads) {
		draw_leader(a, node, x, y, top);
	} else {
		int at = grid_printf(a->g, x + 1, y, end - x, LOOK_BOLD | chosen, "%s", name) + 1;
		if (life == LIFE_DOWN && !a->p.b->row[node].started)
			grid_str(a->g, at, y, end - at, LOOK_DIM, PLAN_NOT_STARTED);
		else if (life == LIFE_DOWN)
			grid_str(a->g, at, y, end - at, LOOK_RED, a->g->ascii ? "x down" : "\xe2\x9c\x97 down");
		else if (a->p.m->node[node].scripted)
			grid_str(a->g, at, y, end - at, LOOK_DIM, "= grader");
		else if (life == LIFE_PAUSED)
			grid_str(a->g, at, y, end - at, LOOK_YELLOW, a->g->ascii ? "= paused" : "\xe2\x80\x96 paused");
		else
			draw_state(a, node, at, y, end);
	}
	struct buf gaps = BUF_EMPTY;
	if (!a->d->has_link_matrix) {
		say_gaps(a, &gaps, node, LINK_CLOSED);
		say_gaps(a, &gaps, node, LINK_ONE_WAY);
	}
	int room = (a->p.columns ? a->p.x[0] - 1 : a->p.r.x + a->p.r.w) - (x + 1);
	int look = gaps.n ? LOOK_RED : LOOK_YELLOW;
	if (!gaps.n)
		say_delays(a, &gaps, node);
	if (life == LIFE_UP && a->p.b->row[node].leads && a->p.tall > 1)
		look = tone_look(a, a->p.b->row[node].tone) | LOOK_REVERSE;
	moment_print_clock(&gaps, a->p.m, node);
	bool last = place == a->p.l->nodes - 1; /* the line below it may be taken by a divergence or a count of requests */
	bool taken = last && a->p.tall == 1 && (a->p.odd >= 0 || hides_earlier(a));
	if (gaps.n && a->p.pitch > 1 && !taken)
		grid_text(a->g, x + 1, top + a->p.tall / 2 + 1, room, look, buf_as_slice(&gaps));
	else if (gaps.n)
		grid_put(a->g, a->p.r.x, y, look, grid_glyph(a->g, GLYPH_ELLIPSIS));
	buf_done(&gaps);
}

static bool is_same_group(const struct board_plan *p, int place, int other)
{
	return other < p->l->nodes && p->part[other] == p->part[place] &&
		lab_group_of(p->style.terms, p->order[other]) == lab_group_of(p->style.terms, p->order[place]);
}

/* A named bracket around the adjacent rows of each replica group. */
static void draw_groups(const struct painter *a)
{
	int x = a->p.r.x + a->p.group_w, w = a->p.group_w - 2;
	for (int first = 0, last = 0; a->p.group_w && first < a->p.l->nodes; first = ++last) {
		char name[GROUP_NAME];
		while (is_same_group(&a->p, first, last + 1))
			last++;
		int node = a->p.order[first], top = a->y[node], bottom = a->y[a->p.order[last]];
		grid_fill(a->g, (struct rect){ x, top, 1, bottom - top + 1 }, LOOK_BOLD, grid_glyph(a->g, GLYPH_UP));
		if (bottom > top) {
			grid_put(a->g, x, top, LOOK_BOLD, grid_glyph(a->g, GLYPH_TL));
			grid_put(a->g, x, bottom, LOOK_BOLD, grid_glyph(a->g, GLYPH_BL));
		}
		if ((int)strlen(lab_group_name(a->p.style.terms, node, false, name)) > w)
			lab_group_name(a->p.style.terms, node, true, name);
		grid_str(a->g, a->p.r.x + 1, (top + bottom) / 2, w, LOOK_BOLD, name);
	}
}

/* --- messages on their way --- */

/* Whether a body has this text as a value, alone or in a list, whatever its protocol. */
static bool carries(struct slice body, const char *text)
{
	size_t n = strlen(text);
	const char *end = body.s + body.n;
	for (const char *at = body.s; n && (at = memmem(at, (size_t)(end - at), text, n)); at++) {
		char before = at > body.s ? at[-1] : ' ', after = at + n < end ? at[n] : ' ';
		if (strchr("[\",:", before) && strchr("]\",}", after))
			return true;
	}
	return false;
}

/* The newest thing that a message brings to a node which does not hold it; -1: none. */
static int brings(const struct painter *a, const struct event *sent)
{
	for (int i = a->p.columns - 1; i >= 0; i--) {
		const struct board_cell *mine = board_cell(a->p.b, sent->src, a->p.column[i]);
		const struct board_cell *theirs = board_cell(a->p.b, sent->dst, a->p.column[i]);
		bool known = theirs->held && theirs->hash == mine->hash;
		if (mine->held && mine->held != HELD_FOLDED && !known && (carries(sent->text, mine->text) ||
			carries(sent->text, a->p.b->column[a->p.column[i]].name)))
			return i;
	}
	return -1;
}

static void draw_coming(const struct painter *a, const struct event *sent, int i, bool lost)
{
	const struct board_cell *c = board_cell(a->p.b, sent->src, a->p.column[i]);
	int w = a->p.w[i] - 1, text_w = (int)text_columns(slice_of(c->text)) + 2, from = text_w < w ? (w - text_w) / 2 : 0;
	int x = a->p.x[i], y = a->y[sent->dst];
	if (board_cell(a->p.b, sent->dst, a->p.column[i])->held)
		return;
	grid_fill(a->g, (struct rect){ x, y, w, 1 }, LOOK_PLAIN, ' ');
	grid_put(a->g, x + from, y, lost ? LOOK_RED : tone_look(a, c->tone),
		grid_glyph(a->g, lost ? GLYPH_GONE : GLYPH_CURSOR));
	overflow_text(a->g, x + from + 2, y, w - 2 - from, lost ? LOOK_RED : LOOK_DIM, c->text);
}

static void draw_message(const struct painter *a, const struct event *e, const struct event *sent)
{
	int64_t way = e->t_ns - sent->t_ns, gone = a->d->t_ns - sent->t_ns;
	double part = way > 0 ? (double)gone / (double)way : 1;
	bool lost = e->kind == EVENT_DROP, news = dash_shows(a->d, e);
	int x = a->p.r.x + 1 + a->p.head_w + (int)(part * (a->p.track_w - 2)), i = brings(a, sent);
	if (i >= 0)
		draw_coming(a, sent, i, lost);
	grid_put(a->g, x, a->y[e->dst], lost ? LOOK_RED : news ? LOOK_BOLD : LOOK_DIM,
		lost ? grid_glyph(a->g, GLYPH_GONE) : grid_glyph(a->g, news ? GLYPH_CURSOR : GLYPH_LIGHT));
}

/* Calls fn for each message between nodes that has left by now and has not arrived. */
void board_each_message(const struct painter *a, void (*fn)(const struct painter *, const struct event *,
	const struct event *))
{
	struct dash *d = a->d;
	bool late_drops = strcmp(source_meta(d->source, STORE_FABRIC), "docker") == 0; /* see flight_is_shown */
	int64_t drop_ns = late_drops ? traffic_at(&d->survey.traffic, d->source, d->at)->latency_ns : INT64_MAX;
	for (uint64_t q = d->at + 1; q <= d->at + LOOK_AROUND; q++) {
		const struct event *e = source_at(d->source, q);
		if (!e)
			break;
		if ((e->kind != EVENT_RECV && e->kind != EVENT_DROP) || e->t_ns < d->t_ns)
			continue;
		const struct event *sent = source_sent(d->source, e);
		if (sent && e->kind == EVENT_DROP && d->t_ns - sent->t_ns > drop_ns)
			continue;
		if (sent && sent->seq <= d->at && lane_is_node(a->p.l, e->src) && lane_is_node(a->p.l, e->dst))
			fn(a, e, sent);
	}
}

/* --- between the parts of a cut cluster --- */

/* "2 of 5: no majority", and if half of the line has room for it, " (1 down)". */
static void say_size(const struct painter *a, char *to, size_t cap, int part)
{
	struct buf text = BUF_EMPTY;
	lane_set members = reachability_members(a->p.side, a->p.l->nodes, part);
	reachability_print_votes(&text, a->p.m, a->p.l->nodes, members, a->p.b->votes && !a->p.group_w);
	size_t brief = text.n;
	reachability_print_absent(&text, a->p.m, members);
	snprintf(to, cap, "%.*s", (int)((int)text.n + 8 <= a->p.r.w / 2 ? text.n : brief), text.s);
	buf_done(&text);
}

static void draw_cut(const struct painter *a, int y, int part)
{
	char above[SIDE_TEXT], below[SIDE_TEXT];
	const struct rect *r = &a->p.r;
	bool ascii = a->g->ascii;
	say_size(a, above, sizeof above, part - 1);
	say_size(a, below, sizeof below, part);
	int middle = r->x + r->w / 2, n = (int)strlen(above);
	bool named = middle - 12 - n >= r->x && middle + 11 + (int)strlen(below) < r->x + r->w;
	int half = named ? 7 : 2;
	grid_fill(a->g, (struct rect){ r->x + 1, y, r->w - 2, 1 }, LOOK_RED, either(a, 0x2501, '-'));
	grid_printf(a->g, middle - half - 5 - n, y, n + 4, LOOK_RED, " %s %s ", ascii ? "^" : "\xe2\x96\xb2", above);
	grid_printf(a->g, middle - half, y, -1, LOOK_RED | LOOK_REVERSE | LOOK_STRONG, " %s %-*s",
		ascii ? "x" : "\xe2\x9c\x97", named ? 10 : 0, named ? reachability_wall_name(a->p.m) : "");
	grid_printf(a->g, middle + half, y, -1, LOOK_RED, " %s %s ", below, ascii ? "v" : "\xe2\x96\xbc");
}

/* --- below the rows --- */

/* "log 1 is y for n1 n2, x for n3": nothing on the board matters more. */
void board_draw_odd(const struct painter *a, int y)
{
	const struct board *b = a->p.b;
	int column = a->p.odd;
	struct buf text = BUF_EMPTY;
	for (int i = a->p.odd_from; i < a->p.odd_to; i++) {
		const struct board_cell *c = board_cell(b, i, column);
		bool told = c->held != HELD_SETTLED || !c->tone;
		for (int k = a->p.odd_from; k < i && !told; k++)
			told = board_cell(b, k, column)->held == HELD_SETTLED && board_cell(b, k, column)->hash == c->hash;
		if (told)
			continue;
		buf_printf(&text, "%s %s for", text.n ? "," : "", c->text);
		for (int k = i; k < a->p.odd_to; k++)
			if (board_cell(b, k, column)->held == HELD_SETTLED && board_cell(b, k, column)->hash == c->hash)
				buf_printf(&text, " %s", lane_name(a->p.l, k));
	}
	char heading[PLAN_HEADING];
	plan_heading(&a->p, column, heading);
	grid_printf(a->g, a->p.r.x + 1, y, a->p.r.w - 2, LOOK_RED | LOOK_REVERSE | LOOK_STRONG, " %s DIVERGED  %s is%s ",
		a->g->ascii ? "x" : "\xe2\x9c\x97", heading, buf_cstr(&text));
	buf_done(&text);
}

/* Returns the column after it. */
static int draw_reply(const struct painter *a, int x, int y, int w, const struct board_ask *ask)
{
	struct grid *g = a->g;
	const char *wrong = demo_wrong_reply(a->d, ask->seq);
	if (wrong)
		return grid_printf(g, x, y, w, LOOK_RED | LOOK_STRONG, "%s wrong: %s", utf8_or(g, "\u25b6", "!"), wrong);
	if (ask->refused)
		return grid_printf(g, x, y, w, LOOK_RED, "%s %s%s", utf8_or(g, "\u2717", "x"), *ask->told ? ask->told : "error",
			a->log && ask->indefinite && !strstr(ask->told, "unknown") ? " (outcome unknown)" : "");
	if (failure_blames(a->d, ask->seq))
		return grid_printf(g, x, y, w, LOOK_RED | LOOK_STRONG, "%s wrong: %s", utf8_or(g, "\u25b6", "!"),
			*ask->told ? ask->told : "done");
	if (!*ask->told && a->p.style.terms->accepted)
		return grid_printf(g, x, y, w, LOOK_PLAIN, "%s %s", utf8_or(g, "\u00b7", "-"), a->p.style.terms->accepted);
	bool is_unchecked = ask->reply_ms >= json_get_int(failure_violation(a->d), "t_ns", INT64_MAX) / NS_PER_MS;
	int look = is_unchecked ? LOOK_PLAIN : LOOK_GREEN;
	const char *tick = is_unchecked ? utf8_or(g, "\u00b7", "-") : utf8_or(g, "\u2713", "ok");
	if (dash_is_improvised(a->d) && *ask->field)
		return grid_printf(g, x, y, w, look, "%s %s=%s", tick, ask->field, ask->told);
	return grid_printf(g, x, y, w, look, "%s %s", tick, *ask->told ? ask->told : "done");
}

/* Returns the column after their names. */
static int draw_names(const struct painter *a, int x, int y, lane_set nodes)
{
	struct buf names = BUF_EMPTY;
	reachability_print_names(&names, a->p.l, nodes);
	x = grid_text(a->g, x, y, a->p.r.x + a->p.r.w - 1 - x, LOOK_BOLD, buf_as_slice(&names));
	buf_done(&names);
	return x;
}

/* A reply leaves its column rather than being shortened, or shortening its request. */
static int fit_request(const struct board_ask *ask, int column_w, int room)
{
	int own_w = columns_in(ask->verb) + 1 + columns_in(ask->asked);
	int reply_w = int_max(columns_in(ask->field) + columns_in(ask->told), columns_in("no reply")) + REPLY_MARKS_W;
	return int_max(int_min(own_w, column_w), int_min(int_max(own_w, column_w), room - reply_w));
}

/* A line with the request's time says how much later the reply came, even if that shortens the reply. */
static void draw_ask(const struct painter *a, int x, int y, int asked_w, const struct experiment_line *line)
{
	const struct board_ask *ask = line->ask;
	enum experiment_kind kind = line->kind;
	bool ascii = a->g->ascii;
	int end = a->p.r.x + a->p.r.w - 1;
	x = grid_str(a->g, x, y, -1, LOOK_DIM,
		kind == EXPERIMENT_REPLY ? "reply of " : utf8_or(a->g, "client \u25b8 ", "client > "));
	int names_end = draw_names(a, x, y, line->nodes);
	x = names_end < x + 5 ? x + 5 : names_end + 2;
	asked_w = fit_request(ask, asked_w, end - x);
	int to = grid_printf(a->g, x, y, asked_w, LOOK_PLAIN, "%s ", ask->verb);
	grid_str(a->g, to, y, x + asked_w - to, LOOK_BOLD, ask->asked);
	x += asked_w + 2;
	if (kind == EXPERIMENT_REQUEST) {
		grid_printf(a->g, x, y, end - x, LOOK_DIM, "%s waits", utf8_or(a->g, "\u2026", "?"));
		return;
	}
	bool improvised = dash_is_improvised(a->d), waits = !ask->answered || ask->reply_ms > a->now_ms;
	bool was_slow = !waits && improvised && ask->reply_ms >= ask->call_ms + LONG_WAIT_MS;
	int reserved = was_slow && kind == EXPERIMENT_EXCHANGE && end - x > WAITED_W ? WAITED_W : 0;
	if (waits && improvised && a->now_ms >= ask->call_ms + LONG_WAIT_MS)
		grid_printf(a->g, x, y, end - x, LOOK_YELLOW, "%s no reply after %.1f s", ascii ? "?" : "\u2026",
			(a->now_ms - ask->call_ms) / 1000.0);
	else if (waits)
		grid_printf(a->g, x, y, end - x, LOOK_YELLOW, "%s no reply", ascii ? "?" : "\xe2\x80\xa6");
	else
		x = draw_reply(a, x, y, end - x - reserved, ask);
	if (was_slow && end - x >= WAITED_W)
		grid_printf(a->g, x, y, end - x, LOOK_YELLOW, "  after %.1f s", (ask->reply_ms - ask->call_ms) / 1000.0);
}

/* A demo's claims take the place of the requests and the legend, from line y on, if they fit there. */
static bool shows_claims(const struct painter *a, int y)
{
	int lines = view_demo_claims_lines(a->d, a->p.r.w - 2);
	return lines && y + lines <= a->p.r.y + a->p.r.h;
}

/* The width of the column of requests, for those from `from` on. */
static int asked_width(const struct board *b, int from, int room)
{
	int asked_w = 0, told_w = (int)strlen("no reply");
	for (int i = from; i < b->asks; i++) {
		int w = (int)(text_columns(slice_of(b->ask[i].verb)) + 1 + text_columns(slice_of(b->ask[i].asked)));
		int told = (int)text_columns(slice_of(b->ask[i].told));
		asked_w = w > asked_w ? w : asked_w;
		told_w = told > told_w ? told : told_w;
	}
	int most = room - told_w > room / 2 ? room - told_w : room / 2;
	return asked_w < most ? asked_w : most;
}

static void draw_announcement(const struct painter *a, int x, int y, const struct experiment_line *line)
{
	int end = a->p.r.x + a->p.r.w - 1;
	x = draw_names(a, x, y, line->nodes);
	x = grid_printf(a->g, x, y, end - x, LOOK_PLAIN, ": %s", line->text);
	if (line->times > lane_set_count(line->nodes) && x < end)
		grid_printf(a->g, x, y, end - x, LOOK_DIM, " (%d times)", line->times);
}

static void draw_log(const struct painter *a, int y)
{
	const struct experiment_log *log = a->log;
	int left = a->p.r.x + 2, end = a->p.r.x + a->p.r.w - 1, bottom = a->p.r.y + a->p.r.h;
	int digits = snprintf(NULL, 0, "%.3f", a->now_ms / 1000.0), x = left + digits + (int)strlen(" s  ");
	int asked_w = asked_width(a->p.b, 0, a->p.r.w - ASK_FRAME_W - (x - left));
	if (hides_earlier(a) && y - 1 < bottom)
		grid_printf(a->g, left, y - 1, end - left, LOOK_YELLOW, "%s earlier events in Flow",
			utf8_or(a->g, "\u2026", "~"));
	else if (hides_earlier(a))
		grid_put(a->g, a->p.r.x, bottom - 1, LOOK_YELLOW, grid_glyph(a->g, GLYPH_BELOW));
	for (int i = log->lines - a->p.asks; i < log->lines; i++, y++) {
		const struct experiment_line *line = &log->line[i];
		grid_printf(a->g, left, y, end - left, LOOK_DIM, "%*.3f s", digits, line->ms / 1000.0);
		if (line->ask)
			draw_ask(a, x, y, asked_w, line);
		else if (line->kind == EXPERIMENT_ANNOUNCEMENT)
			draw_announcement(a, x, y, line);
		else
			grid_str(a->g, x, y, end - x, line->kind == EXPERIMENT_FAULT ? LOOK_RED : LOOK_PLAIN, line->text);
	}
}

void board_draw_asks(const struct painter *a, int y)
{
	const struct board *b = a->p.b;
	if (lesson_hides_probe(a->d))
		return;
	if (shows_claims(a, y - 1)) {
		view_demo_claims(a->d, a->g, (struct rect){ a->p.r.x + 1, y - 1, a->p.r.w - 2, a->p.r.y + a->p.r.h - y + 1 });
		return;
	}
	if (a->log) {
		draw_log(a, y);
		return;
	}
	int from = b->asks - a->p.asks, asked_w = asked_width(b, from, a->p.r.w - ASK_FRAME_W);
	if ((from > 0 || b->asks_dropped) && y - 1 < a->p.r.y + a->p.r.h)
		overflow_count(a->g, a->p.r.x + 2, y - 1, a->p.r.w - 3, from + (int)b->asks_dropped,
			a->d->on_page ? "before these" : "in Operations");
	else if (from > 0)
		grid_put(a->g, a->p.r.x, a->p.r.y + a->p.r.h - 1, LOOK_YELLOW, grid_glyph(a->g, GLYPH_BELOW));
	for (int i = from; i < b->asks; i++)
		draw_ask(a, a->p.r.x + 2, y++, asked_w, &(struct experiment_line){ .kind = EXPERIMENT_EXCHANGE,
			.ask = &b->ask[i], .nodes = lane_is_node(a->p.l, b->ask[i].node) ? lane_bit(b->ask[i].node) : 0 });
}

static int hidden_votes(const struct board *b, const int *shown, int n)
{
	int votes = 0;
	for (int i = 0; i < b->columns; i++)
		votes += b->group[b->column[i].group].votes;
	for (int i = 0; i < n; i++)
		votes -= b->group[b->column[shown[i]].group].votes;
	return votes;
}

/* A web page cannot scroll to other votes, so it counts only the nodes' data. */
void board_draw_hidden(const struct painter *a, const int *shown, int n, int width)
{
	struct board_window *w = &a->d->board;
	int hidden = (int)a->p.b->born - n; /* including those that the board has dropped */
	w->shown = n;
	w->columns = a->p.b->columns;
	w->first = n ? shown[0] : w->first;
	w->last = n ? shown[n - 1] : w->first;
	bool hint = n < w->columns && a->d->view == VIEW_CLUSTER && snprintf(NULL, 0, "~ %d more { }", hidden) <= width;
	const char *what = hint ? "{ }" : "";
	if (a->d->on_page) {
		hidden -= hidden_votes(a->p.b, shown, n);
		what = snprintf(NULL, 0, "~ %d more columns", hidden) > width ? "" : hidden == 1 ? "column" : "columns";
	}
	if (hidden > 0)
		overflow_count(a->g, a->p.r.x + 1, a->p.r.y, width, hidden, what);
}

/* --- rows --- */

static void draw_columns(const struct painter *a)
{
	for (int i = 0; i < a->p.columns; i++) {
		char heading[PLAN_HEADING];
		int column = a->p.column[i];
		int look = column == a->p.odd ? LOOK_RED | LOOK_REVERSE : a->p.style.fill ? LOOK_BOLD : LOOK_DIM;
		plan_heading(&a->p, column, heading);
		overflow_centred(a->g, a->p.x[i], a->p.r.y, a->p.w[i] - 1, look,
			a->p.named[i] ? heading : a->p.b->column[column].name);
	}
}

/* The name of the last group that shows a filled or an open cell, or NULL. Votes do not count: they are filled for
 * the winner. */
static const char *group_with(const struct board_plan *p, bool settled)
{
	for (int i = p->columns - 1; i >= 0; i--) {
		const struct board_group *group = &p->b->group[p->b->column[p->column[i]].group];
		for (int node = 0; node < p->b->nodes && !group->votes; node++) {
			int held = board_cell(p->b, node, p->column[i])->held;
			if (settled ? held >= HELD_SETTLED : held == HELD_OPEN)
				return group->what;
		}
	}
	return NULL;
}

/* The marks of the messages that are on the screen, before column `end`. They come and go too fast while it plays. */
static void draw_message_legend(const struct painter *a, int end, int y)
{
	struct grid *g = a->g;
	const char *arriving = "", *lost = "";
	for (int node = 0; node < a->p.l->nodes; node++) {
		struct rect track = { a->p.r.x + 1 + a->p.head_w, a->y[node], a->p.track_w - 1, 1 };
		if (grid_has(g, track, grid_glyph(g, GLYPH_CURSOR)))
			arriving = utf8_or(g, "\u25b6 message arriving  ", "> message arriving  ");
		if (grid_has(g, track, grid_glyph(g, GLYPH_GONE)))
			lost = utf8_or(g, "\u2717 message lost  ", "x message lost  ");
	}
	int x = end - (int)(text_columns(slice_of(arriving)) + text_columns(slice_of(lost)));
	if (x >= a->p.r.x + COUNT_W && !a->d->playing)
		grid_printf(g, x, y, -1, LOOK_DIM, "%s%s", arriving, lost);
}

/* What filled and hollow cells mean, in the right half of a line, if the table has both. */
static void draw_legend(const struct painter *a, int y)
{
	bool would_flicker = a->d->playing && a->d->survey.load_seq;
	const char *group = !would_flicker && group_with(&a->p, false) ? group_with(&a->p, true) : NULL;
	const char *word = group && a->d->live && strcmp(group, "log") == 0 ? "committed" : "final";
	int w = group ? LEGEND_W + (int)(text_columns(slice_of(group)) + 2 * strlen(word)) : 0;
	int x = a->p.r.x + a->p.r.w - w;
	if (y >= a->p.r.y + a->p.r.h || w > a->p.r.w / 2 || shows_claims(a, y))
		return;
	draw_message_legend(a, x - 1, y);
	if (!group)
		return;
	x = grid_printf(a->g, x, y, -1, LOOK_DIM, "%s%s ", group, *group ? ":" : "");
	x = grid_printf(a->g, x, y, -1, LOOK_DIM | LOOK_REVERSE, a->g->ascii ? "[%s]" : " %s ", word);
	grid_printf(a->g, x + 2, y, -1, LOOK_DIM, a->g->ascii ? "( not known %s )" : "\u2502 not known %s \u2502", word);
}

static void draw_rows(struct painter *a)
{
	int y = a->p.r.y + 1;
	draw_columns(a);
	board_draw_hidden(a, a->p.column, a->p.columns, a->p.head_w);
	for (int i = 0; i < a->p.l->nodes; i++) {
		int node = a->p.order[i];
		if (i > 0 && a->p.part[i] != a->p.part[i - 1]) {
			y += a->p.gap;
			draw_cut(a, y++, a->p.part[i]);
			y += a->p.gap;
		}
		a->y[node] = y + a->p.tall / 2;
		draw_name(a, i, y);
		draw_cells(a, node, y);
		draw_lost(a, node, a->y[node]);
		grid_spot(a->g, (struct spot){ .r = { a->p.r.x, y, a->p.r.w, a->p.pitch }, .kind = SPOT_NODE, .value = node });
		if (node == a->d->node) {
			a->g->cursor_x = a->p.r.x + 1;
			a->g->cursor_y = a->y[node];
		}
		y += a->p.pitch;
	}
	draw_groups(a);
	board_each_message(a, draw_message);
	y -= a->p.pitch > a->p.tall;
	if (a->p.odd >= 0)
		board_draw_odd(a, y++);
	board_draw_asks(a, y + 1);
	draw_legend(a, y);
}

void view_board(struct dash *d, struct grid *g, struct rect r)
{
	const struct board *b = boards_at(&d->survey.boards, d->source, d->at);
	struct painter a = { .d = d, .g = g, .now_ms = (uint32_t)(d->t_ns / NS_PER_MS) };
	uint32_t new_ms = (uint32_t)(FRESH_MS * (d->speed < 1 ? d->speed : 1));
	a.fresh_ms = a.now_ms > new_ms ? a.now_ms - new_ms : 0;
	if (d->mark_ns >= 0 && !d->playing) /* in a scene, all that its step has changed */
		a.fresh_ms = (uint32_t)(d->mark_ns / NS_PER_MS);
	struct board_style style = { .terms = board_terms(d), .large = d->presenter,
		.fill = d->narration.title || d->live,
		.live = d->live && !d->narration.title, .spare = d->spare_lines, .first = d->board.scrolled ? d->board.first : -1 };
	struct experiment_log log;
	if (dash_is_improvised(d)) {
		experiment_log_read(&log, d, b, style.terms);
		a.log = &log;
		style.log_lines = log.lines;
	}
	board_plan_styled(&a.p, b, dash_moment(d), source_lanes(d->source), r, style);
	if (a.log && !log.lines) /* the plan then counts the requests, which a log may leave out */
		a.p.asks = 0;
	if (a.p.turned)
		board_draw_turned(&a);
	else
		draw_rows(&a);
}
