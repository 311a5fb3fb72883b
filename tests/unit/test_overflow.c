/* A property test: at every size from 60x20 up and in every view, whatever is shortened or hidden is marked.
 *
 * The oracle is the same scene on a screen so large that everything fits. Each word and number on a smaller screen must
 * be on the large one too, or end in a mark. Whatever is missing must be accounted for by a mark. */
#include <locale.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/shorten.h"
#include "input/action.h"
#include "model/cluster_pictures.h"
#include "model/dash.h"
#include "screen/overflow.h"

enum { LARGE_W = 320, LARGE_H = 200, WIDEST = 200, LINES = 24, TOKEN_MAX = 80, SET_SLOTS = 1 << 14 };
enum { ELLIPSIS = 0x2026, ABOVE = 0x25b2, BELOW = 0x25bc, FRAME_LINE = 0x2500 };

static const char *const keys[] = { "apple", "banana", "cherry", "damson", "elderberry", "feijoa", "grape",
	"huckleberry", "jackfruit", "kumquat", "lemon", "mango" };

/* --- a run with more of everything than a small screen holds --- */

/* What the nodes report with `show`. Each kind has its own picture. */
enum data { DATA_KEYS, DATA_RING, DATA_NONE };

struct recording {
	enum data data;
	struct arena arena;
	struct lanes lanes;
	struct trace *trace;
	uint64_t msg;
	int64_t now;
};

static uint64_t add(struct recording *r, struct event e, int src, int dst, const char *type, const char *text)
{
	e.t_ns = r->now += 7 * NS_PER_MS;
	e.src = (int16_t)src;
	e.dst = (int16_t)dst;
	e.text = slice_of(text);
	if (type)
		e.type = trace_type(r->trace, slice_of(type));
	trace_append(r->trace, &e);
	return trace_count(r->trace);
}

static void add_local(struct recording *r, int kind, int node, const char *text)
{
	add(r, (struct event){ .kind = (uint8_t)kind, .arg = kind == EVENT_START }, node, node, NULL, text);
}

static void add_cell(struct recording *r, int node, const char *what, const char *at, const char *text)
{
	add_local(r, EVENT_SHOW, node, arena_printf(&r->arena,
		"{\"type\":\"show\",\"what\":\"%s\",\"at\":\"%s\",\"text\":\"%s\",\"tone\":4711,\"settled\":%s}",
		what, at, text, node == 0 ? "true" : "false"));
}

static void add_state(struct recording *r, int node)
{
	add_local(r, EVENT_START, node, "process");
	add_local(r, EVENT_STATE, node, arena_printf(&r->arena, "{\"type\":\"state\",\"role\":\"%s\",\"term\":4711}",
		node < 3 ? "leader" : "candidate"));
	if (r->data == DATA_RING) {
		add_cell(r, node, "ring", lane_name(&r->lanes, node), arena_printf(&r->arena, "%d.25", 100 + 50 * node));
		add_cell(r, node, "ring", keys[node], arena_printf(&r->arena, "%d.75", 80 + 50 * node));
	}
	if (r->data != DATA_KEYS)
		return;
	add_cell(r, node, "balance", "n1", arena_printf(&r->arena, "%d", 8870400 + node));
	add_cell(r, node, "member", "n2", node % 2 ? "suspected" : "reachable");
	add_cell(r, node, "flag", "f", "qq");
	for (size_t k = (size_t)node % 5; k < ARRAY_LEN(keys) && node < 5; k += 5)
		add_cell(r, node, "key", keys[k], arena_printf(&r->arena, "owes %zu", 9950400 + k));
}

