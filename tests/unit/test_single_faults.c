/* Faults on one message, through the router: no process runs. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/compare.h"
#include "fabric/route.h"
#include "trace/canon.h"
#include "trace/message_fault.h"

struct world {
	struct lanes lanes;
	struct arena arena;
	struct cluster cluster;
	struct router router;
	struct trace *trace;
	struct buf seen;
	int64_t now_ns;
};

static uint16_t intern(void *trace, struct slice type)
{
	return trace_type(trace, type);
}

static int open_world(void **state)
{
	static char program[] = "node";
	static char *const argv[] = { program, NULL };
	struct world *w = *state = xcalloc(1, sizeof *w);
	lanes_init(&w->lanes, 3, 1);
	arena_init(&w->arena);
	w->trace = trace_new(&w->arena, &w->lanes);
	w->cluster = (struct cluster){ .lanes = &w->lanes, .arena = &w->arena, .argv = argv, .cwd = ".",
		.network.mean_ns = NS_PER_MS, .type_of = intern, .type_ctx = w->trace };
	router_init(&w->router, &w->cluster, true, false);
	for (int node = 0; node < w->lanes.nodes; node++) {
		router_start(&w->router, 0, node);
		router_ready(&w->router, 0, node);
	}
	return 0;
}

static int close_world(void **state)
{
	struct world *w = *state;
	router_done(&w->router);
	trace_free(w->trace);
	arena_done(&w->arena);
	buf_done(&w->seen);
	free(w);
	return 0;
}

static void send_from(struct world *w, int node, const char *dest, const char *type, int id)
{
	router_line(&w->router, w->now_ns, node, slice_of(arena_printf(&w->arena,
		"{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"type\":\"%s\",\"id\":%d}}",
		lane_name(&w->lanes, node), dest, type, id)));
}

static void send_one(struct world *w, const char *type, int id)
{
	send_from(w, 0, "n2", type, id);
}

static void inject(struct world *w, const char *text)
{
	struct fault f[2];
	struct err e = { "" };
	if (fault_parse(&w->lanes, slice_of(text), f, &e) != 1)
		fail_msg("%s: %s", text, e.text);
	*router_push(&w->router) = (struct event){ .t_ns = w->now_ns, .kind = EVENT_FAULT, .src = LANE_NONE,
		.dst = LANE_NONE,
		.arg = f->kind, .text = arena_copy(&w->arena, slice_of(text)) };
	router_link_fault(&w->router, w->now_ns, f);
}

/* Runs for `ms`, and says what became of messages: "1@5" arrived at 5 ms, "+1@5" arrived again, "-1@5" was dropped. */
static const char *run(struct world *w, int64_t ms)
{
	int64_t until_ns = w->now_ns + ms * NS_PER_MS;
	for (int64_t due_ns; (due_ns = link_due(w->router.link)) <= until_ns;) {
		struct link_item item;
		struct slice line;
		int node;
		w->now_ns = due_ns > w->now_ns ? due_ns : w->now_ns;
		if (link_pop(w->router.link, w->now_ns, &item))
			router_deliver(&w->router, w->now_ns, &item, &node, &line);
	}
	w->now_ns = until_ns;
	w->seen.n = 0;
	for (struct event e; router_next(&w->router, &e);) {
		trace_append(w->trace, &e);
		if (e.kind == EVENT_NOTE)
			buf_slice(&w->seen, e.text);
		if (e.kind == EVENT_RECV || e.kind == EVENT_DROP)
			buf_printf(&w->seen, "%s%s%.*s@%d", w->seen.n ? " " : "", e.kind == EVENT_DROP ? "-" : e.why ? "+" : "",
				SLICE_ARG(json_member(trace_body(w->trace, &e), "id")), (int)(e.t_ns / NS_PER_MS));
	}
	return buf_cstr(&w->seen);
}

static void test_lose_takes_the_next_of_its_type_and_link(void **state)
{
	struct world *w = *state;
	send_one(w, "vote", 1);
	inject(w, "lose n1 > n2 vote");
	send_one(w, "ping", 2);
	send_from(w, 0, "n3", "vote", 3);
	send_one(w, "vote", 4);
	send_one(w, "vote", 5);
	assert_string_equal(run(w, 5), "1@1 2@1 3@1 -4@1 5@1");
}

