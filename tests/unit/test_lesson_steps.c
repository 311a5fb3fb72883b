/* Which steps of a lesson the screen shows for a test. SHOW_STEPS=1 prints them for every lab. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "catalogue.h"
#include "guide.h"
#include "lesson_steps.h"
#include "lesson_view.h"
#include "roadmap.h"

#include <cmocka.h>

static const char LESSON[] =
	"## Part 1, count: counting\n### Contract\n1. **A rule.** Tests: `loss`.\n### " LESSON_STEPS "\n\n"
	"1. *Prepare.* The starter already passes `garbage`.\n"
	"2. *Forward.* Like this:\n\n       forward()\n\n   Run `dlab test exactly-once -t\n   calm`.\n"
	"3. *Retry.* The test `loss` still fails. Part 2 has `crash`.\n"
	"4. *Deduplicate.* Test: `duplicates`.\n"
	"5. *Finish* with `save`.\n\nThat is all.\n### Break it\n1. Run `away`.\n";

static void test_steps_are_grouped_by_the_tests_that_they_pass(void **state)
{
	static const struct { const char *test, *opening; int first, last; } rows[] = {
		{ "garbage", "1. Prepare.", 1, 2 }, { "calm", "1. Prepare.", 1, 2 }, { "loss", "3. Retry. T", 3, 4 },
		{ "duplicates", "3. Retry. T", 3, 4 }, { "away", "5. Finish w", 5, 5 }, { "crash", "3. Retry. T", 3, 3 },
		{ "pruned", "", 0, 0 },
	};
	const struct lab *lab = catalogue_lab("exactly-once");
	char opening[12];
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct lesson_steps steps = lesson_steps_find(slice_of(LESSON), lab, catalogue_test(lab, rows[i].test));
		lesson_steps_opening(&steps, opening, sizeof opening);
		assert_string_equal(opening, rows[i].opening);
		assert_int_equal(steps.first, rows[i].first);
		assert_int_equal(steps.last, rows[i].last);
	}
}

static void check_lesson(const struct lab *lab, bool challenge)
{
	struct buf text = BUF_EMPTY;
	struct lesson_view view = { .challenge = challenge };
	assert_int_equal(lesson_for_terminal(lab, &view, &text, &(struct err){ "" }), 0);
	for (const struct test *t = lab->tests; t->id; t++) {
		struct lesson_steps steps = lesson_steps_find(buf_as_slice(&text), lab, t);
		bool has_section = catalogue_part(t) && guide_part(buf_as_slice(&text), t->part->id).n;
		if (getenv("SHOW_STEPS") && !challenge)
			printf("%s %s %s %d-%d\n", lab->id, has_section ? t->part->id : "-", t->id, steps.first, steps.last);
		if (challenge ? steps.text.n > 0 : has_section && !steps.text.n)
			fail_msg("%s/%s has %s", lab->id, t->id, challenge ? "a step in challenge mode" : "no step");
	}
	buf_done(&text);
}

static void test_every_test_of_a_part_has_a_step_except_in_challenge_mode(void **state)
{
	(void)state;
	for (const struct lab *lab = NULL; (lab = roadmap_after(lab));) {
		check_lesson(lab, false);
		check_lesson(lab, true);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_steps_are_grouped_by_the_tests_that_they_pass),
		cmocka_unit_test(test_every_test_of_a_part_has_a_step_except_in_challenge_mode),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
