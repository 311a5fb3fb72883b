/* The levels picture and the frame around pictures. GOLDEN=write rewrites the golden screens. */
#include <locale.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "input/action.h"
#include "pictures/picture_layout.h"
#include "golden.h"

static const char run_file[] = "levels-view.db";

/* --- a run --- */

struct run {
	struct arena arena;
	struct lanes lanes;
	struct trace *trace;
	struct dash dash;
	struct buf screen;
};

static void add(struct run *r, int kind, int node, const char *text)
{
	trace_append(r->trace, &(struct event){ .kind = (uint8_t)kind, .src = (int16_t)node, .dst = (int16_t)node,
		.text = slice_of(text), .arg = kind == EVENT_START });
}

static struct run *run_new(int nodes)
{
	struct run *r = xcalloc(1, sizeof *r);
	arena_init(&r->arena);
	lanes_init(&r->lanes, nodes, 1);
	r->trace = trace_new(&r->arena, &r->lanes);
	for (int n = 0; n < nodes; n++)
		add(r, EVENT_START, n, "");
	return r;
}

/* In `keys`, an apostrophe stands for a double quote. */
static void show_in(struct run *r, const char *title, int node, const char *at, const char *keys)
{
	char *text = xasprintf("{'what':'levels:%s','at':'%s','text':{%s}}", title, at, keys);
	for (char *c = text; (c = strchr(c, '\'')) != NULL;)
		*c = '"';
	add(r, EVENT_SHOW, node, arena_printf(&r->arena, "%s", text));
	free(text);
}

static void show(struct run *r, int node, const char *at, const char *keys)
{
	show_in(r, "store", node, at, keys);
}

static void request(struct run *r, const char *body)
{
	trace_append(r->trace, &(struct event){ .kind = EVENT_CALL, .src = (int16_t)lane_client(&r->lanes, 1),
		.text = slice_of(body) });
}

static void open_run(struct run *r)
{
	struct err e;
	struct history *history = history_new(&r->arena);
	struct store *s = store_create(run_file, r->trace, &e);
	assert_non_null(s);
	assert_int_equal(store_finish(s, &(struct store_meta){ .history = history }, &e), 0);
	history_free(history);
	dash_init(&r->dash, true);
	assert_int_equal(dash_open(&r->dash, run_file, &e), 0);
	while (dash_tick(&r->dash, 0))
		;
	dash_goto(&r->dash, source_count(r->dash.source));
	action_key(&r->dash, '1');
}

static void run_free(struct run *r)
{
	dash_done(&r->dash);
	trace_free(r->trace);
	arena_done(&r->arena);
	buf_done(&r->screen);
	free(r);
	unlink(run_file);
}

/* The Cluster view alone. */
static const char *screen(struct run *r, int w, int h, bool looks)
{
	struct grid g;
	grid_init(&g, w, h, r->dash.ascii);
	view_cluster(&r->dash, &g, (struct rect){ 0, 0, w, h });
	r->screen.n = 0;
	grid_print(&r->screen, &g, looks);
	grid_done(&g);
	return buf_cstr(&r->screen);
}

static void expect(struct run *r, int w, int h, bool present, const char *text)
{
	if ((strstr(screen(r, w, h, false), text) != NULL) != present)
		fail_msg("\"%s\" is %s:\n%s", text, present ? "missing" : "unexpected", r->screen.s);
}

/* Owned. Its items are valid until the run is drawn again. */
static struct levels_layout *layout(struct run *r, int w, int h)
{
	struct grid g = { .ascii = true };
	struct dash *d = &r->dash;
	struct picture_view v = { .dash = d, .grid = &g, .moment = dash_moment(d), .lanes = &r->lanes,
		.picture = &boards_at(&d->survey.boards, d->source, d->at)->drawing.picture[0] };
	return levels_layout(&v, (struct rect){ 0, 0, w, h });
}

/* --- levels --- */

static struct run *every_feature(void)
{
	struct run *r = run_new(3);
	add(r, EVENT_STATE, 0, "{\"role\":\"leader\"}");
	show(r, 0, "b", "'row':'disk','rank':2,'box':'n1','label':'b = 2','detail':'old','mark':'faint'");
	show(r, 0, "a", "'row':'disk','box':'n1','label':'a = 1','order':-1,'mark':'gone','arrow':'hides'");
	show(r, 1, "lost", "'row':'disk','box':'n2'");
	show(r, 1, "kept", "'row':'disk','box':'n2','durable':true");
	show(r, 0, "spare", "'row':'disk','box':'n3','empty':true");
	show(r, 0, "m", "'row':'m','empty':true,'label':'memory','detail':'4 GB','size':4");
	show(r, 0, "small", "'row':'m'");
	show(r, 0, "large", "'row':'m','size':2,'column':2,'mark':'focus'");
	show(r, 0, "q", "'row':'queue','rank':1,'empty':true");
	add(r, EVENT_EXIT, 1, "");
	add(r, EVENT_PAUSE, 2, "");
	request(r, "{\"type\":\"put\",\"msg_id\":1,\"key\":7}");
	open_run(r);
	return r;
}

