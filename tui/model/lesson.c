#include "lesson.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/compare.h"
#include "base/markdown.h"
#include "course/course_view.h"
#include "learner/lessons/guide.h"
#include "learner/lessons/lesson_view.h"
#include "learner/lessons/manual.h"
#include "learner/study/study.h"
#include "learner/workspace/lesson_language.h"
#include "verdict/verdict_text.h"

void lesson_free(struct lesson *l)
{
	if (!l)
		return;
	study_close(&l->study);
	buf_done(&l->hint);
	buf_done(&l->source);
	buf_done(&l->shown);
	json_decref(l->opened);
	free(l->checks);
	json_decref(l->verdict);
	experiment_done(&l->experiment);
	free(l);
}

void lesson_show(struct dash *d)
{
	d->lesson->covered |= d->view != VIEW_GUIDE;
	*d->find = '\0';
	d->view = VIEW_GUIDE;
	d->before = VIEW_HOME;
	d->inspector = d->playing = false;
}

int lesson_open(struct dash *d, const struct lab *lab, struct err *e)
{
	bool is_new = !d->lesson;
	if (is_new && (d->live || d->narration.say))
		return err_set(e, "a live run or a demo is in progress; quit it first");
	if (is_new) {
		struct lesson *l = xcalloc(1, sizeof *l);
		int rc = study_open(&l->study, e);
		if (rc != 0 || (!lab && !l->study.lab)) {
			lesson_free(l);
			return rc != 0 ? rc : err_set(e, "every lab is done");
		}
		d->lesson = l;
	}
	if (lab && lab != d->lesson->study.lab)
		study_go_to_lab(&d->lesson->study, lab);
	lesson_show(d);
	lesson_tick(d);
	if (is_new && lesson_has_earlier_failure(d->lesson))
		lesson_turn_to(d, PAGE_RESULT);
	return 0;
}

void lesson_turn_to(struct dash *d, enum lesson_page page)
{
	d->lesson->page = page;
	d->lesson->is_unread &= page != PAGE_STEP;
	d->lesson->tab = (int)page < LESSON_TABS ? page : d->lesson->tab;
	*d->find = '\0';
	d->lesson->covered = !lesson_is_shown(d) || d->help;
	d->scroll = d->lesson->covered ? d->scroll : d->lesson->scroll[page];
	d->guide_w = 0;
	d->guide_match = -1;
}

void lesson_turn_to_step(struct dash *d, int step)
{
	d->lesson->step = step;
	d->lesson->scroll[PAGE_STEP] = 0;
	lesson_turn_to(d, PAGE_STEP);
}

static void turn_to_result(struct dash *d)
{
	d->lesson->scroll[PAGE_RESULT] = 0;
	lesson_turn_to(d, PAGE_RESULT);
}

/* --- following the tests --- */

static void read_lesson(struct dash *d)
{
	struct lesson *l = d->lesson;
	const struct part *part = l->study.parts[l->study.part];
	struct lesson_view view = lesson_view_here();
	struct err e;
	view.keyed_part = part ? part->id : NULL;
	view.revealed = l->revealed;
	view.fold_key = true;
	view.unfolded = d->guide_unfolded;
	l->source.n = 0;
	if (lesson_for_terminal(l->study.lab, &view, &l->source, &e) != 0)
		buf_printf(&l->source, "%s\n", e.text);
	lesson_steps_read(&l->steps, slice_of(buf_cstr(&l->source)), l->study.lab, part);
	lesson_remove_closed_steps(l);
	lesson_list_checks(l);
	if (l->step < l->steps.n && l->due < l->steps.n)
		return;
	l->step = l->reached = 0; /* challenge mode has removed the steps */
	l->due = l->achieved = -1;
	l->tab = l->tab == PAGE_STEP ? PAGE_PART : l->tab;
	l->page = l->page == PAGE_STEP ? PAGE_PART : l->page;
}

/* Takes the verdict, which may be NULL. */
static void set_failure(struct lesson *l, const struct test *test, json_t *verdict)
{
	json_decref(l->verdict);
	l->failed = test;
	l->verdict = verdict;
}

static void recall_failure(struct lesson *l, const struct latest_failure *f)
{
	bool applies = f->lab == l->lab;
	for (size_t i = 0; i < l->study.tests_n; i++)
		applies &= l->study.tests[i].test != f->test || !l->study.tests[i].outdated;
	struct store_run *run = applies && *f->run ? store_open(f->run, &(struct err){ "" }) : NULL;
	set_failure(l, applies ? f->test : NULL, run ? lesson_translate_advice(verdict_of_run_file(run)) : NULL);
	store_close(run);
}

