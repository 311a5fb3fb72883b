/* The step at which two versions of a node part. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <cmocka.h>

#include "verdict/parting.h"

enum { N1, N2, CLIENT = -2 };

struct run {
	struct arena arena;
	struct lanes lanes;
	struct trace *trace;
	uint64_t messages;
	int64_t ms;
};

static struct run runs[2];

static int begin(void **)
{
	for (struct run *r = runs; r < runs + 2; r++) {
		*r = (struct run){};
		lanes_init(&r->lanes, 2, 1);
		r->trace = trace_new(&r->arena, &r->lanes);
	}
	return 0;
}

static int end(void **)
{
	for (struct run *r = runs; r < runs + 2; r++) {
		trace_free(r->trace);
		arena_done(&r->arena);
	}
	return 0;
}

static uint64_t add(struct run *r, enum event_kind kind, int src, int dst, const char *text)
{
	bool is_new = kind == EVENT_SEND || kind == EVENT_CALL || kind == EVENT_REPLY;
	return trace_append(r->trace, &(struct event){ .kind = (uint8_t)kind, .t_ns = r->ms * NS_PER_MS, .arg = -1,
		.src = (int16_t)(src == CLIENT ? lane_client(&r->lanes, 1) : src),
		.dst = (int16_t)(dst == CLIENT ? lane_client(&r->lanes, 1) : dst),
		.msg = is_new ? ++r->messages : kind == EVENT_RECV ? r->messages : 0, .text = slice_of(text) });
}

/* n1 tells n2 about a request. */
static void forward(struct run *r, int64_t ms, const char *message)
{
	r->ms = ms;
	add(r, EVENT_CALL, CLIENT, N1, "{\"type\":\"write\"}");
	add(r, EVENT_SEND, N1, N2, message);
	r->ms++;
	add(r, EVENT_RECV, N1, N2, "");
}

/* Only the first version answers. Returns its reply. */
static uint64_t read_at_n2(int64_t ms)
{
	for (int i = 0; i < 2; i++) {
		runs[i].ms = ms;
		add(&runs[i], EVENT_CALL, CLIENT, N2, "{\"type\":\"read\"}");
	}
	return add(&runs[0], EVENT_REPLY, N2, CLIENT, "{\"type\":\"read_ok\",\"value\":1}");
}

static void prints_and_ids_are_no_difference(void **)
{
	forward(&runs[0], 1, "{\"type\":\"copy\",\"x\":1,\"msg_id\":1}");
	forward(&runs[1], 1, "{\"x\":1,\"type\":\"copy\",\"msg_id\":7}");
	add(&runs[1], EVENT_LOG, N2, N2, "got it");
	assert_null(parting_find(runs[0].trace, runs[1].trace, nullptr, 0));
}

static void a_step_has_its_input_and_both_outputs(void **)
{
	for (int i = 0; i < 2; i++)
		forward(&runs[i], 1, "{\"type\":\"copy\"}");
	read_at_n2(412);
	json_t *parting = parting_find(runs[0].trace, runs[1].trace, nullptr, 0);
	struct buf text = BUF_EMPTY;
	parting_print(&text, parting, "Yours", "The copy");
	assert_string_equal(buf_cstr(&text), "At 0.412 s, n2 got `read` from a client.\n"
		"  Yours     replied `read_ok value=1`.\n"
		"  The copy  did nothing.\n");
	assert_true(json_is_true(json_get(parting, "one_design")));
	assert_null(json_get(parting, "first_t_ns"));
	buf_done(&text);
	json_decref(parting);
}

static void a_version_that_leaves_something_out_is_quoted(void **)
{
	read_at_n2(5);
	for (int i = 0; i < 2; i++)
		add(&runs[i], EVENT_SEND, N2, N1, "{\"type\":\"ack\"}");
	add(&runs[1], EVENT_LOG, N2, N2, "a duplicate");
	json_t *parting = parting_find(runs[0].trace, runs[1].trace, nullptr, 0);
	assert_string_equal(json_text(json_array_get(json_get(parting, "versions"), 1), "did"),
		"only sent `ack` to n1; printed `a duplicate`");
	json_decref(parting);
}

static void a_harmless_difference_gives_way_to_the_violation(void **)
{
	const uint64_t evidence[] = { 0, read_at_n2(5), read_at_n2(9) };
	read_at_n2(20);
	json_t *first = parting_find(runs[0].trace, runs[1].trace, nullptr, 0);
	json_t *needed = parting_find(runs[0].trace, runs[1].trace, evidence, ARRAY_LEN(evidence));
	assert_int_equal(json_get_int(first, "t_ns", 0), 5 * NS_PER_MS);
	assert_int_equal(json_get_int(needed, "t_ns", 0), 9 * NS_PER_MS);
	assert_int_equal(json_get_int(needed, "first_t_ns", 0), 5 * NS_PER_MS);
	json_decref(first);
	json_decref(needed);
}

static void equal_inputs_of_one_instant_are_paired_in_order(void **)
{
	static const char *const replies[2][2] = { { "{\"id\":1}", "{\"id\":2}" }, { "{\"id\":3}", "{\"id\":4}" } };
	uint64_t evidence = 0;
	read_at_n2(5);
	for (int version = 1; version >= 0; version--)
		for (int i = 0; i < 2; i++) {
			runs[version].ms = 9;
			add(&runs[version], EVENT_CALL, CLIENT, N2, "{\"type\":\"read\"}");
			uint64_t reply = add(&runs[version], EVENT_REPLY, N2, CLIENT, replies[version][i]);
			evidence = i == 0 ? reply : evidence;
		}
	json_t *parting = parting_find(runs[0].trace, runs[1].trace, &evidence, 1);
	assert_non_null(strstr(json_text(json_array_get(json_get(parting, "versions"), 1), "did"), "id=3"));
	json_decref(parting);
}

static void different_private_messages_from_the_start_are_two_designs(void **)
{
	forward(&runs[0], 1, "{\"type\":\"copy\"}");
	forward(&runs[1], 1, "{\"type\":\"gossip\"}");
	json_t *parting = parting_find(runs[0].trace, runs[1].trace, nullptr, 0);
	assert_true(json_is_false(json_get(parting, "one_design")));
	json_decref(parting);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(prints_and_ids_are_no_difference, begin, end),
		cmocka_unit_test_setup_teardown(a_step_has_its_input_and_both_outputs, begin, end),
		cmocka_unit_test_setup_teardown(a_version_that_leaves_something_out_is_quoted, begin, end),
		cmocka_unit_test_setup_teardown(a_harmless_difference_gives_way_to_the_violation, begin, end),
		cmocka_unit_test_setup_teardown(equal_inputs_of_one_instant_are_paired_in_order, begin, end),
		cmocka_unit_test_setup_teardown(different_private_messages_from_the_start_are_two_designs, begin, end),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
