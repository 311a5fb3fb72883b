/* Pictures: what `show` reports make of a board's drawing, and what its snapshots cost. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <cmocka.h>

#include "model/snapshot_index.h"

struct run {
	struct lanes lanes;
	struct board board;
	uint64_t seq;
};

static int begin(void **state)
{
	struct run *r = *state = xcalloc(1, sizeof *r);
	lanes_init(&r->lanes, 3, 1);
	board_init(&r->board, &r->lanes);
	return 0;
}

static int end(void **state)
{
	struct run *r = *state;
	board_done(&r->board);
	free(r);
	return 0;
}

/* Event number N happens at N ms. */
static struct event next_event(struct run *r, int kind, int node, const char *text)
{
	r->seq++;
	return (struct event){ .seq = r->seq, .t_ns = (int64_t)r->seq * NS_PER_MS, .kind = (uint8_t)kind,
		.src = (int16_t)node, .dst = (int16_t)node, .text = slice_of(text) };
}

PRINTF_LIKE(4, 5) static void show(struct run *r, int node, const char *what, const char *members, ...)
{
	struct buf b = BUF_EMPTY;
	va_list args;
	buf_printf(&b, "{\"type\":\"show\",\"what\":\"%s\",", what);
	va_start(args, members);
	buf_vprintf(&b, members, args);
	va_end(args);
	buf_char(&b, '}');
	struct event e = next_event(r, EVENT_SHOW, node, buf_cstr(&b));
	board_apply(&r->board, &r->lanes, &e);
	buf_done(&b);
}

static void test_pictures_stay_out_of_the_table(void **state)
{
	struct run *r = *state;
	const struct drawing *d = &r->board.drawing;
	show(r, 0, "graph:a", "\"at\":\"x\",\"text\":{\"label\":\"caf\\u00e9\",\"mark\":\"gone\"},\"tone\":7");
	show(r, 1, "levels:a", "\"cells\":[{\"at\":1,\"text\":\"one\",\"settled\":true},{\"at\":2,\"text\":{}}]");
	show(r, 2, "axis:", "\"at\":\"y\",\"text\":12.5");
	assert_int_equal(d->pictures, 3);
	assert_int_equal(r->board.columns + r->board.groups, 0);
	const struct drawing_item *x = &d->picture[0].item[0], *levels = d->picture[1].item;
	assert_string_equal(x->label, "caf\xc3\xa9");
	assert_true(x->mark == ITEM_GONE && x->tone > 0 && !x->settled && x->node == 0);
	assert_true(d->picture[1].kind == PICTURE_LEVELS && levels[0].settled);
	assert_string_equal(levels[0].keys, "{}");
	assert_string_equal(levels[1].label, "2");
	assert_string_equal(d->picture[2].item[0].label, "12.5");
	show(r, 0, "graphs:a", "\"at\":1,\"text\":\"cell\"");
	show(r, 0, "graph", "\"at\":1,\"text\":\"cell\"");
	assert_true(d->pictures == 3 && r->board.columns == 2);
}

static void test_an_item_belongs_to_its_last_node(void **state)
{
	struct run *r = *state;
	const struct drawing *d = &r->board.drawing;
	const struct drawing_picture *p = &d->picture[0];
	show(r, 0, "graph:g", "\"cells\":[{\"at\":\"a\",\"text\":1},{\"at\":\"b\",\"text\":1},{\"at\":\"c\",\"text\":1}]");
	show(r, 1, "graph:g", "\"cells\":[{\"at\":\"a\",\"text\":1},{\"at\":\"c\",\"text\":2}]");
	assert_true(p->item[0].node == 1 && p->item[0].since_ms == 1 && p->item[2].since_ms == 2);
	show(r, 0, "axis:t", "\"at\":1,\"text\":1");
	struct event restart = next_event(r, EVENT_START, 0, "");
	board_apply(&r->board, &r->lanes, &restart);
	assert_true(d->pictures == 1 && p->items == 2);
	assert_string_not_equal(p->item[0].at, "b");
	assert_string_equal(p->item[1].at, "c");
	show(r, 2, "graph:g", "\"cells\":[{\"at\":\"a\"},{\"at\":\"c\",\"text\":null},{\"at\":\"never\",\"text\":\"\"}]");
	assert_true(d->pictures == 0 && d->used);
}

