/* On random list histories, the search with one-word states gives the verdict of the search with whole lists. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "judge/check/check_linear.h"
#include "judge/check/list_prefixes.h"

enum { OPS = 9, KEYS = 2, CLIENTS = 3, SEEDS = 3000 };

/* Values repeat, some appends have no reply or no effect, and some reads are stale. */
static void generate(struct rng *rng, struct lin_op *ops, int64_t lists[KEYS][OPS])
{
	size_t length[KEYS] = { 0 };
	for (size_t i = 0; i < OPS; i++) {
		size_t key = rng_below(rng, KEYS);
		struct lin_op *op = &ops[i];
		*op = (struct lin_op){ .call = 2 * i + 1, .ret = 2 * (i + 1 + rng_below(rng, CLIENTS)), .key = (int64_t)key,
			.client = (int)(i % CLIENTS), .f = rng_below(rng, 2) ? LIN_READ : LIN_APPEND, .index = i };
		if (op->f == LIN_READ) {
			op->list = lists[key];
			op->list_n = length[key] - (length[key] && rng_below(rng, 3) == 0);
			continue;
		}
		op->value = rng_between(rng, -2, 1);
		op->ret = rng_below(rng, 5) ? op->ret : LIN_MAYBE;
		if (rng_below(rng, 6))
			lists[key][length[key]++] = op->value;
	}
}

static void agrees_with_whole_lists(void **)
{
	size_t passed = 0;
	for (uint64_t seed = 0; seed < SEEDS; seed++) {
		struct rng rng;
		struct arena a;
		struct lin_op ops[OPS];
		int64_t lists[KEYS][OPS];
		struct lin_options o = { .order = seed % 2 ? LIN_CLIENTS : LIN_REAL_TIME, .by_key = true,
			.verdict_only = true };
		rng_seed(&rng, seed);
		arena_init(&a);
		generate(&rng, ops, lists);
		int expected = lin_check(&a, &lin_list, ops, OPS, &o).verdict;
		list_prefixes_attach(&a, ops, OPS, seed % 5);
		assert_int_equal(lin_check(&a, &lin_list, ops, OPS, &o).verdict, expected);
		passed += expected == LIN_PASS;
		arena_done(&a);
	}
	assert_in_range(passed, SEEDS / 10, SEEDS - SEEDS / 10);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(agrees_with_whole_lists) };
	return cmocka_run_group_tests(tests, NULL, NULL);
}