static void test_golden(void **)
{
	static const struct { int w, h; bool ascii; } sizes[] = { { 100, 28, false }, { 80, 14, true }, { 60, 5, true } };
	struct run *r = every_feature();
	struct buf now = BUF_EMPTY;
	for (size_t i = 0; i < ARRAY_LEN(sizes); i++) {
		r->dash.ascii = sizes[i].ascii;
		buf_printf(&now, "== %dx%d\n%s", sizes[i].w, sizes[i].h, screen(r, sizes[i].w, sizes[i].h, i == 1));
	}
	assert_true(golden_matches("levels", &now));
	buf_done(&now);
	run_free(r);
}

static void test_blocks_are_to_scale_and_grow_with_the_screen(void **)
{
	struct run *r = run_new(1);
	show(r, 0, "two", "'row':'a','size':2");
	show(r, 0, "one", "'row':'a','size':1");
	show(r, 0, "below", "'row':'b','column':2");
	open_run(r);
	struct levels_layout *small = layout(r, 58, 5), *large = layout(r, 118, 25);
	assert_int_equal(large->block[0].w + 1, 2 * (large->block[1].w + 1));
	assert_true(large->block[2].x == large->block[1].x && large->block[2].w == large->block[1].w);
	assert_in_range(large->name_w + large->shelf[0].r.w, 118 - 3, 118);
	assert_true(large->block[1].w > 2 * small->block[1].w && large->shelf[0].r.h > 2 * small->shelf[0].r.h);
	free(small);
	free(large);
	run_free(r);
}

static int count(const char *text, const char *part)
{
	int n = 0;
	for (; (text = strstr(text, part)) != NULL; text++)
		n++;
	return n;
}

static int first_row_height(int rows, const char *keys)
{
	struct run *r = run_new(1);
	for (int i = 0; i < rows; i++)
		show(r, 0, arena_printf(&r->arena, "b%d", i), arena_printf(&r->arena, "'row':'r%d'%s", i, keys));
	open_run(r);
	struct levels_layout *l = layout(r, 98, 17);
	int height = l->shelf[0].r.h;
	free(l);
	run_free(r);
	return height;
}

static void test_planned_rows_keep_their_height(void **)
{
	assert_true(first_row_height(2, "") > first_row_height(4, ""));
	assert_int_equal(first_row_height(2, ",'rows':4"), first_row_height(4, ""));
	assert_int_equal(first_row_height(5, ",'rows':4"), first_row_height(5, ""));
	assert_int_equal(first_row_height(2, ",'rows':1e30"), 1);
}

static void test_every_block_is_drawn_or_counted(void **)
{
	enum { BLOCKS = 60 };
	struct run *r = run_new(1);
	for (int i = 0; i < BLOCKS; i++)
		show(r, 0, arena_printf(&r->arena, "key%d", i),
			i < 20 ? "'row':'r'" : arena_printf(&r->arena, "'row':'r','box':%d", i / 7));
	open_run(r);
	for (int w = MIN_W; w < 140; w += 13)
		for (int h = 2; h < 30; h += 3) {
			const char *text = screen(r, w, h, false), *more = strstr(text, "~ ");
			if (count(text, "key") + (more ? strtol(more + 2, NULL, 10) : 0) != BLOCKS)
				fail_msg("%dx%d:\n%s", w, h, text);
		}
	expect(r, 120, 30, false, "more");
	run_free(r);
}

static void test_rows_and_items_that_are_left_out_are_counted(void **)
{
	struct run *r = run_new(1);
	for (int i = 0; i < DRAWING_ITEMS + 3; i++)
		show(r, 0, arena_printf(&r->arena, "%d", i), arena_printf(&r->arena, "'row':%d", i));
	open_run(r);
	expect(r, 60, 12, true, "store ~ 3 older");
	expect(r, 60, 12, true, "~ 246 more rows");
	run_free(r);
}