static void test_limits(void **state)
{
	struct run *r = *state;
	const struct drawing *d = &r->board.drawing;
	for (int i = 0; i < DRAWING_ITEMS + 2; i++)
		show(r, 0, "levels:full", "\"at\":%d,\"text\":1", i);
	assert_true(d->picture[0].items == DRAWING_ITEMS && d->picture[0].dropped == 2);
	assert_string_equal(d->picture[0].item[0].at, "2");
	show(r, 0, "graph:stale", "\"at\":1,\"text\":1");
	show(r, 0, "graph:long", "\"cells\":[{\"at\":\"%*s\",\"text\":1},{\"at\":\"%*s\",\"text\":1}]", 99, "a", 99, "b");
	assert_int_equal(d->picture[2].items, 2);
	show(r, 0, "graph:large", "\"at\":1,\"text\":{\"pad\":\"%*s\",\"label\":\"kept\"}", DRAWING_KEYS_MAX, "");
	assert_string_equal(d->picture[3].item[0].label, "kept");
	assert_string_equal(d->picture[3].item[0].keys, "{}");
	show(r, 0, "levels:full", "\"at\":9,\"text\":2");
	show(r, 0, "axis:new", "\"at\":1,\"text\":1");
	assert_int_equal(d->pictures, DRAWING_PICTURES);
	assert_string_equal(d->picture[0].title, "full");
	assert_string_equal(d->picture[1].title, "long");
}

static void test_malformed_reports_draw_nothing(void **state)
{
	static const char *const members[] = { "\"text\":1", "\"at\":\"\",\"text\":1", "\"at\":1,\"text\":{", "\"cells\":7",
		"\"cells\":[1,[],\"x\",{}]", "\"at\":1" };
	struct run *r = *state;
	for (size_t i = 0; i < ARRAY_LEN(members); i++)
		show(r, 0, "levels:x", "%s", members[i]);
	assert_false(r->board.drawing.used);
}

static void test_keys(void **)
{
	struct slice keys = SLICE("{\"s\":\"a\\\"b\",\"n\":-2.5e1,\"huge\":1e999,\"list\":[1],\"yes\":true,\"mark\":3}");
	char text[DRAWING_NAME];
	double number = 0;
	assert_true(drawing_text(keys, "s", text) && strcmp(text, "a\"b") == 0);
	assert_false(drawing_text(keys, "list", text) || *text || drawing_text(keys, "absent", text));
	assert_true(drawing_number(keys, "n", &number) && (int)number == -25);
	assert_false(drawing_number(keys, "huge", &number) || drawing_number(keys, "s", &number));
	assert_true(drawing_flag(keys, "yes") && !drawing_flag(keys, "n") && drawing_mark(keys) == ITEM_PLAIN);
}

static void test_a_copy_is_independent(void **state)
{
	struct run *r = *state;
	struct board *copy = xmalloc(sizeof *copy);
	board_init(copy, &r->lanes);
	show(r, 0, "graph:g", "\"at\":1,\"text\":{\"v\":1}");
	board_copy(copy, &r->board);
	board_copy(copy, &r->board);
	show(r, 0, "graph:g", "\"at\":1,\"text\":{\"v\":2}");
	assert_string_equal(copy->drawing.picture[0].item[0].keys, "{\"v\":1}");
	board_done(copy);
	free(copy);
}

static void test_snapshots_keep_to_their_budget(void **state)
{
	enum { LARGE = DRAWING_PICTURES * DRAWING_ITEMS, SMALL = 100000 };
	struct run *r = *state;
	struct boards *b = xmalloc(sizeof *b);
	boards_init(b, &r->lanes);
	for (int i = 0; i < 4 * SMALL; i++) {
		bool shows = i >= SMALL && i < SMALL + LARGE;
		char *text = !shows ? NULL : xasprintf("{\"what\":\"graph:%d\",\"at\":%d,\"text\":{\"pad\":\"%*s\"}}",
			i % DRAWING_PICTURES, i, DRAWING_KEYS_MAX - 20, "");
		struct event e = next_event(r, shows ? EVENT_SHOW : EVENT_LOG, 0, shows ? text : "");
		boards_see(b, &r->lanes, &e);
		free(text);
		assert_true(b->keys.bytes <= BOARDS_BYTES);
	}
	size_t bytes = 0;
	for (int i = 0; i < b->keys.n; i++)
		bytes += board_bytes(b->keys.at[i].state);
	assert_true(bytes == b->keys.bytes && bytes > (size_t)LARGE * (DRAWING_KEYS_MAX - 20));
	boards_done(b);
	free(b);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
	const struct CMUnitTest tests[] = {
		TEST(test_pictures_stay_out_of_the_table), TEST(test_an_item_belongs_to_its_last_node), TEST(test_limits),
		TEST(test_malformed_reports_draw_nothing), TEST(test_keys), TEST(test_a_copy_is_independent),
		TEST(test_snapshots_keep_to_their_budget),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
