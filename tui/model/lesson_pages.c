/* lesson_pages.c - the text of the lesson screen's pages that follow the tests: the step, the result, its details. */
#include "lesson.h"
#include "guide.h"
#include "lesson_view.h"
#include "mark.h"
#include "markdown.h"
#include "study_text.h"
#include "verdict_text.h"

struct style lesson_style(const struct dash *d, int width)
{
	struct style style = grid_style(width, d->ascii);
	style.skip = d->ascii ? "o" : "\xe2\x97\x8b";
	if (d->lesson->achieved >= 0 && d->lesson->page == PAGE_STEP) {
		style.fail = style.skip;
		style.red = "";
	}
	return style;
}

int lesson_count_lines(const struct buf *text)
{
	int lines = 0;
	for (size_t i = 0; i < text->n; i++)
		lines += text->s[i] == '\n';
	return lines;
}

/* Moves `more` to the end of the page, after a blank line, if it fits. */
static bool add_if_it_fits(struct buf *page, struct buf *more, int rows)
{
	bool fits = more->n && lesson_count_lines(page) + 1 + lesson_count_lines(more) <= rows;
	if (fits)
		buf_printf(page, "\n%s", buf_cstr(more));
	buf_done(more);
	return fits;
}

static void print_check(struct buf *b, const struct lesson *l, const struct lesson_check *c, const struct style *s)
{
	const struct test *t = c->test->test;
	const char *colour, *sign = study_sign_of(&l->study, c->test, s, &colour);
	if (c->mark >= 0) {
		bool is_reached = lesson_check_result(l, c) == RESULT_PASSED;
		study_print_line(b, s, is_reached ? s->green : "", "%s %s", is_reached ? s->pass : s->skip,
			t->marks[c->mark].title);
	} else {
		study_print_line(b, s, colour, "%s %s: %s", sign, t->id, t->title);
	}
}

/* --- the step --- */

static void print_step_text(struct buf *b, const struct lesson *l, const struct style *s)
{
	size_t start = b->n;
	markdown_print(b, l->steps.step[l->step].text, s, s->width);
	while (b->n > start + 1 && b->s[b->n - 1] == '\n' && b->s[b->n - 2] == '\n')
		b->n--;
}

static void print_achievement(struct buf *b, const struct lesson *l, const struct style *s)
{
	int first = l->steps.step[l->achieved].first + 1, last = l->achieved + 1;
	if (first == last)
		study_print_line(b, s, s->green, "%s Step %d works. Here is the next one.", s->pass, last);
	else
		study_print_line(b, s, s->green, "%s Steps %d %s %d work. Here is the next one.", s->pass, first,
			last == first + 1 ? "and" : "to", last);
	buf_char(b, '\n');
}

static void print_next_action(struct buf *b, const struct lesson *l, const struct style *s)
{
	const struct study *x = &l->study;
	int last = l->steps.step[l->step].last;
	if (x->state == STUDY_DUE || x->state == STUDY_RUNNING)
		study_print_status(b, x, s);
	else if (l->step < last)
		study_print_line(b, s, s->bold, "Press e to edit %s, and Right for step %d.", x->file, l->step + 2);
	else if (!lesson_step_is_done(l, l->step))
		study_print_line(b, s, s->bold, "Press e to edit %s. Saving runs the tests.", x->file);
	if (x->state == STUDY_FAILED && last == l->due)
		study_print_line(b, s, s->dim, "Tab shows why \"%s\" does not pass yet.", x->active->test->id);
}

static void print_goals(struct buf *b, const struct lesson *l, const struct style *s)
{
	int last = l->steps.step[l->step].last;
	for (const struct lesson_check *c = l->checks; c < l->checks + l->checks_n; c++) {
		if (c->step != last)
			continue;
		if (!b->n && l->step == last)
			study_print_line(b, s, s->dim, "This step turns these green:");
		else if (!b->n)
			study_print_line(b, s, s->dim, "These turn green after step %d:", last + 1);
		print_check(b, l, c, s);
	}
}

void lesson_print_step(struct buf *b, const struct dash *d, const struct style *s, int rows)
{
	const struct lesson *l = d->lesson;
	struct buf text = BUF_EMPTY, action = BUF_EMPTY, goals = BUF_EMPTY;
	print_step_text(&text, l, s);
	if (l->achieved >= 0 && l->step == l->achieved + 1 && lesson_count_lines(&text) + 2 <= rows)
		print_achievement(b, l, s);
	buf_slice(b, buf_as_slice(&text));
	buf_done(&text);
	print_next_action(&action, l, s);
	print_goals(&goals, l, s);
	add_if_it_fits(b, &goals, rows - (action.n ? lesson_count_lines(&action) + 1 : 0));
	add_if_it_fits(b, &action, rows);
}

