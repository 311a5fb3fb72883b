/* lesson_progress.c - which of a part's tests and marks are green, and what that says about its steps. */
#include "base/compare.h"
#include "judge/lab/mark.h"
#include "trace/phase_log.h"
#include "verdict/advice.h"
#include "verdict/code_findings.h"
#include "verdict/explanation.h"
#include "lesson.h"

static void add_check(struct lesson *l, const struct study_test *t, int mark)
{
	const struct part *part = l->study.parts[l->study.part];
	bool has_own_steps = part && l->steps.n;
	int step = lesson_steps_naming(&l->steps, t->test, mark < 0 ? NULL : &t->test->marks[mark]);
	l->checks = xrealloc(l->checks, (size_t)(l->checks_n + 1) * sizeof *l->checks);
	l->checks[l->checks_n++] = (struct lesson_check){ .test = t, .mark = mark,
		.step = step < 0 && has_own_steps ? l->steps.n - 1 : step };
}

void lesson_list_checks(struct lesson *l)
{
	const struct study *s = &l->study;
	l->checks_n = 0;
	for (const struct study_test *t = s->tests; t < s->tests + s->tests_n; t++) {
		if (!study_is_current(s, t))
			continue;
		for (int mark = 0; t->test->marks && t->test->marks[mark].id; mark++)
			add_check(l, t, mark);
		add_check(l, t, -1);
	}
}

enum study_result lesson_check_result(const struct lesson *l, const struct lesson_check *c)
{
	if (c->mark < 0)
		return c->test->result;
	if (mark_has_rule(&c->test->test->marks[c->mark], lesson_cited_rule(l)))
		return RESULT_FAILED;
	const json_t *marks = c->test->test == l->failed ? json_get(l->verdict, "marks") : NULL;
	bool is_seen = json_is_true(json_get(json_array_get(marks, (size_t)c->mark), "reached"));
	return is_seen || c->test->result == RESULT_PASSED ? RESULT_PASSED : RESULT_NONE;
}

/* After a crash, a mark counts only if it stands for a whole phase that went well. */
static bool is_open(const struct lesson *l, const struct lesson_check *c)
{
	if (c->test->result == RESULT_PASSED)
		return false;
	const struct test_mark *marks = c->test->test->marks;
	if (c->mark < 0 || c->test->test != l->failed)
		return true;
	for (size_t i = (size_t)c->mark; i < phase_log_marks_done(l->verdict) && marks[i].id; i++)
		if (marks[i].after || !lesson_needs_repair(l))
			return false;
	return true;
}

const struct lesson_check *lesson_next_check(const struct lesson *l, int step)
{
	const struct lesson_check *first = NULL;
	for (const struct lesson_check *c = l->checks; c < l->checks + l->checks_n; c++)
		if (c->step >= step && (!first || c->step < first->step) && is_open(l, c))
			first = c;
	return first;
}

/* A step that nothing checks is done when the part is. */
bool lesson_step_is_done(const struct lesson *l, int step)
{
	bool is_checked = false;
	for (const struct lesson_check *c = l->checks; c < l->checks + l->checks_n; c++) {
		if (c->step != l->steps.step[step].last)
			continue;
		if (lesson_check_result(l, c) != RESULT_PASSED)
			return false;
		is_checked = true;
	}
	return is_checked || !lesson_next_check(l, -1);
}

bool lesson_has_earlier_failure(const struct lesson *l)
{
	return l->study.state == STUDY_IDLE && l->failed && catalogue_part(l->failed) == l->study.parts[l->study.part];
}

int lesson_cited_rule(const struct lesson *l)
{
	bool is_shown = l->study.state == STUDY_FAILED || l->study.state == STUDY_IDLE;
	return is_shown ? finding_data_of(json_get(l->verdict, "explanation"), NULL).lesson_rule : 0;
}

/* The other kinds of slip, such as a missing handler, may only mean that the next step is not written yet. */
static bool has_definite_slip(const json_t *explanation)
{
	static const char *const kinds[] = { SLIP_OF_NARROWING, "misdirected reply", "shared loop variable", "sleep" };
	for (size_t i = 0; i < ARRAY_LEN(kinds); i++)
		if (strcmp(json_get_string(json_get(explanation, "slip"), "kind", ""), kinds[i]) == 0)
			return json_array_size(json_get(json_get(explanation, "slip"), "events")) > 0;
	return false;
}

/* Where starting is one of the lesson's rules, a step is about it. */
bool lesson_needs_repair(const struct lesson *l)
{
	const json_t *explanation = json_get(l->verdict, "explanation");
	struct code_finding finding;
	bool has_place = json_array_size(json_get(l->verdict, "places")) > 0;
	if (json_is_true(json_get(json_get(explanation, "finding"), "start_failed")))
		return has_place || !lesson_cited_rule(l);
	return json_is_true(json_get(explanation, "crash")) || advice_basis_of(explanation) >= ADVICE_DROP ||
		has_definite_slip(explanation) ||
		(code_findings_at(explanation, 0, &finding) && strcmp(finding.label, CODE_ERROR) == 0);
}

bool lesson_has_regressed(const struct lesson *l)
{
	for (const struct lesson_check *c = l->checks; c < l->checks + l->checks_n; c++)
		if (c->mark < 0 && c->test->test == l->failed)
			return c->step < l->due;
	return l->failed != NULL;
}

/* No run can show that a step before the end of its group is written, so a save stands for it, unless the save breaks
 * a test that the step names. A learner who has turned back to such a step is still working on it, and one who has not
 * opened it is not following the steps. */
static bool save_ends_step(const struct lesson *l)
{
	if (!l->study.after_save || l->step < l->reached || l->step >= l->due || lesson_needs_repair(l))
		return false;
	return lesson_step_is_open(l, l->step) && (!l->failed || !lesson_step_requires(&l->steps, l->step, l->failed));
}

static bool part_has_ever_passed(const struct lesson *l)
{
	for (const struct lesson_check *c = l->checks; c < l->checks + l->checks_n; c++)
		if (!c->test->ever_passed)
			return false;
	return true;
}

void lesson_advance(struct lesson *l)
{
	l->due_before = l->due;
	l->achieved = -1;
	if (l->study.state == STUDY_BROKEN || (l->due >= 0 && lesson_has_regressed(l)))
		return;
	if (l->due < 0 && part_has_ever_passed(l)) /* every step is written, so a failure does not say which is at fault */
		return;
	const struct lesson_check *next = lesson_next_check(l, int_max(l->due, 0));
	int due = next ? next->step : -1;
	bool stays = due == l->due && (l->is_unread || !save_ends_step(l));
	l->is_unread = lesson_needs_repair(l) && l->due >= 0 && (l->is_unread || !stays);
	if (stays)
		return;
	if (l->due >= 0)
		l->achieved = int_min(int_max(l->step, l->reached), l->due);
	if (due >= 0 && due != l->due)
		l->step = l->steps.step[due].first;
	else
		l->step = int_min(l->achieved + 1, l->steps.n - 1);
	l->reached = l->step;
	l->due = due;
}
