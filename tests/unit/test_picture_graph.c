/* The graph picture: its edges, its layout and what it draws. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "pictures/graph.h"

static struct {
	struct drawing drawing;
	struct moment moment;
	struct graph *graph; /* of the first panel, as if nothing were left out */
	struct buf screen;
	uint32_t now_ms;
} t;

static int reset(void **)
{
	drawing_done(&t.drawing);
	buf_done(&t.screen);
	if (t.graph)
		graph_free(t.graph);
	memset(&t, 0, sizeof t);
	t.moment.node[0].life = LIFE_UP;
	return 0;
}

/* Shows an item, from "NAME KEYS" with single quotes. */
PRINTF_LIKE(1, 2) static void show(const char *format, ...)
{
	char text[DRAWING_KEYS_MAX];
	struct buf cell = BUF_EMPTY;
	va_list ap;
	va_start(ap, format);
	vsnprintf(text, sizeof text, format, ap);
	va_end(ap);
	int name = (int)strcspn(text, " ");
	buf_printf(&cell, "{'at':'%.*s','text':{%s}}", name, text, text + name);
	for (size_t i = 0; i < cell.n; i++)
		if (cell.s[i] == '\'')
			cell.s[i] = '"';
	drawing_show(&t.drawing, SLICE("graph:test"), buf_as_slice(&cell), (struct drawing_source){ .ms = ++t.now_ms });
	buf_done(&cell);
}

static bool overlap(struct rect a, struct rect b)
{
	return a.w && b.w && a.x < b.x + b.w && b.x < a.x + a.w && a.y < b.y + b.h && b.y < a.y + a.h;
}

static void check_boxes(const struct graph *g)
{
	for (int i = 0; i < g->vertices; i++) {
		struct rect b = g->vertex[i].box;
		assert_true(!b.w || (rect_has(g->area, b.x, b.y) && rect_has(g->area, b.x + b.w - 1, b.y + b.h - 1)));
		for (int k = 0; k < i; k++)
			assert_false(overlap(b, g->vertex[k].box));
	}
}

/* A path with right angles leads from one box to the other, without a gap and through no box. */
static void check_path(const struct graph *g, const struct graph_edge *e)
{
	static const int dx[] = { 1, 0, -1, 0 }, dy[] = { 0, 1, 0, -1 };
	for (int i = 0; i < e->steps; i++) {
		struct graph_step s = e->step[i];
		int x = s.x + dx[s.out], y = s.y + dy[s.out];
		assert_true(i || rect_has(g->vertex[e->from].box, s.x - dx[s.in], s.y - dy[s.in]));
		assert_true(i + 1 < e->steps ? e->step[i + 1].x == x && e->step[i + 1].y == y :
			rect_has(g->vertex[e->to].box, x, y));
		for (int k = 0; k < g->vertices; k++)
			assert_false(rect_has(g->vertex[k].box, s.x, s.y));
	}
}

static void lay_out(const struct picture_view *v, struct rect r)
{
	struct graph_panels panels;
	graph_read_panels(&panels, v->picture);
	if (t.graph)
		graph_free(t.graph);
	t.graph = graph_read(v, panels.title[0]);
	graph_assign_layers(t.graph);
	graph_place(t.graph, r);
	graph_route(t.graph);
	check_boxes(t.graph);
	for (int i = 0; i < t.graph->edges && t.graph->layout != GRAPH_RING; i++)
		check_path(t.graph, &t.graph->edge[i]);
}

