/* lesson_keys.c - what the keys of the lesson screen do. */
#include <stdio.h>

#include "learner/lessons/guide.h"
#include "learner/lessons/lesson_view.h"
#include "learner/progress/hint_topic.h"
#include "learner/study/study.h"
#include "learner/study/study_programs.h"
#include "model/lesson.h"
#include "model/lesson_commands.h"
#include "screen/key.h"
#include "guide_keys.h"

enum { ANSWER_ROOM = 6 }; /* lines to show below a question */

/* False if the program failed. */
static bool lend_terminal(struct dash *d, int (*program)(struct dash *, struct err *))
{
	struct err e;
	if (!d->verbs.suspend) {
		dash_say(d, true, "programs cannot be started in this mode");
		return false;
	}
	d->verbs.suspend(d->verbs.ctx, true);
	int rc = program(d, &e);
	d->verbs.suspend(d->verbs.ctx, false);
	home_read(&d->home);
	lesson_tick(d);
	if (rc != 0)
		dash_say(d, true, "%s", e.text);
	return rc == 0;
}

static int run_editor(struct dash *d, struct err *e)
{
	return study_edit(&d->lesson->study, e);
}

void lesson_key_edit(struct dash *d, const char *)
{
	const struct lesson *l = d->lesson;
	if (l->page == PAGE_PART && l->due >= 0 && lesson_step_is_open(l, l->step))
		lesson_turn_to_step(d, l->step); /* for an editor that opens in another window */
	lend_terminal(d, run_editor);
}

static void print_commands(struct buf *b, const void *window, const struct style *style, int rows)
{
	lesson_commands_print(b, window, style, rows);
}

static int run_shell(struct dash *d, struct err *e)
{
	struct lesson *l = d->lesson;
	int width = d->guide_w ? d->guide_w : style_of(stdout).width; /* 0: the page has not been drawn yet */
	lesson_wrap(d, width);
	struct lesson_window window = { .style = grid_style(width, d->ascii), .top = d->scroll, .height = l->height };
	if (l->page == PAGE_STEP)
		window.text = lesson_step_is_open(l, l->step) ? l->steps.step[l->step].text : SLICE_NONE;
	else if (!lesson_shows_results(l) && l->page != PAGE_SDK && l->page != PAGE_RECAP)
		window.text = l->text;
	struct pinned_note note = { "Type `exit` to return to the lesson.", print_commands, &window };
	return study_shell(&l->study, &note, e);
}

void lesson_key_shell(struct dash *d, const char *)
{
	lend_terminal(d, run_shell);
	d->guide_w = 0; /* challenge mode may have changed */
}

void lesson_key_run(struct dash *d, const char *)
{
	study_run(&d->lesson->study);
	lesson_tick(d);
}

void lesson_key_full_run(struct dash *d, const char *)
{
	study_run_full(&d->lesson->study);
	lesson_tick(d);
}

static bool has_steps(struct dash *d)
{
	if (!d->lesson->steps.n)
		dash_say(d, false, "The lesson gives no steps for these tests.");
	return d->lesson->steps.n > 0;
}

/* On a step's page, the first closed step from there on. Otherwise, the one that the learner is working on. */
static int step_asked_for(const struct lesson *l)
{
	for (int step = l->step; l->page == PAGE_STEP && step < l->steps.n; step++)
		if (!lesson_step_is_open(l, step))
			return step;
	return l->due < 0 || l->steps.step[l->step].last == l->due ? l->step : l->reached;
}

void lesson_key_step(struct dash *d, const char *)
{
	struct err e;
	if (!has_steps(d))
		return;
	lesson_turn_to_step(d, step_asked_for(d->lesson));
	if (lesson_open_step(d->lesson, d->lesson->step, &e) != 0)
		dash_say(d, true, "the step is open only for now: %s", e.text);
}