static void begin_part(struct dash *d)
{
	struct lesson *l = d->lesson;
	const struct part *part = l->study.parts[l->study.part];
	struct err e;
	bool is_new_lab = l->lab != l->study.lab;
	l->lab = l->study.lab;
	l->part = l->study.part;
	l->revealed = 0;
	l->step = l->reached = 0;
	l->due = l->achieved = -1;
	d->guide_unfolded = false;
	l->cluster.state = OWN_CLUSTER_OFF;
	memset(l->scroll, 0, sizeof l->scroll);
	home_read(&d->home);
	int lab = home_find(&d->home, l->lab->id);
	home_choose(&d->home, lab);
	recall_failure(l, &d->home.failure);
	lesson_read_opened(l);
	read_lesson(d);
	lesson_advance(l);
	lesson_turn_to(d, PAGE_PART);
	experiment_done(&l->experiment);
	if (experiment_read(&l->experiment, l->lab, part, &e) != 0)
		dash_say(d, true, "%s", e.text);
	else if (is_new_lab && lab >= 0 && d->home.lab[lab].done)
		dash_say(d, false, "You have finished this lab. [ and ] move between its parts.");
	else if (is_new_lab && lab >= 0 && *d->home.lab[lab].unmet)
		dash_say(d, false, "Prerequisites not done yet: %s.", d->home.lab[lab].unmet);
	else if (is_new_lab && d->home.next.road.offers_short_route)
		dash_say(d, false, "If you know the basics, press R for the short route to Raft.");
	else if (is_new_lab && d->home.next.road.ends_short_route)
		dash_say(d, false, "The short route is done. This is the first lab that it skipped; H shows all.");
}

static bool shows_demo_or_live_run(const struct dash *d)
{
	return d->live || d->narration.say;
}

/* The run on the screen is of the previous code, and its file is about to be replaced. */
static void begin_round(struct dash *d)
{
	struct lesson *l = d->lesson;
	l->round = l->study.round;
	l->round_ended = l->outcome_shown = false;
	l->hint.n = 0;
	if (l->study.state != STUDY_IDLE && l->page != PAGE_STEP) /* the step stays until there is a result */
		turn_to_result(d);
	if (shows_demo_or_live_run(d))
		return;
	if (d->view != VIEW_GUIDE)
		d->prompt = PROMPT_NONE;
	if (d->prompt == PROMPT_NONE && (d->message_bad || *d->find || d->view != VIEW_GUIDE)) /* :write is a save too */
		*d->message = '\0';
	d->menu.items = 0;
	dash_close(d);
	d->tested.n = 0;
	lesson_show(d);
}

/* If the starter already does what the due step asks, its test fails because of the learner's code. */
static bool due_step_needs_code(const struct lesson *l)
{
	static const char phrase[] = "starter already";
	const struct lesson_step *step = &l->steps.step[l->due];
	return step->first < l->due || !memmem(step->text.s, step->text.n, phrase, strlen(phrase));
}

/* A save that completes a step fails a test whose code is not written yet. So it leads to the next step, and not to
 * that verdict, unless the verdict cites a rule of the steps just written, or the learner wrote them unopened. */
static bool failure_is_expected(const struct lesson *l)
{
	if (l->study.state != STUDY_FAILED || l->achieved < 0 || l->due < 0 || lesson_needs_repair(l))
		return false;
	if (!lesson_step_is_open(l, l->achieved))
		return false;
	for (const struct lesson_check *c = l->checks; c < l->checks + l->checks_n; c++)
		if (c->step >= l->achieved && c->step < l->due && lesson_check_result(l, c) == RESULT_FAILED)
			return false;
	return due_step_needs_code(l);
}

/* It is called again after the diagnosis, which may find a mistake in the code. */
static void show_outcome(struct dash *d)
{
	struct lesson *l = d->lesson;
	const struct study *s = &l->study;
	if (s->state != STUDY_BROKEN)
		set_failure(l, s->state == STUDY_FAILED ? s->active->test : NULL, json_incref(s->verdict));
	if (l->outcome_shown && (l->achieved < 0 || !lesson_needs_repair(l)))
		return;
	if (l->outcome_shown) {
		l->due = l->due_before;
		l->step = l->reached = l->achieved;
	}
	l->outcome_shown = true;
	lesson_advance(l);
	if (l->page == PAGE_SPEED) /* the learner came here during the round */
		return;
	if (failure_is_expected(l)) {
		lesson_turn_to_step(d, l->step);
		return;
	}
	l->achieved = -1;
	turn_to_result(d);
}

/* The round's run opens behind the lesson, so that the keys 1 to 8 show it. */
static void end_round(struct dash *d)
{
	struct lesson *l = d->lesson;
	const char *run = l->study.state == STUDY_PASSED ? l->study.passed_run : l->study.failed_run;
	struct err ignored; /* the key o reports it */
	l->round_ended = true;
	if (strcmp(d->message, LESSON_STILL_RUNNING) == 0)
		*d->message = '\0';
	home_read(&d->home);
	show_outcome(d);
	if (!run || !lesson_is_shown(d) || shows_demo_or_live_run(d))
		return;
	int scroll = d->scroll;
	dash_open(d, run, &ignored);
	d->view = VIEW_GUIDE;
	d->scroll = scroll;
}

