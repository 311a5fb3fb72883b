/* What an experiment measures, and what each of its expectations accepts and rejects. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <unistd.h>
#include <cmocka.h>

#include "model/experiment.h"

static bool holds(const char *expected, const char *text, bool is_failure)
{
	struct measured_value value = { 0, text, is_failure }, five = { 0, "5", false };
	return expectation_holds(expected, &(struct measurement){ &value, 1, 1 }, &(struct measurement){ &five, 1, 1 });
}

static void expectations_tell_values_apart(void **)
{
	static const struct { const char *expected, *accepted, *rejected; } rows[] = {
		{ "5", "5", "50" },
		{ "5 or -2", "-2", "2" },
		{ "with n1 n2", "[n2,n1]", "[n10,n2]" },
		{ "with n1 but not n2", "[n1,n20]", "[n1,n2]" },
		{ "without n5", "[n1]", "[n1,n5]" },
		{ "at least 4", "4", "3" },
		{ "at most 999 ms", "999 ms", "1000 ms" },
		{ "growing", "0.2, 0.19, 0.7", "0.6, 0.7, 0.6" },
		{ "more than above", "10", "5" },
		{ "the same as above", "5", "6" },
		{ "different from above", "6", "5" },
	};
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		assert_true(holds(rows[i].expected, rows[i].accepted, false));
		assert_false(holds(rows[i].expected, rows[i].rejected, false));
		assert_false(holds(rows[i].expected, "no reply", true));
	}
}

static void a_failure_must_be_expected_by_name(void **)
{
	assert_true(holds("no reply or an error", "error 11", true));
	assert_true(holds("no reply or an error", "no reply", true));
	assert_false(holds("no reply or an error", "not asked", true));
	assert_false(holds("some", "none", true));
	assert_false(holds("all different", "error 11", true));
}

static void a_measure_needs_a_name_and_nodes(void **)
{
	struct err e;
	assert_int_equal(measure_validate("count leaders all", &e), 0);
	assert_int_equal(measure_validate("count leaders", &e), -1);
	assert_int_equal(measure_validate("replies n1 read", &e), -1);
	assert_int_equal(measure_validate("", &e), -1);
}

/* n1 sends n2 a message at each of these times. */
static struct source *run_with_sends(struct arena *a, const int64_t *times_ns, size_t n)
{
	static const char path[] = "experiment.db";
	struct lanes lanes;
	struct err e;
	lanes_init(&lanes, 2, 1);
	struct trace *trace = trace_new(a, &lanes);
	struct history *history = history_new(a);
	for (size_t i = 0; i < n; i++)
		trace_append(trace, &(struct event){ .t_ns = times_ns[i], .kind = EVENT_SEND, .dst = 1, .msg = i + 1, .arg = -1,
			.type = trace_type(trace, SLICE("t")), .text = SLICE("{\"type\":\"t\"}") });
	struct store *store = store_create(path, trace, &e);
	assert_non_null(store);
	assert_int_equal(store_finish(store, &(struct store_meta){ .history = history }, &e), 0);
	history_free(history);
	trace_free(trace);
	struct source *run = source_open(path, &e);
	assert_non_null(run);
	return run;
}

static void an_action_counts_only_its_own_messages(void **)
{
	static const int64_t sends_ns[] = { 5, 10, 20, 25, 30 }, bounds_ns[] = { 10, 20, 30 };
	static const char *const expected[] = { "1", "2" };
	struct arena a;
	arena_init(&a);
	struct source *run = run_with_sends(&a, sends_ns, ARRAY_LEN(sends_ns));
	for (size_t action = 0; action < ARRAY_LEN(expected); action++) {
		const struct experiment_check check = { .measure = "messages n1 n2", .action = action };
		struct measurement m = measure_run(&a, run, &check, bounds_ns);
		assert_int_equal(m.n, 1);
		assert_string_equal(m.value[0].text, expected[action]);
	}
	unlink(source_path(run));
	source_close(run);
	arena_done(&a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(expectations_tell_values_apart),
		cmocka_unit_test(a_failure_must_be_expected_by_name),
		cmocka_unit_test(a_measure_needs_a_name_and_nodes),
		cmocka_unit_test(an_action_counts_only_its_own_messages),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
