/* JSON output keeps the names of release 0.2.0 when the text that people read is reworded. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>
#undef run_test /* cmocka has an old macro with the name of our function */

#include "runner/jobs.h"
#include "trace/event.h"

static const char *json_name(const json_t *report, size_t i)
{
	return json_string_value(json_object_get(json_array_get(json_object_get(report, "measures"), i), "what"));
}

static void measurements_keep_their_json_names(void **)
{
	struct result written = { .measures = { { .what = "time to catch up" }, { .what = "stale reads" } },
		.measures_n = 2 };
	json_t *report = result_to_json(&written);
	assert_string_equal(json_name(report, 0), "catching up");
	assert_string_equal(json_name(report, 1), "stale reads");

	struct result read;
	result_from_json(&read, report);
	assert_string_equal(read.measures[0].what, "time to catch up");
	assert_string_equal(read.measures[1].what, "stale reads");
	result_done(&read);
	json_decref(report);
}

static void reasons_keep_their_json_names(void **)
{
	assert_string_equal(drop_name(DROP_WITHHELD), "kept back by the traitor");
	assert_string_equal(drop_text(DROP_WITHHELD), "withheld by the Byzantine replica");
	assert_string_equal(bad_name(BAD_ECHO), "wrote back the very line that it was given");
	assert_string_equal(bad_text(BAD_ECHO), "wrote its input line back unchanged");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(measurements_keep_their_json_names),
		cmocka_unit_test(reasons_keep_their_json_names),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
