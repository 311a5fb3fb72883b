/* view_board.c - the table of what the nodes show and report (trace/board.h), above the list of requests.
 *
 * A final value is filled, and one that may still change is open. Messages in flight are in the row of their receiver,
 * and what they bring is in the cell where it will land. A cluster whose rows have no room is turned. */
#include "base/compare.h"
#include "base/text.h"
#include "screen/overflow.h"
#include "node_table.h"
#include "request_list.h"
#include "view_chart.h"

enum { HEAD_LEAST_W = 11, HEAD_USUAL_W = 21, TRACK_W = 4, GROUP_NAMES_FROM_W = 88, LOST_MOST_W = 26, LEGEND_W = 21 };
enum { WORD_LEAST_W = 13, CELL_LEAST_W = 5, CELL_LARGE_W = 14, CELL_FILLED_W = 34 };
enum { ASKS_LEAST = 2, ASKS_LIVE = 5, ASKS_MOST = 6, ASKS_ALONE = 8 };
enum { LOOK_AROUND = 1500 };
enum { COUNT_W = 31 }; /* for the count of earlier requests */

/* Only a demo or a live run uses the first two. */
static const struct row_size row_sizes[] = { { 7, 8 }, { 5, 6 }, { 3, 4 }, { 3, 3 }, { 1, 2 }, { 1, 1 } };

/* A column in which the nodes `from` to `to` - 1, which are one replica group, have different final values. */
struct divergence {
	int column; /* -1: there is none */
	int from, to;
};

static struct divergence find_divergence(const struct cluster_state *s)
{
	const struct board *b = s->board;
	int size = s->terms->group_size ? s->terms->group_size : b->nodes;
	for (int column = 0; column < b->columns; column++)
		for (int from = 0; from < b->nodes; from += size) {
			int to = int_min(from + size, b->nodes);
			if (board_disagrees(b, column, from, to))
				return (struct divergence){ column, from, to };
		}
	return (struct divergence){ .column = -1 };
}

/* --- from the board to the table --- */

static bool is_new(const struct cluster_state *s, uint32_t since_ms)
{
	return since_ms >= s->fresh_ms && since_ms <= s->now_ms && since_ms > 0;
}

static bool has_votes(const struct board *b, int column)
{
	return b->group[b->column[column].group].votes;
}

static bool is_about_node(const struct cluster_state *s, int column)
{
	return lane_is_node(s->lanes, lane_find(s->lanes, slice_of(s->board->column[column].name)));
}

/* The subscript is the number of the cell's tone, for terms that share a colour and for screens without colours. A vote
 * has none, since its column is named after the term. Words may be shortened, but numbers stay whole. */
static struct table_cell read_cell(struct table *t, int node, int column)
{
	const struct board *b = t->s->board;
	const struct board_cell *from = board_cell(b, node, column);
	struct table_cell cell = { .text = from->held == HELD_FOLDED ? utf8_or(t->g, "\u2026", "...") : from->text,
		.least_w = columns_in(from->text), .look = look_tone(from->tone), .shade = from->tone, .hash = from->hash,
		.is_filled = from->held >= HELD_SETTLED, .is_new = is_new(t->s, from->since_ms) };
	if (t->g->ascii) {
		cell.left = cell.is_filled ? '[' : '(';
		cell.right = cell.is_filled ? ']' : ')';
	} else {
		cell.left = cell.right = cell.is_filled ? ' ' : grid_glyph(t->g, GLYPH_UP);
	}
	cell.is_broken = cell.is_filled && from->broken;
	if (cell.is_filled && !from->tone)
		cell.look = LOOK_BLUE;
	if (t->s->moment->node[node].life == LIFE_DOWN) {
		cell.look = LOOK_DIM;
		cell.shade = 0;
	}
	if (from->tone && b->tone[from->tone].number >= 0 && !has_votes(b, column))
		cell.subscript = arena_printf(&t->arena, "%d", b->tone[from->tone].number);
	if (!strpbrk(from->text, "0123456789"))
		cell.least_w = int_min(cell.least_w, is_about_node(t->s, column) ? 2 : WORD_LEAST_W);
	return cell;
}

/* A divergence matters most, and votes matter least. Then the end of a log counts, and otherwise what changed last.
 * Once the user has scrolled, the columns are adjacent; at the board's end, those before the first fill the window. */
