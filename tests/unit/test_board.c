/* The board: what events make of its cells. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <cmocka.h>

#include "trace/board.h"
#include "trace/lab_terms.h"

struct told {
	struct lanes lanes;
	struct board board;
	uint64_t seq;
};

static void begin(struct told *t, int nodes)
{
	*t = (struct told){ 0 };
	lanes_init(&t->lanes, nodes, 1);
	board_init(&t->board, &t->lanes);
}

/* The `arg` of a reply is the seq of its request. */
static void tell(struct told *t, int kind, int src, int dst, const char *text, int64_t arg)
{
	struct event e = { .seq = ++t->seq, .t_ns = (int64_t)t->seq * NS_PER_MS, .kind = (uint8_t)kind, .src = (int16_t)src,
		.dst = (int16_t)dst, .text = slice_of(text), .arg = arg,
		.request = kind == EVENT_REPLY ? (uint32_t)arg : 0 };
	board_apply(&t->board, &t->lanes, &e);
}

static void says(struct told *t, int kind, int node, const char *text)
{
	tell(t, kind, node, node, text, 0);
}

static int column_named(const struct board *b, const char *name)
{
	int i = 0;
	while (i < b->columns && strcmp(b->column[i].name, name) != 0)
		i++;
	assert_true(i < b->columns);
	return i;
}

static const struct board_cell *cell(const struct told *t, int node, const char *column)
{
	return board_cell(&t->board, node, column_named(&t->board, column));
}

/* --- what events make of it --- */

static void a_cell_is_empty_open_and_settled(void **state)
{
	struct told t;
	(void)state;
	begin(&t, 3);
	says(&t, EVENT_SHOW, 0, "{\"type\":\"show\",\"what\":\"log\",\"at\":3,\"text\":\"apple\",\"tone\":1}");
	assert_string_equal(cell(&t, 0, "3")->text, "apple");
	assert_int_equal(cell(&t, 0, "3")->held, HELD_OPEN);
	assert_int_equal(cell(&t, 1, "3")->held, HELD_NOT);
	says(&t, EVENT_SHOW, 0, "{\"type\":\"show\",\"what\":\"log\",\"cells\":[{\"at\":\"3\",\"text\":\"apple\",\"tone\":1,"
		"\"settled\":true},{\"at\":1,\"text\":7}]}");
	assert_int_equal(t.board.columns, 2);
	assert_int_equal(column_named(&t.board, "1"), 0); /* by their numbers, not as they came */
	assert_int_equal(cell(&t, 0, "3")->held, HELD_SETTLED);
	says(&t, EVENT_SHOW, 0, "{\"type\":\"show\",\"what\":\"log\",\"at\":1}");
	assert_int_equal(cell(&t, 0, "1")->held, HELD_NOT);
	assert_string_equal(t.board.row[0].lost, "7");
	board_done(&t.board);
}

static void what_was_settled_and_changes_is_broken(void **state)
{
	struct told t;
	(void)state;
	begin(&t, 3);
	says(&t, EVENT_APPLY, 0, "{\"type\":\"apply\",\"index\":1,\"term\":1,\"command\":\"x\"}");
	says(&t, EVENT_APPLY, 1, "{\"type\":\"apply\",\"index\":1,\"term\":1,\"command\":\"x\"}");
	assert_false(board_disagrees(&t.board, 0, 0, t.board.nodes));
	says(&t, EVENT_APPLY, 2, "{\"type\":\"apply\",\"index\":1,\"term\":2,\"command\":\"y\"}");
	assert_true(board_disagrees(&t.board, 0, 0, t.board.nodes));
	assert_false(cell(&t, 0, "1")->broken);
	says(&t, EVENT_APPLY, 0, "{\"type\":\"apply\",\"index\":1,\"term\":2,\"command\":\"y\"}");
	assert_true(cell(&t, 0, "1")->broken);
	assert_true(t.board.row[0].lost_settled);
	assert_string_equal(t.board.row[0].lost, "x");
	board_done(&t.board);
}

static void a_restart_forgets_and_a_snapshot_folds(void **state)
{
	struct told t;
	(void)state;
	begin(&t, 2);
	assert_false(t.board.row[0].started);
	says(&t, EVENT_STATE, 0, "{\"type\":\"state\",\"role\":\"leader\",\"term\":4,\"vote\":\"n1\",\"commit\":1}");
	says(&t, EVENT_APPLY, 0, "{\"type\":\"apply\",\"index\":1,\"term\":4,\"command\":{\"type\":\"put\",\"key\":\"a\"}}");
	assert_true(t.board.row[0].leads && t.board.votes);
	assert_int_equal(t.board.row[0].term, 4);
	assert_string_equal(cell(&t, 0, "1")->text, "put a");
	says(&t, EVENT_START, 0, "process 2");
	assert_true(t.board.row[0].started && !t.board.row[0].leads);
	assert_int_equal(cell(&t, 0, "1")->held, HELD_NOT);
	says(&t, EVENT_APPLY, 0, "{\"type\":\"apply\",\"index\":1,\"snapshot\":true}");
	assert_int_equal(cell(&t, 0, "1")->held, HELD_FOLDED);
	board_done(&t.board);
}

