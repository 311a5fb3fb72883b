/* The time-axis picture: its scale, its layout and what it draws. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "pictures/picture_layout.h"

static struct {
	struct drawing drawing;
	struct moment moment;
	struct axis_layout layout;
	struct buf screen;
	uint32_t now_ms;
	int shown;
} t;

static int reset(void **)
{
	drawing_done(&t.drawing);
	buf_done(&t.screen);
	memset(&t, 0, sizeof t);
	t.screen = BUF_EMPTY;
	t.moment.node[0].life = LIFE_UP;
	return 0;
}

/* Adds an item. Its keys are written with single quotes. */
PRINTF_LIKE(1, 2) static void show(const char *format, ...)
{
	struct buf cell = BUF_EMPTY;
	va_list ap;
	buf_printf(&cell, "{'at':'item%d','text':{", t.shown++);
	va_start(ap, format);
	buf_vprintf(&cell, format, ap);
	va_end(ap);
	buf_str(&cell, "}}");
	for (size_t i = 0; i < cell.n; i++)
		if (cell.s[i] == '\'')
			cell.s[i] = '"';
	drawing_show(&t.drawing, SLICE("axis:test"), buf_as_slice(&cell), (struct drawing_source){ .ms = t.now_ms });
	buf_done(&cell);
}

static struct picture_view view(struct grid *g)
{
	return (struct picture_view){ .grid = g, .picture = t.drawing.picture, .moment = &t.moment, .now_ms = t.now_ms };
}

/* Also keeps the layout. The grid is larger than the picture and not clipped, to catch drawing outside it. */
static const char *draw(int w, int h, bool ascii)
{
	struct grid g;
	grid_init(&g, w + 2, h + 2, ascii);
	struct picture_view v = view(&g);
	picture_axis(&v, (struct rect){ 0, 0, w, h });
	if (w >= AXIS_COLUMNS_MIN && h >= AXIS_LINES_MIN)
		axis_lay_out(&t.layout, &v, (struct rect){ 0, 0, w, h });
	for (int i = 0; i < g.w * g.h; i++) {
		if (i % g.w >= w || i / g.w >= h)
			assert_true(g.cells[i].c == ' ' && g.cells[i].look == LOOK_PLAIN);
		assert_true(!ascii || g.cells[i].c < 127);
	}
	t.screen.n = 0;
	g.h = h;
	grid_print(&t.screen, &g, false);
	grid_done(&g);
	return buf_cstr(&t.screen);
}

static void assert_shows(const char *text)
{
	if (!strstr(buf_cstr(&t.screen), text))
		fail_msg("\"%s\" is missing from\n%s", text, t.screen.s);
}

static const char *ticks(double low, double high, int columns)
{
	struct axis_scale s = axis_scale_of(low, high, 0, columns);
	char label[AXIS_TICK_TEXT];
	t.screen.n = 0;
	for (int n = 0; axis_tick(&s, n, label) >= 0; n++)
		buf_printf(&t.screen, "%s%s", n ? " " : "", label);
	return buf_cstr(&t.screen);
}

static void test_ticks_are_round(void **)
{
	assert_string_equal(ticks(0, 30, 60), "0 5 10 15 20 25 30");
	assert_string_equal(ticks(0, 30, 30), "0 10 20 30");
	assert_string_equal(ticks(137, 1013, 60), "200 400 600 800 1000");
	assert_string_equal(ticks(-250, 250, 60), "-200 -100 0 100 200");
	assert_string_equal(ticks(0, 3, 200), "0 1 2 3");
	assert_string_equal(ticks(0.1, 0.7, 60), "0.1 0.2 0.3 0.4 0.5 0.6 0.7");
	assert_string_equal(ticks(7, 7, 20), "7.0 7.5 8.0");
	assert_string_equal(ticks(1767225600000, 1767225600100, 60), "1767225600000 1767225600050 1767225600100");
}

