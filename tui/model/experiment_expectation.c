/* experiment_expectation.c - compares a measurement with an expectation, which learners read as it is written. */
#include <ctype.h>
#include <stdlib.h>

#include "base/slice_split.h"
#include "scenario/run_command.h"
#include "experiment.h"

bool mentions_word(struct slice text, struct slice word)
{
	const char *end = text.s + text.n;
	for (const char *at = text.s; word.n && (at = memmem(at, (size_t)(end - at), word.s, word.n)); at++) {
		bool begins = at == text.s || !isalnum((unsigned char)at[-1]);
		if (begins && (at + word.n == end || !isalnum((unsigned char)at[word.n])))
			return true;
	}
	return false;
}

/* "n1 n3 but not n2" */
static bool has_words(struct slice text, struct slice words, bool is_wanted)
{
	while (words.n) {
		if (slice_take_prefix(&words, "but not "))
			is_wanted = false;
		if (mentions_word(text, line_take_word(&words)) != is_wanted)
			return false;
	}
	return true;
}

/* Jitter can shorten any one delay, so the first is compared with the mean of the others. */
static bool is_growing(const char *numbers)
{
	const double least_growth = 1.5;
	char *rest;
	double first = strtod(numbers, &rest), sum = 0;
	int n = 0;
	for (; *rest == ','; n++)
		sum += strtod(rest + 1, &rest);
	return sum > least_growth * first * n;
}

static bool value_meets(struct slice expected, const struct measured_value *v, const struct measurement *above)
{
	struct slice text = { v->text, strlen(v->text) };
	if (slice_eq(expected, text))
		return true;
	if (v->is_failure)
		return slice_is(expected, "an error") && mentions_word(text, SLICE("error"));
	if (slice_take_prefix(&expected, "with "))
		return has_words(text, expected, true);
	if (slice_take_prefix(&expected, "without "))
		return has_words(text, expected, false);
	if (slice_take_prefix(&expected, "at least "))
		return strtod(v->text, NULL) >= strtod(expected.s, NULL);
	if (slice_take_prefix(&expected, "at most "))
		return strtod(v->text, NULL) <= strtod(expected.s, NULL);
	if (slice_is(expected, "growing"))
		return is_growing(v->text);
	if (slice_is(expected, "some"))
		return true;
	if (!above->n || above->value->is_failure)
		return false;
	if (slice_is(expected, "more than above"))
		return strtod(v->text, NULL) > strtod(above->value->text, NULL);
	return slice_is(expected, strcmp(v->text, above->value->text) == 0 ? "the same as above" : "different from above");
}

static bool meets_alternative(const char *expected, const struct measured_value *v, const struct measurement *above)
{
	for (const char *end; (end = strstr(expected, " or ")); expected = end + strlen(" or "))
		if (value_meets((struct slice){ expected, (size_t)(end - expected) }, v, above))
			return true;
	return value_meets(slice_of(expected), v, above);
}

static bool are_different(const struct measurement *m)
{
	for (size_t i = 0; i < m->n; i++) {
		if (m->value[i].is_failure)
			return false;
		for (size_t k = 0; k < i; k++)
			if (strcmp(m->value[i].text, m->value[k].text) == 0)
				return false;
	}
	return true;
}

bool expectation_holds(const char *expected, const struct measurement *m, const struct measurement *above)
{
	if (strcmp(expected, "all different") == 0)
		return are_different(m);
	for (size_t i = 0; *expected && i < m->n; i++)
		if (!meets_alternative(expected, &m->value[i], above))
			return false;
	return true;
}
