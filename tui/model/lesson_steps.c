#include "lesson_steps.h"

#include <ctype.h>
#include <stdlib.h>

#include "base/compare.h"
#include "learner/catalogue/catalogue.h"
#include "learner/lessons/guide.h"
#include "learner/lessons/lesson_view.h"

/* As in "12. ". */
static bool begins_item(struct slice line)
{
	size_t digits = 0;
	while (digits < line.n && isdigit((unsigned char)line.s[digits]))
		digits++;
	return digits && slice_starts_with((struct slice){ line.s + digits, line.n - digits }, ". ");
}

/* "Retry" of "3. *Retry.* After one second". */
static struct slice title_of(struct slice item)
{
	const char *start = (const char *)memchr(item.s, ' ', item.n) + 1, *end = item.s + item.n;
	const char *close = start < end && *start == '*' ? memchr(start + 1, '*', (size_t)(end - start - 1)) : NULL;
	return close ? (struct slice){ start + 1, (size_t)(close - start - 1) - (close[-1] == '.') } : SLICE_NONE;
}

/* As in "`loss`" or "`dlab test broadcast -t loss`". */
static bool names(struct slice text, const char *id)
{
	char *quoted = xasprintf("`%s`", id), *last = xasprintf(" %s`", id), *option = xasprintf("-t %s ", id);
	bool found = slice_find(text, quoted) || slice_find(text, option) ||
		(slice_find(text, " -t") && slice_find(text, last));
	free(option);
	free(last);
	free(quoted);
	return found;
}

/* What a step says about a test, from the weakest to the strongest. */
enum mention { MENTION_NONE, MENTION_STILL_FAILS, MENTION_ALREADY_PASSES, MENTION_TURNS_GREEN };

static enum mention mention_in_sentence(struct slice sentence, const char *id)
{
	if (!names(sentence, id))
		return MENTION_NONE;
	if (slice_find(sentence, "Test:") || slice_find(sentence, "Tests:"))
		return MENTION_TURNS_GREEN;
	if (slice_find(sentence, " fail"))
		return MENTION_STILL_FAILS;
	return slice_find(sentence, " already") ? MENTION_ALREADY_PASSES : MENTION_TURNS_GREEN;
}

static enum mention mention_in(const struct lesson_step *step, const char *id)
{
	enum mention strongest = MENTION_NONE;
	for (struct slice rest = step->text; rest.n;) {
		const char *dot = memchr(rest.s, '.', rest.n);
		struct slice sentence = { rest.s, dot ? (size_t)(dot - rest.s) + 1 : rest.n };
		enum mention mention = mention_in_sentence(sentence, id);
		strongest = mention > strongest ? mention : strongest;
		rest = (struct slice){ rest.s + sentence.n, rest.n - sentence.n };
	}
	return strongest;
}

/* The first step with the strongest mention; -1 if there is none. */
static int step_naming(const struct lesson_steps *steps, const char *id)
{
	enum mention strongest = MENTION_NONE;
	int found = -1;
	for (int i = 0; i < steps->n; i++) {
		enum mention mention = mention_in(&steps->step[i], id);
		if (mention > strongest) {
			strongest = mention;
			found = i;
		}
	}
	return found;
}

static int step_of_mark(const struct lesson_steps *steps, const struct test *t, const struct test_mark *mark)
{
	char *id = xasprintf("%s/%s", t->id, mark->id);
	int found = step_naming(steps, id);
	free(id);
	for (int i = 0; i < steps->n && found < 0 && mark->step; i++)
		found = slice_is(steps->step[i].title, mark->step) ? i : -1;
	return found;
}

static bool ends_group(const struct lesson_steps *steps, int step, const struct lab *lab, const struct part *part)
{
	for (const struct test *t = NULL; (t = catalogue_next_test(lab, t));) {
		if (catalogue_part(t) != part)
			continue;
		if (mention_in(&steps->step[step], t->id) == MENTION_TURNS_GREEN)
			return true;
		for (const struct test_mark *mark = t->marks; mark && mark->id; mark++)
			if (step_of_mark(steps, t, mark) == step)
				return true;
	}
	return false;
}

void lesson_steps_split(struct lesson_steps *out, struct slice text)
{
	struct lesson_step *step = NULL;
	struct slice part = SLICE_NONE;
	int number = 0;
	bool fenced = false, in_steps = false, has_item = false;
	while (text.n) {
		struct slice line = guide_take_line(&text, &fenced);
		bool is_item = !fenced && begins_item(line);
		if (!fenced && slice_starts_with(line, "## ")) {
			part = guide_part_named(line);
			number = 0;
		}
		if (!fenced && slice_starts_with(line, "##")) {
			in_steps = slice_starts_with(line, "### " LESSON_STEPS "\n");
			step = NULL;
		} else if (in_steps && (step || *line.s != '\n')) {
			if ((!step || (is_item && has_item)) && out->n < LESSON_STEPS_MAX) {
				step = &out->step[out->n++];
				*step = (struct lesson_step){ .text.s = line.s, .part = part, .number = ++number };
				has_item = false;
			}
			if (!step)
				return;
			step->title = is_item && !has_item ? title_of(line) : step->title;
			step->text.n = (size_t)(line.s + line.n - step->text.s);
			has_item |= is_item;
		}
	}
}

void lesson_steps_read(struct lesson_steps *out, struct slice lesson, const struct lab *lab, const struct part *part)
{
	struct slice section = part ? guide_part(lesson, part->id) : SLICE_NONE;
	struct lesson_steps all = { .n = 0 };
	lesson_steps_split(&all, section.n ? section : lesson);
	out->n = 0;
	for (int i = 0, first = 0; i < all.n; i++) {
		bool ends = ends_group(&all, i, lab, part);
		if (!section.n && !ends)
			continue;
		out->step[out->n] = all.step[i];
		out->step[out->n].first = first;
		for (int member = first; member <= out->n; member++)
			out->step[member].last = out->n;
		out->n++;
		first = ends ? out->n : first;
	}
}

int lesson_steps_naming(const struct lesson_steps *steps, const struct test *t, const struct test_mark *mark)
{
	int found = mark ? step_of_mark(steps, t, mark) : step_naming(steps, t->id);
	return found < 0 ? -1 : steps->step[found].last;
}

bool lesson_step_requires(const struct lesson_steps *steps, int step, const struct test *t)
{
	return step_naming(steps, t->id) == step && mention_in(&steps->step[step], t->id) >= MENTION_ALREADY_PASSES;
}