void lesson_key_all_steps(struct dash *d, const char *)
{
	struct lesson *l = d->lesson;
	struct err e;
	if (!has_steps(d))
		return;
	struct choice c = road_read_choice(&l->study.w);
	c.steps_open = l->steps_open = !l->steps_open;
	d->guide_w = 0;
	if (choice_write(&l->study.w, &c, &e) != 0)
		dash_say(d, true, "that applies only to this part: %s", e.text);
	else
		dash_say(d, false, "%s", c.steps_open ? "The steps of every lab stay open. W takes that back." :
			"From stage 3 on, a step stays closed until you open it with w.");
}

void lesson_key_short_route(struct dash *d, const char *)
{
	struct study *s = &d->lesson->study;
	struct err e = { "to choose or leave the short route now, run `dlab next --route short|whole`" };
	if (!d->home.next.road.offers_short_route || road_choose_route(&s->w, true, &e) != 0) {
		dash_say(d, true, "%s", e.text);
		return;
	}
	home_read(&d->home);
	if (d->home.next.road.lab)
		study_go_to_lab(s, d->home.next.road.lab);
	lesson_tick(d);
	dash_say(d, false, "You are on the short route. `dlab next --route whole` leaves it.");
}

/* From another page, it only turns to the step. */
static void move_step(struct dash *d, int by)
{
	const struct lesson *l = d->lesson;
	int step = l->page == PAGE_STEP ? l->step + by : l->step;
	if (!has_steps(d))
		return;
	if (step < 0 || step >= l->steps.n)
		dash_say(d, false, "This is the %s step.", by < 0 ? "first" : "last");
	else
		lesson_turn_to_step(d, step);
}

void lesson_key_previous_step(struct dash *d, const char *)
{
	move_step(d, -1);
}

void lesson_key_next_step(struct dash *d, const char *)
{
	move_step(d, 1);
}

