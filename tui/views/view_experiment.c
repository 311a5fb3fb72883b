/* view_experiment.c - an experiment's question, what its checks have measured, and its answer. */
#include "base/compare.h"
#include "base/text.h"
#include "model/failure_screen.h"
#include "model/lesson.h"

#define NO_EXPERIMENT "These nodes run your code. Space runs time, and m sends the selected node a request or a fault."

enum { TEXT_MOST_H = 4, VALUE_MOST_H = 2, ROOMY_H = 28 };

/* "n1 put key=x, then heal", or the time that passes. */
static void print_action(struct buf *b, const struct experiment_action *action)
{
	for (const char *at = action->commands; *at; at += strcspn(at, "\n") + 1)
		buf_printf(b, "%s%.*s", at == action->commands ? "" : "; ", (int)strcspn(at, "\n"), at);
	if (!*action->commands)
		buf_printf(b, "let %g s pass", (double)action->length_ns / (double)NS_PER_S);
}

static void print_prompt(struct buf *b, const struct dash *d)
{
	const struct lesson *l = d->lesson;
	const struct experiment_action *action = own_cluster_next_action(d);
	if (action) {
		buf_printf(b, "Press x for action %zu of %zu: ", l->cluster.actions_done + 1, l->experiment.actions_n);
		print_action(b, action);
	} else if (own_cluster_can_act(d)) {
		buf_str(b, "That was the last action. Press x for the answer.");
	} else {
		buf_str(b, l->experiment.text ? "Try faults of your own with m, or press q to return to the lesson." :
			"q returns to the lesson.");
	}
}

static void draw_paragraph(struct grid *g, struct rect *r, int look, struct slice text)
{
	int rows = int_min(grid_count_lines(text, r->w - 2), TEXT_MOST_H);
	grid_wrapped(g, (struct rect){ r->x + 1, r->y, r->w - 2, rows }, look, text);
	r->y += rows;
	r->h -= rows;
}

static void draw_rule(struct grid *g, struct rect *r)
{
	grid_fill(g, (struct rect){ r->x, r->y++, r->w, 1 }, LOOK_DIM, grid_glyph(g, GLYPH_DASH));
	r->h--;
}

/* --- the answer --- */

/* One that the contract demands comes before a matter of design. NULL if all checks hold. */
static const struct experiment_check *find_difference(const struct experiment *x, const struct experiment_result *r)
{
	const struct experiment_check *found = NULL;
	for (size_t i = 0; i < r->checks; i++)
		if (!r->check[i].holds && (!found || (found->is_design && !x->check[i].is_design)))
			found = &x->check[i];
	return found;
}

/* Challenge mode has no steps. */
static void print_step(struct buf *b, const struct lesson *l, int step)
{
	if (step < 1 || step > l->steps.n)
		return;
	struct slice title = l->steps.step[step - 1].title;
	buf_printf(b, " Step %d", step);
	if (title.n && lesson_step_is_open(l, step - 1))
		buf_printf(b, " (%.*s)", SLICE_ARG(title));
	bool lacks_earlier = l->due >= 0 && l->due + 1 < step;
	buf_printf(b, " makes the difference%s.", lacks_earlier ? ", once the earlier steps work" : "");
}

/* A node that passes the part's tests and has broken no rule may only be slower than the experiment allows. */
static void print_difference(struct buf *b, const struct dash *d, const struct experiment_check *check)
{
	const struct lesson *l = d->lesson;
	bool may_be_correct = (check->is_design || !lesson_next_check(l, -1)) && !failure_violation(d);
	if (l->cluster.result.is_altered) {
		buf_str(b, "Your run differs, perhaps because you changed the experiment's commands or timing.");
		return;
	}
	buf_str(b, may_be_correct ? "Your run differs from the lesson's design, which is not the only correct one." :
		"Your run differs from that of a finished node.");
	print_step(b, l, check->step);
}

/* The answer is stated as a fact only if the run has confirmed it. */
static void draw_answer(struct dash *d, struct grid *g, struct rect *r)
{
	const struct experiment *x = &d->lesson->experiment;
	const struct experiment_result *result = experiment_result(d);
	const struct experiment_check *difference = find_difference(x, result);
	bool is_confirmed = x->checks_n && result->checks == x->checks_n && !difference;
	struct buf text = BUF_EMPTY;
	if (difference) {
		print_difference(&text, d, difference);
		draw_paragraph(g, r, LOOK_BOLD, buf_as_slice(&text));
		text.n = 0;
	}
	buf_printf(&text, "%s%s", is_confirmed ? "" : "The expected answer was: ", x->answer);
	draw_paragraph(g, r, is_confirmed ? LOOK_BOLD : LOOK_PLAIN, buf_as_slice(&text));
	buf_done(&text);
}

/* --- the measurements --- */

/* What was expected would give the answer away, so it appears only with the answer. */
static void draw_checks(struct dash *d, struct grid *g, struct rect *r, bool is_answered)
{
	const struct experiment *x = &d->lesson->experiment;
	const struct experiment_result *result = experiment_result(d);
	int label_w = 0;
	for (size_t i = 0; i < x->checks_n; i++)
		label_w = int_min(int_max(label_w, columns_in(x->check[i].label)), r->w * 2 / 3);
	for (size_t i = 0; i < x->checks_n; i++) {
		struct rect cell = { r->x + label_w + 3, r->y, r->w - label_w - 4, 1 };
		struct buf text = BUF_EMPTY;
		int look = i < result->checks ? LOOK_BOLD : LOOK_DIM;
		buf_str(&text, i < result->checks ? result->check[i].text : "?");
		if (is_answered && i < result->checks && !result->check[i].holds) {
			buf_printf(&text, "  (expected: %s)", x->check[i].expected);
			look = LOOK_YELLOW | LOOK_STRONG;
		}
		cell.h = int_max(1, int_min(grid_count_lines(buf_as_slice(&text), cell.w), VALUE_MOST_H + is_answered));
		grid_str(g, r->x + 1, r->y, label_w, LOOK_PLAIN, x->check[i].label);
		grid_wrapped(g, cell, look, buf_as_slice(&text));
		r->y += cell.h;
		r->h -= cell.h;
		buf_done(&text);
	}
}

/* In a low window, the measurements wait for the last action, and then make room for the learner's own faults. */
struct rect view_experiment(struct dash *d, struct grid *g, struct rect r)
{
	const struct experiment *x = &d->lesson->experiment;
	bool is_answered = d->lesson->cluster.actions_done > x->actions_n, is_roomy = r.h >= ROOMY_H;
	bool differs = is_answered && find_difference(x, experiment_result(d));
	struct buf prompt = BUF_EMPTY;
	if (!is_answered || is_roomy)
		draw_paragraph(g, &r, is_answered ? LOOK_PLAIN : LOOK_BOLD, slice_of(x->text ? x->text : NO_EXPERIMENT));
	if (is_answered)
		draw_answer(d, g, &r);
	if (own_cluster_can_act(d))
		grid_spot(g, (struct spot){ .r = { r.x, r.y, r.w, 1 }, .kind = SPOT_KEY, .value = 'x' });
	print_prompt(&prompt, d);
	draw_paragraph(g, &r, LOOK_YELLOW, buf_as_slice(&prompt));
	buf_done(&prompt);
	draw_rule(g, &r);
	if (d->view != VIEW_CLUSTER || !x->checks_n || !(is_roomy || differs || experiment_is_at_end(d)))
		return r;
	draw_checks(d, g, &r, is_answered);
	if (is_roomy)
		draw_rule(g, &r);
	return r;
}