static uint64_t priority_of(const struct table *t, int column, int divergent)
{
	const struct board *b = t->s->board;
	const struct board_window *window = &t->s->d->board;
	if (window->scrolled)
		return (uint64_t)(column < window->first ? column + 1 : 2 * BOARD_COLUMNS - column);
	uint32_t age = 0;
	bool is_held = false;
	for (int node = 0; node < b->nodes; node++) {
		const struct board_cell *cell = board_cell(b, node, column);
		if (cell->since_ms > age)
			age = cell->since_ms;
		is_held |= cell->held != HELD_NOT;
	}
	if (!is_held)
		return b->column[column].born;
	if (b->column[column].numbered && !is_about_node(t->s, column))
		age = (uint32_t)b->column[column].number;
	return ((uint64_t)(column == divergent) << 60 | (uint64_t)!has_votes(b, column) << 50 | age) + 1;
}

static const char *heading_of(struct table *t, const struct board_column *c)
{
	const struct board_group *group = &t->s->board->group[c->group];
	if (group->votes)
		return arena_printf(&t->arena, "vote in %s %s", t->s->terms->term, c->name);
	if (!*group->what || strcmp(group->what, c->name) == 0)
		return c->name;
	return arena_printf(&t->arena, "%s %s", group->what, c->name);
}

/* Ideally, a cell is as wide as the longest text in its group, so that nothing moves when one changes. In a prominent
 * table, cells grow until it fills the window, but votes are short and secondary. */
static void read_columns(struct table *t, int divergent)
{
	const struct board *b = t->s->board;
	int ideal_w[BOARD_GROUPS] = {};
	for (int i = 0; i < t->columns; i++) {
		struct table_column *c = &t->column[i];
		c->name = b->column[i].name;
		c->heading = heading_of(t, &b->column[i]);
		c->group = b->column[i].group;
		c->priority = priority_of(t, i, divergent);
		c->need[WIDTH_LEAST] = CELL_LEAST_W;
		c->look = t->is_prominent ? LOOK_BOLD : LOOK_DIM;
		if (i == divergent)
			c->look = LOOK_RED | LOOK_REVERSE;
		int w = t->s->d->presenter ? CELL_LARGE_W : CELL_LEAST_W;
		if (t->is_prominent && !has_votes(b, i))
			w = CELL_FILLED_W;
		for (int node = 0; node < t->nodes; node++)
			if (board_cell(b, node, i)->held) {
				c->cell[node] = read_cell(t, node, i);
				w = int_max(w, columns_in(c->cell[node].text) + 3);
			}
		ideal_w[c->group] = int_max(ideal_w[c->group], w);
	}
	for (struct table_column *c = t->column; c < t->end; c++)
		c->need[WIDTH_IDEAL] = ideal_w[c->group];
}

static bool is_current_term(const struct board *b, int column)
{
	for (int node = 0; node < b->nodes; node++)
		if (b->row[node].term == b->column[column].number)
			return true;
	return false;
}

/* Keeps the latest votes, and earlier ones within a third of the room. A live run keeps every node's current one. */
static void drop_old_votes(struct table *t, bool is_live)
{
	for (int i = t->columns - 1, used = 0; i >= 0; i--)
		if (has_votes(t->s->board, i)) {
			bool is_latest = used == 0;
			used += columns_in(t->column[i].heading) + 2;
			if (!is_latest && used > (t->r.w - HEAD_USUAL_W) / 3 && !(is_live && is_current_term(t->s->board, i)))
				t->column[i].priority = 0;
		}
}

/* What a node's row last lost: "was apple", or "log 3 was apple" unless that column is the one `beside` the text. */
static const char *lost_text(struct table *t, int node, int beside)
{
	const struct board *b = t->s->board;
	const struct board_row *row = &b->row[node];
	const char *mark = row->lost_settled ? utf8_or(t->g, "\u2717 ", "x ") : "";
	for (int i = 0; i < t->columns && *row->lost; i++) {
		const struct board_cell *cell = board_cell(b, node, i);
		if (b->column[i].born != row->lost_column || !strcmp(cell->text, row->lost))
			continue;
		if (!cell->held && !strcmp(b->column[i].name, row->lost)) /* an element of a set */
			return arena_printf(&t->arena, "%slost %s", mark, row->lost);
		if (i == beside)
			return arena_printf(&t->arena, "%swas %s", mark, row->lost);
		return arena_printf(&t->arena, "%s%s was %s", mark, t->column[i].heading, row->lost);
	}
	return "";
}

