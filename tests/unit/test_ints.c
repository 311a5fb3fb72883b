/* Lists of whole numbers as nodes write them (core/judge/ints.h). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <cmocka.h>

#include "judge/rules/ints.h"

static const struct {
	const char *list;
	int n; /* -1: no list of whole numbers */
	int64_t numbers[4];
} cases[] = {
	{ "[]", 0, { 0 } }, { "[ ]", 0, { 0 } }, { "null", 0, { 0 } }, { "[7]", 1, { 7 } },
	{ "[1,2,3]", 3, { 1, 2, 3 } }, { "[ 1 , -2,\t3\n]", 3, { 1, -2, 3 } }, { "[12.0, 12e0,-0]", 3, { 12, 12, 0 } },
	{ "[999999999999999999,9223372036854775807,-9223372036854775808]", 3, { 999999999999999999, INT64_MAX, INT64_MIN } },
	{ "[9223372036854775808]", -1, { 0 } }, { "[1.5]", -1, { 0 } }, { "[1,\"2\"]", -1, { 0 } }, { "[null]", -1, { 0 } },
	{ "[1,[2]]", -1, { 0 } }, { "{\"a\":1}", -1, { 0 } }, { "\"[1]\"", -1, { 0 } }, { "7", -1, { 0 } },
};

static void lists_are_read(void **state)
{
	(void)state;
	int64_t *out = xmalloc(INTS_MAX * sizeof *out);
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		int n = ints_read(slice_of(cases[i].list), out);
		if (n != cases[i].n)
			fail_msg("%s: %d numbers, not %d", cases[i].list, n, cases[i].n);
		for (int k = 0; k < n; k++)
			assert_int_equal(out[k], cases[i].numbers[k]);
	}
	free(out);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(lists_are_read) };
	return cmocka_run_group_tests(tests, NULL, NULL);
}