/* The grid is larger than the picture and not clipped, to catch drawing outside it. h 0: the lines that it asks for. */
static const char *draw(int w, int h, bool ascii)
{
	struct grid g = { .ascii = ascii };
	struct picture_view v = { .grid = &g, .picture = t.drawing.picture, .moment = &t.moment };
	h = h ? h : picture_graph_lines(&v, w);
	grid_init(&g, w + 2, h + 2, ascii);
	picture_graph(&v, (struct rect){ 0, 0, w, h });
	lay_out(&v, (struct rect){ 0, 0, w, h });
	for (int i = 0; i < g.w * g.h; i++) {
		assert_true((i % g.w < w && i / g.w < h) || g.cells[i].c == ' ');
		assert_true(!ascii || g.cells[i].c < 127);
		assert_true(g.cells[i].c != '\033');
	}
	t.screen.n = 0;
	g.h = h;
	grid_print(&t.screen, &g, false);
	grid_done(&g);
	return buf_cstr(&t.screen);
}

static void assert_shows(const char *text, bool expected)
{
	if ((strstr(buf_cstr(&t.screen), text) != NULL) != expected)
		fail_msg("\"%s\" is %s\n%s", text, expected ? "missing from" : "in", t.screen.s);
}

static const struct graph_vertex *vertex(const char *at)
{
	int i = 0;
	while (i < t.graph->vertices - 1 && strcmp(t.graph->vertex[i].item->at, at) != 0)
		i++;
	assert_string_equal(t.graph->vertex[i].item->at, at);
	return &t.graph->vertex[i];
}

static void show_proxy(void)
{
	show("proxy "
		"'heading':'in','to':[{'at':'a','label':'ok','mark':'focus'},{'at':'b','label':'no','mark':'gone'},'c']");
	show("a 'heading':'hosts'");
	show("b 'mark':'gone'");
	show("c 'mark':'faint'");
}

static void test_golden_layers(void **)
{
	show_proxy();
	assert_string_equal(draw(40, 6, true),
		"     in                         hosts\n"
		"              +===== ok ====>[    a    ]\n"
		"              #\n"
		"[   proxy   ]=+..... no ....x[   x b   ]\n"
		"              |\n"
		"              +------------->:   (c)   :\n");
	draw(40, 6, false);
	assert_shows("┏━━━━━ ok ━━━━▶", true);
	assert_shows("━╃╌╌╌╌╌ no ╌╌╌╌✗", true);
	assert_shows("└─────────────▶", true);
}

static void test_golden_panels(void **)
{
	for (int i = 1; i <= 4; i++) {
		show("r%d 'panel':'ring','layout':'ring','to':'r%d'", i, i % 4 + 1);
		show("t%d 'panel':'tree','layout':'tree','from':'t%d'", i, i / 2);
	}
	assert_string_equal(draw(50, 8, true),
		"          ring           |          tree\n"
		"           [r1]          |        [ t1 ]\n"
		"        ///>   \\\\\\       |     +-----+-----+\n"
		"    ////          \\\\\\>   |     v           v\n"
		"[r4]                 [r2]|  [ t2 ]      [ t3 ]\n"
		"    <\\\\\\           ///   |     |\n"
		"        \\\\\\\\   <///      |     v\n"
		"           [r3]          |  [ t4 ]\n");
}

static void test_vertices_grow_with_the_screen(void **)
{
	show_proxy();
	draw(58, 8, false);
	struct rect small = vertex("proxy")->box;
	draw(118, 26, false);
	assert_true(vertex("proxy")->box.h >= 5 && small.h < 3 && vertex("proxy")->box.w >= small.w);
}

static void test_a_chain_keeps_its_first_branch_straight(void **)
{
	show("z 'layout':'chain'");
	show("y 'to':'z'");
	show("fork 'to':'z'");
	show("x 'to':'y'");
	draw(78, 12, true);
	assert_true(vertex("z")->box.x < vertex("y")->box.x && vertex("y")->box.x < vertex("x")->box.x);
	assert_true(vertex("z")->box.y == vertex("y")->box.y && vertex("y")->box.y == vertex("x")->box.y);
	assert_true(vertex("fork")->box.x == vertex("y")->box.x && vertex("fork")->box.y > vertex("y")->box.y);
	assert_shows("]<-", true);
}

