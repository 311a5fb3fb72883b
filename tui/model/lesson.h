/* lesson.h - the lesson screen: the current part's text beside its tests, which run on every save (study.h).
 *
 * It is the Guide view of a dashboard that has a `lesson`, so it scrolls and searches like any guide. */
#ifndef DLAB_LESSON_H
#define DLAB_LESSON_H

#include "dash.h"
#include "lesson_rules.h"
#include "lesson_steps.h"
#include "study.h"

#define LESSON_STILL_RUNNING "the tests are still running"

enum lesson_page { PAGE_PART, PAGE_WHOLE, PAGE_PROTOCOL, PAGE_SDK, PAGE_RESULTS, PAGE_COUNT };

/* What the learner last turned to. It decides how the text and the panes below it share the rows. */
enum lesson_focus { FOCUS_RESULT, FOCUS_NEW_PART, FOCUS_TEXT };

struct lesson {
	struct study study;
	const struct lab *lab;  /* the lab, part and round that the fields below are about */
	int part;
	unsigned round;
	bool round_ended;
	enum lesson_page page;  /* what dash.guide holds */
	int scroll[PAGE_COUNT]; /* as last drawn */
	int lines[PAGE_COUNT];
	int height;
	enum lesson_focus focus;
	bool covered;           /* dash.scroll has been another screen's since then */
	uint64_t revealed;      /* see lesson_view.h */
	char demo[64];          /* the first one that the part mentions, or "" */
	int cited_rule;         /* by the verdict of this round; 0: none */
	char go_to[96];         /* the next drawing scrolls to the line that begins so; or "" */
	struct buf hint;        /* owned; Markdown */
	struct buf source;      /* owned; the whole lesson, as lesson_wrap last read it */
};

static inline bool lesson_is_shown(const struct dash *d)
{
	return d->lesson && d->view == VIEW_GUIDE;
}

/* Shows a lab's current part; with NULL, that of `dlab next`. Runs nothing. An error outside a workspace. */
int lesson_open(struct dash *, const struct lab *, struct err *);
void lesson_free(struct lesson *);
/* Returns to the lesson from another screen. */
void lesson_show(struct dash *);
/* Handles saves and results. True if the screen may have changed. */
bool lesson_tick(struct dash *);
void lesson_turn_to(struct dash *, enum lesson_page);
/* Puts the text of any page but PAGE_RESULTS into dash.guide. */
void lesson_wrap(struct dash *, int width);
/* The steps that lead to the part's next test; valid until lesson_wrap. */
struct lesson_steps lesson_next_steps(const struct lesson *);

/* The keys, for the table of actions: lesson_keys.c. */
void lesson_key_edit(struct dash *, const char *arg);
void lesson_key_shell(struct dash *, const char *arg);
void lesson_key_run(struct dash *, const char *arg);
void lesson_key_hint(struct dash *, const char *arg);
void lesson_key_answer(struct dash *, const char *arg);
void lesson_key_failure(struct dash *, const char *arg);
void lesson_key_full_run(struct dash *, const char *arg);
void lesson_key_step(struct dash *, const char *arg);
void lesson_key_move_on(struct dash *, const char *arg);
void lesson_key_previous_part(struct dash *, const char *arg);
void lesson_key_next_part(struct dash *, const char *arg);
void lesson_key_results(struct dash *, const char *arg);
void lesson_key_whole(struct dash *, const char *arg);
void lesson_key_protocol(struct dash *, const char *arg);
void lesson_key_sdk(struct dash *, const char *arg);
void lesson_key_rule(struct dash *, const char *arg);

void view_lesson(struct dash *, struct grid *, struct rect);
/* The screen's first two lines: the title, and the lab's parts. */
void view_lesson_header(const struct dash *, struct grid *);

#endif