static void test_any_range_has_a_scale(void **)
{
	static const double values[] = { -1e308, -1e15, -3, -1e-300, 0, 1e-9, 0.3, 1, 1e12, 1e12 + 0.001, 1e15, 1e308 };
	char label[AXIS_TICK_TEXT];
	for (size_t i = 0; i < ARRAY_LEN(values) * ARRAY_LEN(values); i++)
		for (int columns = 0; columns < 1000; columns = 3 * columns + 1) {
			double low = values[i / ARRAY_LEN(values)], high = values[i % ARRAY_LEN(values)];
			struct axis_scale s = axis_scale_of(low, high, 5, columns);
			assert_true(s.low < s.high && isfinite(s.step));
			for (int n = 0, last = 4, x; (x = axis_tick(&s, n, label)) >= 0; n++, last = x)
				assert_in_range(x, last + 1, 4 + s.columns);
		}
}

static void show_leases(void)
{
	t.now_ms = 900;
	show("'row':'n2','from':0,'to':400,'label':'lease 4','detail':'renewed'");
	show("'row':'n2','from':400,'to':750,'label':'paused','mark':'gone'");
	show("'row':'store','from':600,'label':'write 5','sender':'n3'");
	show("'row':'n3','from':100,'to':500,'label':'waits','mark':'faint'");
	show("'row':'n3','from':500,'open':true,'now':true,'label':'lease 5','mark':'focus'");
	show("'from':500,'label':'expiry'");
}

static void test_golden_screen(void **)
{
	show_leases();
	assert_string_equal(draw(58, 13, true),
		"                                expiry\n"
		"      | [==== lease 4 =====] [=====|===========]        :\n"
		"n2    | [==== renewed =====] [=====| x paused =]        :\n"
		"      | [==================] [=====|===========]        :\n"
		"                                   |                    :\n"
		"store |                            |    * write 5       :\n"
		"      |                            |    |               :\n"
		"                                   |    ^               :\n"
		"      |      +...................+ |===================]:\n"
		"n3    |      :      (waits)      : |=== > lease 5 < ===>:\n"
		"      |      +...................+ |===================]:\n"
		"        +----------+---------+----------+----------+---now\n"
		"ms      0         200       400        600        800\n");
}

static void test_bars_grow_with_the_screen(void **)
{
	static const int heights[][2] = { { 6, 1 }, { 8, 1 }, { 10, 2 }, { 12, 3 }, { 17, 5 }, { 90, 7 } };
	show_leases();
	for (size_t i = 0; i < ARRAY_LEN(heights); i++) {
		draw(78, heights[i][0], false);
		assert_int_equal(t.layout.item[0].r.h, heights[i][1]);
		assert_int_equal(t.layout.hidden, 0);
	}
	struct picture_view v = view(&(struct grid){ 0 });
	assert_int_equal(picture_axis_lines(&v, 78), 8);
}

static void test_overlapping_items_are_stacked(void **)
{
	show("'row':'a','from':0,'to':10");
	show("'row':'a','from':20,'to':10");
	show("'row':'a','from':5,'to':15");
	show("'row':'a','from':7");
	show("'row':'first','rank':-1,'empty':true");
	draw(78, 20, false);
	const struct axis_item *it = t.layout.item;
	assert_true(it[0].r.y == it[1].r.y && it[0].r.x + it[0].r.w == it[1].r.x);
	assert_true(it[2].r.y == it[0].r.y + it[0].r.h + 1 && it[3].r.y == it[2].r.y + it[2].r.h);
	assert_true(t.layout.row[1].y < t.layout.row[0].y);
	assert_shows("first");
}

static void test_close_labels_stay_whole(void **)
{
	char label[24];
	show("'min':0,'max':100,'empty':true");
	for (int i = 0; i < 3; i++) {
		show("'from':%d,'label':'label %d'", 50 + i, i);
		show("'row':'points','from':%d,'label':'label %d'", 98 + i, 3 + i);
		show("'row':'bars','from':%d,'to':%d,'label':'label %d'", 20 + 2 * i, 22 + 2 * i, 6 + i);
	}
	for (int w = 58; w < 200; w++) {
		draw(w, 16, w % 2);
		for (int i = 0; i < 9; i++) {
			snprintf(label, sizeof label, "label %d", i);
			assert_shows(label);
		}
	}
}

