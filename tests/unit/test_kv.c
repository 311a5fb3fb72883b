/* What clients of a key-value store make of answers (core/judge/kv.h), on a fabric on which nothing happens. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "judge/kv/kv.h"
#include "teller.h"

#include <cmocka.h>

/* A read is answered so, or refused when there is a code. False: that is no answer. */
static bool reads(const char *answer, int code, int64_t *value)
{
	struct teller *w = teller_new(3);
	struct play *p = &w->play;
	bool good = setjmp(p->stop) == 0;
	if (good) {
		struct kv_op *read = kv_read(p, kv_client_new(p, kv_new(p), lane_bit(0)), 1);
		struct op *request = kv_try(p, read, 0);
		request->status = code ? OP_FAILED : OP_OK;
		request->code = (int16_t)code;
		request->answer = slice_of(answer);
		assert_int_equal(kv_take(p, read), -1);
		assert_int_equal(read->status, OP_OK);
		*value = read->result;
	}
	teller_free(w);
	return good;
}

static void a_read_has_a_number(void **state)
{
	int64_t value = 0;
	(void)state;
	assert_true(reads("{\"type\":\"read_ok\",\"value\":3012}", 0, &value) && value == 3012);
	assert_true(reads("{\"type\":\"read_ok\",\"value\":3012.0}", 0, &value) && value == 3012);
	assert_true(reads("{\"type\":\"error\",\"code\":20}", 20, &value) && value == LIN_NIL);
	assert_false(reads("{\"type\":\"read_ok\",\"value\":\"3012\"}", 0, &value));
	assert_false(reads("{\"type\":\"read_ok\"}", 0, &value));
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(a_read_has_a_number) };
	return cmocka_run_group_tests(tests, NULL, NULL);
}