bool lesson_tick(struct dash *d)
{
	struct lesson *l = d->lesson;
	if (!l)
		return false;
	const struct study *s = &l->study;
	if (l->page == PAGE_DETAILS && lesson_is_shown(d))
		study_find_faults(&l->study);
	pid_t process = s->process.pid;
	bool diagnosed = s->diagnosed, changed = study_tick(&l->study);
	if (process && process != s->process.pid) /* new results are recorded */
		home_read(&d->home);
	l->round_ended &= diagnosed == s->diagnosed; /* the run is opened again, with its source lines */
	l->covered |= !lesson_is_shown(d) || d->help;
	if (l->lab != l->study.lab || l->part != l->study.part)
		begin_part(d);
	else if (l->round != l->study.round) /* a move may have loaded the tests again */
		lesson_list_checks(l);
	if (l->round != l->study.round)
		begin_round(d);
	if (!l->round_ended && l->study.state > STUDY_RUNNING)
		end_round(d);
	return changed;
}

/* --- the text --- */

static const char *skip_parts(const char *text)
{
	while (starts_with(text, "## Part ")) {
		const char *next = strstr(text, "\n## ");
		text = next ? next + 1 : "";
	}
	return text;
}

/* The first part begins with the lesson's introduction, and the last ends with what follows the parts.
 * Tests without a section of their own get what follows the previous part and any optional ones. */
static struct slice text_of_part(const struct study *s, struct slice all, struct slice section)
{
	if (!section.n) {
		const struct part *previous = s->part > 0 ? s->parts[s->part - 1] : NULL;
		struct slice before = previous ? guide_part(all, previous->id) : SLICE_NONE;
		const char *rest = before.n ? skip_parts(before.s + before.n) : "";
		return *rest ? slice_of(rest) : all;
	}
	const char *from = s->part == 0 ? all.s : section.s;
	const char *to = s->part == s->parts_n - 1 ? all.s + all.n : section.s + section.n;
	return (struct slice){ from, (size_t)(to - from) };
}

struct slice lesson_speed_section(const struct lesson *l)
{
	return guide_section(buf_as_slice(&l->source), LESSON_SPEED);
}

static struct slice text_of_page(const struct lesson *l, const struct lesson_view *view, struct slice all,
	struct slice section)
{
	if (l->page == PAGE_USE_IT) {
		struct slice use = guide_section(all, LESSON_USE_IT);
		return use.n ? use : slice_of("This lesson has no project. To reach your nodes with `curl`, see "
			"`dlab guide serving`.");
	}
	if (l->page == PAGE_SPEED)
		return lesson_speed_section(l);
	if (l->page != PAGE_PROTOCOL)
		return l->page == PAGE_PART ? text_of_part(&l->study, all, section) : all;
	struct slice page = guide_section(all, LESSON_PROTOCOL);
	bool challenge = view->challenge || course_requires_challenge(l->study.lab, SLICE_NONE);
	return page.n ? page : slice_of(challenge ? "Challenge mode has no page for the protocol." :
		"This lesson has no page for its protocol.");
}

static void find_demo(struct lesson *l, struct slice section)
{
	static const char command[] = "dlab demo ";
	const char *at = section.n ? memmem(section.s, section.n, command, strlen(command)) : NULL;
	const char *name = at ? at + strlen(command) : "";
	snprintf(l->demo, sizeof l->demo, "%.*s", (int)strcspn(name, "` \n"), name);
}

void lesson_follow_tests(struct dash *d)
{
	const struct lesson *l = d->lesson;
	struct style style = lesson_style(d, d->guide_w);
	if (l->page != PAGE_STEP && !lesson_shows_results(l))
		return;
	d->guide.n = 0;
	if (l->page == PAGE_STEP)
		lesson_print_step(&d->guide, d, &style, l->height);
	else if (l->page == PAGE_RESULT)
		lesson_print_result(&d->guide, d, &style, l->height);
	else
		lesson_print_details(&d->guide, d, &style);
}

static void print_sdk(struct buf *b, const struct lesson_view *view, const struct style *style)
{
	struct buf source = BUF_EMPTY;
	struct err e;
	if (sdk_reference_read(view->language, &source, &e) != 0)
		study_print_line(b, style, style->red, "%s", e.text);
	markdown_print(b, slice_of(buf_cstr(&source)), style, style->width);
	buf_done(&source);
}

void lesson_wrap(struct dash *d, int width)
{
	struct lesson *l = d->lesson;
	const struct part *part = l->study.parts[l->study.part];
	struct lesson_view view = lesson_view_here();
	struct style style = grid_style(width, d->ascii);
	read_lesson(d);
	struct slice all = slice_of(buf_cstr(&l->shown)), section = part ? guide_part(all, part->id) : SLICE_NONE;
	find_demo(l, section);
	d->guide.n = 0;
	d->guide_w = width;
	d->guide_match = -1;
	if (l->page == PAGE_STEP || lesson_shows_results(l))
		lesson_follow_tests(d);
	else if (l->page == PAGE_SDK)
		print_sdk(&d->guide, &view, &style);
	else if (l->page == PAGE_RECAP)
		lesson_print_recap(&d->guide, d, &style);
	else
		markdown_print(&d->guide, l->text = text_of_page(l, &view, all, section), &style, width);
}
