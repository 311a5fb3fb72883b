/* The parts of the fault SLOW: a message's size, the order of a node's queue, and the meter that reads the trace. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <cmocka.h>

#include "fabric/fabric_sim.h"
#include "fabric/route.h"
#include "trace/work_meter.h"

/* --- sizes --- */

static void a_size_does_not_depend_on_spelling(void **)
{
	static const char *const same[][2] = {
		{ "{\"a\":[1,2]}", "{ \"a\" :\t[ 1 , 2 ] }" },
		{ "{\"a\":\"<é€😀\"}", "{\"a\":\"\\u003c\\u00e9\\u20ac\\ud83d\\ude00\"}" },
		{ "{\"a\":\"/ x\"}", "{\"a\": \"\\/ x\"}" },
		{ "{\"a\":\"q q\",\"b\":\"q\"}", "{\"a\":\"\\\" \\\\\", \"b\": \"\\n\"}" },
	};
	for (size_t i = 0; i < ARRAY_LEN(same); i++) {
		assert_int_equal(message_size(slice_of(same[i][0])), strlen(same[i][0]));
		assert_int_equal(message_size(slice_of(same[i][1])), strlen(same[i][0]));
	}
	assert_int_equal(message_cost_ns(5000, SLICE("{\"a\": 1}")), 5007);
}

/* --- the queue --- */

static void add(struct input_queue *q, enum link_item_kind kind, const char *name, int64_t now_ns)
{
	assert_true(input_queue_add(q, &(struct link_item){ .kind = (uint8_t)kind, .body = slice_of(name) }, now_ns));
}

static const char *take(struct input_queue *q)
{
	struct queued_input input;
	return input_queue_take(q, &input) ? input.item.body.s : "nothing";
}

static void timers_go_first_but_take_turns_with_messages(void **)
{
	struct input_queue q = { 0 };
	add(&q, ITEM_MESSAGE, "first", 1);
	add(&q, ITEM_MESSAGE, "second", 2);
	add(&q, ITEM_TIMER, "a", 3);
	add(&q, ITEM_TIMER, "cancelled", 4);
	add(&q, ITEM_TIMER, "b", 5);
	input_queue_cancel_timer(&q, SLICE("cancelled"));
	assert_string_equal(take(&q), "a");
	add(&q, ITEM_TIMER, "later", 6);
	static const char *const rest[] = { "b", "first", "later", "second", "nothing" };
	for (size_t i = 0; i < ARRAY_LEN(rest); i++)
		assert_string_equal(take(&q), rest[i]);
	input_queue_done(&q);
}

static void a_long_queue_keeps_its_order_and_has_a_limit(void **)
{
	struct input_queue q = { 0 };
	struct queued_input input;
	uint64_t added = 0, taken = 0;
	while (input_queue_add(&q, &(struct link_item){ .kind = ITEM_MESSAGE, .msg = added }, 0))
		if (++added % 3 == 0 && input_queue_take(&q, &input))
			assert_int_equal(input.item.msg, taken++);
	assert_int_equal(added - taken, QUEUED_MESSAGES_MAX);
	add(&q, ITEM_TIMER, "heartbeat", 1);
	assert_string_equal(take(&q), "heartbeat");
	while (input_queue_take(&q, &input))
		assert_int_equal(input.item.msg, taken++);
	assert_int_equal(taken, added);
	input_queue_done(&q);
}

/* --- the meter --- */

struct metered {
	struct lanes lanes;
	struct work_meter meter;
};

static int set_up(void **state)
{
	struct metered *m = *state = xcalloc(1, sizeof *m);
	lanes_init(&m->lanes, 3, 1);
	return 0;
}

static int tear_down(void **state)
{
	free(*state);
	return 0;
}

/* All events are those of the second node. */
static void see(struct metered *m, struct event e)
{
	e.src = e.dst = 1;
	work_meter_add(&m->meter, &m->lanes, &e);
}

static void see_cost(struct metered *m, int64_t t_ns, enum work_kind kind, uint16_t type, int64_t ns)
{
	see(m, (struct event){ .kind = EVENT_COST, .t_ns = t_ns, .why = (uint8_t)kind, .type = type, .arg = ns });
}

static void a_window_counts_only_the_time_inside_it(void **state)
{
	struct metered *m = *state;
	assert_int_equal(work_busiest(&m->meter, &m->lanes, 0), LANE_NONE);
	see_cost(m, 0, WORK_RECEIVE, 7, 100);
	work_meter_restart(&m->meter, 60);
	see_cost(m, 200, WORK_RECEIVE, 7, 20);
	see_cost(m, 200, WORK_SYNC, 0, 60);
	assert_int_equal(work_busy_ns(&m->meter.node[1], 260), 40 + 60);
	assert_float_equal(work_busy_share(&m->meter, 1, 260), 0.5, 1e-6);
	assert_int_equal(m->meter.node[1].item[0].kind, WORK_SYNC);
	assert_float_equal(work_item_share(&m->meter, 1, 0, 260), 0.375, 1e-6);
	assert_int_equal(work_busiest(&m->meter, &m->lanes, 260), 1);
}

static void a_crash_or_a_lower_cost_ends_the_step(void **state)
{
	struct metered *m = *state;
	const struct node_work *w = &m->meter.node[1];
	struct event taken = { .kind = EVENT_RECV };
	event_set_waited(&taken, 0);
	see(m, (struct event){ .kind = EVENT_FAULT, .text = SLICE("slow n2 1ms") });
	for (int i = 0; i < 3; i++)
		see(m, (struct event){ .kind = EVENT_QUEUE });
	see(m, taken);
	see(m, (struct event){ .kind = EVENT_RECV, .arg = -1 });
	assert_int_equal(w->queue, 2);
	see_cost(m, 0, WORK_SEND, 1, 1000);
	see(m, (struct event){ .kind = EVENT_EXIT, .t_ns = 10 });
	see_cost(m, 100, WORK_SEND, 1, 1000);
	see(m, (struct event){ .kind = EVENT_FAULT, .t_ns = 105, .text = SLICE("slow * off") });
	assert_int_equal(work_busy_ns(w, 5000), 15);
	assert_int_equal(w->queue, 0);
	assert_int_equal(w->longest_queue, 3);
	assert_int_equal(w->cost_ns, 0);
}

static void any_number_of_types_fits_and_damage_is_ignored(void **state)
{
	struct metered *m = *state;
	const struct node_work *w = &m->meter.node[1];
	for (uint16_t type = 1; type <= 300; type++)
		see_cost(m, 0, (enum work_kind)(type % WORK_KIND_COUNT), type, 1);
	see_cost(m, 0, WORK_KIND_COUNT, 1, 1);
	see_cost(m, 0, WORK_SEND, 1, -1);
	see_cost(m, 0, WORK_SEND, 1, INT64_MAX);
	int64_t total_ns = 0;
	for (int i = 0; i < w->items; i++)
		total_ns += w->item[i].ns;
	assert_int_equal(w->items, WORK_ITEMS_MAX);
	assert_int_equal(total_ns, 300);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_size_does_not_depend_on_spelling),
		cmocka_unit_test(timers_go_first_but_take_turns_with_messages),
		cmocka_unit_test(a_long_queue_keeps_its_order_and_has_a_limit),
		cmocka_unit_test_setup_teardown(a_window_counts_only_the_time_inside_it, set_up, tear_down),
		cmocka_unit_test_setup_teardown(a_crash_or_a_lower_cost_ends_the_step, set_up, tear_down),
		cmocka_unit_test_setup_teardown(any_number_of_types_fits_and_damage_is_ignored, set_up, tear_down),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