/* Returns the reply's number. */
static uint64_t add_request(struct recording *r, int i)
{
	int client = lane_client(&r->lanes, 1), node = i % 5, peer = (i + 1) % 5;
	add(r, (struct event){ .kind = EVENT_CALL, .msg = ++r->msg, .arg = -1 }, client, node, "transfer",
		arena_printf(&r->arena, "{\"type\":\"transfer\",\"msg_id\":%d,\"amount\":%d,\"limit\":7766554}", i,
			6610700 + i));
	add(r, (struct event){ .kind = EVENT_SEND, .msg = ++r->msg, .arg = -1 }, node, peer, "replicate",
		arena_printf(&r->arena, "{\"type\":\"replicate\",\"amount\":%d,\"rate\":7654.321}", 6610700 + i));
	add(r, (struct event){ .kind = EVENT_RECV, .msg = r->msg, .arg = -1 }, node, peer, "replicate", "");
	add_local(r, EVENT_LOG, node,
		arena_printf(&r->arena, "%s: the balance is %d after a transfer of %d, leaving 5544332",
		i == 0 ? "opening" : i == LINES - 1 ? "closing" : "posting", 8870400 + i, 6610700 + i));
	return add(r, (struct event){ .kind = EVENT_REPLY, .msg = ++r->msg, .arg = i }, node, client, "transfer_ok",
		"{\"type\":\"transfer_ok\",\"balances\":[8870400,8870401,8870402,8870403,8870404,8870405]}");
}

static void add_fault(struct recording *r, int kind, const char *text)
{
	add(r, (struct event){ .kind = EVENT_FAULT, .arg = kind }, LANE_NONE, LANE_NONE, NULL, text);
}

static void make_run(const char *path, int nodes, enum data data)
{
	struct recording r = { .data = data };
	struct err e;
	uint64_t evidence[6];
	arena_init(&r.arena);
	lanes_init(&r.lanes, nodes, 1);
	r.trace = trace_new(&r.arena, &r.lanes);
	struct history *history = history_new(&r.arena);
	struct store *s = store_create(path, r.trace, &e);
	assert_non_null(s);
	for (int n = 0; n < nodes; n++)
		add_state(&r, n);
	for (int i = 0; i < LINES; i++) {
		evidence[i / 4] = add_request(&r, i);
		if (i % 6 == 1)
			add_fault(&r, FAULT_LOSS, "loss n1 > n2 35%");
		if (i == 12)
			add_fault(&r, FAULT_CUT, "cut n1,n2 | *");
	}
	struct store_pair pairs[] = {
		{ STORE_LAB, SLICE("two-phase-commit") }, { STORE_TEST, SLICE("participant") },
		{ STORE_SEED, SLICE("9081726354") },
		{ STORE_FABRIC, SLICE("sim") }, { STORE_VERDICT, SLICE("failed") }, { STORE_RULE, SLICE("money is conserved") },
		{ STORE_EXPECTED,
			SLICE("the balances add up to 53222415, as they did before the first transfer was requested") },
		{ STORE_SEEN, SLICE("the balances add up to 53222684.\nThe difference matches the transfer of 6610712.") },
	};
	assert_int_equal(store_finish(s, &(struct store_meta){ .pairs = pairs, .pairs_n = ARRAY_LEN(pairs),
		.history = history, .evidence = evidence, .evidence_n = ARRAY_LEN(evidence) }, &e), 0);
	trace_free(r.trace);
	history_free(history);
	arena_done(&r.arena);
}

/* --- reading a screen --- */

/* A word, or a number with its decimal point. */
struct token {
	char text[TOKEN_MAX];
	int x, y, end;
	bool number;
};

static bool is_subscript(int32_t c)
{
	return c >= 0x2080 && c <= 0x2089;
}

static int32_t char_at(const struct grid *g, int x, int y)
{
	int32_t c = x >= 0 && x < g->w ? g->cells[y * g->w + x].c : ' ';
	return is_subscript(c) ? c - 0x2080 + '0' : c; /* subscripts are digits too */
}

static bool is_digit(int32_t c)
{
	return c >= '0' && c <= '9';
}