static void test_a_shortcut_does_not_move_the_root(void **)
{
	for (int i = 1; i <= 7; i++)
		show("n%d 'layout':'tree','from':['n%d','%s']", i, i / 2, i == 4 ? "n1" : "");
	draw(78, 14, true);
	assert_true(vertex("n1")->row == 1.5 && vertex("n2")->row == 0.5 && vertex("n4")->layer == 2);
}

static void test_cycles_and_loops(void **)
{
	show("a 'to':'b'");
	show("b 'to':['c','a']");
	show("c 'to':'a'");
	draw(78, 12, true);
	assert_true(vertex("a")->layer == 0 && vertex("b")->layer == 1 && vertex("c")->layer == 2);
	assert_shows("more", false);
	show("c 'to':['a','c']");
	draw(78, 12, true);
	assert_shows("~ 1 more line\n", true);
}

static void test_repeated_edges_become_one(void **)
{
	show("1 'links':[2,3],'to':{'at':4,'mark':'faint'}");
	show("2 'links':1,'to':1");
	show("3 'links':{'at':'1','label':'peer'}");
	show("4 'from':{'at':1,'mark':'focus'},'links':[1,'nobody']");
	draw(78, 12, true);
	const struct graph_edge *e = t.graph->edge;
	assert_int_equal(t.graph->edges, 3);
	assert_true(e[0].directed && e[0].to == 3 && e[0].mark == ITEM_FOCUS);
	assert_true(e[1].directed && e[1].from == 1 && e[1].to == 0);
	assert_true(!e[2].directed && !strcmp(e[2].label, "peer"));
}

/* Whether two edges run through a cell in the same direction. */
static bool share_a_line(const struct graph_edge *a, const struct graph_edge *b)
{
	for (const struct graph_step *p = a->step; p < a->step + a->steps; p++)
		for (const struct graph_step *q = b->step; q < b->step + b->steps; q++)
			if (p->x == q->x && p->y == q->y && (p->out % 2 == q->out % 2 || p->in % 2 == q->in % 2))
				return true;
	return false;
}

static void test_shared_lines_suggest_no_other_edge(void **)
{
	show("a 'to':'y'");
	show("b 'to':'x'");
	show("x 'row':0");
	show("y 'row':1");
	show("a 'to':'y','row':0");
	show("b 'to':'x','row':1");
	draw(60, 12, true);
	assert_false(share_a_line(&t.graph->edge[0], &t.graph->edge[1]));
	show("a 'to':['y','x'],'row':0");
	show("b 'to':['x','y'],'row':1");
	draw(60, 12, true);
	assert_true(share_a_line(&t.graph->edge[0], &t.graph->edge[2]));
}

static void test_a_long_chain_shows_its_newest_or_its_focus(void **)
{
	for (int i = 0; i < 100; i++)
		show("b%d 'layout':'chain','to':'b%d'", i, i - 1);
	draw(58, 10, true);
	assert_shows("b99", true);
	assert_shows("~ 93 more\n", true);
	show("b40 'mark':'focus','to':'b39'");
	show("b100 'to':'b99'");
	draw(58, 10, true);
	assert_shows("> b40 <", true);
	assert_shows("b99", false);
}

static const char *const layouts[] = { "layers", "chain", "tree", "ring" };

static void test_the_lines_that_it_asks_for_are_enough(void **state)
{
	for (size_t i = 0; i < ARRAY_LEN(layouts); i++)
		for (int n = 1; n <= 12; n++) {
			reset(state);
			for (int k = 1; k <= n; k++)
				show("n%d 'layout':'%s','from':'n%d'", k, layouts[i], k / 2);
			draw(78, 0, true);
			assert_shows("more", false);
		}
}

static void test_a_dense_graph_is_counted(void **state)
{
	for (size_t i = 0; i < ARRAY_LEN(layouts); i++) {
		reset(state);
		for (int k = 0; k < DRAWING_ITEMS; k++)
			show("%d 'layout':'%s','layer':%d,'to':[%d,%d]", k, layouts[i], k % 12, k * 7 % 251, k * 13 % 241);
		draw(118, 30, true);
		assert_shows(" more", true);
	}
}

