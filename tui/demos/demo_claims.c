#include "demo.h"

static bool is_condition(const struct scenario_action *a)
{
	return a->kind == ACTION_WAIT || a->kind == ACTION_EXPECT;
}

/* Where the conditions at the end of the step before `step` begin. */
static size_t closing_conditions(const struct scenario *s, size_t step)
{
	const struct scenario_action *a = s->actions;
	size_t i = s->steps[step].first, first = step ? s->steps[step - 1].first : i;
	if (i > first && a[i - 1].kind == ACTION_HOLD)
		i--;
	while (i > first && a[i - 1].kind == ACTION_EXPECT)
		i--;
	if (i > first + 1 && a[i - 1].kind == ACTION_HOLD && a[i - 2].kind == ACTION_WAIT && a[i].kind == ACTION_EXPECT)
		i--;
	while (i > first && a[i - 1].kind == ACTION_WAIT)
		i--;
	return i == first && a[i].kind == ACTION_EXPECT ? s->steps[step].first : i; /* those are the previous caption's */
}

static size_t opening_end(const struct scenario *s, size_t step)
{
	size_t i = s->steps[step].first;
	while (i < s->steps[step].end && s->actions[i].kind == ACTION_EXPECT)
		i++;
	return i;
}

const struct scenario_action *claims_broken(const struct demo_run *r, enum claims which)
{
	const struct scenario *s = r->demo;
	size_t step = (size_t)r->step, end = opening_end(s, step);
	for (size_t i = which == CLAIMS_ALL ? closing_conditions(s, step) : s->steps[step].first; i < end; i++) {
		struct variables variables = r->variables;
		if (is_condition(&s->actions[i]) && !facts_satisfy(&r->facts, &s->actions[i].condition, &variables))
			return &s->actions[i];
	}
	return NULL;
}

int claims_check(const struct demo_run *r, struct err *e)
{
	const struct scenario *s = r->demo;
	const struct scenario_action *broken = claims_broken(r, CLAIMS_ALL);
	size_t step = (size_t)r->step;
	if (broken)
		return scenario_error(s, broken->line, e, "`%s` does not hold when caption %zu appears, at %.3f s",
			broken->text, step + 1, (double)r->facts.now_ns / (double)NS_PER_S);
	for (size_t i = closing_conditions(s, step); i < opening_end(s, step); i++)
		if (is_condition(&s->actions[i]))
			return 0;
	return step == 0 ? 0 : scenario_error(s, s->actions[s->steps[step].first].line, e,
		"nothing checks caption %zu: begin its step with `expect`, or end the previous step with `wait`", step + 1);
}