void lesson_key_hint(struct dash *d, const char *)
{
	struct lesson *l = d->lesson;
	struct err e;
	l->hint.n = 0;
	if (hint_reveal(&l->study.w, l->study.lab, study_open_test(&l->study), &l->hint, &e) != 0) {
		dash_say(d, true, "%s", e.text);
		return;
	}
	l->scroll[PAGE_RESULT] = 0;
	lesson_turn_to(d, PAGE_RESULT);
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
void lesson_key_answer(struct dash *d, const char *)
{
	struct lesson *l = d->lesson;
	uint64_t bit = 0;
	if (l->page != PAGE_PART && l->page != PAGE_WHOLE) {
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
		l->revealed |= bit;
		lesson_wrap(d, d->guide_w);
	}
}

/* NULL or "" if there is none. */
static const char *run_to_open(const struct dash *d)
{
	const struct study *s = &d->lesson->study;
	return s->state == STUDY_IDLE ? d->home.failure.run : s->state == STUDY_PASSED ? s->passed_run : s->failed_run;
}

void lesson_key_failure(struct dash *d, const char *)
{
	const char *run = run_to_open(d);
	struct err e = { "there is no failed run to open" };
	if (!run || !*run || !d->verbs.open || d->verbs.open(d->verbs.ctx, d, run, &e) != 0)
		dash_say(d, true, "%s", e.text);
	else if (d->lesson->study.state == STUDY_PASSED)
		d->view = VIEW_CLUSTER;
}

/* The next part is not tested, since its code is not written yet. */
void lesson_key_move_on(struct dash *d, const char *)
{
	struct study *s = &d->lesson->study;
	bool may_leave = s->state == STUDY_IDLE || (s->state == STUDY_RUNNING && s->mode == TEST_ALL);
	if (d->lesson->page == PAGE_RECAP) {
		lesson_turn_to(d, d->lesson->tab);
	} else if (s->state != STUDY_PASSED && (!may_leave || study_open_test(s))) {
		dash_say(d, true, "%s", s->state == STUDY_RUNNING || s->state == STUDY_DUE ? LESSON_STILL_RUNNING :
			"this part has not passed yet; ] shows the next part, and H the other labs");
	} else if (!s->next.lab) {
		dash_say(d, false, "You have completed every lab in this workspace.");
	} else {
		study_go(s, s->next);
		lesson_tick(d);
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

void lesson_key_previous_part(struct dash *d, const char *)
{
	step_part(d, -1);
}

void lesson_key_next_part(struct dash *d, const char *)
{
	step_part(d, 1);
}

static enum lesson_page tab_beside(const struct lesson *l, int by)
{
	int tab = ((int)l->tab + LESSON_TABS + by) % LESSON_TABS;
	return (enum lesson_page)(tab == PAGE_STEP && !l->steps.n ? tab + by : tab);
}

void lesson_key_next_tab(struct dash *d, const char *)
{
	lesson_turn_to(d, tab_beside(d->lesson, 1));
}

void lesson_key_previous_tab(struct dash *d, const char *)
{
	lesson_turn_to(d, tab_beside(d->lesson, -1));
}

static void toggle_page(struct dash *d, enum lesson_page page, const char *message)
{
	lesson_turn_to(d, d->lesson->page == page ? d->lesson->tab : page);
	dash_say(d, false, "%s", d->lesson->page == page ? message : "");
}

void lesson_key_whole(struct dash *d, const char *)
{
	d->lesson->scroll[PAGE_DETAILS] = 0;
	if (lesson_shows_results(d->lesson))
		toggle_page(d, PAGE_DETAILS, "This is the whole result, with all tests. v returns to its summary.");
	else
		toggle_page(d, PAGE_WHOLE, "This is the whole lesson. v returns to your part.");
}

void lesson_key_protocol(struct dash *d, const char *)
{
	toggle_page(d, PAGE_PROTOCOL, LESSON_PROTOCOL ". p returns to your part.");
}

void lesson_key_use_it(struct dash *d, const char *)
{
	toggle_page(d, PAGE_USE_IT, "! opens a shell for these commands. u returns to your part.");
}

static int run_measurement(struct dash *d, struct err *e)
{
	return study_measure(&d->lesson->study, e);
}

/* The first press asks for a prediction, with the explanation folded. The second measures, and then unfolds it. */
void lesson_key_measure(struct dash *d, const char *arg)
{
	struct lesson *l = d->lesson;
	if (!lesson_speed_section(l).n) {
		dash_say(d, false, "This lesson has no measurement. See `dlab guide bench`.");
	} else if (l->page != PAGE_SPEED) {
		d->guide_unfolded = false;
		l->scroll[PAGE_SPEED] = 0;
		lesson_turn_to(d, PAGE_SPEED);
		dash_say(d, false, "Make your prediction, and then press m to run this on your node.");
	} else if (lend_terminal(d, run_measurement) && l->page == PAGE_SPEED && !d->guide_unfolded) {
		guide_folds_key(d, arg);
	}
}

static int run_quiz(struct dash *d, struct err *e)
{
	int status = study_run_dlab(&d->lesson->study, (const char *[]){ "dlab", "quiz", lesson_quiz_lab(d)->id, NULL });
	return status == 0 ? 0 : err_set(e, "the quiz was not completed");
}

void lesson_key_quiz(struct dash *d, const char *)
{
	if (lesson_quiz_lab(d))
		lend_terminal(d, run_quiz);
	else
		dash_say(d, false, "A quiz needs a finished lab, from exactly-once on.");
}

void lesson_key_sdk(struct dash *d, const char *)
{
	toggle_page(d, PAGE_SDK, "The SDK's reference. s returns to your part.");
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

void lesson_key_rule(struct dash *d, const char *)
{
	struct lesson *l = d->lesson;
	struct lesson_view view = lesson_view_here();
	struct buf source = BUF_EMPTY;
	struct lesson_rule rule;
	if (lesson_cited_rule(l) && lesson_source(l->lab, &view, &source, &(struct err){ "" }) == 0 &&
		lesson_rule_find(buf_as_slice(&source), lesson_cited_rule(l), &rule))
		show_rule(d, &rule);
	else
		dash_say(d, true, "no failed test cites a rule of this lesson; f shows all rules");
	buf_done(&source);
}

/* --- the footer --- */

static bool shows_question(struct dash *d)
{
	uint64_t bit;
	int line = d->lesson->page == PAGE_PART ? find_answer(d, d->scroll, &bit) : -1;
	return line >= 0 && line < d->scroll + d->lesson->height;
}

int lesson_footer(struct dash *d, struct lesson_key out[LESSON_FOOTER_MAX])
{
	static const char *const tab_names[] = { [PAGE_PART] = "lesson", [PAGE_STEP] = "step", [PAGE_RESULT] = "result" };
	const struct lesson *l = d->lesson;
	enum study_state state = l->study.state;
	bool on_step = l->page == PAGE_STEP, on_result = l->page == PAGE_RESULT, searches = *d->find;
	bool has_passed = state == STUDY_PASSED || (state == STUDY_IDLE && !study_open_test(&l->study));
	bool has_failed = state == STUDY_FAILED || lesson_has_earlier_failure(l);
	bool has_run = (has_failed || state == STUDY_PASSED) && run_to_open(d) && *run_to_open(d);
	bool has_next = on_step && l->step + 1 < l->steps.n;
	bool next_is_closed = has_next && !lesson_step_is_open(l, l->step + 1);
	bool is_revisit = state == STUDY_IDLE && study_lab_passes(&l->study);
	bool has_use = guide_section(buf_as_slice(&l->source), LESSON_USE_IT).n > 0;
	const char *onward = l->study.next.lab == l->lab ? "next part" : is_revisit ? "current lab" : "next lab";
	const struct { struct lesson_key key; bool works; } keys[] = {
		{ { 'n', "n", "next match" }, searches },
		{ { KEYS_ESC, "Esc", "end search" }, searches },
		{ { KEYS_ENTER, "Enter", "continue" }, l->page == PAGE_RECAP },
		{ { 'z', "z", "quiz" }, l->page == PAGE_RECAP && lesson_quiz_lab(d) },
		{ { 'w', "w", "open step" }, on_step && !lesson_step_is_open(l, l->step) },
		{ { 'm', "m", "measure" }, l->page == PAGE_SPEED },
		{ { ' ', "space", "more" }, d->scroll + l->height < l->lines[l->page] },
		{ { ']', "]", "next part" }, is_revisit && l->part + 1 < l->study.parts_n },
		{ { 'u', "u", "use it" }, is_revisit && l->part + 1 == l->study.parts_n && has_use },
		{ { 'n', "n", onward }, has_passed && l->study.next.lab && !searches },
		{ { 'R', "R", "short route" }, has_passed && d->home.next.road.offers_short_route },
		{ { 'e', "e", "edit" }, !has_passed },
		{ { 'h', "h", "hint" }, on_result && has_failed },
		{ { 'w', "w", "next step" }, has_next && lesson_step_is_open(l, l->step) && next_is_closed },
		{ { KEYS_RIGHT, "Right", "next step" }, has_next && !next_is_closed },
		{ { KEYS_TAB, "Tab", tab_names[tab_beside(l, 1)] }, true },
		{ { 'c', "c", "my cluster" }, state != STUDY_BROKEN },
		{ { 'o', "o", "open run" }, on_result && has_run },
		{ { 'a', "a", "answer" }, shows_question(d) },
		{ { 'x', "x", "demo" }, l->page == PAGE_PART && *l->demo },
		{ { 't', "t", "test" }, l->page != PAGE_PART && state != STUDY_RUNNING && state != STUDY_PASSED },
		{ { 'v', "v", "details" }, on_result && state == STUDY_PASSED },
	};
	int n = 0;
	for (size_t i = 0; i < ARRAY_LEN(keys) && n < LESSON_FOOTER_MAX; i++)
		if (keys[i].works)
			out[n++] = keys[i].key;
	return n;
}