static void test_a_number_names_a_message_in_flight_or_not_yet_sent(void **state)
{
	struct world *w = *state;
	send_one(w, "vote", 1);
	send_one(w, "vote", 2);
	inject(w, "lose n1 > n2 vote number 2");
	inject(w, "hold n1 > n2 vote number 4 for 30ms");
	for (int id = 3; id <= 5; id++)
		send_one(w, "vote", id);
	assert_string_equal(run(w, 50), "1@1 -2@1 3@1 5@1 4@31");
}

static void test_heal_ends_all_but_a_hold_until_released(void **state)
{
	struct world *w = *state;
	inject(w, "hold n1 > n2 a until released");
	inject(w, "hold n1 > n2 b for 1s");
	inject(w, "lose n1 > n2 c");
	send_one(w, "a", 1);
	send_one(w, "b", 2);
	assert_string_equal(run(w, 10), "");
	inject(w, "heal");
	send_one(w, "c", 3);
	assert_string_equal(run(w, 2000), "2@10 3@11");
	inject(w, "release * > *");
	assert_string_equal(run(w, 10), "1@2010");
}

static void test_release_frees_only_what_it_names(void **state)
{
	struct world *w = *state;
	for (int id = 1; id <= 3; id++) {
		inject(w, "hold n1 > n2 until released");
		send_one(w, id == 3 ? "ping" : "vote", id);
	}
	inject(w, "hold n1 > n2 vote until released");
	inject(w, "release n1 > n3");
	assert_string_equal(run(w, 10), "");
	inject(w, "release n1 > n2 vote number 2");
	assert_string_equal(run(w, 10), "2@10");
	inject(w, "release n1 > n2 vote");
	send_one(w, "vote", 4);
	assert_string_equal(run(w, 10), "1@20 4@21");
}

static void test_every_message_of_a_type_is_lost_or_held_until_heal(void **state)
{
	struct world *w = *state;
	send_one(w, "vote", 1); /* already in flight */
	inject(w, "hold n1 > n2 every vote");
	inject(w, "lose n1 > n2 every ping");
	for (int id = 2; id <= 7; id++)
		send_one(w, id % 3 == 0 ? "vote" : id % 3 == 1 ? "ping" : "other", id);
	send_from(w, 0, "n3", "vote", 8);
	assert_string_equal(run(w, 10), "2@1 -4@1 5@1 -7@1 8@1");
	inject(w, "heal");
	send_one(w, "vote", 9);
	send_one(w, "ping", 10);
	assert_string_equal(run(w, 10), "1@10 3@10 6@10 9@11 10@11");
}

static void test_a_lasting_hold_gives_up_what_a_command_names(void **state)
{
	struct world *w = *state;
	inject(w, "hold n1 > * every vote");
	inject(w, "lose n1 > n2 every ping");
	for (int id = 1; id <= 4; id++)
		send_one(w, "vote", id);
	send_from(w, 0, "n3", "vote", 5);
	assert_string_equal(run(w, 10), "");
	inject(w, "deliver n1 > n2 vote number 3");
	assert_string_equal(run(w, 10), "3@10");
	inject(w, "lose n1 > n2 vote number 1");
	assert_string_equal(run(w, 10), "-1@20");
	inject(w, "release n1 > n2"); /* not all of its links, so the hold stays */
	send_one(w, "vote", 6);
	assert_string_equal(run(w, 10), "2@30 4@30");
	inject(w, "release * > *");
	send_one(w, "vote", 7);
	send_one(w, "ping", 8);
	assert_string_equal(run(w, 10), "5@40 6@40 7@41 -8@41");
	inject(w, "release n1 > n2 every ping");
	send_one(w, "ping", 9);
	assert_string_equal(run(w, 10), "9@51");
}

