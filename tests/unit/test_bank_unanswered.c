/* Which unanswered transfers can explain a bank's final balances (bank_unanswered.h). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include "judge/rules/bank_unanswered.h"

#include <cmocka.h>

static void every_solution_counts(void **)
{
	struct unanswered_transfer t[] = { { .from = 0, .to = 2, .amount = 5 }, { .from = 0, .to = 1, .amount = 5 },
		{ .from = 1, .to = 2, .amount = 5 }, { .from = 0, .to = 2, .amount = 7 }, { .from = 3, .to = 4, .amount = 9 },
		{ .from = 4, .to = 3, .amount = 9 } };
	assert_true(find_possible_transfers(t, ARRAY_LEN(t), (const int64_t[BANK_ACCOUNTS]){ -5, 0, 5 }));
	for (size_t i = 0; i < ARRAY_LEN(t); i++)
		assert_int_equal(t[i].possible, t[i].amount != 7);
}

static void half_a_transfer_has_no_solution(void **)
{
	struct unanswered_transfer t[] = { { .from = 0, .to = 1, .amount = 5 } };
	assert_false(find_possible_transfers(t, ARRAY_LEN(t), (const int64_t[BANK_ACCOUNTS]){ -5 }));
}

static void forty_transfers_are_told_apart(void **)
{
	struct unanswered_transfer t[40];
	int64_t change[BANK_ACCOUNTS] = { 0 };
	for (int i = 0; i < (int)ARRAY_LEN(t); i++) {
		bool happened = i % 7 < 3;
		t[i] = (struct unanswered_transfer){ .from = i % BANK_ACCOUNTS, .to = (i + 1 + i % 5) % BANK_ACCOUNTS,
			.amount = 1 + i * i * i * 7919 % 9973, .data = happened ? t : NULL };
		change[t[i].from] -= happened ? t[i].amount : 0;
		change[t[i].to] += happened ? t[i].amount : 0;
	}
	assert_true(find_possible_transfers(t, ARRAY_LEN(t), change));
	for (size_t i = 0; i < ARRAY_LEN(t); i++)
		assert_int_equal(t[i].possible, t[i].data != NULL);
}

/* Nearly every subset is a solution, and a partial result would rule out some of them. */
static void a_long_search_has_no_result(void **)
{
	struct unanswered_transfer t[60];
	for (int i = 0; i < (int)ARRAY_LEN(t); i++)
		t[i] = (struct unanswered_transfer){ .from = i % 2, .to = 1 - i % 2, .amount = 1 };
	assert_false(find_possible_transfers(t, ARRAY_LEN(t), (const int64_t[BANK_ACCOUNTS]){ 0 }));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_solution_counts),
		cmocka_unit_test(half_a_transfer_has_no_solution),
		cmocka_unit_test(forty_transfers_are_told_apart),
		cmocka_unit_test(a_long_search_has_no_result),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
