/* Which nodes get more time to start, and which runs get no verdict. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "process/slow_start.h"

static void decides_by_where_the_time_went(void **)
{
	static const struct {
		int64_t elapsed_s, waited_s, cpu_s, cluster_cpu_s;
		enum slow_start expected;
	} cases[] = {
		{ 9, 0, 9, 9, SLOW_START_WAIT },      /* within the limit */
		{ 11, 0, 0, 0, SLOW_START_OVERDUE },  /* asleep */
		{ 11, 0, 11, 11, SLOW_START_OVERDUE }, /* spinning */
		{ 30, 24, 6, 6, SLOW_START_OVERDUE }, /* spinning on a busy machine */
		{ 20, 5, 1, 1, SLOW_START_OVERDUE },  /* asleep on a busy machine */
		{ 30, 27, 3, 21, SLOW_START_WAIT },   /* one of seven on a processor */
		{ 51, 49, 2, 6, SLOW_START_STARVED },
		{ 51, 49, 2, 50, SLOW_START_OVERDUE }, /* one of 25 that spin */
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct start_times t = { .elapsed_ns = cases[i].elapsed_s * NS_PER_S, .limit_ns = 10 * NS_PER_S,
			.waited_ns = cases[i].waited_s * NS_PER_S, .cpu_ns = cases[i].cpu_s * NS_PER_S,
			.cluster_cpu_ns = cases[i].cluster_cpu_s * NS_PER_S };
		assert_int_equal(slow_start_decide(t), cases[i].expected);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(decides_by_where_the_time_went) };
	return cmocka_run_group_tests(tests, NULL, NULL);
}
