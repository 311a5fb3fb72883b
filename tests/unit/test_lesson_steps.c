/* Which steps of a lesson the screen shows for a test. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include "base/compare.h"
#include "learner/catalogue/catalogue.h"
#include "learner/catalogue/roadmap.h"
#include "learner/lessons/guide.h"
#include "learner/lessons/lesson_view.h"
#include "model/lesson_steps.h"

#include <cmocka.h>

static const char LESSON[] =
	"## Part 1, count: counting\n### Contract\n1. **A rule.** Tests: `loss`.\n### " LESSON_STEPS "\n\n"
	"1. *Prepare.* The starter already passes `garbage`.\n"
	"2. *Forward.* Like this:\n\n       forward()\n\n   Run `dlab test exactly-once -t\n   calm`.\n"
	"3. *Retry.* The test `loss` still fails. Part 2 has `crash`.\n"
	"4. *Deduplicate.* Test: `duplicates`, which may already pass.\n"
	"<details>\n```\n9. Not a step.\n```\n</details>\n"
	"5. *Persist.*\n"
	"6. *Finish* with `save`.\n\nThat is all.\n### Break it\n1. Run `away`.\n";

static void test_steps_are_grouped_by_the_tests_that_they_pass(void **)
{
	static const struct { const char *test; int first, last; } rows[] = {
		{ "garbage", 0, 1 }, { "calm", 0, 1 }, { "loss", 2, 3 }, { "duplicates", 2, 3 },
		{ "away", 0, -1 },
	};
	const struct lab *lab = catalogue_lab("exactly-once");
	struct lesson_steps steps;
	lesson_steps_read(&steps, slice_of(LESSON), lab, catalogue_test(lab, "calm")->part);
	assert_int_equal(steps.n, 6);
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		int last = lesson_steps_naming(&steps, catalogue_test(lab, rows[i].test), NULL);
		assert_int_equal(last, rows[i].last);
		assert_int_equal(last < 0 ? 0 : steps.step[last].first, rows[i].first);
	}
	assert_true(lesson_step_requires(&steps, 0, catalogue_test(lab, "garbage")));
	assert_false(lesson_step_requires(&steps, 2, catalogue_test(lab, "loss")));
	assert_true(slice_is(steps.step[2].title, "Retry") && slice_is(steps.step[5].title, "Finish"));
	assert_true(slice_ends_with(steps.step[3].text, "</details>\n"));
	assert_true(slice_ends_with(steps.step[5].text, "That is all.\n"));
}

static void test_a_mark_finds_its_step_by_a_label_or_else_by_the_title(void **)
{
	static const char lesson[] = "## Part 2, log: logs\n### " LESSON_STEPS "\n\n"
		"1. *Send an entry.* `log-agree` still fails.\n2. *Store it.*\n3. *Reply.* Mark: `log-agree/stored`.\n"
		"4. *Finish.* Test: `log-agree`.\n";
	const struct lab *lab = catalogue_lab("raft");
	const struct test *t = catalogue_test(lab, "log-agree");
	struct lesson_steps steps;
	lesson_steps_read(&steps, slice_of(lesson), lab, t->part);
	assert_int_equal(lesson_steps_naming(&steps, t, &t->marks[0]), 0);
	assert_int_equal(lesson_steps_naming(&steps, t, &t->marks[1]), 2);
	assert_int_equal(lesson_steps_naming(&steps, t, &t->marks[2]), -1);
	assert_int_equal(lesson_steps_naming(&steps, t, NULL), 3);
}

static const char *find(struct slice text, const char *word)
{
	return memmem(text.s, text.n, word, strlen(word));
}

/* Whether a sentence with "Test:" or "Tests:" has the name. */
static bool lists(struct slice step, const char *name)
{
	for (const char *label; (label = find(step, "Test"));) {
		step = (struct slice){ label + 1, (size_t)(step.s + step.n - label - 1) };
		const char *at = find(step, name), *dot = find(step, ".");
		if ((starts_with(label, "Test:") || starts_with(label, "Tests:")) && at && (!dot || at < dot))
			return true;
	}
	return false;
}

/* A test must be due no later than the first step that lists it, and a step that mentions it must wait for it. */
static void check_test(const struct lab *lab, const struct lesson_steps *steps, const struct test *t)
{
	char *name = xasprintf("`%s`", t->id);
	int listed = -1, owner = lesson_steps_naming(steps, t, NULL);
	bool is_mentioned = false, is_required = false;
	for (int i = 0; i < steps->n; i++) {
		struct slice text = steps->step[i].text;
		listed = listed < 0 && lists(text, name) ? i : listed;
		is_mentioned |= find(text, name) && !find(text, " fail");
		is_required |= lesson_step_requires(steps, i, t);
	}
	free(name);
	if (listed >= 0 && (owner < 0 || owner > listed))
		fail_msg("%s: step %d lists %s, but does not wait for it", lab->id, listed + 1, t->id);
	if (is_mentioned && !is_required)
		fail_msg("%s: no step that names %s waits for it", lab->id, t->id);
	for (const struct test_mark *mark = t->marks; steps->n && mark && mark->id; mark++) {
		int step = lesson_steps_naming(steps, t, mark);
		if (step < 0 || (mark->step && !slice_is(steps->step[step].title, mark->step)))
			fail_msg("%s: the mark %s/%s is not with its step", lab->id, t->id, mark->id);
	}
}

static void check_lesson(const struct lab *lab, bool challenge)
{
	struct buf text = BUF_EMPTY;
	struct lesson_view view = { .challenge = challenge };
	assert_int_equal(lesson_for_terminal(lab, &view, &text, &(struct err){ "" }), 0);
	for (const struct part *part = NULL; (part = catalogue_next_part(lab, part));) {
		struct lesson_steps steps;
		lesson_steps_read(&steps, buf_as_slice(&text), lab, part);
		if (challenge ? steps.n > 0 : guide_part(buf_as_slice(&text), part->id).n && !steps.n)
			fail_msg("%s/%s has %s", lab->id, part->id, challenge ? "a step in challenge mode" : "no step");
		for (const struct test *t = NULL; (t = catalogue_next_test(lab, t));)
			if (catalogue_part(t) == part)
				check_test(lab, &steps, t);
	}
	buf_done(&text);
}

static void test_every_part_has_steps_that_own_their_tests_except_in_challenge_mode(void **)
{
	for (const struct lab *lab = NULL; (lab = roadmap_after(lab));) {
		check_lesson(lab, false);
		check_lesson(lab, true);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_steps_are_grouped_by_the_tests_that_they_pass),
		cmocka_unit_test(test_a_mark_finds_its_step_by_a_label_or_else_by_the_title),
		cmocka_unit_test(test_every_part_has_steps_that_own_their_tests_except_in_challenge_mode),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
