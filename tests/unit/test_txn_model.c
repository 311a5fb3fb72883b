/* Consistency models on the textbook anomalies, and the sums that a counter may have. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "judge/check/counter_sums.h"
#include "judge/check/txn_model.h"

#define W(k, v) { .f = TXN_APPEND, .key = (k), .value = (v) }
#define R(k, ...) { .f = TXN_READ, .key = (k), .list = (const int64_t[]){ __VA_ARGS__ }, \
	.list_n = ARRAY_LEN(((const int64_t[]){ __VA_ARGS__ })) }
#define EMPTY(k) { .f = TXN_READ, .key = (k) }
#define STEPS(...) .micro = (const struct txn_micro[]){ __VA_ARGS__ }, \
	.micro_n = ARRAY_LEN(((const struct txn_micro[]){ __VA_ARGS__ }))
#define TXN(...) { .call = 1, .ret = 2, STEPS(__VA_ARGS__) }

enum { LISTS = 0, REGISTERS = 1, AS_ELLE = 2, NONE = -1 };

static int violation(const char *name, const struct txn *txns, size_t n, unsigned how)
{
	struct arena a;
	arena_init(&a);
	struct txn_case c = { txns, n, how & REGISTERS, how & AS_ELLE };
	const struct txn_anomaly *x = txn_model_violation(&a, txn_model_next(&name), &c);
	int kind = x ? x->kind : NONE;
	arena_done(&a);
	return kind;
}

#define EXPECT(kind, model, txns, how) assert_int_equal(violation(model, txns, ARRAY_LEN(txns), how), kind)

static void final_values_reveal_a_write_cycle(void **)
{
	struct txn txns[] = { TXN(W(1, 1), W(2, 1)), TXN(W(1, 2), W(2, 2)), TXN(R(1, 1), R(2, 2)) };
	EXPECT(NONE, "read-committed", txns, REGISTERS);
	txns[2].final = true;
	EXPECT(TXN_G0, "read-uncommitted", txns, REGISTERS);
}

static void elle_assumes_that_writes_follow_reads(void **)
{
	const struct txn txns[] = { TXN(W(1, 1), R(2, 1), W(2, 2)), TXN(W(2, 1), R(1, 1), W(1, 2)) };
	EXPECT(NONE, "read-uncommitted", txns, REGISTERS);
	EXPECT(TXN_G0, "read-uncommitted", txns, REGISTERS | AS_ELLE);
	const struct txn one_key[] = { TXN(R(1, 2), W(1, 1)), TXN(R(1, 1), W(1, 2)) };
	EXPECT(TXN_G1C, "read-committed", one_key, REGISTERS);
	EXPECT(TXN_CYCLIC_VERSIONS, "read-uncommitted", one_key, REGISTERS | AS_ELLE);
}

static void elle_tolerates_more(void **)
{
	const struct txn garbage[] = { TXN(R(1, 0)) },
		forked[] = { TXN(W(1, 1)), TXN(W(1, 2)), TXN(R(1, 1)), TXN(R(1, 2)) };
	EXPECT(TXN_GARBAGE, "read-uncommitted", garbage, REGISTERS);
	EXPECT(NONE, "serializable", garbage, REGISTERS | AS_ELLE);
	EXPECT(NONE, "read-uncommitted", forked, LISTS);
	EXPECT(NONE, "read-uncommitted", forked, AS_ELLE);
	EXPECT(TXN_INCOMPATIBLE, "read-committed", forked, AS_ELLE);
	const struct txn future[] = { TXN(R(1, 1), W(1, 1)) };
	EXPECT(TXN_FUTURE_READ, "read-committed", future, REGISTERS);
	EXPECT(NONE, "read-committed", future, REGISTERS | AS_ELLE);
	EXPECT(TXN_FUTURE_READ, "read-atomic", future, REGISTERS | AS_ELLE);
	EXPECT(TXN_FUTURE_READ, "read-committed", future, AS_ELLE);
}

static void each_level_forbids_one_more_anomaly(void **)
{
	const struct txn lost[] = { TXN(EMPTY(1), W(1, 1)), TXN(EMPTY(1), W(1, 2)) };
	const struct txn skew[] = { TXN(EMPTY(1), W(2, 1)), TXN(EMPTY(2), W(1, 1)) };
	const struct txn stale[] = { TXN(W(1, 1)), { .call = 3, .ret = 4, .client = 1, STEPS(EMPTY(1)) } };
	for (unsigned how = LISTS; how <= REGISTERS; how++) {
		EXPECT(NONE, "read-committed", lost, how);
		EXPECT(TXN_LOST_UPDATE, "cursor-stability", lost, how);
		EXPECT(TXN_LOST_UPDATE, "snapshot-isolation", lost, how);
		EXPECT(NONE, "snapshot-isolation", skew, how);
		EXPECT(TXN_G2, "serializable", skew, how);
		EXPECT(NONE, "strong-session-serializable", stale, how);
		EXPECT(TXN_G_SINGLE, "strict-serializable", stale, how);
	}
}

static void lists_of_models(void **)
{
	struct err e;
	assert_int_equal(txn_models_validate("read-committed,read-atomic , serializable", &e), 0);
	assert_int_equal(txn_models_validate("", &e), -1);
	assert_int_equal(txn_models_validate("serializable,read-comitted", &e), -1);
	assert_non_null(strstr(e.text, "'read-comitted'"));
	assert_non_null(strstr(e.text, "strict-serializable"));
	assert_int_equal(txn_models_validate("PL-2+,update-atomic", &e), 0);
	assert_int_equal(txn_models_validate("serializable,PRAM", &e), -1);
	assert_non_null(strstr(e.text, "'PRAM' cannot be checked"));
}

static void counter_sums_are_the_subset_sums(void **)
{
	const struct counter_delta deltas[] = { { 7, true }, { -2, true }, { -70, false }, { 3, false }, { 128, false } };
	struct arena a;
	arena_init(&a);
	struct counter_sums sums = counter_sums_of(&a, deltas, ARRAY_LEN(deltas));
	for (int value = -200; value < 200; value++) {
		bool possible = false;
		for (int subset = 0; subset < 8; subset++)
			possible |= value == 5 - 70 * (subset & 1) + 3 * (subset >> 1 & 1) + 128 * (subset >> 2);
		assert_int_equal(counter_sums_contain(&sums, value), possible);
	}
	assert_false(counter_sums_contain(&sums, INT64_MIN));
	arena_done(&a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(final_values_reveal_a_write_cycle), cmocka_unit_test(elle_assumes_that_writes_follow_reads),
		cmocka_unit_test(elle_tolerates_more), cmocka_unit_test(each_level_forbids_one_more_anomaly),
		cmocka_unit_test(lists_of_models), cmocka_unit_test(counter_sums_are_the_subset_sums),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
