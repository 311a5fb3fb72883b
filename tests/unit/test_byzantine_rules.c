/* test_byzantine_rules.c - an agent must receive exactly the rules that the router applies to the trace. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "docker/byzantine_rules.h"
#include "judge/lab/registry.h"

static void expect_same_string(const char *actual, const char *expected)
{
	assert_string_equal(actual ? actual : "(absent)", expected ? expected : "(absent)");
}

static void expect_round_trip(const struct traitors *sent)
{
	struct arena arena;
	struct buf line = BUF_EMPTY;
	arena_init(&arena);
	byzantine_rules_encode(&line, sent);
	assert_null(strchr(buf_cstr(&line), '\n'));
	struct traitors received = byzantine_rules_decode(&arena, buf_as_slice(&line));
	buf_done(&line);
	expect_same_string(received.signs, sent->signs);
	assert_true(slice_eq(received.config, sent->config));
	const struct lie *actual = received.lies;
	for (const struct lie *expected = sent->lies; expected->of; expected++, actual++) {
		expect_same_string(actual->of, expected->of);
		expect_same_string(actual->with, expected->with);
		expect_same_string(actual->set, expected->set);
		expect_same_string(actual->swap, expected->swap);
		assert_int_equal(actual->to, expected->to);
		assert_int_equal(actual->withhold, expected->withhold);
		assert_int_equal(actual->besides, expected->besides);
		assert_int_equal(actual->late_ms, expected->late_ms);
	}
	assert_null(actual->of);
	arena_done(&arena);
}

static void test_the_rules_of_every_lab(void **)
{
	int tables = 0;
	for (const struct lab *const *lab = all_labs; *lab; lab++)
		for (const struct test *t = (*lab)->tests; t->id; t++)
			for (const struct lie *const *rules = t->treason.ways; rules && *rules; rules++, tables++)
				expect_round_trip(&(struct traitors){ .lies = *rules, .signs = t->treason.signs,
					.config = slice_of(t->config ? t->config : "{}") });
	assert_true(tables > 0);
}

static void test_extreme_values(void **)
{
	static const struct lie rules[] = {
		{ .of = "*", .to = UINT64_MAX, .set = "\"a\":\n\"\\\\\"", .late_ms = 900 }, { .of = "", .late_ms = 30 }, { 0 },
	};
	const struct traitors sent = { .lies = rules, .config = SLICE("{\n}") };
	expect_round_trip(&sent);
	assert_int_equal(byzantine_max_delay_ns(&sent), 900 * NS_PER_MS);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_the_rules_of_every_lab), cmocka_unit_test(test_extreme_values),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