/* `t` has its rectangle, and knows whether it is prominent. */
static void read_board(struct table *t, const struct cluster_state *s, int divergent)
{
	char name[GROUP_NAME];
	int group_w = columns_in(lab_group_name(s->terms, 0, t->r.w < GROUP_NAMES_FROM_W, name));
	t->nodes = t->rows = s->board->nodes;
	t->columns = s->board->columns;
	t->sizes = t->is_prominent ? row_sizes : row_sizes + 2;
	t->blank = grid_glyph(s->g, GLYPH_LIGHT);
	t->shows_reports = true;
	t->indent = group_w ? group_w + 3 : 1;
	t->head_w = HEAD_LEAST_W;
	t->track_w = TRACK_W;
	table_init(t, s);
	read_columns(t, divergent);
	for (int node = 0; node < t->nodes; node++) {
		int w = columns_in(lost_text(t, node, t->columns - 1));
		t->right_w = int_max(t->right_w, w ? int_min(w + 2, LOST_MOST_W) : 0);
	}
}

int board_width(const struct cluster_state *s, struct rect r)
{
	struct table t = { .r = r };
	read_board(&t, s, -1);
	table_layout(&t);
	int w = t.columns && t.shown_rows == t.rows ? table_width(&t, WIDTH_IDEAL) + 2 : r.w;
	table_done(&t);
	return int_min(w, r.w);
}

/* --- in and beside the rows --- */

/* The request that introduced a column: its only value is the column's name, and no node had that before. */
static const struct board_ask *origin_of(const struct board *b, int column)
{
	const struct board_ask *ask = b->ask;
	while (ask < b->ask + b->asks && (ask->refused || strcmp(ask->asked, b->column[column].name) != 0))
		ask++;
	if (ask == b->ask + b->asks)
		return nullptr;
	for (int node = 0; node < b->nodes; node++)
		if (board_cell(b, node, column)->held && board_cell(b, node, column)->since_ms < ask->call_ms)
			return nullptr;
	return ask;
}

/* An element of a set says how long it took to reach the node, if its cell has room for that. */
static void add_delays(struct table *t, int column)
{
	const struct board_ask *origin = origin_of(t->s->board, column);
	struct table_column *c = &t->column[column];
	for (int node = 0; node < t->nodes && origin; node++) {
		const struct board_cell *cell = board_cell(t->s->board, node, column);
		if (cell->held != HELD_SETTLED || cell->tone)
			continue;
		unsigned ms = cell->since_ms - origin->call_ms;
		const char *text = arena_printf(&t->arena, "%s after %u ms", cell->text, ms);
		if (columns_in(text) > c->w - 3)
			text = arena_printf(&t->arena, "+%u ms", ms);
		if (columns_in(text) <= c->w - 3)
			c->cell[node].text = text;
	}
}

/* A replaced value is shown for a moment, and one that had been final for ever. */
static void draw_lost(struct table *t, int last)
{
	const struct dash *d = t->s->d;
	bool is_scripted = d->narration.title && !d->narration.branch; /* elsewhere it is mostly routine */
	for (int node = 0; node < t->nodes; node++) {
		const struct board_row *row = &t->s->board->row[node];
		if (row->lost_settled || is_new(t->s, row->lost_ms))
			grid_str(t->g, t->column[last].x + t->column[last].w + 1, t->row[node].y, -1,
				row->lost_settled || is_scripted ? LOOK_RED : LOOK_DIM, lost_text(t, node, last));
	}
}

