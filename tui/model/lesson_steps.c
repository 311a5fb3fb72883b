#include "lesson_steps.h"

#include <ctype.h>
#include <stdlib.h>

#include "catalogue.h"
#include "compare.h"
#include "guide.h"
#include "lesson_view.h"

struct slice lesson_steps_take(struct slice *text)
{
	bool fenced = false;
	struct slice item = guide_take_line(text, &fenced);
	while (text->n && (fenced || isspace((unsigned char)*text->s)))
		item.n += guide_take_line(text, &fenced).n;
	return item;
}

/* 0 unless it begins as in "12. ". */
static int number_of(struct slice item)
{
	const char *dot = memchr(item.s, '.', item.n);
	int64_t number;
	return dot && slice_int((struct slice){ item.s, (size_t)(dot - item.s) }, &number) ? (int)number : 0;
}

static bool contains(struct slice text, const char *word)
{
	return memmem(text.s, text.n, word, strlen(word));
}

/* As in "`loss`" or "`dlab test broadcast -t loss`". */
static bool names(struct slice text, const struct test *t)
{
	char *quoted = xasprintf("`%s`", t->id), *last = xasprintf(" %s`", t->id), *option = xasprintf("-t %s ", t->id);
	bool found = contains(text, quoted) || contains(text, option) || (contains(text, " -t") && contains(text, last));
	free(option);
	free(last);
	free(quoted);
	return found;
}

/* Without a part, all of the lab's tests count. */
static bool ends_group(struct slice step, const struct lab *lab, const struct part *part)
{
	while (step.n) {
		const char *dot = memchr(step.s, '.', step.n);
		struct slice sentence = { step.s, dot ? (size_t)(dot - step.s) + 1 : step.n };
		step = (struct slice){ step.s + sentence.n, step.n - sentence.n };
		if (contains(sentence, " fail") || contains(sentence, " already"))
			continue;
		for (const struct test *t = NULL; (t = catalogue_next_test(lab, t));)
			if ((!part || t->part == part) && names(sentence, t))
				return true;
	}
	return false;
}

struct lesson_steps lesson_steps_find(struct slice lesson, const struct lab *lab, const struct test *test)
{
	struct slice section = catalogue_part(test) ? guide_part(lesson, test->part->id) : SLICE_NONE;
	struct lesson_steps group = { 0 };
	bool in_steps = false, has_ended = true, is_named = false;
	for (struct slice rest = section.n ? section : lesson; rest.n && !(is_named && has_ended);) {
		struct slice item = lesson_steps_take(&rest);
		if (slice_starts_with(item, "##")) {
			in_steps = slice_starts_with(item, "### " LESSON_STEPS "\n");
			has_ended = true;
			continue;
		}
		bool is_prose = !number_of(item);
		if (!in_steps || (is_prose && (group.first || !section.n)))
			continue;
		if (has_ended || (!is_prose && !group.first))
			group = (struct lesson_steps){ .text = item, .first = number_of(item), .in_other_part = !section.n };
		group.text.n = (size_t)(item.s + item.n - group.text.s);
		group.last = number_of(item);
		is_named |= !is_prose && names(item, test);
		has_ended = !is_prose && ends_group(item, lab, section.n ? test->part : NULL);
	}
	return is_named || section.n ? group : (struct lesson_steps){ 0 };
}

void lesson_steps_opening(const struct lesson_steps *steps, char *out, size_t size)
{
	size_t n = 0;
	for (size_t i = 0; i < steps->text.n && n + 1 < size && !strchr("\n`[\\", steps->text.s[i]); i++)
		if (steps->text.s[i] != '*')
			out[n++] = steps->text.s[i];
	out[n] = '\0';
}