static void test_extreme_items_stay_inside_any_rectangle(void **)
{
	static const char *const keys[] = { "", "'size':1e300", "'size':-1,'column':-5", "'row':1,'size':1e-300",
		"'row':1,'column':1e18,'arrow':'far away'", "'row':[],'box':{},'size':'x','order':null,'rank':'r','mark':1",
		"'row':2,'box':'','label':'','detail':''", "'row':2,'empty':true,'size':1e9,'rank':-1e308",
		"'row':'a very long name for a row that goes on and on and on','label':'\\u001b[2J \\u4e16\\u754c\\n'",
		"'row':3,'box':'a very long name for a box that goes on and on and on','mark':'focus','detail':'a b c d e'" };
	struct run *r = run_new(NODES_MAX);
	struct grid g;
	for (size_t i = 0; i < 2 * ARRAY_LEN(keys); i++)
		show_in(r, i < ARRAY_LEN(keys) ? "one" : "two", (int)i, arena_printf(&r->arena, "%zu", i),
			keys[i % ARRAY_LEN(keys)]);
	open_run(r);
	grid_init(&g, 150, 50, false);
	for (int w = 1; w < g.w; w += 1 + w / 2)
		for (int h = 1; h < g.h; h += 1 + h / 3) {
			grid_clear(&g);
			struct rect whole = grid_clip(&g, (struct rect){ 0, 0, w, h });
			view_cluster(&r->dash, &g, g.clip);
			assert_true(g.clip.w == w && g.clip.h == h);
			g.clip = whole;
			for (int i = 0; i < g.w * g.h; i++)
				assert_false(g.cells[i].c > 0 && g.cells[i].c < ' ');
		}
	grid_done(&g);
	run_free(r);
}

/* --- the frame --- */

static void test_the_line_of_nodes(void **)
{
	struct run *r = run_new(40);
	show(r, 0, "a", "");
	for (int n = 20; n < 40; n++)
		add(r, EVENT_EXIT, n, "");
	open_run(r);
	expect(r, 400, 14, true, "n20   n21 x down");
	expect(r, 300, 14, true, "n20   n21 x    n22 x");
	expect(r, 60, 14, true, "40 nodes   n21 x    n22 x    n23 x    n24 x  ~ 16 more");
	run_free(r);
}

static void test_the_sides_of_a_partition(void **)
{
	struct run *r = run_new(3);
	show(r, 0, "a", "");
	add(r, EVENT_FAULT, LANE_NONE, "cut n1,n3 | n2");
	open_run(r);
	expect(r, 60, 14, true, "n1  n3   x PARTITION   n2");
	run_free(r);
}

static void test_a_partition_separates_declared_rows(void **)
{
	struct run *r = run_new(3);
	show(r, 0, "a", "'row':'a','empty':true");
	show(r, 1, "b", "'row':'b','empty':true");
	show(r, 2, "c", "'row':'c','empty':true");
	show(r, 0, "d", "'row':'undeclared'");
	add(r, EVENT_FAULT, LANE_NONE, "cut n1,n2 | n3");
	open_run(r);
	const char *rule = strstr(screen(r, 60, 20, false), "= x PARTITION =");
	assert_non_null(rule);
	assert_null(strstr(rule, "\n b "));
	assert_non_null(strstr(rule, "\n c "));
	assert_null(strstr(rule + 1, "= x PARTITION ="));
	run_free(r);
}

static void test_a_cut_separates_rows_although_a_third_node_reaches_both(void **)
{
	struct run *r = run_new(3);
	show(r, 0, "a", "'row':'a','empty':true");
	show(r, 1, "b", "'row':'b','empty':true");
	add(r, EVENT_FAULT, LANE_NONE, "cut n1 | n2");
	open_run(r);
	expect(r, 60, 20, true, ". x n1 has no link to n2 .");
	run_free(r);
}

static void test_whatever_stands_for_a_node_is_marked(void **)
{
	static const struct { const char *at, *keys, *down, *paused; } cases[] = {
		{ "n2", "'label':'host n2','detail':'served 4'", "x host n2 down", "= host n2 paused" },
		{ "k", "'label':'key 1','node':'n2','durable':true", "x key 1 (n2 down)", "= key 1 (n2 paused)" },
		{ "t", "'row':'worker n2'", "x worker n2 down", "= worker n2 paused" },
		{ "t", "'box':'n2 has 5'", "x n2 down: has 5", "= n2 paused: has 5" },
		{ "r", "'row':'r','empty':true,'label':'n2 backup'", "x n2 down ", "= n2 paused " },
	};
	for (size_t i = 0; i < 2 * ARRAY_LEN(cases); i++) {
		struct run *r = run_new(3);
		show(r, 0, cases[i / 2].at, cases[i / 2].keys);
		show(r, 0, "n3", "'label':'host n3'");
		add(r, i % 2 ? EVENT_PAUSE : EVENT_EXIT, 1, "");
		open_run(r);
		expect(r, 100, 20, true, i % 2 ? cases[i / 2].paused : cases[i / 2].down);
		expect(r, 100, 20, true, " host n3 ");
		expect(r, 100, 20, true, "n1  n3\n"); /* the line of nodes does not say it again */
		run_free(r);
	}
}

