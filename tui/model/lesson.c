#include "lesson.h"

#include <stdio.h>
#include <stdlib.h>

#include "course_view.h"
#include "guide.h"
#include "lesson_view.h"
#include "markdown.h"
#include "sdk_reference.h"
#include "study_text.h"

void lesson_free(struct lesson *l)
{
	if (!l)
		return;
	study_close(&l->study);
	buf_done(&l->hint);
	buf_done(&l->source);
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
	if (!d->lesson && (d->live || d->narration.say))
		return err_set(e, "a live run or a demo is in progress; quit it first");
	if (!d->lesson) {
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
	return 0;
}

void lesson_turn_to(struct dash *d, enum lesson_page page)
{
	d->lesson->page = page;
	*d->find = '\0';
	d->lesson->covered = true;
	d->guide_w = 0;
	d->guide_match = -1;
}

/* --- following the tests --- */

static void begin_part(struct dash *d)
{
	struct lesson *l = d->lesson;
	l->lab = l->study.lab;
	l->part = l->study.part;
	l->revealed = 0;
	d->guide_unfolded = false;
	*l->demo = '\0';
	memset(l->scroll, 0, sizeof l->scroll);
	lesson_turn_to(d, PAGE_PART);
	home_read(&d->home);
	home_choose(&d->home, home_find(&d->home, l->lab->id));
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
	l->round_ended = false;
	l->hint.n = 0;
	l->cited_rule = 0;
	l->focus = FOCUS_RESULT;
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

/* A failed run opens behind the lesson, so that the keys 1 to 8 show it. */
static void end_round(struct dash *d)
{
	struct lesson *l = d->lesson;
	struct err ignored; /* the key o reports it */
	l->round_ended = true;
	if (strcmp(d->message, LESSON_STILL_RUNNING) == 0)
		*d->message = '\0';
	if (l->study.state == STUDY_FAILED && l->study.verdict)
		l->cited_rule = finding_data_of(json_get(l->study.verdict, "explanation"), NULL).lesson_rule;
	home_read(&d->home);
	if (!l->study.failed_run || !lesson_is_shown(d) || shows_demo_or_live_run(d))
		return;
	int scroll = d->scroll;
	dash_open(d, l->study.failed_run, &ignored);
	d->view = VIEW_GUIDE;
	d->scroll = scroll;
}

bool lesson_tick(struct dash *d)
{
	struct lesson *l = d->lesson;
	if (!l)
		return false;
	const struct study *s = &l->study;
	pid_t process = s->process.pid;
	bool diagnosed = s->diagnosed, changed = study_tick(&l->study);
	if (process && process != s->process.pid) /* new results are recorded */
		home_read(&d->home);
	l->round_ended &= diagnosed == s->diagnosed; /* the run is opened again, with its source lines */
	l->covered |= !lesson_is_shown(d) || d->help;
	if (l->lab != l->study.lab || l->part != l->study.part)
		begin_part(d);
	if (l->round != l->study.round)
		begin_round(d);
	if (!l->round_ended && l->study.state > STUDY_RUNNING)
		end_round(d);
	return changed;
}

/* --- the text --- */

/* The first part begins with the lesson's introduction, and the last ends with what follows the parts.
 * Tests without a section of their own get what follows the previous part. */
static struct slice text_of_part(const struct study *s, struct slice all, struct slice section)
{
	if (!section.n) {
		const struct part *previous = s->part > 0 ? s->parts[s->part - 1] : NULL;
		struct slice before = previous ? guide_part(all, previous->id) : SLICE_NONE;
		return before.n && before.s[before.n] ? slice_of(before.s + before.n) : all;
	}
	const char *from = s->part == 0 ? all.s : section.s;
	const char *to = s->part == s->parts_n - 1 ? all.s + all.n : section.s + section.n;
	return (struct slice){ from, (size_t)(to - from) };
}

static struct slice text_of_page(const struct lesson *l, const struct lesson_view *view, struct slice all,
	struct slice section)
{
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

void lesson_wrap(struct dash *d, int width)
{
	struct lesson *l = d->lesson;
	const struct part *part = l->study.parts[l->study.part];
	struct lesson_view view = lesson_view_here();
	struct style style = grid_style(width, d->ascii);
	struct buf source = BUF_EMPTY;
	struct err e;
	view.keyed_part = part ? part->id : NULL;
	view.revealed = l->revealed;
	view.fold_key = true;
	view.unfolded = d->guide_unfolded;
	d->guide.n = 0;
	d->guide_w = width;
	d->guide_match = -1;
	if ((l->page == PAGE_SDK ? sdk_reference_read(view.language, &source, &e) :
		lesson_for_terminal(l->study.lab, &view, &source, &e)) != 0)
		study_print_line(&d->guide, &style, style.red, "%s", e.text);
	struct slice all = slice_of(buf_cstr(&source)), section = part ? guide_part(all, part->id) : SLICE_NONE;
	if (l->page != PAGE_SDK) {
		find_demo(l, section);
		l->source.n = 0;
		buf_slice(&l->source, all);
	}
	markdown_print(&d->guide, text_of_page(l, &view, all, section), &style, width);
	buf_done(&source);
}

struct lesson_steps lesson_next_steps(const struct lesson *l)
{
	const struct study *s = &l->study;
	const struct test *next = study_open_test(s);
	if (!next || catalogue_part(next) != s->parts[s->part])
		return (struct lesson_steps){ 0 };
	return lesson_steps_find(buf_as_slice(&l->source), s->lab, next);
}
