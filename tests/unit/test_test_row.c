/* Mistakes in a lab's test rows (test_row.c). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include "judge/lab/phase.h"
#include "judge/lab/registry.h"
#include "judge/play/kit.h"
#include "judge/play/needs.h"

#include <cmocka.h>

static void nothing(struct play *)
{
}

static const char *const requests[] = { "{\"type\":\"generate\"}", NULL };
static const struct part plain = { .id = "plain" }, with_begin = { .id = "with-begin", .begin = nothing },
	without_poll = { .id = "without-poll", .poll_ms = 50 };

static void check_rows(const struct lab *lab, const struct test *t)
{
	for (; t && t->id; t++) {
		if (test_row_mistake(t))
			fail_msg("%s/%s: %s", lab->id, t->id, test_row_mistake(t));
		check_rows(lab, t->swarm.variants);
		check_rows(lab, t->swarm.explored);
	}
}

static void built_in_rows_have_no_mistake(void **)
{
	for (const struct lab *const *lab = all_labs; *lab; lab++) {
		check_rows(*lab, (*lab)->tests);
		check_rows(*lab, (*lab)->optional);
	}
}

#define CRASH { "crash", "n2 crashes", .script = "kill n2" }
#define INSIDE { "inside", "a check", .play = nothing, .slot = BEFORE_JUDGE }

static void mistakes_are_named(void **)
{
	const struct { struct test row; const char *named; } cases[] = {
		{ { .script = "kill n2", .phases = PHASES(CRASH) }, "Make that script a phase" },
		{ { .phases = PHASES(CRASH), .day.weather = "kill n1" }, "runs its .day" },
		{ { .phases = PHASES(INSIDE) }, "runs in sequence" },
		{ { .phases = PHASES(CRASH, INSIDE) }, ".slot" },
		{ { .play = nothing, .phases = PHASES({ .id = "idle" }) }, "neither" },
		{ { .play = nothing, .needs = EXACT_STEPS }, "of a phase" },
		{ { .play = nothing, .needs = NEEDS_BITE | MAY_MISS }, "cancels" },
		{ { .nodes = 3 }, "needs a .part" },
		{ { .nodes = 3, .phases = PHASES({ "load", "requests", .play = day_play }) }, "needs a .part" },
		{ { .nodes = 3, .part = &plain, .day.count = 5 }, "no requests" },
		{ { .nodes = 3, .part = &plain, .day.asks = requests + 1 }, "is empty" },
		{ { .nodes = 3, .part = &plain, .day.node = 3 }, "n1 is 0" },
		{ { .nodes = 3, .part = &plain, .day.answered = 120 }, "percentage" },
		{ { .nodes = 3, .part = &without_poll }, "no .poll" },
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const char *mistake = test_row_mistake(&cases[i].row);
		if (!mistake || !strstr(mistake, cases[i].named))
			fail_msg("case %zu: expected \"%s\", found \"%s\"", i, cases[i].named, mistake ? mistake : "");
	}
}

static void a_script_runs_unless_it_is_a_setting(void **)
{
	assert_true(test_row_has_steps(&(struct test){ .part = &plain, .script = "kil n2" }));
	assert_true(test_row_has_steps(&(struct test){ .part = &with_begin, .script = "kill n2" }));
	assert_true(test_row_has_steps(&(struct test){ .part = &with_begin, .script = "commit; heal" }));
	assert_false(test_row_has_steps(&(struct test){ .part = &with_begin, .script = "jobs audit" }));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(built_in_rows_have_no_mistake), cmocka_unit_test(mistakes_are_named),
		cmocka_unit_test(a_script_runs_unless_it_is_a_setting),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