/* A named bracket around the adjacent rows of each replica group. */
static void draw_groups(const struct table *t)
{
	const struct lab_terms *terms = t->s->terms;
	int x = t->r.x + t->indent - 2;
	for (int first = 0, last = 0; first < t->nodes; first = ++last) {
		char name[GROUP_NAME];
		int node = t->order[first];
		while (last + 1 < t->nodes && !table_has_wall_above(t, last + 1) &&
		       lab_group_of(terms, t->order[last + 1]) == lab_group_of(terms, node))
			last++;
		int top = t->row[node].y, bottom = t->row[t->order[last]].y;
		grid_fill(t->g, (struct rect){ x, top, 1, bottom - top + 1 }, LOOK_BOLD, grid_glyph(t->g, GLYPH_UP));
		if (bottom > top) {
			grid_put(t->g, x, top, LOOK_BOLD, grid_glyph(t->g, GLYPH_TL));
			grid_put(t->g, x, bottom, LOOK_BOLD, grid_glyph(t->g, GLYPH_BL));
		}
		grid_str(t->g, t->r.x, (top + bottom) / 2, t->indent - 3, LOOK_BOLD,
			lab_group_name(terms, node, t->r.w < GROUP_NAMES_FROM_W, name));
	}
}

/* --- messages in flight --- */

/* The event that ends the next message between nodes which has left by now. Start with `seq` at the playhead. */
static const struct event *next_arrival(const struct cluster_state *s, uint64_t *seq)
{
	struct dash *d = s->d;
	bool has_late_drops = strcmp(source_meta(d->source, STORE_FABRIC), "docker") == 0; /* see flight_is_shown */
	for (const struct event *e; ++*seq <= d->at + LOOK_AROUND && (e = source_at(d->source, *seq));) {
		if ((e->kind != EVENT_RECV && e->kind != EVENT_DROP) || e->t_ns < d->t_ns)
			continue;
		const struct event *sent = source_sent(d->source, e);
		if (!sent || sent->seq > d->at || !lane_is_node(s->lanes, e->src) || !lane_is_node(s->lanes, e->dst))
			continue;
		if (!has_late_drops || e->kind != EVENT_DROP || d->t_ns - sent->t_ns <= s->traffic->latency_ns)
			return e;
	}
	return nullptr;
}

/* Whether a body has this text as a value, alone or in a list, whatever its protocol. */
static bool carries(struct slice body, const char *text)
{
	size_t n = strlen(text);
	const char *end = body.s + body.n;
	for (const char *at = body.s; n && (at = memmem(at, (size_t)(end - at), text, n)); at++) {
		char before = at > body.s ? at[-1] : ' ';
		char after = at + n < end ? at[n] : ' ';
		if (strchr("[\",:", before) && strchr("]\",}", after))
			return true;
	}
	return false;
}

/* The newest value that a message brings to a node which does not have it, if the node's cell is blank. */
static void draw_cargo(const struct table *t, const struct event *sent, bool is_lost)
{
	for (int i = t->columns - 1; i >= 0; i--) {
		const struct table_column *c = &t->column[i];
		const struct table_cell *cell = &c->cell[sent->src], *theirs = &c->cell[sent->dst];
		const char *text = board_cell(t->s->board, sent->src, i)->text;
		bool is_known = theirs->text && theirs->hash == cell->hash;
		if (!c->w || !*text || is_known || !(carries(sent->text, text) || carries(sent->text, c->name)))
			continue;
		if (theirs->text)
			return;
		int w = c->w - 1, indent = int_max(0, (w - columns_in(text) - 2) / 2), y = t->row[sent->dst].y;
		grid_fill(t->g, (struct rect){ c->x, y, w, 1 }, LOOK_PLAIN, ' ');
		grid_put(t->g, c->x + indent, y, is_lost ? LOOK_RED : cell->look,
			grid_glyph(t->g, is_lost ? GLYPH_GONE : GLYPH_CURSOR));
		overflow_text(t->g, c->x + indent + 2, y, w - 2 - indent, is_lost ? LOOK_RED : LOOK_DIM, text);
		return;
	}
}

/* A message moves along the track before the cells. */
static void draw_message(const struct table *t, const struct event *e)
{
	struct dash *d = t->s->d;
	const struct event *sent = source_sent(d->source, e);
	double part = e->t_ns > sent->t_ns ? (double)(d->t_ns - sent->t_ns) / (double)(e->t_ns - sent->t_ns) : 1;
	int x = t->r.x + t->indent + t->head_w + (int)(part * (TRACK_W - 1)), y = t->row[e->dst].y;
	draw_cargo(t, sent, e->kind == EVENT_DROP);
	if (e->kind == EVENT_DROP)
		grid_put(t->g, x, y, LOOK_RED, grid_glyph(t->g, GLYPH_GONE));
	else if (dash_shows(d, e))
		grid_put(t->g, x, y, LOOK_BOLD, grid_glyph(t->g, GLYPH_CURSOR));
	else
		grid_put(t->g, x, y, LOOK_DIM, grid_glyph(t->g, GLYPH_LIGHT));
}