static void test_a_crashed_observer_does_not_cross_out_a_live_node(void **)
{
	struct run *r = run_new(2);
	show(r, 0, "n2", "'label':'host n2'");
	show(r, 0, "belief", "'label':'n2 alive'");
	add(r, EVENT_EXIT, 0, "");
	open_run(r);
	expect(r, 100, 20, true, "(host n2)");
	expect(r, 100, 20, true, "(n2 alive)");
	expect(r, 100, 20, true, "n1 x down");
	run_free(r);
}

static void test_one_index_is_one_column(void **)
{
	static const int last[] = { 71, 70, 9 }; /* each replica shows three entries */
	struct run *r = run_new(3);
	for (int node = 0; node < 3; node++)
		for (int index = last[node] - 2; index <= last[node]; index++)
			show(r, node, arena_printf(&r->arena, "%d/%d", node, index),
				arena_printf(&r->arena, "'row':'r%d','index':%d", node, index));
	open_run(r);
	struct levels_layout *l = layout(r, 100, 20);
	assert_int_equal(l->blocks, 6); /* 69 to 71; 69 and 70; 9 */
	for (const struct levels_block *a = l->block; a < l->block + l->blocks; a++)
		for (const struct levels_block *b = l->block; b < l->block + l->blocks; b++)
			assert_true(a->index < b->index ? a->x + a->w < b->x : a->index > b->index || a->x == b->x);
	free(l);
	run_free(r);
}

static void test_pictures_share_the_height_by_need(void **)
{
	struct run *r = run_new(1);
	for (int i = 0; i < 5; i++)
		show_in(r, "first", 0, arena_printf(&r->arena, "%d", i), arena_printf(&r->arena, "'row':%d", i));
	show_in(r, "second", 0, "only", "");
	request(r, "{\"type\":\"put\",\"msg_id\":1}");
	open_run(r);
	assert_int_equal(count(strstr(screen(r, 80, 12, false), "second"), "\n"), 2);
	expect(r, 80, 12, false, "client");
	expect(r, 80, 30, true, "client > n1");
	expect(r, 80, 3, true, "~ 1 more picture");
	r->dash.narration.title = "a demo";
	assert_null(strstr(screen(r, 80, 30, true), "client"));
	run_free(r);
}

static void test_the_table_command(void **)
{
	struct run *r = run_new(1);
	show(r, 0, "block", "");
	add(r, EVENT_SHOW, 0, "{\"type\":\"show\",\"what\":\"log\",\"at\":1,\"text\":\"cell\"}");
	open_run(r);
	for (int table = 0; table < 3; table++) {
		expect(r, 80, 20, table == 1, "cell");
		expect(r, 80, 20, table != 1, "block");
		action_command(&r->dash, "table");
	}
	run_free(r);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_golden), cmocka_unit_test(test_blocks_are_to_scale_and_grow_with_the_screen),
		cmocka_unit_test(test_every_block_is_drawn_or_counted),
		cmocka_unit_test(test_rows_and_items_that_are_left_out_are_counted),
		cmocka_unit_test(test_extreme_items_stay_inside_any_rectangle), cmocka_unit_test(test_the_line_of_nodes),
		cmocka_unit_test(test_a_partition_separates_declared_rows),
		cmocka_unit_test(test_a_cut_separates_rows_although_a_third_node_reaches_both),
		cmocka_unit_test(test_the_sides_of_a_partition), cmocka_unit_test(test_pictures_share_the_height_by_need),
		cmocka_unit_test(test_whatever_stands_for_a_node_is_marked), cmocka_unit_test(test_one_index_is_one_column),
		cmocka_unit_test(test_a_crashed_observer_does_not_cross_out_a_live_node),
		cmocka_unit_test(test_the_table_command), cmocka_unit_test(test_planned_rows_keep_their_height),
	};
	setlocale(LC_CTYPE, "C.UTF-8");
	return cmocka_run_group_tests(tests, NULL, NULL);
}
