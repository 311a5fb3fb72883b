/* lesson_progress.c - which of a part's tests and marks are green, and what that says about its steps. */
#include "advice.h"
#include "code_findings.h"
#include "lesson.h"
#include "mark.h"
#include "phase_log.h"

static void add_check(struct lesson *l, const struct study_test *t, int mark)
{
	const struct part *part = l->study.parts[l->study.part];
	bool has_own_steps = part && l->steps.n;
	int step = lesson_steps_naming(&l->steps, t->test, mark < 0 ? NULL : t->test->marks[mark].id);
	l->checks = xrealloc(l->checks, (size_t)(l->checks_n + 1) * sizeof *l->checks);
	l->checks[l->checks_n++] = (struct lesson_check){ .test = t, .mark = mark, .is_named = step >= 0,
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
	if (c->mark < 0 || c->test->result == RESULT_PASSED)
		return c->test->result;
	bool is_reached = c->test->test == l->failed && (size_t)c->mark < phase_log_marks_done(l->verdict);
	return is_reached ? RESULT_PASSED : RESULT_NONE;
}

const struct lesson_check *lesson_next_check(const struct lesson *l)
{
	const struct test *open = study_open_test(&l->study);
	const struct lesson_check *first = NULL;
	for (const struct lesson_check *c = l->checks; c < l->checks + l->checks_n; c++) {
		if (lesson_check_result(l, c) == RESULT_PASSED)
			continue;
		if (c->test->test == open)
			return c;
		first = first ? first : c;
	}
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
	return is_checked || !lesson_next_check(l);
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

/* Where starting is one of the lesson's rules, a step is about it. */
bool lesson_needs_repair(const struct lesson *l)
{
	const json_t *explanation = json_get(l->verdict, "explanation");
	const char *rule = json_get_string(l->verdict, "rule", "");
	struct code_finding finding;
	bool has_place = json_array_size(json_get(l->verdict, "places")) > 0;
	bool start_failed = !strcmp(rule, "a node answers init") || !strcmp(rule, "a node accepts connections");
	if (start_failed)
		return has_place || !lesson_cited_rule(l);
	return json_is_true(json_get(explanation, "crash")) || advice_basis_of(explanation) >= ADVICE_DROP ||
		(code_findings_at(explanation, 0, &finding) && strcmp(finding.label, CODE_ERROR) == 0);
}

bool lesson_failure_concerns_step(const struct lesson *l)
{
	const struct lesson_check *c = lesson_next_check(l);
	return c && c->is_named && c->test->test == l->failed && c->test->test->storms <= 1 && !c->test->ever_passed &&
		!lesson_needs_repair(l);
}