static void test_malformed_items_at_any_size(void **state)
{
	static const char *const items[] = {
		"a 'label':''", "b 'to':[null,1.5,[],{},{'at':[]},'a'],'from':true,'links':{'at':'b'}",
		"c 'layer':1e308,'row':-1e308,'to':{'at':'a','label':'\\u001b[2J\\u65e5\\u672c','mark':7},'colour':[]",
		"d 'row':1e308,'layer':'x','heading':'a heading that is longer than any item may have, by far'",
		"e 'row':0.25,'layer':-3,'label':'\\u65e5\\u672c \\n e\\u0301','detail':'\\u65e5','links':['a','b','c']",
		"f 'label':'a label that is longer than any item may have, by far','mark':'focus','to':'e','from':'e'",
		"g 'panel':'a second panel with a long title','layout':7", "h 'panel':3,'to':'g'",
	};
	static const int widths[] = { 1, 2, 9, 23, 58, 130 }, heights[] = { 1, 2, 3, 7, 14 };
	for (size_t k = 0; k < ARRAY_LEN(layouts); k++) {
		reset(state);
		show("0 'layout':'%s'", layouts[k]);
		for (size_t i = 0; i < ARRAY_LEN(items); i++) {
			show("%s", items[i]);
			for (size_t j = 0; j < ARRAY_LEN(widths) * ARRAY_LEN(heights); j++)
				draw(widths[j % ARRAY_LEN(widths)], heights[j / ARRAY_LEN(widths)], (i + j) % 2);
		}
	}
}

static int random_below(int n)
{
	static uint64_t x = 1;
	x = x * 6364136223846793005U + 1442695040888963407U;
	return (int)(x >> 33) % n;
}

static void test_random_graphs(void **state)
{
	for (int round = 0; round < 200; round++) {
		int n = 1 + random_below(14);
		reset(state);
		for (int i = 0; i < n; i++)
			show("%d 'layout':'%s','label':'%.*s','%s':%d.5,'%s':'text','to':{'at':%d,'label':'%s'},'links':%d", i,
				layouts[round % 4], random_below(16), "a label of a vertex", random_below(3) ? "x" : "row",
				random_below(4), random_below(4) ? "y" : round % 3 ? "detail" : "heading", random_below(n),
				random_below(3) ? "" : "edge", random_below(3 * n));
		draw(1 + random_below(120), 1 + random_below(30), random_below(2));
	}
}

static void test_a_vertex_without_an_edge_keeps_its_place(void **state)
{
	(void)state;
	for (int lonely = 1; lonely <= 3; lonely++) {
		reset(state);
		show("counter 'layer':2,'row':0");
		for (int i = 1; i <= 3; i++) {
			show("try%d 'layer':0", i);
			if (i != lonely)
				show("arrival%d 'layer':1,'from':'try%d','to':'counter'", i, i);
		}
		draw(100, 24, true);
		assert_true(vertex("try1")->box.y < vertex("try2")->box.y && vertex("try2")->box.y < vertex("try3")->box.y);
	}
}

int main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, reset, reset)
	const struct CMUnitTest tests[] = {
		TEST(test_golden_layers), TEST(test_golden_panels), TEST(test_vertices_grow_with_the_screen),
		TEST(test_a_chain_keeps_its_first_branch_straight), TEST(test_a_shortcut_does_not_move_the_root),
		TEST(test_cycles_and_loops), TEST(test_repeated_edges_become_one),
		TEST(test_shared_lines_suggest_no_other_edge), TEST(test_a_long_chain_shows_its_newest_or_its_focus),
		TEST(test_the_lines_that_it_asks_for_are_enough), TEST(test_a_dense_graph_is_counted),
		TEST(test_malformed_items_at_any_size), TEST(test_random_graphs),
		TEST(test_a_vertex_without_an_edge_keeps_its_place),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
