/* lesson_keys.c - what the keys of the lesson screen do. */
#include <stdio.h>

#include "hint_topic.h"
#include "lesson.h"
#include "lesson_view.h"
#include "study_programs.h"

enum { ANSWER_ROOM = 6 }; /* lines to show below a question */

static void lend_terminal(struct dash *d, int (*program)(struct study *, struct err *))
{
	struct err e;
	if (!d->verbs.suspend) {
		dash_say(d, true, "programs cannot be started in this mode");
		return;
	}
	d->verbs.suspend(d->verbs.ctx, true);
	int rc = program(&d->lesson->study, &e);
	d->verbs.suspend(d->verbs.ctx, false);
	home_read(&d->home);
	lesson_tick(d);
	if (rc != 0)
		dash_say(d, true, "%s", e.text);
}

void lesson_key_edit(struct dash *d, const char *arg)
{
	(void)arg;
	lend_terminal(d, study_edit);
}

void lesson_key_shell(struct dash *d, const char *arg)
{
	(void)arg;
	lend_terminal(d, study_shell);
	d->guide_w = 0; /* challenge mode may have changed */
}

void lesson_key_run(struct dash *d, const char *arg)
{
	(void)arg;
	study_run(&d->lesson->study);
	lesson_tick(d);
}

void lesson_key_full_run(struct dash *d, const char *arg)
{
	(void)arg;
	study_run_full(&d->lesson->study);
	lesson_tick(d);
}

void lesson_key_step(struct dash *d, const char *arg)
{
	struct lesson *l = d->lesson;
	struct lesson_steps steps = lesson_next_steps(l);
	(void)arg;
	if (!steps.text.n) {
		dash_say(d, false, "%s", study_open_test(&l->study) ? "The lesson gives no step for this test." :
			"This part has no step left.");
		return;
	}
	lesson_turn_to(d, steps.in_other_part ? PAGE_WHOLE : PAGE_PART);
	if (steps.first <= 1 && !steps.in_other_part) /* with the text that introduces the steps */
		snprintf(l->go_to, sizeof l->go_to, LESSON_STEPS);
	else
		lesson_steps_opening(&steps, l->go_to, sizeof l->go_to);
	dash_say(d, false, "%s", steps.in_other_part ? "v returns to your part." : "g returns to the start of the part.");
}

void lesson_key_hint(struct dash *d, const char *arg)
{
	struct lesson *l = d->lesson;
	struct err e;
	(void)arg;
	l->hint.n = 0;
	l->focus = FOCUS_RESULT;
	if (hint_reveal(&l->study.w, l->study.lab, study_open_test(&l->study), &l->hint, &e) != 0)
		dash_say(d, true, "%s", e.text);
	if (l->page == PAGE_RESULTS)
		d->scroll = 0;
}

/* The line of the first hidden answer from line `from` on, and its bit in `revealed`. -1 if there is none. */
static int find_answer(struct dash *d, int from, uint64_t *bit)
{
	uint64_t hidden = ~d->lesson->revealed;
	int line = 0;
	for (const char *at = buf_cstr(&d->guide); *at; line += *at++ == '\n') {
		if (strncmp(at, LESSON_ANSWER_KEY, strlen(LESSON_ANSWER_KEY)) != 0)
			continue;
		*bit = hidden & -hidden;
		if (line >= from)
			return line;
		hidden &= ~*bit;
	}
	return -1;
}

/* An answer is revealed only if its question is on the screen. */
void lesson_key_answer(struct dash *d, const char *arg)
{
	struct lesson *l = d->lesson;
	uint64_t bit = 0;
	(void)arg;
	if (l->page == PAGE_RESULTS || l->page == PAGE_SDK) {
		lesson_turn_to(d, PAGE_PART);
		return;
	}
	int line = find_answer(d, d->scroll, &bit);
	line = line < 0 ? find_answer(d, 0, &bit) : line;
	if (line < 0) {
		dash_say(d, false, "This part has no hidden answer.");
		return;
	}
	bool visible = line >= d->scroll && line < d->scroll + l->height;
	if (!visible || line + ANSWER_ROOM > d->scroll + l->height)
		d->scroll = line - (visible ? l->height / 3 : l->height - 2);
	if (visible) {
		l->focus = FOCUS_TEXT;
		l->revealed |= bit;
		lesson_wrap(d, d->guide_w);
	}
}

void lesson_key_failure(struct dash *d, const char *arg)
{
	const struct study *s = &d->lesson->study;
	const char *run = s->state == STUDY_IDLE ? d->home.failure.run : s->failed_run;
	struct err e = { "there is no failed run to open" };
	(void)arg;
	if (!run || !*run || !d->verbs.open || d->verbs.open(d->verbs.ctx, d, run, &e) != 0)
		dash_say(d, true, "%s", e.text);
}

