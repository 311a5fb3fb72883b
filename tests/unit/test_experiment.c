/* What each of an experiment's expectations accepts and rejects. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "experiment_check.h"

static bool holds(const char *expected, const char *text, bool is_failure)
{
	struct measured_value value = { 0, text, is_failure }, five = { 0, "5", false };
	return expectation_holds(expected, &(struct measurement){ &value, 1, 1 }, &(struct measurement){ &five, 1, 1 });
}

static void expectations_tell_values_apart(void **state)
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
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		assert_true(holds(rows[i].expected, rows[i].accepted, false));
		assert_false(holds(rows[i].expected, rows[i].rejected, false));
		assert_false(holds(rows[i].expected, "no reply", true));
	}
}

static void a_failure_must_be_expected_by_name(void **state)
{
	(void)state;
	assert_true(holds("no reply or an error", "error 11", true));
	assert_true(holds("no reply or an error", "no reply", true));
	assert_false(holds("no reply or an error", "not asked", true));
	assert_false(holds("some", "none", true));
	assert_false(holds("all different", "error 11", true));
}

static void a_measure_needs_a_name_and_nodes(void **state)
{
	struct err e;
	(void)state;
	assert_int_equal(measure_validate("count leaders all", &e), 0);
	assert_int_equal(measure_validate("count leaders", &e), -1);
	assert_int_equal(measure_validate("replies n1 read", &e), -1);
	assert_int_equal(measure_validate("", &e), -1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(expectations_tell_values_apart),
		cmocka_unit_test(a_failure_must_be_expected_by_name),
		cmocka_unit_test(a_measure_needs_a_name_and_nodes),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
