/* The checker of Kafka-style logs (check_kafka.h): one small history for each anomaly. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "judge/check/check_kafka.h"
#include "judge/check/ops_file.h"

#define LIST(...) { (const struct kafka_entry[]){ __VA_ARGS__ }, \
	sizeof((const struct kafka_entry[]){ __VA_ARGS__ }) / sizeof(struct kafka_entry) }
#define SEND(who, offset, value) { .f = KAFKA_SEND, .process = (who), .asked = LIST({ 7, 0, value }), \
	.got = LIST({ 7, offset, value }) }
#define TRY(how, value) { .f = KAFKA_SEND, .outcome = (how), .process = KAFKA_NONE, \
	.asked = LIST({ 7, 0, value }) }
#define POLL(who, from, ...) { .f = KAFKA_POLL, .process = (who), .asked = LIST({ 7, from, 0 }), \
	.got = LIST(__VA_ARGS__) }
#define ASSIGN(who, key) { .f = KAFKA_ASSIGN, .process = (who), .asked = LIST({ key, 0, 0 }) }
#define COMMIT(offset) { .f = KAFKA_COMMIT, .asked = LIST({ 7, offset, 0 }) }
#define LISTED(offset) { .f = KAFKA_LIST, .asked = LIST({ 7, 0, 0 }), .got = LIST({ 7, offset, 0 }) }
#define A { 7, 0, 1 }
#define B { 7, 5, 2 }
#define C { 7, 9, 3 }
#define ABC SEND(1, 0, 1), SEND(1, 5, 2), SEND(1, 9, 3)

/* The operations run one after another. */
#define EXPECT(plain, strict, ...) expect(plain, strict, (struct kafka_op[]){ __VA_ARGS__ }, \
	sizeof((struct kafka_op[]){ __VA_ARGS__ }) / sizeof(struct kafka_op))

static void expect(const char *plain, const char *strict, struct kafka_op *op, size_t n)
{
	struct arena a;
	arena_init(&a);
	for (size_t i = 0; i < n; i++) {
		op[i].call = 2 * i + 1;
		op[i].ret = 2 * i + 2;
	}
	assert_string_equal(kafka_anomaly_name(kafka_check(&a, op, n, false).anomaly), plain);
	assert_string_equal(kafka_anomaly_name(kafka_check(&a, op, n, true).anomaly), strict ? strict : plain);
	arena_done(&a);
}

static void valid_histories(void **)
{
	EXPECT("valid", NULL, ABC, POLL(2, 0, A), ASSIGN(2, 7), POLL(2, 1, B, C));
	EXPECT("valid", NULL, ABC, POLL(2, 0, A, B, C), ASSIGN(2, 8), ASSIGN(2, 7), POLL(2, 0, A));
	EXPECT("valid", NULL, TRY(OUTCOME_INFO, 1), TRY(OUTCOME_INFO, 2), POLL(2, 0, B));
	EXPECT("valid", NULL, TRY(OUTCOME_INFO, 1), SEND(1, 5, 2), TRY(OUTCOME_FAIL, 1), SEND(3, 0, 1), POLL(2, 0, A, B));
	EXPECT("valid", NULL, COMMIT(5), COMMIT(0), LISTED(5));
}

static void anomalies_of_maelstrom(void **)
{
	EXPECT("phantom", NULL, POLL(2, 0, A), SEND(1, 0, 1));
	EXPECT("aborted-read", NULL, TRY(OUTCOME_FAIL, 1), POLL(2, 0, A));
	EXPECT("inconsistent-offsets", NULL, SEND(1, 0, 1), SEND(2, 0, 2));
	EXPECT("duplicate", NULL, SEND(1, 0, 1), POLL(2, 0, A, { 7, 1, 1 }));
	EXPECT("nonmonotonic-send", NULL, SEND(1, 5, 2), SEND(1, 0, 1));
	EXPECT("nonmonotonic-poll", NULL, ABC, POLL(2, 0, A, A));
	EXPECT("nonmonotonic-poll", NULL, ABC, POLL(2, 0, A, B), ASSIGN(2, 7), POLL(2, 6, B, C));
	EXPECT("poll-skip", NULL, ABC, POLL(2, 0, A, C));
	EXPECT("poll-skip", NULL, ABC, POLL(2, 0, A), POLL(2, 1, C));
	EXPECT("lost-write", "poll-skip", ABC, POLL(2, 0, B, C));
	EXPECT("unseen", NULL, ABC, POLL(2, 0, A, B));
}

static void anomalies_of_strict_mode(void **)
{
	EXPECT("valid", "nonmonotonic-send", SEND(1, 5, 2), SEND(3, 0, 1), POLL(2, 0, A, B));
	EXPECT("valid", "nonmonotonic-poll", ABC, POLL(2, 5, A, B, C));
	EXPECT("valid", "lost-commit", COMMIT(5), COMMIT(0), LISTED(0));
	EXPECT("valid", "phantom-commit", LISTED(5), COMMIT(5));
}

static void malformed_history_is_refused(void **)
{
	struct arena a;
	struct ops_file f;
	struct err e;
	arena_init(&a);
	assert_int_equal(ops_read(&a, SLICE("0 :invoke :poll [[:poll]]\n0 :ok :poll [[:poll {\"7\" [1 2]}]]\n"),
		&(struct ops_options){ .object = NULL }, &f, &e), -1);
	assert_non_null(strstr(e.text, "line 2: expected [[:poll"));
	arena_done(&a);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(valid_histories), cmocka_unit_test(anomalies_of_maelstrom),
		cmocka_unit_test(anomalies_of_strict_mode), cmocka_unit_test(malformed_history_is_refused) };
	return cmocka_run_group_tests(tests, NULL, NULL);
}
