/* The table of nodes: its layout at every size, and what the nodes' own table and a lab's table say in it. */
#include <locale.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "model/cluster_pictures.h"
#include "views/node_table.h"
#include "views/view_chart.h"

#define RUN_FILE "node-table.db"

static struct arena arena;
static struct lanes lanes;
static struct trace *trace;
static struct store *store;
static struct dash dash;
static struct grid grid;

static void add(int kind, int node, const char *text)
{
	trace_append(trace, &(struct event){ .kind = (uint8_t)kind, .src = (int16_t)node, .dst = (int16_t)node,
		.text = slice_of(text) });
}

static void begin_run(int nodes)
{
	struct err e;
	lanes_init(&lanes, nodes, 1);
	trace = trace_new(&arena, &lanes);
	store = store_create(RUN_FILE, trace, &e);
	assert_non_null(store);
	for (int node = 0; node < nodes; node++)
		add(EVENT_START, node, "started");
}

static void open_run(const char *lab)
{
	struct err e;
	struct history *history = history_new(&arena);
	struct store_pair pairs[] = { { STORE_LAB, slice_of(lab) }, { STORE_FABRIC, SLICE("sim") } };
	assert_int_equal(store_finish(store, &(struct store_meta){ .pairs = pairs, .pairs_n = 2, .history = history },
		&e), 0);
	trace_free(trace);
	history_free(history);
	dash_init(&dash, false);
	assert_int_equal(dash_open(&dash, RUN_FILE, &e), 0);
	while (dash_tick(&dash, 0))
		;
	dash_goto(&dash, source_count(dash.source));
}

static void close_run(void)
{
	dash_done(&dash);
	grid_done(&grid);
	arena_done(&arena);
	assert_int_equal(unlink(RUN_FILE), 0);
}

/* Valid until the run is closed. */
static const char *screen(enum cluster_picture picture, int w, int h)
{
	struct buf text = BUF_EMPTY;
	grid_done(&grid);
	grid_init(&grid, w, h, false);
	grid_clear(&grid);
	dash.picture = (int)picture;
	view_cluster(&dash, &grid, (struct rect){ 0, 0, w, h });
	grid_print(&text, &grid, false);
	const char *copy = arena_printf(&arena, "%s", buf_cstr(&text));
	buf_done(&text);
	return copy;
}

static void expect(const char *text, const char *part)
{
	if (!strstr(text, part))
		fail_msg("no \"%s\" in:\n%s", part, text);
}

/* --- the nodes' own table --- */

static void only_one_replica_group_must_agree(void **)
{
	static const struct { const char *lab; int nodes; const char *line; } cases[] = {
		{ "raft", 2, "DIVERGED  log 1 is join for n1, write for n7" },
		{ "shard-kv", 2, nullptr },
		{ "shard-kv", 3, "DIVERGED  log 1 is write for n7, cas for n8" },
	};
	static const char *const commands[] = { "join", "write", "cas" };
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		begin_run(8);
		for (int k = 0; k < cases[i].nodes; k++)
			add(EVENT_APPLY, k ? 5 + k : 0,
				arena_printf(&arena, "{\"index\":1,\"term\":1,\"command\":\"%s\"}", commands[k]));
		open_run(cases[i].lab);
		if (cases[i].line)
			expect(screen(CLUSTER_BOARD, 100, 30), cases[i].line);
		else
			assert_null(strstr(screen(CLUSTER_BOARD, 100, 30), "DIVERGED"));
		close_run();
	}
}

static void a_small_table_fills_a_demo(void **)
{
	begin_run(3);
	add(EVENT_STATE, 0, "{\"role\":\"leader\",\"term\":2,\"vote\":\"n1\"}");
	add(EVENT_SHOW, 0, "{\"what\":\"log\",\"cells\":[{\"at\":1,\"text\":\"x\"},{\"at\":2,\"text\":\"y\"}]}");
	open_run("zab");
	dash.narration.title = "A demo";
	const char *text = screen(CLUSTER_BOARD, 120, 25);
	expect(text, "vote in epoch 2");
	expect(text, "log 1");
	expect(text, "log 2");
	int32_t corner = grid_glyph(&grid, GLYPH_BR); /* of a cell of five lines */
	assert_true(grid_has(&grid, (struct rect){ 103, 5, 17, 1 }, corner));
	close_run();
}

/* Even if the node's own words say so too, or happen to contain "unknown". */
static void an_indefinite_error_says_that_its_outcome_is_unknown(void **)
{
	begin_run(1);
	int16_t client = (int16_t)lane_client(&lanes, 1);
	trace_append(trace, &(struct event){ .kind = EVENT_CALL, .src = client, .dst = 0, .arg = -1,
		.text = SLICE("{\"type\":\"write\",\"value\":1}") });
	trace_append(trace, &(struct event){ .kind = EVENT_REPLY, .src = 0, .dst = client, .arg = -1,
		.text = SLICE("{\"type\":\"error\",\"code\":13,\"text\":\"unknown peer\"}") });
	open_run("raft-kv");
	dash.live = dash.live_sim = true;
	expect(screen(CLUSTER_BOARD, 100, 30), "unknown peer (outcome unknown)");
	close_run();
}

/* --- a lab's table --- */