static void test_the_axis_follows_the_run(void **)
{
	show("'row':'a','from':0,'to':50,'label':'old'");
	show("'row':'a','from':100,'open':true,'now':true,'last':1000,'label':'lease'");
	t.now_ms = 300;
	draw(78, 8, false);
	assert_shows("old");
	assert_true(t.layout.item[1].to == 300);
	t.now_ms = 5000;
	t.moment.node[0].life = LIFE_PAUSED;
	assert_null(strstr(draw(78, 8, false), "old"));
	assert_true(t.layout.scale.low == 4000);
	assert_shows("\xc2\xab");
	assert_shows("lease (paused)");
	t.moment.node[0].life = LIFE_DOWN;
	draw(78, 8, true);
	assert_shows("x lease");
}

static void test_relative_values(void **)
{
	t.now_ms = 5000;
	show("'row':'n2','from':4980,'to':5030,'relative':true");
	t.now_ms = 6000;
	draw(78, 8, false);
	assert_true(t.layout.scale.low == -20 && t.layout.scale.high == 30);
}

static void test_hidden_items_are_counted(void **)
{
	for (int i = 0; i < DRAWING_ITEMS; i++)
		show("'row':'r%d','from':0,'to':9", i);
	draw(58, 13, true);
	assert_shows("r9 ");
	assert_shows("~ 246 more");
	draw(58, 3, true);
	assert_shows("~ 256 more");
	reset(NULL);
	for (int i = 0; i < 20; i++)
		show("'row':'one','from':0,'to':9");
	draw(58, 30, true);
	assert_shows("~ 12 more");
}

/* Every prefix of the list is drawn, so each item is once the extreme of its picture. */
static void test_malformed_items_at_any_size(void **)
{
	static const char *const items[] = {
		"'label':'no position'", "'row':7,'from':'soon','to':[1]", "'from':3,'to':3,'last':-1", "'from':3,'label':''",
		"'row':'','from':3.0000001,'sender':'nobody'", "'row':'a','from':1,'open':true,'sender':'a','rank':1e999",
		"'row':'\\u001b[2J\\u65e5\\u672c','from':2,'to':4,'label':'\\u65e5\\u672c \\n e\\u0301','sender':'a'",
		"'from':0,'label':'a label that is longer than any item may have, by far','unit':'a very long name of a unit'",
		"'row':'a very long name of a row, which is shortened','from':4,'mark':'gone','sender':'7'",
		"'now':true,'from':9,'open':true,'mark':'faint'", "'row':'a','from':-1e308,'to':1e308", "'last':1e-300",
	};
	static const int widths[] = { 1, 15, 16, 17, 58, 79, 300 }, heights[] = { 1, 3, 4, 5, 8, 14, 60 };
	for (size_t i = 0; i < ARRAY_LEN(items); i++) {
		show("%s", items[i]);
		for (size_t j = 0; j < ARRAY_LEN(widths) * ARRAY_LEN(heights); j++)
			assert_null(strchr(draw(widths[j % ARRAY_LEN(widths)], heights[j / ARRAY_LEN(widths)], j % 2), '\033'));
	}
}

int main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, reset, reset)
	const struct CMUnitTest tests[] = {
		TEST(test_ticks_are_round), TEST(test_any_range_has_a_scale), TEST(test_golden_screen),
		TEST(test_bars_grow_with_the_screen), TEST(test_overlapping_items_are_stacked),
		TEST(test_close_labels_stay_whole), TEST(test_the_axis_follows_the_run), TEST(test_relative_values),
		TEST(test_hidden_items_are_counted), TEST(test_malformed_items_at_any_size),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