/* --- around the rows --- */

/* "log 1 is y for n1 n2, x for n3": nothing on the board matters more. */
static void draw_divergence(const struct table *t, struct divergence v)
{
	struct buf text = BUF_EMPTY;
	lane_set listed = 0;
	for (int first = v.from; first < v.to; first++) {
		const struct board_cell *cell = board_cell(t->s->board, first, v.column);
		if (cell->held != HELD_SETTLED || !cell->tone || listed & lane_bit(first))
			continue;
		buf_printf(&text, "%s %s for", text.n ? "," : "", cell->text);
		for (int node = first; node < v.to; node++) {
			const struct board_cell *other = board_cell(t->s->board, node, v.column);
			if (other->held == HELD_SETTLED && other->hash == cell->hash) {
				listed |= lane_bit(node);
				buf_printf(&text, " %s", t->row[node].name);
			}
		}
	}
	grid_printf(t->g, t->r.x, t->bottom, t->r.w, LOOK_RED | LOOK_REVERSE | LOOK_STRONG, " %s DIVERGED  %s is%s ",
		utf8_or(t->g, "\u2717", "x"), t->column[v.column].heading, buf_cstr(&text));
	buf_done(&text);
}

/* Counts the columns that are left out, in the top left corner, and notes the window for the keys that scroll. A web
 * page cannot scroll to other votes, so it counts only the nodes' data. */
static void draw_hidden_count(const struct table *t, int width)
{
	struct dash *d = t->s->d;
	struct board_window *window = &d->board;
	int hidden = (int)t->s->board->born; /* including those that the board has dropped */
	window->columns = t->columns;
	window->shown = 0;
	window->last = window->first;
	for (int i = 0; i < t->columns; i++) {
		hidden -= t->column[i].w || (d->on_page && has_votes(t->s->board, i));
		if (!t->column[i].w)
			continue;
		window->last = i;
		if (window->shown++ == 0)
			window->first = i;
	}
	const char *what = window->shown < t->columns && d->view == VIEW_CLUSTER ? "{ }" : "";
	if (d->on_page)
		what = hidden == 1 ? "column" : "columns";
	if (columns_in(chart_printf("~ %d more %s", hidden, what).s) > width)
		what = "";
	if (hidden > 0)
		overflow_count(t->g, t->r.x, t->r.y, width, hidden, what);
}

/* The name of the last group that shows a filled or an open cell, or nullptr. Votes do not count: they are filled for
 * the winner. */
static const char *group_with(const struct table *t, bool is_filled)
{
	const struct board_group *group = t->s->board->group;
	const char *name = nullptr;
	for (const struct table_column *c = t->column; c < t->end; c++)
		for (int node = 0; node < t->nodes && c->w && !group[c->group].votes; node++)
			if (c->cell[node].text && c->cell[node].is_filled == is_filled)
				name = group[c->group].what;
	return name;
}

/* The marks of the messages that are on the screen, before column `end`. They come and go too fast while it plays. */
static void draw_message_legend(const struct table *t, int end)
{
	struct grid *g = t->g;
	const char *arriving = "", *lost = "";
	for (int node = 0; node < t->nodes; node++) {
		struct rect track = { t->r.x + t->indent + t->head_w, t->row[node].y, TRACK_W, 1 };
		if (grid_has(g, track, grid_glyph(g, GLYPH_CURSOR)))
			arriving = utf8_or(g, "\u25b6 message arriving  ", "> message arriving  ");
		if (grid_has(g, track, grid_glyph(g, GLYPH_GONE)))
			lost = utf8_or(g, "\u2717 message lost  ", "x message lost  ");
	}
	int x = end - columns_in(arriving) - columns_in(lost);
	if (x >= t->r.x + COUNT_W && !t->s->d->playing)
		grid_printf(g, x, t->bottom, -1, LOOK_DIM, "%s%s", arriving, lost);
}