static void both_tables_count_the_votes_of_each_side(void **)
{
	begin_run(3);
	for (int node = 0; node < 3; node++) {
		add(EVENT_STATE, node, "{\"type\":\"state\",\"role\":\"follower\",\"term\":1,\"vote\":\"n1\"}");
		add(EVENT_APPLY, node, "{\"type\":\"apply\",\"index\":1,\"term\":1,\"command\":\"x\"}");
	}
	add(EVENT_FAULT, LANE_NONE, "cut n1 | n2,n3");
	open_run("raft");
	const enum cluster_picture pictures[] = { CLUSTER_BOARD, CLUSTER_TABLE };
	for (size_t i = 0; i < ARRAY_LEN(pictures); i++) {
		const char *text = screen(pictures[i], 80, 20);
		assert_int_equal(cluster_picture_shown(&dash), pictures[i]);
		expect(text, "1 of 3: no majority");
		expect(text, "PARTITION");
		expect(text, "2 of 3: a majority");
	}
	close_run();
}

static const char *title_above(const char *cell)
{
	static const struct lab_picture picture = { .table = { { "Keys", "key", ROWS_NODE_STATE } },
		.brackets = { "not yet saved" } };
	struct observer *v = observer_new(&picture, 1, &(struct observed_failure){});
	struct chart_column *c = chart_add_column(&v->chart.table[0], &(struct chart_column){ .name = { "k" } });
	chart_set(c, 0, &(struct chart_cell){ .text = chart_text_of(slice_of(cell)) });
	struct cluster_state s;
	struct buf text = BUF_EMPTY;
	grid_clear(&grid);
	cluster_state_init(&s, &dash, &grid);
	chart_table_draw(&s, v, 0, (struct rect){ 0, 0, grid.w, grid.h }, false);
	grid_print(&text, &grid, false);
	const char *copy = arena_printf(&arena, "%s", buf_cstr(&text));
	buf_done(&text);
	observer_free(v);
	return copy;
}

static void a_title_explains_brackets_only_if_a_cell_has_them(void **)
{
	begin_run(1);
	open_run("raft");
	grid_init(&grid, 80, 10, false);
	expect(title_above("(7)"), "Keys; (in brackets): not yet saved ");
	expect(title_above("7"), "Keys \u2500");
	close_run();
}

/* --- the layout --- */

static void check_layout(const struct cluster_state *s, struct rect r, bool shows_reports)
{
	static const struct row_size sizes[] = { { 5, 6 }, { 3, 3 }, { 1, 2 }, { 1, 1 } };
	static const char *const texts[] = { nullptr, "7", "suspect", "a long command, 1234567" };
	static struct table t;
	t = (struct table){ .r = r, .nodes = s->lanes->nodes, .rows = s->lanes->nodes, .columns = 1 + r.w % 30,
		.sizes = sizes, .shows_reports = shows_reports, .indent = 1, .track_w = 4, .usual_below = 3 };
	table_init(&t, s);
	for (int i = 0; i < t.columns; i++) {
		struct table_column *c = &t.column[i];
		c->name = "12";
		c->heading = "log 12";
		c->group = i / 7;
		c->priority = (uint64_t)i + 1;
		for (int row = 0; row < t.rows; row++)
			c->cell[row] = (struct table_cell){ .text = texts[(row / 4 + i) % 4], .subscript = "12", .least_w = 1 };
	}
	table_layout(&t);
	int x = r.x + t.indent + t.head_w + t.track_w, y = r.y + 1;
	for (const struct table_column *c = t.column; c < t.end; c++) {
		assert_true(!c->w || (c->x >= x && c->w > 1));
		x = c->w ? c->x + c->w : x;
	}
	assert_true(t.end[-1].w && x - 1 <= r.x + r.w);
	assert_int_equal(t.shown_rows, t.rows < r.h ? t.rows : r.h - 1);
	for (int place = 0; place < t.shown_rows; place++) {
		int top = t.row[t.order[place]].y - t.size.tall / 2;
		assert_true(top >= y + table_has_wall_above(&t, place));
		y = top + t.size.tall;
	}
	assert_in_range(t.bottom, y, r.y + r.h);
	table_done(&t);
}

/* Headings, cells and walls each have their place, whatever the size. */
static void nothing_overlaps(void **)
{
	static const int sizes[] = { 3, 5, 7, 25, NODES_MAX };
	static const char *const faults[] = { "cut n1 > n2", "cut n1 | *", "cut n1,n2 | n3" };
	for (size_t i = 0; i < ARRAY_LEN(sizes); i++) {
		begin_run(sizes[i]);
		add(EVENT_STATE, 0, "{\"role\":\"leader\",\"term\":12}");
		for (size_t f = 0; f < ARRAY_LEN(faults); f++)
			add(EVENT_FAULT, LANE_NONE, faults[f]);
		open_run("raft");
		for (uint64_t back = 0; back <= ARRAY_LEN(faults); back++) {
			struct cluster_state s;
			dash_goto(&dash, source_count(dash.source) - back);
			cluster_state_init(&s, &dash, &grid);
			for (int w = 60; w <= 200; w += 23)
				for (int h = 5; h <= 160; h += 1 + h / 3)
					check_layout(&s, (struct rect){ 2, 3, w, h }, h % 2);
		}
		close_run();
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_one_replica_group_must_agree),
		cmocka_unit_test(a_small_table_fills_a_demo),
		cmocka_unit_test(an_indefinite_error_says_that_its_outcome_is_unknown),
		cmocka_unit_test(both_tables_count_the_votes_of_each_side),
		cmocka_unit_test(a_title_explains_brackets_only_if_a_cell_has_them),
		cmocka_unit_test(nothing_overlaps),
	};
	setlocale(LC_CTYPE, "C.UTF-8");
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