static void clients_ask_and_are_answered(void **state)
{
	struct told t;
	(void)state;
	begin(&t, 2);
	int c1 = lane_client(&t.lanes, 1);
	tell(&t, EVENT_CALL, c1, 0, "{\"type\":\"add\",\"msg_id\":7,\"value\":3}", -1);
	tell(&t, EVENT_CALL, c1, 1, "{\"type\":\"read\",\"msg_id\":8}", -1);
	tell(&t, EVENT_REPLY, 1, c1, "{\"type\":\"error\",\"in_reply_to\":8,\"code\":11,\"text\":\"no leader\"}",
		(int64_t)t.seq);
	const struct board_ask *add = &t.board.ask[0], *read = &t.board.ask[1];
	assert_int_equal(t.board.asks, 2);
	assert_string_equal(add->verb, "add");
	assert_string_equal(add->asked, "3");
	assert_false(add->answered);
	assert_true(read->answered && read->refused);
	assert_string_equal(read->told, "no leader");
	board_done(&t.board);
}

static void a_failed_outcome_is_no_success(void **state)
{
	static const struct { const char *reply; bool refused; } cases[] = {
		{ "{\"type\":\"status_ok\",\"state\":\"failed\"}", true },
		{ "{\"type\":\"buy_ok\",\"trip\":1,\"granted\":false}", true },
		{ "{\"type\":\"status_ok\",\"state\":\"booked\"}", false },
		{ "{\"type\":\"read_ok\",\"value\":\"failed\"}", false },
		{ "{\"type\":\"read_ok\",\"value\":{\"success\":false}}", false },
	};
	struct told t;
	(void)state;
	begin(&t, 1);
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		tell(&t, EVENT_CALL, lane_client(&t.lanes, 1), 0, "{\"type\":\"ask\",\"msg_id\":7}", -1);
		tell(&t, EVENT_REPLY, 0, lane_client(&t.lanes, 1), cases[i].reply, (int64_t)t.seq);
		assert_true(t.board.ask[i].answered);
		assert_int_equal(t.board.ask[i].refused, cases[i].refused);
	}
	board_done(&t.board);
}

static void a_lab_has_its_own_words(void **state)
{
	static const char *const malformed[] = { "", "{", "[]", "{\"lab\":7}", "{\"lab\":\"\"}", "{\"lab\":[\"vr\"]}" };
	const struct lab_terms *vr = lab_terms_of(SLICE("vr"), SLICE_NONE);
	const struct lab_terms *sharded = lab_terms_of(SLICE("shard-kv"), SLICE_NONE);
	char name[GROUP_NAME];
	(void)state;
	assert_string_equal(vr->term, "view");
	assert_string_equal(lab_role(vr, "leader"), "primary");
	assert_string_equal(lab_role(vr, "recovering"), "recovering");
	assert_ptr_equal(lab_terms_of(SLICE("free"), SLICE("{\"lab\":\"vr\"}")), vr);
	for (size_t i = 0; i < ARRAY_LEN(malformed); i++)
		assert_string_equal(lab_terms_of(SLICE("free"), slice_of(malformed[i]))->term, "term");
	assert_string_equal(lab_group_name(vr, 2, false, name), "");
	assert_string_equal(lab_group_name(sharded, 2, false, name), "controller");
	assert_string_equal(lab_group_name(sharded, 3, false, name), "group 1");
	assert_string_equal(lab_group_name(sharded, NODES_MAX - 1, true, name), "g41");
}

static void the_oldest_columns_are_forgotten(void **state)
{
	struct told t;
	char text[96];
	(void)state;
	begin(&t, 1);
	for (int i = 1; i <= BOARD_COLUMNS + 50; i++) {
		snprintf(text, sizeof text, "{\"type\":\"apply\",\"index\":%d,\"term\":1,\"command\":%d}", i, i);
		says(&t, EVENT_APPLY, 0, text);
	}
	assert_int_equal(t.board.columns, BOARD_COLUMNS);
	assert_string_equal(t.board.column[0].name, "51");
	says(&t, EVENT_SHOW, 0, "{\"type\":\"show\",\"what\":\"log\",\"at\":2,\"text\":\"late\"}");
	assert_string_equal(t.board.column[0].name, "51");
	for (int i = 0; i < 3 * BOARD_GROUPS; i++) {
		snprintf(text, sizeof text, "{\"type\":\"show\",\"what\":\"w%d\",\"at\":1,\"text\":\"t\"}", i);
		says(&t, EVENT_SHOW, 0, text);
	}
	assert_int_equal(t.board.groups, BOARD_GROUPS);
	assert_string_equal(t.board.group[BOARD_GROUPS - 1].what, "w23");
	board_done(&t.board);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_cell_is_empty_open_and_settled), cmocka_unit_test(what_was_settled_and_changes_is_broken),
		cmocka_unit_test(a_restart_forgets_and_a_snapshot_folds), cmocka_unit_test(clients_ask_and_are_answered),
		cmocka_unit_test(the_oldest_columns_are_forgotten),
		cmocka_unit_test(a_failed_outcome_is_no_success), cmocka_unit_test(a_lab_has_its_own_words),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