/* What filled and open cells mean, in the right half of the line below the table, if the table has both. */
static void draw_legend(const struct table *t)
{
	const struct dash *d = t->s->d;
	struct grid *g = t->g;
	bool would_flicker = d->playing && d->survey.load_seq;
	const char *group = !would_flicker && group_with(t, false) ? group_with(t, true) : nullptr;
	const char *word = group && d->live && strcmp(group, "log") == 0 ? "committed" : "final";
	int w = group ? LEGEND_W + columns_in(group) + 2 * columns_in(word) : 0, x = t->r.x + t->r.w + 1 - w;
	if (t->bottom >= t->r.y + t->r.h || w > t->r.w / 2 + 1)
		return;
	draw_message_legend(t, x - 1);
	if (!group)
		return;
	x = grid_printf(g, x, t->bottom, -1, LOOK_DIM, "%s%s ", group, *group ? ":" : "");
	x = grid_printf(g, x, t->bottom, -1, LOOK_DIM | LOOK_REVERSE, g->ascii ? "[%s]" : " %s ", word);
	grid_printf(g, x + 2, t->bottom, -1, LOOK_DIM, g->ascii ? "( not known %s )" : "\u2502 not known %s \u2502", word);
}

/* --- all of it --- */

/* Without a caption that reports the replies, they get more lines, unless the rows would lose the gaps between them. */
static void draw_upright(struct table *t, bool shows_delays)
{
	struct dash *d = t->s->d;
	bool is_live = d->live && !d->narration.title;
	bool has_long_list = is_live && 2 * t->nodes + 2 + ASKS_LIVE <= t->r.h;
	t->usual_below = 1 + (has_long_list ? ASKS_LIVE : ASKS_LEAST) + d->spare_lines;
	if (t->is_prominent && !d->board.scrolled)
		drop_old_votes(t, is_live);
	table_layout(t);
	assert(t->shown_rows == t->nodes);
	for (int i = 0; i < t->columns && shows_delays; i++)
		add_delays(t, i);
	table_draw(t);
	draw_hidden_count(t, t->indent + t->head_w);
	if (d->board.shown)
		draw_lost(t, d->board.last);
	if (t->s->terms->group_size)
		draw_groups(t);
	uint64_t seq = d->at;
	for (const struct event *e; (e = next_arrival(t->s, &seq));)
		draw_message(t, e);
	t->g->cursor_x = t->r.x;
	t->g->cursor_y = t->row[d->node].y;
}

/* Messages are above their receivers. */
static void draw_turned(struct table *t)
{
	struct turned_table turned = table_draw_turned(t);
	draw_hidden_count(t, TURNED_NAME_W);
	uint64_t seq = t->s->d->at;
	for (const struct event *e; turned.cell_w > 1 && (e = next_arrival(t->s, &seq));) {
		bool is_lost = e->kind == EVENT_DROP;
		if (dash_shows(t->s->d, e))
			grid_put(t->g, turned.x[e->dst] + 1, t->r.y + 1, is_lost ? LOOK_RED : LOOK_BOLD,
				grid_glyph(t->g, is_lost ? GLYPH_GONE : GLYPH_BELOW));
	}
}

void view_board(struct dash *d, struct grid *g, struct rect r)
{
	struct cluster_state s;
	struct request_list list;
	cluster_state_init(&s, d, g);
	request_list_read(&list, &s);
	struct divergence divergence = find_divergence(&s);
	bool has_diverged = divergence.column >= 0;
	bool is_turned = s.lanes->nodes + s.sides + has_diverged > r.h;
	int listed = int_min(list.log.lines, is_turned ? ASKS_LEAST : 1);
	struct table t = { .r = { r.x + 1, r.y, r.w - 2, r.h }, .is_prominent = d->narration.title || d->live,
		.least_below = has_diverged + (listed ? listed + 1 : 0) };
	read_board(&t, &s, divergence.column);
	if (is_turned) {
		draw_turned(&t);
	} else {
		draw_upright(&t, list.is_live);
		listed = list.log.lines;
		if (!list.is_live)
			listed = int_min(listed, t.columns ? ASKS_MOST : ASKS_ALONE);
	}
	if (has_diverged) {
		draw_divergence(&t, divergence);
		t.bottom++;
	}
	rect_take_top(&r, t.bottom - r.y);
	if (request_list_draw(&list, &s, r, int_min(listed, int_max(0, r.h - 1))) && !is_turned)
		draw_legend(&t);
	table_done(&t);
}