/* A new lab's starter is not tested, since it can only fail. */
void lesson_key_move_on(struct dash *d, const char *arg)
{
	struct study *s = &d->lesson->study;
	bool same_lab = s->next.lab == s->lab;
	bool may_leave = s->state == STUDY_IDLE || (s->state == STUDY_RUNNING && s->mode == TEST_ALL);
	(void)arg;
	if (s->state != STUDY_PASSED && (!may_leave || study_open_test(s))) {
		dash_say(d, true, "%s", s->state == STUDY_RUNNING || s->state == STUDY_DUE ? LESSON_STILL_RUNNING :
			"this part has not passed yet; ] shows the next part, and H the other labs");
	} else if (!s->next.lab) {
		dash_say(d, false, "You have completed every lab in this workspace.");
	} else {
		if (same_lab)
			study_run_next(s);
		else
			study_go(s, s->next);
		lesson_tick(d);
		d->lesson->focus = FOCUS_NEW_PART;
	}
}

static void step_part(struct dash *d, int by)
{
	struct study *s = &d->lesson->study;
	if (s->part + by < 0 || s->part + by >= s->parts_n) {
		dash_say(d, false, "This is the %s part. H shows the other labs.", by < 0 ? "first" : "last");
		return;
	}
	study_go(s, (struct study_place){ s->lab, s->parts[s->part + by] });
	lesson_tick(d);
}

void lesson_key_previous_part(struct dash *d, const char *arg)
{
	(void)arg;
	step_part(d, -1);
}

void lesson_key_next_part(struct dash *d, const char *arg)
{
	(void)arg;
	step_part(d, 1);
}

void lesson_key_results(struct dash *d, const char *arg)
{
	(void)arg;
	d->lesson->scroll[PAGE_RESULTS] = 0;
	lesson_turn_to(d, d->lesson->page == PAGE_RESULTS ? PAGE_PART : PAGE_RESULTS);
}

void lesson_key_whole(struct dash *d, const char *arg)
{
	(void)arg;
	lesson_turn_to(d, d->lesson->page == PAGE_WHOLE ? PAGE_PART : PAGE_WHOLE);
	dash_say(d, false, "%s", d->lesson->page == PAGE_WHOLE ? "This is the whole lesson. v returns to your part." : "");
}

void lesson_key_protocol(struct dash *d, const char *arg)
{
	(void)arg;
	lesson_turn_to(d, d->lesson->page == PAGE_PROTOCOL ? PAGE_PART : PAGE_PROTOCOL);
	dash_say(d, false, "%s", d->lesson->page == PAGE_PROTOCOL ? LESSON_PROTOCOL ". p returns to your part." : "");
}

void lesson_key_sdk(struct dash *d, const char *arg)
{
	(void)arg;
	lesson_turn_to(d, d->lesson->page == PAGE_SDK ? PAGE_PART : PAGE_SDK);
	dash_say(d, false, "%s", d->lesson->page == PAGE_SDK ? "The SDK's reference. s returns to your part." : "");
}

/* Before the first round, the failure is the one from which the learner left off. */
static int rule_of_failure(const struct dash *d)
{
	const struct lesson *l = d->lesson;
	const struct latest_failure *f = &d->home.failure;
	return l->study.state == STUDY_IDLE && f->lab == l->lab ? f->lesson_rule : l->cited_rule;
}

static void show_rule(struct dash *d, const struct lesson_rule *rule)
{
	struct lesson *l = d->lesson;
	const struct part *part = l->study.parts[l->study.part];
	d->guide_unfolded = true;
	lesson_turn_to(d, part && slice_is(rule->part, part->id) ? PAGE_PART : PAGE_WHOLE);
	snprintf(l->go_to, sizeof l->go_to, "%d. %.*s", rule->number, SLICE_ARG(rule->title));
	dash_say(d, false, "Rule %d is at the top.%s", rule->number,
		l->page == PAGE_WHOLE ? " v returns to your part." : "");
}

void lesson_key_rule(struct dash *d, const char *arg)
{
	struct lesson *l = d->lesson;
	struct lesson_view view = lesson_view_here();
	struct buf source = BUF_EMPTY;
	struct lesson_rule rule;
	(void)arg;
	if (rule_of_failure(d) && lesson_source(l->lab, &view, &source, &(struct err){ "" }) == 0 &&
		lesson_rule_find(buf_as_slice(&source), rule_of_failure(d), &rule))
		show_rule(d, &rule);
	else
		dash_say(d, true, "no failed test cites a rule of this lesson; f shows all rules");
	buf_done(&source);
}
