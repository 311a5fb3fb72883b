/* The dashboard's reader: a jump gives the same state as reading every event in order, whatever is cached. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "model/survey.h"

enum { NODES = 3, EVENTS = 20000, JUMPS = 40 }; /* more events than the cache holds */

static const char *text_of(struct arena *a, int kind, int i)
{
	if (kind == EVENT_FAULT)
		return i % 3 ? "cut n1 > n2" : "heal";
	return arena_printf(a, "{\"type\":\"t\",\"term\":%d,\"index\":%d,\"what\":\"key\",\"at\":%d,\"text\":%d}", i, i % 5,
		i % 7, i);
}

/* Events of every kind that needs no earlier event, in random order. */
static void make_run(const char *path)
{
	struct arena arena;
	struct lanes lanes;
	struct rng rng;
	struct err err;
	arena_init(&arena);
	lanes_init(&lanes, NODES, 1);
	rng_seed(&rng, 1);
	struct trace *trace = trace_new(&arena, &lanes);
	struct history *history = history_new(&arena);
	struct store *store = store_create(path, trace, &err);
	assert_non_null(store);
	for (int i = 0; trace_count(trace) < EVENTS; i++) {
		int kind = (int)rng_below(&rng, EVENT_KIND_COUNT), node = (int)rng_below(&rng, NODES);
		if (kind == EVENT_RECV || kind == EVENT_DROP || kind == EVENT_REPLY)
			kind = EVENT_LOG;
		trace_append(trace, &(struct event){ .t_ns = i * NS_PER_MS, .kind = (uint8_t)kind, .dst = (int16_t)node,
			.src = (int16_t)(kind == EVENT_CALL ? lane_client(&lanes, 1) : node),
			.text = slice_of(text_of(&arena, kind, i)) });
	}
	assert_int_equal(store_finish(store, &(struct store_meta){ .history = history }, &err), 0);
	trace_free(trace);
	history_free(history);
	arena_done(&arena);
}

static struct source *open_run(void)
{
	struct err err;
	struct source *s = source_open("source.db", &err);
	assert_non_null(s);
	return s;
}

static void append_seq(void *list, const struct lanes *, const struct event *e)
{
	buf_printf(list, "%llu ", (unsigned long long)e->seq);
}

static void test_selection(void **)
{
	struct source *s = open_run(), *plain = open_run();
	struct rng rng;
	rng_seed(&rng, 2);
	for (int i = 0; i < JUMPS; i++) {
		struct buf got = BUF_EMPTY, expected = BUF_EMPTY;
		struct event_selection some = { .first = 1 + rng_below(&rng, EVENTS) };
		some.last = some.first - 1 + rng_below(&rng, i % 2 ? 3000 : 100);
		some.kinds = i % 4 == 1 ? UINT64_MAX : rng_below(&rng, UINT64_C(1) << EVENT_KIND_COUNT);
		source_at(s, some.first + rng_below(&rng, 2000));
		source_each(s, some, append_seq, &got);
		for (uint64_t q = some.first; q <= some.last && q <= EVENTS; q++)
			if (some.kinds >> source_at(plain, q)->kind & 1)
				append_seq(&expected, NULL, source_at(plain, q));
		assert_string_equal(buf_cstr(&got), buf_cstr(&expected));
		buf_done(&got);
		buf_done(&expected);
	}
	source_close(s);
	source_close(plain);
}

static void assert_same_board(const struct board *a, const struct board *b)
{
	assert_int_equal(a->seq, b->seq);
	assert_int_equal(a->columns, b->columns);
	assert_int_equal(a->asks_dropped, b->asks_dropped);
	for (int n = 0; n < NODES; n++) {
		assert_int_equal(a->row[n].term, b->row[n].term);
		for (int i = 0; i < a->columns; i++)
			assert_string_equal(board_cell(a, n, i)->text, board_cell(b, n, i)->text);
	}
}

static void assert_same_moment(const struct moment *a, const struct moment *b)
{
	assert_int_equal(a->seq, b->seq);
	assert_int_equal(a->t_ns, b->t_ns);
	assert_memory_equal(a->links, b->links, sizeof a->links);
	for (int n = 0; n < NODES; n++) {
		assert_int_equal(a->node[n].life, b->node[n].life);
		assert_int_equal(a->node[n].report, b->node[n].report);
	}
}

static void test_jumps(void **)
{
	struct source *s = open_run(), *plain = open_run();
	struct survey *survey = xmalloc(sizeof *survey);
	struct moment moment = { 0 }, jumped;
	struct board board;
	board_init(&board, source_lanes(s));
	survey_init(survey, source_lanes(s));
	while (survey_go(survey, s, NS_PER_S))
		;
	for (uint64_t q = 1; q <= EVENTS; q++) {
		board_apply(&board, source_lanes(s), source_at(plain, q));
		moment_apply(&moment, source_lanes(s), source_at(plain, q));
		if (q % (EVENTS / JUMPS) != 0)
			continue;
		assert_true(survey_moment(survey, s, q, &jumped));
		assert_same_moment(&jumped, &moment);
		assert_same_board(boards_at(&survey->boards, s, q), &board);
	}
	assert_true(board.columns > 0 && board.asks_dropped > 0);
	board_done(&board);
	survey_done(survey);
	free(survey);
	source_close(s);
	source_close(plain);
}

static void test_lanes_outlive_a_live_run(void **)
{
	struct arena arena;
	struct lanes lanes;
	struct err err;
	arena_init(&arena);
	lanes_init(&lanes, NODES, 1);
	struct trace *trace = trace_new(&arena, &lanes);
	struct store *store = store_create("live.db", trace, &err);
	assert_non_null(store);
	struct source *s = source_open("live.db", &err);
	assert_non_null(s);
	assert_false(source_finished(s));
	const struct lanes *kept = source_lanes(s);
	assert_int_equal(store_finish(store, &(struct store_meta){ 0 }, &err), 0);
	source_refresh(s);
	assert_true(source_finished(s));
	assert_ptr_equal(source_lanes(s), kept);
	assert_int_equal(kept->nodes, NODES);
	source_close(s);
	trace_free(trace);
	arena_done(&arena);
	unlink("live.db");
	unlink("live.db-wal");
	unlink("live.db-shm");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_selection), cmocka_unit_test(test_jumps), cmocka_unit_test(test_lanes_outlive_a_live_run),
	};
	char folder[] = "/tmp/dlab-source-XXXXXX";
	if (!mkdtemp(folder) || chdir(folder) != 0) {
		perror(folder);
		return 1;
	}
	make_run("source.db");
	int failed = cmocka_run_group_tests(tests, NULL, NULL);
	unlink("source.db");
	rmdir(folder);
	return failed;
}