static bool is_letter(int32_t c)
{
	return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

static bool continues_token(const struct grid *g, const struct token *t)
{
	int32_t c = char_at(g, t->end, t->y);
	return t->number ? is_digit(c) || (c == '.' && is_digit(char_at(g, t->end + 1, t->y))) : is_letter(c);
}

/* Start with a zeroed token. */
static bool next_token(const struct grid *g, struct token *t)
{
	for (t->x = t->end; t->y < g->h; t->y++, t->x = 0)
		for (; t->x < g->w; t->x++) {
			t->number = is_digit(char_at(g, t->x, t->y));
			if (!t->number && !is_letter(char_at(g, t->x, t->y)))
				continue;
			for (t->end = t->x; continues_token(g, t) && t->end - t->x < TOKEN_MAX - 1; t->end++)
				t->text[t->end - t->x] = (char)char_at(g, t->end, t->y);
			t->text[t->end - t->x] = '\0';
			return true;
		}
	return false;
}

static bool text_at(const struct grid *g, int x, int y, const char *text)
{
	for (; *text; text++)
		if (char_at(g, x++, y) != *text)
			return false;
	return true;
}

static bool has_text(const struct grid *g, const char *text)
{
	for (int y = 0; y < g->h; y++)
		for (int x = 0; x < g->w; x++)
			if (text_at(g, x, y, text))
				return true;
	return false;
}

static bool is_cut_mark(const struct grid *g, int x, int y)
{
	return char_at(g, x, y) == ELLIPSIS || text_at(g, x, y, "...");
}

static bool has_char(const struct grid *g, int32_t c)
{
	for (int i = 0; i < g->w * g->h; i++)
		if (g->cells[i].c == c)
			return true;
	return false;
}

/* N of "… N more" in the left margin of a row; 0 if it is not there. */
static int count_in_row(const struct grid *g, int y)
{
	struct token t = { .y = y };
	bool found = next_token(g, &t) && t.y == y && t.number && char_at(g, t.x - 2, y) == ELLIPSIS;
	return found && text_at(g, t.end, y, " more") ? atoi(t.text) : 0;
}

struct token_set {
	uint64_t hash[SET_SLOTS];
};

static uint64_t *slot_of(struct token_set *s, const char *text, uint64_t *hash)
{
	*hash = hash_bytes(1, text, strlen(text)) | 1;
	size_t i = (*hash >> 1) % SET_SLOTS;
	while (s->hash[i] && s->hash[i] != *hash)
		i = (i + 1) % SET_SLOTS;
	return &s->hash[i];
}

static bool set_has(struct token_set *s, const char *text)
{
	uint64_t hash;
	return *slot_of(s, text, &hash) != 0;
}

static void set_add(struct token_set *s, const char *text)
{
	uint64_t hash, *slot = slot_of(s, text, &hash);
	*slot = hash;
}

static void set_add_screen(struct token_set *s, const struct grid *g)
{
	for (struct token t = { 0 }; next_token(g, &t);)
		set_add(s, t.text);
}

/* --- the properties --- */

static void require(bool holds, const struct grid *g, const char *what, const char *detail)
{
	if (holds)
		return;
	struct buf b = BUF_EMPTY;
	grid_print(&b, g, false);
	fprintf(stderr, "%s", buf_cstr(&b));
	buf_done(&b);
	fail_msg("%dx%d: %s: %s", g->w, g->h, what, detail);
}

/* Figures that depend on the size of the screen: counts of what is left out, scales and the plot's peaks. */
static bool depends_on_size(const struct grid *g, const struct token *t)
{
	return text_at(g, t->end, t->y, " more") || text_at(g, t->end, t->y, " s ") ||
		text_at(g, t->end, t->y, " s to ") || text_at(g, 3, t->y, "hidden:") ||
		text_at(g, t->x - 5, t->y, "peak ") ||
		text_at(g, t->x - 3, t->y, "of ") || text_at(g, t->end, t->y, " of ");
}

/* Under the heading of a node that has one column, every character is a cell of its own. */
static bool in_one_column_cell(const struct grid *g, const struct token *t)
{
	const struct spot *s = grid_spot_at(g, t->x, t->y);
	return s && s->kind == SPOT_NODE && s->r.w <= 2 && has_text(g, "initials only");
}

static void check_tokens(const struct grid *g, struct token_set *whole)
{
	for (struct token t = { 0 }; next_token(g, &t);) {
		if (set_has(whole, t.text) || in_one_column_cell(g, &t))
			continue;
		if (t.number)
			require(depends_on_size(g, &t), g, "part of a number", t.text);
		else
			require(is_cut_mark(g, t.end, t.y), g, "a word is shortened without a mark", t.text);
	}
}

/* The title, the tabs and the footer do not count: their marks must not stand in for the view's. */
static bool view_has_mark(const struct grid *g)
{
	for (int y = 2; y < g->h - 2; y++)
		for (int x = 0; x < g->w; x++)
			if (is_cut_mark(g, x, y) || char_at(g, x, y) == ABOVE || char_at(g, x, y) == BELOW)
				return true;
	return false;
}

static void check_nothing_missing(const struct grid *g, const struct grid *large)
{
	if (view_has_mark(g))
		return;
	struct token_set *shown = xcalloc(1, sizeof *shown);
	set_add_screen(shown, g);
	for (struct token t = { .y = 2 }; next_token(large, &t) && t.y < large->h - 2;)
		require(set_has(shown, t.text) || depends_on_size(large, &t), g, "hidden without a mark", t.text);
	free(shown);
}

/* Whether the next thing on a line, past blanks, shading and the bottom of a frame, is a subscript or a mark. */
static bool subscript_or_mark_at(const struct grid *g, int x, int y)
{
	while (x < g->w - 1 && (char_at(g, x, y) == ' ' || char_at(g, x, y) == FRAME_LINE ||
		(!g->ascii && char_at(g, x, y) == grid_glyph(g, GLYPH_EMPTY))))
		x++;
	return x < g->w && (is_subscript(g->cells[y * g->w + x].c) || is_cut_mark(g, x, y));
}

/* The same on the last line of a tall cell. A word that covers the cell's edges begins above the frame's corner. */
static bool subscript_or_mark_below(const struct grid *g, const struct token *t)
{
	int x = t->x + 1, y = t->y + 1;
	for (; y < t->y + 3 && !subscript_or_mark_at(g, x, y); y++)
		if (y + 1 >= g->h || char_at(g, x, y) != ' ') /* only the cell's own blank lines lie between */
			return false;
	return subscript_or_mark_at(g, x, y);
}

/* Every cell has the tone 4711. Other cells' subscripts and marks must not stand in for its own. */
static void check_subscripts(const struct grid *g)
{
	if (has_text(g, "no subscripts"))
		return;
	for (struct token t = { .y = 2 }; next_token(g, &t);) {
		bool cell = strcmp(t.text, "qq") == 0 || strncmp(t.text, "99504", 5) == 0 || strcmp(t.text, "suspected") == 0;
		require(!cell || subscript_or_mark_at(g, t.end, t.y) || subscript_or_mark_below(g, &t), g,
			"a subscript is hidden without a mark", t.text);
	}
}

/* The count in the board's corner, which is below the verdict. */
static int hidden_columns(const struct grid *g)
{
	enum { VERDICT_H = 7 };
	bool has_verdict = text_at(g, 4, 2, "money is conserved");
	for (int y = 3; has_verdict && y <= VERDICT_H + 2; y++)
		if (count_in_row(g, y))
			return count_in_row(g, y);
	return count_in_row(g, 2);
}

/* The columns on the screen and those counted as hidden add up. */
static void check_board(const struct dash *d, const struct grid *g)
{
	int shown = 0;
	for (struct token t = { .y = 2 }; next_token(g, &t);) {
		for (size_t k = 0; k < ARRAY_LEN(keys); k++)
			shown += strcmp(t.text, keys[k]) == 0 || (strlen(t.text) > 4 && is_cut_mark(g, t.end, t.y) &&
				strncmp(t.text, keys[k], strlen(t.text)) == 0);
	}
	int hidden = hidden_columns(g), others = d->survey.boards.end.columns - (int)ARRAY_LEN(keys);
	int missing = (int)ARRAY_LEN(keys) - shown;
	require(hidden >= missing && hidden <= missing + others, g, "the count of hidden columns is wrong", "keys");
	check_subscripts(g);
}

static void check_timeline(const struct dash *d, const struct grid *g)
{
	int nodes = 0;
	for (int y = 2; y < g->h - 2; y++)
		nodes += (char_at(g, 1, y) == 'n' && is_digit(char_at(g, 2, y)) && char_at(g, 5, y) == ' ') +
			count_in_row(g, y);
	require(nodes == d->survey.nodes, g, "the nodes shown and hidden do not add up", "timeline");
	require(d->survey.nodes > 5 || g->h < 24 || g->w < 80 || has_text(g, " n5 "), g, "five nodes must fit", "timeline");
}

/* Every node can be clicked, unless the view says that nodes are missing. */
static void check_nodes(const struct dash *d, const struct grid *g)
{
	struct token_set *shown = xcalloc(1, sizeof *shown);
	for (const struct spot *s = g->spots; s < g->spots + g->spots_n; s++)
		if (s->kind == SPOT_NODE)
			set_add(shown, lane_name(source_lanes(d->source), (int)s->value));
	int missing = 0;
	for (int n = 0; n < d->survey.nodes; n++)
		missing += !set_has(shown, lane_name(source_lanes(d->source), n));
	free(shown);
	char counted[32], more[32];
	snprintf(counted, sizeof counted, " %d node", missing);
	snprintf(more, sizeof more, " %d more node", missing);
	require(!missing || has_text(g, counted) || has_text(g, more), g, "nodes are hidden without a count", counted);
}

static void check_ring(const struct grid *g)
{
	for (int k = 0; k < 5; k++)
		require(has_text(g, keys[k]) || has_text(g, " label"), g, "a key is hidden without a count", keys[k]);
}

static void check_ends(const struct grid *g, const char *first, const char *last)
{
	require(has_text(g, first) != has_char(g, ABOVE), g, "either the first line or a scroll mark", first);
	require(has_text(g, last) != has_char(g, BELOW), g, "either the last line or a scroll mark", last);
}

static void check_view(const struct dash *d, const struct grid *g)
{
	if (d->help)
		check_ends(g, ":play", ":quit!");
	else if (d->inspector)
		require(has_text(g, "before and after") || has_char(g, BELOW), g, "no scroll mark", "inspector");
	else if (d->view == VIEW_CLUSTER && d->picture == CLUSTER_RING)
		check_ring(g);
	else if (d->view == VIEW_NETWORK || (d->view == VIEW_CLUSTER && d->picture != CLUSTER_BOARD))
		check_nodes(d, g);
	else if (d->view == VIEW_CLUSTER)
		check_board(d, g);
	else if (d->view == VIEW_TIMELINE)
		check_timeline(d, g);
	else if (d->view == VIEW_LOGS)
		check_ends(g, "opening", "closing");
}

/* --- every view at many sizes --- */

static void draw(struct dash *d, struct grid *g, int w, int h)
{
	grid_init(g, w, h, false);
	dash_draw(d, g);
}

static void add_screen(struct token_set *whole, struct dash *d)
{
	struct grid g;
	draw(d, &g, LARGE_W, LARGE_H);
	set_add_screen(whole, &g);
	grid_done(&g);
}

/* The wide layout shows several views. */
static void add_other_views(struct token_set *whole, struct dash *d)
{
	enum view view = d->view;
	bool inspector = d->inspector, help = d->help;
	d->inspector = d->help = false;
	for (int other = VIEW_CLUSTER; other < VIEW_GUIDE; other++) {
		d->view = (enum view)other;
		add_screen(whole, d);
	}
	d->view = view;
	d->inspector = inspector;
	d->help = help;
}

/* The words that only marks and narrow layouts use. */
static void add_layout_words(struct token_set *whole)
{
	struct grid g;
	grid_init(&g, LARGE_W, 1, false);
	grid_str(&g, 0, 0, -1, LOOK_PLAIN, "more nodes labs tests in Operations initials only of this lab a wider window c "
		"0 hidden node link links message messages details requests Tab turns the page t larger "
		"latest event shares label labels no subscripts from evidence ended not down leader of term");
	set_add_screen(whole, &g);
	grid_done(&g);
}

/* Widths rise while heights cycle from 20 to 50. Every other screen has a demo's caption. */
static void check_scene(struct dash *d, int first_w)
{
	static const struct narration caption = { "Two-phase commit", "The coordinator has crashed after the participants "
		"voted. They hold their locks on 8870400 and cannot decide alone, so every later transfer waits for them.",
		"May a participant abort after a timeout?", 3, 5, .keys = "Press PgDn or Right." };
	struct token_set *whole = xcalloc(1, sizeof *whole);
	struct grid large, g;
	add_layout_words(whole);
	d->narration = caption;
	add_screen(whole, d);
	d->narration = (struct narration){ 0 };
	d->single = true;
	draw(d, &large, LARGE_W, LARGE_H);
	set_add_screen(whole, &large);
	add_other_views(whole, d);
	d->single = false;
	for (int w = first_w, i = 0; w <= WIDEST; w += w < 100 ? 2 : 6, i++) {
		d->narration = i % 2 == 0 ? caption : (struct narration){ 0 };
		draw(d, &g, w, MIN_H + i * 4 % 31);
		check_tokens(&g, whole);
		if (d->picture != CLUSTER_RING) /* check_ring counts its labels */
			check_nothing_missing(&g, &large);
		check_view(d, &g);
		grid_done(&g);
	}
	grid_done(&large);
	free(whole);
}

static struct dash *open_run(int nodes, enum data data)
{
	struct dash *d = xcalloc(1, sizeof *d);
	struct err e;
	make_run("overflow.db", nodes, data);
	dash_init(d, false);
	assert_int_equal(dash_open(d, "overflow.db", &e), 0);
	while (dash_tick(d, 0))
		;
	dash_goto(d, source_count(d->source));
	d->picture = data == DATA_RING ? CLUSTER_RING : data == DATA_KEYS ? CLUSTER_BOARD : CLUSTER_FIRST;
	return d;
}

static void close_run(struct dash *d)
{
	dash_done(d);
	free(d);
	unlink("overflow.db");
}

static void check_all_views(int nodes, int first_w)
{
	struct dash *d = open_run(nodes, DATA_KEYS);
	struct err e;
	home_choose(&d->home, home_find(&d->home, "two-phase-commit"));
	assert_int_equal(dash_guide(d, "two-phase-commit", MIN_W, &e), 0);
	for (int view = 0; view < VIEW_COUNT; view++) {
		d->view = (enum view)view;
		dash_goto(d, source_count(d->source) - (view == VIEW_LOGS ? LINES * 3 : 0));
		check_scene(d, first_w);
	}
	d->view = VIEW_FLOW;
	d->inspector = true;
	check_scene(d, first_w);
	d->help = true;
	check_scene(d, first_w);
	close_run(d);
}

static void test_small_cluster(void **)
{
	check_all_views(5, MIN_W);
}

static void test_large_cluster(void **)
{
	check_all_views(25, MIN_W + 1);
}

/* Presses a key once for each column. Returns the keys of the board that have appeared, as bits. */
static unsigned scroll_through(struct dash *d, struct grid *g, int key)
{
	unsigned seen = 0;
	for (int i = 0; i < d->survey.boards.end.columns && (i == 0 || d->board.scrolled); i++) {
		assert_true(action_key(d, key));
		dash_draw(d, g);
		check_board(d, g);
		for (size_t k = 0; k < ARRAY_LEN(keys); k++) {
			char start[6];
			snprintf(start, sizeof start, "%.5s", keys[k]);
			seen |= (unsigned)has_text(g, start) << k;
		}
	}
	return seen;
}

/* With 5 nodes the board has a row for each, and with 25 it is turned. */
static void test_hidden_columns_are_reachable(void **)
{
	for (int nodes = 5; nodes <= 25; nodes += 20) {
		struct dash *d = open_run(nodes, DATA_KEYS);
		struct grid g;
		d->view = VIEW_CLUSTER;
		draw(d, &g, MIN_W, MIN_H);
		struct board_window chosen = d->board;
		assert_true(hidden_columns(&g) > 0);
		unsigned seen = scroll_through(d, &g, '{');
		assert_true(has_text(&g, "balance"));
		assert_int_equal(seen | scroll_through(d, &g, '}'), (1u << ARRAY_LEN(keys)) - 1);
		assert_true(!d->board.scrolled && d->board.first == chosen.first && d->board.last == chosen.last);
		grid_done(&g);
		close_run(d);
	}
}

static void check_picture(int nodes, enum data data, enum view view)
{
	struct dash *d = open_run(nodes, data);
	d->view = view;
	check_scene(d, MIN_W);
	close_run(d);
}

static void test_other_pictures(void **)
{
	check_picture(5, DATA_NONE, VIEW_CLUSTER);
	check_picture(25, DATA_NONE, VIEW_CLUSTER);
	check_picture(5, DATA_RING, VIEW_CLUSTER);
}

/* --- the primitives, at every width --- */

static void assert_whole_numbers(const struct grid *g)
{
	for (struct token t = { 0 }; next_token(g, &t);)
		require(!t.number || strcmp(t.text, "10704") == 0 || strcmp(t.text, "3.25") == 0, g,
			"part of a number", t.text);
}

static void test_numbers_stay_whole(void **)
{
	static const char text[] = "balance=10704 rate 3.25 10704";
	struct grid g;
	grid_init(&g, 40, 6, false);
	for (int columns = 1; columns < (int)sizeof text + 2; columns++) {
		struct buf b = BUF_EMPTY;
		char copy[sizeof text + 6];
		grid_clear(&g);
		grid_str(&g, 0, 0, columns, LOOK_PLAIN, text);
		overflow_text(&g, 0, 1, columns, LOOK_PLAIN, text);
		assert_true(shorten_add(&b, slice_of(text), (size_t)columns, false) == b.n && b.n <= (size_t)columns);
		grid_text(&g, 0, 2, -1, LOOK_PLAIN, buf_as_slice(&b));
		shorten_copy(copy, (size_t)columns + 3, slice_of(text));
		grid_str(&g, 0, 3, -1, LOOK_PLAIN, copy);
		grid_str(&g, 0, 4, -1, LOOK_PLAIN, text);
		overflow_cover(&g, (struct rect){ columns, 4, g.w - columns, 1 });
		assert_whole_numbers(&g);
		for (int y = 0; y < 5; y++) {
			bool marked = false;
			for (int x = 0; x < g.w; x++)
				marked |= is_cut_mark(&g, x, y);
			require(marked != text_at(&g, 0, y, text) || columns < 3, &g, "either whole or marked", text);
		}
		buf_done(&b);
	}
	grid_done(&g);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_numbers_stay_whole), cmocka_unit_test(test_small_cluster),
		cmocka_unit_test(test_large_cluster), cmocka_unit_test(test_other_pictures),
		cmocka_unit_test(test_hidden_columns_are_reachable),
	};
	char folder[] = "/tmp/dlab-overflow-XXXXXX";
	setlocale(LC_CTYPE, "C.UTF-8");
	setenv("DLAB_HOME", DLAB_TESTS "/..", 1);
	if (!mkdtemp(folder) || chdir(folder) != 0) {
		perror(folder);
		return 1;
	}
	int failed = cmocka_run_group_tests(tests, NULL, NULL);
	unlink("overflow.db");
	rmdir(folder);
	return failed;
}
