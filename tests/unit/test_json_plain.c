/* The fast JSON reader against jansson's: it may decline a text, but never read it differently. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/json_plain.h"

static const char *const plain[] = {
	"0", "-0", "-12", "999999999999999999", "true", " false ", "null", "\"\"", "\"a\\n\\\"\\\\\\/\\b\\f\\r\\tz\"",
	"[]", "{}", "[1, [2,\t{}], \"x\"]\r\n", "{\"b\":1,\"a\":{\"\":null},\"b\":[true,false]}",
	"{\"type\":\"read_ok\",\"messages\":[10,200,-3],\"in_reply_to\":17}",
};

/* True if the fast reader took it. The copy has no NUL after it, so that a sanitizer sees a read past the end. */
static bool compare(const char *text, size_t n)
{
	char *copy = memcpy(xmalloc(n ? n : 1), text, n);
	json_t *fast = json_read_plain((struct slice){ copy, n }), *slow = json_loadb(copy, n, JSON_DECODE_ANY, NULL);
	bool taken = fast != NULL;
	if (taken) {
		assert_non_null(slow);
		char *one = json_dumps(fast, JSON_ENCODE_ANY), *other = json_dumps(slow, JSON_ENCODE_ANY);
		assert_string_equal(one, other); /* includes the order of members */
		free(one);
		free(other);
	}
	json_decref(fast);
	json_decref(slow);
	free(copy);
	return taken;
}

static void reads_plain_texts(void **)
{
	for (size_t i = 0; i < ARRAY_LEN(plain); i++)
		assert_true(compare(plain[i], strlen(plain[i])));
}

static void leaves_the_rest_to_jansson(void **)
{
	static const char *const others[] = {
		"1.5", "[1e3]", "9223372036854775807", "\"\\u0041\"", "\"\xc3\xa9\"", "{\"\\n\":1}",
	};
	for (size_t i = 0; i < ARRAY_LEN(others); i++) {
		struct err e;
		json_t *value = json_read(slice_of(others[i]), &e);
		assert_false(compare(others[i], strlen(others[i])));
		assert_non_null(value);
		json_decref(value);
	}
}

static void declines_deep_nesting(void **)
{
	static char text[1 << 20];
	memset(text, '[', sizeof text / 2);
	memset(text + sizeof text / 2, ']', sizeof text / 2);
	assert_false(compare(text, sizeof text));
}

static void agrees_on_every_prefix_and_changed_byte(void **)
{
	for (size_t i = 0; i < ARRAY_LEN(plain); i++)
		for (size_t at = 0, n = strlen(plain[i]); at < n; at++) {
			char *text = xstrdup(plain[i]);
			compare(text, at);
			for (int byte = 0; byte <= UINT8_MAX; byte++) {
				text[at] = (char)byte;
				compare(text, n);
			}
			free(text);
		}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(reads_plain_texts),
		cmocka_unit_test(leaves_the_rest_to_jansson),
		cmocka_unit_test(declines_deep_nesting),
		cmocka_unit_test(agrees_on_every_prefix_and_changed_byte),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