static void test_a_lasting_hold_keeps_a_fifo_link_in_order(void **state)
{
	struct world *w = *state;
	link_keep_order(w->router.link);
	inject(w, "hold n1 > * every vote");
	send_one(w, "ping", 1);
	send_one(w, "vote", 2);
	send_one(w, "ping", 3);
	send_from(w, 0, "n3", "ping", 4);
	assert_string_equal(run(w, 10), "1@1 4@1");
	inject(w, "heal");
	assert_string_equal(run(w, 10), "2@10 3@10");
}

static void test_a_full_hold_delivers_its_messages(void **state)
{
	struct world *w = *state;
	inject(w, "hold n1 > n2 every vote");
	for (int id = 1; id < SINGLE_HELD_MAX; id++)
		send_one(w, "vote", id);
	assert_string_equal(run(w, 10), "");
	send_one(w, "vote", 0);
	const char *seen = run(w, 10);
	assert_true(starts_with(seen, "1@11 2@11 ") && strstr(seen, " 9999@11 0@11") && !strchr(seen, '-'));
	send_one(w, "vote", 1);
	assert_string_equal(run(w, 10), "");
}

static void test_a_fifo_link_waits_behind_a_held_message(void **state)
{
	struct world *w = *state;
	link_keep_order(w->router.link);
	inject(w, "hold n1 > n2 vote for 20ms");
	inject(w, "hold n1 > n2 ping number 2 for 5ms");
	send_one(w, "ping", 1);
	send_one(w, "vote", 2);
	send_one(w, "ping", 3);
	send_from(w, 0, "n3", "ping", 4);
	assert_string_equal(run(w, 3), "1@1 4@1");
	send_one(w, "ping", 5);
	assert_string_equal(run(w, 50), "2@21 3@26 5@26");
}

static void test_a_fifo_link_survives_any_mix_of_delays_and_pauses(void **state)
{
	static const char *const faults[] = {
		"late * > * 9ms", "late n1 > n2 5ms shuffled", "late nodes > n2 20ms", "hold n1 > n2 vote for 7ms", "heal",
		"latency n1 > n2 4ms exponential",
	};
	struct world *w = *state;
	struct rng rng;
	int sent = 0;
	rng_seed(&rng, 1);
	link_keep_order(w->router.link);
	for (int step = 0; step < 10000; step++)
		switch (rng_below(&rng, 4)) {
		case 0: inject(w, faults[rng_below(&rng, ARRAY_LEN(faults))]); break;
		case 1: router_pause(&w->router, w->now_ns, 1, rng_below(&rng, 2)); break;
		case 2: send_one(w, rng_below(&rng, 2) ? "vote" : "ping", ++sent); break;
		default: run(w, rng_between(&rng, 0, 6));
		}
	router_pause(&w->router, w->now_ns, 1, false);
	run(w, 10000);
	uint64_t last = 0;
	for (uint64_t seq = 1; seq <= trace_count(w->trace); seq++) {
		const struct event *e = trace_at(w->trace, seq);
		if (e->kind == EVENT_RECV) {
			assert_true(e->msg > last);
			last = e->msg;
			sent--;
		}
	}
	assert_int_equal(sent, 0);
}

static void test_redeliver(void **state)
{
	struct world *w = *state;
	inject(w, "redeliver n1 > n2 vote");
	assert_string_equal(run(w, 0), "nothing to redeliver: no such message has been sent");
	send_one(w, "vote", 1);
	send_one(w, "vote", 2);
	send_one(w, "ping", 3);
	assert_string_equal(run(w, 100), "1@1 2@1 3@1");
	inject(w, "redeliver n1 > n2 vote");
	inject(w, "redeliver n1 > n2 vote number 1");
	assert_string_equal(run(w, 10), "+2@100 +1@100");
	inject(w, "cut n1 > n2");
	inject(w, "redeliver n1 > n2");
	assert_string_equal(run(w, 10), "-3@110");
}

static void test_a_reply_from_a_service_can_be_held(void **state)
{
	struct world *w = *state;
	inject(w, "hold lin-kv > n1 cas_ok for 40ms");
	router_post(&w->router, 0, &(struct parcel){ .src = lane_service(&w->lanes, SERVICE_LIN_KV), .node = 0,
		.body = SLICE("{\"type\":\"cas_ok\",\"id\":7}") });
	assert_string_equal(run(w, 100), "7@41");
}

