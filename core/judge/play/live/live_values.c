/* live_values.c - typed values and settings, for checkers that were written for a test's numbers (live_check.h). */
#include <stdlib.h>

#include "judge/lab/live_check.h"
#include "number_doubt.h"

constexpr int64_t FIRST_NAME = INT64_MIN + 2;

static bool is_name(int64_t number)
{
	return number < FIRST_NAME + INT32_MAX;
}

int64_t live_name_number(struct play *p, const char *text)
{
	return FIRST_NAME + live_index_of(p, text);
}

int64_t live_number_of(struct play *p, const json_t *value)
{
	int64_t number;
	if (json_whole(value, &number) && !is_name(number))
		return number;
	struct buf text = BUF_EMPTY;
	json_print(&text, value ? value : json_null());
	number = live_name_number(p, buf_cstr(&text));
	buf_done(&text);
	return number;
}

/* A copy in which each number is an integer if a double holds that exactly, and otherwise a real. */
static json_t *with_plain_numbers(const json_t *value)
{
	json_t *copy = json_copy((json_t *)(uintptr_t)value), *member;
	const char *name;
	int64_t whole;
	for (size_t i = 0; i < json_array_size(copy); i++)
		json_array_set_new(copy, i, with_plain_numbers(json_array_get(copy, i)));
	json_object_foreach((json_t *)(uintptr_t)value, name, member)
		json_object_set_new(copy, name, with_plain_numbers(member));
	if (!json_is_number(value))
		return copy;
	json_decref(copy);
	return json_whole(value, &whole) && number_is_exact(whole) ? json_integer(whole) :
		json_real(json_number_value(value));
}

/* The fewest digits that tell all these doubles apart, so that a verdict says 9.99. */
static char *print_shortest(const json_t *value)
{
	enum { FLAGS = JSON_COMPACT | JSON_SORT_KEYS | JSON_ENCODE_ANY };
	char *text = json_dumps(value, FLAGS | JSON_REAL_PRECISION(15));
	json_t *read = text ? json_loads(text, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL) : NULL;
	bool is_same = json_equal(read, value);
	json_decref(read);
	if (is_same)
		return text;
	free(text);
	return json_dumps(value, FLAGS);
}

int64_t live_value_of(struct play *p, const json_t *value)
{
	int64_t number;
	if (json_whole(value, &number) && number_is_exact(number))
		return number;
	if (!json_is_number(value) && !json_is_array(value) && !json_is_object(value))
		return live_number_of(p, value);
	json_t *plain = with_plain_numbers(value);
	char *text = print_shortest(plain);
	number = text ? live_name_number(p, text) : live_number_of(p, value);
	free(text);
	json_decref(plain);
	return number;
}

const char *live_say(struct play *p, int64_t number)
{
	bool is_known = play_is_live(p) && number >= FIRST_NAME && is_name(number);
	const char *name = is_known ? live_text_at(p, number - FIRST_NAME) : NULL;
	return name ? play_quote(p, slice_of(name)) : play_text(p, "%lld", (long long)number);
}

const json_t *live_setting(struct play *p, const char *name)
{
	const char *config = play_test(p)->config;
	return config ? json_get(play_json(p, slice_of(config)), name) : NULL;
}
