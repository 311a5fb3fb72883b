/* Which measured delays put a verdict in doubt. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "fabric/machine_delay.h"

static void only_a_long_delay_from_outside_counts(void **)
{
	static const struct {
		int64_t delay_ms, own_cpu_s, other_cpu_s;
		enum delay_kind kind;
		enum delay_level expected;
	} cases[] = {
		{ 5, 1, 19, DELAY_PROCESSOR, DELAY_USUAL },
		{ 50, 1, 19, DELAY_PROCESSOR, DELAY_MILD },
		{ 500, 1, 19, DELAY_PROCESSOR, DELAY_SEVERE },
		{ 500, 19, 1, DELAY_PROCESSOR, DELAY_USUAL }, /* the nodes spin */
		{ 500, 2, 1, DELAY_PROCESSOR, DELAY_USUAL },  /* they did for a moment */
		{ 500, 1, 0, DELAY_FAULT, DELAY_MILD },
		{ 500, 1, 0, DELAY_START, DELAY_USUAL },
		{ 5000, 1, 0, DELAY_START, DELAY_SEVERE },    /* a slow engine on an idle machine */
		{ 5000, 19, 1, DELAY_START, DELAY_USUAL },    /* the nodes starve the engine */
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct delay_evidence e = { .elapsed_ns = 10 * NS_PER_S, .own_cpu_ns = cases[i].own_cpu_s * NS_PER_S,
			.other_cpu_ns = cases[i].other_cpu_s * NS_PER_S };
		e.longest_ns[cases[i].kind] = cases[i].delay_ms * NS_PER_MS;
		assert_int_equal(machine_delay_decide(&e).level, cases[i].expected);
	}
}

static void the_most_harmful_delay_is_named(void **)
{
	const struct delay_evidence e = { .other_cpu_ns = 1,
		.longest_ns = { [DELAY_FAULT] = NS_PER_S, [DELAY_START] = 2 * NS_PER_S } };
	struct machine_delay worst = machine_delay_decide(&e);
	assert_string_equal(worst.text, "the Docker engine took 1000 ms to apply a fault");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_a_long_delay_from_outside_counts),
		cmocka_unit_test(the_most_harmful_delay_is_named),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