/* --- the result --- */

/* The step, if it has to do with the failure and fits; or else its key. */
static void print_follow_ups(struct buf *b, const struct lesson *l, const struct style *s, int rows)
{
	struct buf keys = BUF_EMPTY, step = BUF_EMPTY;
	bool concerns_step = lesson_failure_concerns_step(l);
	int first = concerns_step ? l->steps.step[l->due].first : 0;
	if (concerns_step && first == l->due && l->step == l->due) { /* of several steps, any may be at fault */
		study_print_line(&step, s, s->dim, "You are on step %d of %d:", l->step + 1, l->steps.n);
		print_step_text(&step, l, s);
	}
	int step_rows = step.n ? lesson_count_lines(&step) + 1 : 0;
	step_rows = lesson_count_lines(b) + step_rows <= rows ? step_rows : 0;
	if (l->study.state == STUDY_FAILED)
		study_print_mistake(&keys, &l->study, s);
	if (lesson_cited_rule(l))
		study_print_line(&keys, s, s->dim, "Press r to read rule %d.", lesson_cited_rule(l));
	if (concerns_step && first < l->due)
		study_print_line(&keys, s, s->dim, "Press w for steps %d to %d, which lead to this test.", first + 1,
			l->due + 1);
	else if (concerns_step && !step_rows)
		study_print_line(&keys, s, s->dim, "Press w for step %d, which leads to this test.", first + 1);
	add_if_it_fits(b, &keys, rows - step_rows);
	add_if_it_fits(b, &step, rows);
}

static void print_earlier_failure(struct buf *b, const struct lesson *l, const struct style *s, bool is_full)
{
	struct verdict_layout layout = verdict_layout_pane(s);
	study_print_line(b, s, s->red, "Latest failure: %s/%s (%s).", l->lab->id, l->failed->id, l->failed->title);
	if (l->verdict)
		(is_full ? verdict_print_full : verdict_print_brief)(b, &layout, l->verdict);
}

static void print_outcome(struct buf *b, const struct lesson *l, const struct style *s, enum study_detail detail)
{
	if (lesson_has_earlier_failure(l)) {
		print_earlier_failure(b, l, s, detail == DETAIL_FULL);
		return;
	}
	study_print_status(b, &l->study, s);
	study_print_details(b, &l->study, s, detail);
}

static void print_invitation(struct buf *b, const struct lesson *l, const struct style *s)
{
	buf_char(b, '\n');
	study_print_line(b, s, s->bold, "Press c to run your own cluster%s", l->experiment.text ? ", and try this:" : ".");
	if (l->experiment.text)
		study_print_line(b, s, "", "%s", l->experiment.text);
}

static void offer_use(struct buf *b, const struct lesson *l, const struct style *s)
{
	bool is_settled = l->study.state == STUDY_PASSED || l->study.state == STUDY_IDLE;
	if (is_settled && study_lab_passes(&l->study) && guide_section(buf_as_slice(&l->source), LESSON_USE_IT).n)
		study_print_line(b, s, s->bold, "Press u to use what you built.");
}

void lesson_print_result(struct buf *b, const struct dash *d, const struct style *s, int rows)
{
	const struct lesson *l = d->lesson;
	enum study_state state = l->study.state;
	if (l->hint.n) {
		markdown_print(b, buf_as_slice(&l->hint), s, s->width);
		buf_char(b, '\n');
	}
	print_outcome(b, l, s, DETAIL_BRIEF);
	offer_use(b, l, s);
	if (state == STUDY_PASSED) {
		print_invitation(b, l, s);
	} else if (state == STUDY_FAILED || lesson_has_earlier_failure(l)) {
		print_follow_ups(b, l, s, rows);
	} else if (state != STUDY_BROKEN) {
		buf_char(b, '\n');
		study_print_tests(b, &l->study, s, LIST_PART);
	}
}

void lesson_print_details(struct buf *b, const struct dash *d, const struct style *s)
{
	print_outcome(b, d->lesson, s, DETAIL_FULL);
	buf_char(b, '\n');
	study_print_progress(b, &d->lesson->study, s);
	study_print_tests(b, &d->lesson->study, s, LIST_LAB);
}