/* Some of these types cannot be written in a fault, which then counts messages of every type. */
static void test_the_fault_for_a_traced_message_names_that_message(void **state)
{
	static const char *const types[] = { "vote", "ping", "vote", "2pc", "a b", "for", "v\\u006fte", "a>b", "vote" };
	struct world *w = *state;
	for (size_t i = 0; i < ARRAY_LEN(types); i++) {
		send_from(w, 0, "n1", types[i], -1);
		send_one(w, types[i], (int)i);
	}
	run(w, 10);
	int id = 0;
	for (uint64_t seq = 1, sent = trace_count(w->trace); seq <= sent; seq++) {
		if (!message_fault_can_name(w->trace, trace_at(w->trace, seq)))
			continue;
		struct fault f = message_fault(w->trace, trace_at(w->trace, seq), FAULT_REDELIVER);
		struct buf text = BUF_EMPTY;
		fault_print(&text, &w->lanes, &f);
		inject(w, buf_cstr(&text));
		buf_done(&text);
		assert_string_equal(run(w, 0), arena_printf(&w->arena, "+%d@10", id++));
	}
	assert_int_equal(id, ARRAY_LEN(types));
}

/* One line for each fault that is pending, or else has a description. */
static const char *summary(struct world *w)
{
	w->seen.n = 0;
	for (uint64_t seq = 1; seq <= trace_count(w->trace); seq++) {
		const struct event *e = trace_at(w->trace, seq);
		if (message_fault_is_pending(w->trace, e))
			buf_printf(&w->seen, "pending: %.*s\n", SLICE_ARG(e->text));
		else if (message_fault_describe(&w->seen, w->trace, e))
			buf_char(&w->seen, '\n');
	}
	return buf_cstr(&w->seen);
}

static void test_the_trace_tells_what_each_fault_did(void **state)
{
	struct world *w = *state;
	send_one(w, "vote", 1);
	run(w, 10);
	inject(w, "hold n1 > n2 vote for 30ms");
	inject(w, "lose n1 > n2 ping number 1");
	inject(w, "hold n1 > n2 commit until released");
	inject(w, "lose n1 > n3");
	inject(w, "hold n2 > n3 until released");
	send_one(w, "vote", 2);
	send_one(w, "ping", 3);
	send_one(w, "commit", 4);
	run(w, 90);
	inject(w, "redeliver n1 > n2 vote number 1");
	inject(w, "heal");
	run(w, 10);
	assert_string_equal(summary(w), "the vote message that n1 sent to n2 at 0.010 s was held until 0.041 s\n"
		"the ping message that n1 sent to n2 at 0.010 s was lost\n"
		"pending: hold n1 > n2 commit until released\n"
		"pending: hold n2 > n3 until released\n"
		"the vote message that n1 sent to n2 at 0.000 s was redelivered at 0.100 s\n");
}

#define CASE(f) cmocka_unit_test_setup_teardown(f, open_world, close_world)

int main(void)
{
	const struct CMUnitTest tests[] = {
		CASE(test_lose_takes_the_next_of_its_type_and_link),
		CASE(test_a_number_names_a_message_in_flight_or_not_yet_sent),
		CASE(test_heal_ends_all_but_a_hold_until_released),
		CASE(test_release_frees_only_what_it_names),
		CASE(test_every_message_of_a_type_is_lost_or_held_until_heal),
		CASE(test_a_lasting_hold_gives_up_what_a_command_names),
		CASE(test_a_lasting_hold_keeps_a_fifo_link_in_order),
		CASE(test_a_full_hold_delivers_its_messages),
		CASE(test_a_fifo_link_waits_behind_a_held_message),
		CASE(test_a_fifo_link_survives_any_mix_of_delays_and_pauses),
		CASE(test_redeliver),
		CASE(test_a_reply_from_a_service_can_be_held),
		CASE(test_the_fault_for_a_traced_message_names_that_message),
		CASE(test_the_trace_tells_what_each_fault_did),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
