/* test_bounded_call.c - the caller gets a function's answer, and survives one that crashes, spins or blocks. */
#include "process/bounded_call.h"

#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include <cmocka.h>

enum { SHORT_MS = 150, LONG_MS = 600000, ANSWER_BYTES = 300000 };

static void assert_fails(void (*function)(void *, struct buf *), int64_t cpu_ms, int64_t real_ms, const char *why)
{
	struct buf answer = BUF_EMPTY;
	struct err e = { "" };
	const struct bounded_call call = { function, NULL, cpu_ms * NS_PER_MS, real_ms * NS_PER_MS, false };
	assert_int_equal(bounded_call(&call, &answer, &e), -1);
	assert_non_null(strstr(e.text, why));
	buf_done(&answer);
}

static void crash(void *, struct buf *)
{
	raise(SIGKILL);
}

static void spin(void *, struct buf *)
{
	while (clock_ns() > 0)
		continue;
}

static void block(void *, struct buf *)
{
	pause();
}

static void a_broken_function_is_an_error(void **)
{
	assert_fails(crash, LONG_MS, LONG_MS, "was killed by signal 9");
	assert_fails(spin, SHORT_MS, LONG_MS, "made no progress");
	assert_fails(block, LONG_MS, SHORT_MS, "made no progress");
}

static void work_past_the_limit(void *ctx, struct buf *answer)
{
	*(int *)ctx = 1;
	while (clock() < 3 * SHORT_MS * (CLOCKS_PER_SEC / 1000))
		bounded_call_progress();
	while (answer->n < ANSWER_BYTES)
		buf_char(answer, 'x');
}

static void progress_renews_the_limit(void **)
{
	struct buf answer = BUF_EMPTY;
	int changed = 0;
	const struct bounded_call call = { work_past_the_limit, &changed, SHORT_MS * NS_PER_MS, LONG_MS * NS_PER_MS, true };
	assert_int_equal(bounded_call(&call, &answer, &(struct err){ "" }), 0);
	assert_int_equal(answer.n, ANSWER_BYTES);
	assert_int_equal(changed, 0);
	buf_done(&answer);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_broken_function_is_an_error),
		cmocka_unit_test(progress_renews_the_limit),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
