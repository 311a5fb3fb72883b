/* lesson.h - the lesson screen: the current part's text, one of its steps, or the result of its tests, which run on
 * every save (study.h). It shows one of these pages at a time.
 *
 * It is the Guide view of a dashboard that has a `lesson`, so it scrolls and searches like any guide. */
#ifndef DLAB_LESSON_H
#define DLAB_LESSON_H

#include "learner/lessons/lesson_rules.h"
#include "learner/study/study.h"
#include "dash.h"
#include "lesson_steps.h"
#include "own_cluster.h"

#define LESSON_STILL_RUNNING "the tests are still running"

enum lesson_page {
	PAGE_PART, PAGE_STEP, PAGE_RESULT, /* the tabs */
	PAGE_DETAILS, PAGE_WHOLE, PAGE_PROTOCOL, PAGE_USE_IT, PAGE_SPEED, PAGE_SDK, PAGE_RECAP, PAGE_COUNT
};
enum { LESSON_TABS = PAGE_RESULT + 1, LESSON_FOOTER_MAX = 5 };

/* Something that turns green: one of the part's tests, or a mark on the way to it (mark.h). */
struct lesson_check {
	const struct study_test *test;
	int mark;      /* its index in the test; -1: the test itself */
	int step;      /* the last one of its group; -1: the part has no steps */
};

struct lesson {
	struct study study;
	const struct lab *lab;  /* the lab, part and round that the fields below are about */
	int part;
	unsigned round;
	bool round_ended, outcome_shown;
	enum lesson_page page;  /* what dash.guide holds */
	enum lesson_page tab;   /* the last one that was shown */
	int scroll[PAGE_COUNT]; /* as last drawn */
	int lines[PAGE_COUNT];
	int height;
	bool covered;           /* dash.scroll has been another screen's since then */
	uint64_t revealed;      /* see lesson_view.h */
	char demo[64];          /* the first one that the part mentions, or "" */
	char go_to[96];         /* the next drawing scrolls to the line that begins so; or "" */
	struct buf hint;        /* owned; Markdown */
	struct buf source;      /* owned; the whole lesson, as lesson_wrap last read it */
	struct buf shown;       /* owned; the same without the closed steps */
	struct slice text;      /* borrowed from `shown`; of the last page that showed a section of it */

	struct lesson_steps steps;   /* borrowed from `source` */
	json_t *opened;              /* owned; has a key for each of the lab's steps that the learner has opened */
	bool steps_open;             /* the learner's preference (choice.h) */
	struct lesson_check *checks; /* owned; in the order of the tests, each after its marks */
	int checks_n;
	int step;               /* the one on its page */
	int due;                /* the last step of the group that the learner is working on; -1: none is left */
	int reached;            /* the step of that group to which the saves have led */
	int achieved;           /* the first of the steps that the last round left behind; -1: none */
	bool is_unread;         /* a mistake in the code was shown in place of the step that was reached */
	int due_before;         /* `due` before that round */
	const struct test *failed; /* the lab's latest failure, perhaps from before the screen was opened; or NULL */
	json_t *verdict;        /* owned; of that failure; or NULL */

	int days_away;          /* for the recap */

	struct experiment experiment; /* owned */
	struct own_cluster cluster;
};

static inline bool lesson_is_shown(const struct dash *d)
{
	return d->lesson && d->view == VIEW_GUIDE;
}

/* The picture of a test that has passed leaves out how the grader isolated the nodes to inspect them (event_is_probe),
 * because the cuts and the failed requests would look like errors. */
static inline bool lesson_hides_probe(struct dash *d)
{
	return lesson_is_shown(d) && dash_moment(d)->is_probe;
}

static inline bool lesson_shows_results(const struct lesson *l)
{
	return l->page == PAGE_RESULT || l->page == PAGE_DETAILS;
}

/* The lesson's section "How fast is it?"; empty if it has none. */
struct slice lesson_speed_section(const struct lesson *);

/* Shows a lab's current part; with NULL, that of `dlab next`. Runs nothing. An error outside a workspace. */
[[nodiscard]] int lesson_open(struct dash *, const struct lab *, struct err *);
void lesson_free(struct lesson *);
/* Returns to the lesson from another screen. */
void lesson_show(struct dash *);
/* Handles saves and results. True if the screen may have changed. */
bool lesson_tick(struct dash *);
void lesson_turn_to(struct dash *, enum lesson_page);
void lesson_turn_to_step(struct dash *, int step);
/* Reads the lesson again, and puts the page into dash.guide. */
void lesson_wrap(struct dash *, int width);
/* Puts the page into dash.guide again if it depends on the tests. */
void lesson_follow_tests(struct dash *);

/* How far the learner has come: lesson_progress.c. */

/* After `steps` has changed. */
void lesson_list_checks(struct lesson *);
enum study_result lesson_check_result(const struct lesson *, const struct lesson_check *);
/* The part's first check that is still open, among those of this step and later ones; or NULL. */
const struct lesson_check *lesson_next_check(const struct lesson *, int step);
bool lesson_step_is_done(const struct lesson *, int step);
/* Whether the failure is a mistake in the code, such as a crash, which must be fixed before any step. */
bool lesson_needs_repair(const struct lesson *);
/* Whether the failed test belongs to an earlier part, or to a step before the due ones. */
bool lesson_has_regressed(const struct lesson *);
/* After a round: updates `due`, `reached`, `achieved` and `step`. It never leads back to a finished step, nor to any
 * step of a part that has passed before. */
void lesson_advance(struct lesson *);
/* Before the first round: whether the learner left this part with a failure. */
bool lesson_has_earlier_failure(const struct lesson *);
/* The rule that the failure cites; 0: none. */
int lesson_cited_rule(const struct lesson *);

/* Try it first: closed_steps.c. From stage 3 on, the screen shows nothing of a step until the learner opens it. */

/* Reads the preference, and which of the lab's steps were opened. */
void lesson_read_opened(struct lesson *);
bool lesson_step_is_open(const struct lesson *, int step);
/* An error if that cannot be remembered. The step is open even then. */
[[nodiscard]] int lesson_open_step(struct lesson *, int step, struct err *);
/* Makes `shown` from `source`. */
void lesson_remove_closed_steps(struct lesson *);

/* Coming back: lesson_recap.c. */

/* Turns to the recap if the learner has run no test and seen no recap for some days. */
void lesson_recap_if_due(struct dash *);
/* The finished lab on which the page offers a quiz: the one that it shows, or on the recap the last one. Or NULL. */
const struct lab *lesson_quiz_lab(const struct dash *);
void lesson_print_recap(struct buf *, const struct dash *, const struct style *);

/* The pages that follow the tests: lesson_pages.c. Each adds what is optional only if all of it fits in `rows`. */
void lesson_print_step(struct buf *, const struct dash *, const struct style *, int rows);
void lesson_print_result(struct buf *, const struct dash *, const struct style *, int rows);
void lesson_print_details(struct buf *, const struct dash *, const struct style *);
/* grid_style, with a ring for a test that has not run, or whose step has only just come up. */
struct style lesson_style(const struct dash *, int width);
int lesson_count_lines(const struct buf *);

/* The keys, for the table of actions: lesson_keys.c. */
void lesson_key_edit(struct dash *, const char *arg);
void lesson_key_shell(struct dash *, const char *arg);
void lesson_key_run(struct dash *, const char *arg);
void lesson_key_hint(struct dash *, const char *arg);
void lesson_key_answer(struct dash *, const char *arg);
void lesson_key_failure(struct dash *, const char *arg);
void lesson_key_full_run(struct dash *, const char *arg);
void lesson_key_step(struct dash *, const char *arg);
void lesson_key_all_steps(struct dash *, const char *arg);
void lesson_key_short_route(struct dash *, const char *arg);
void lesson_key_previous_step(struct dash *, const char *arg);
void lesson_key_next_step(struct dash *, const char *arg);
void lesson_key_move_on(struct dash *, const char *arg);
void lesson_key_previous_part(struct dash *, const char *arg);
void lesson_key_next_part(struct dash *, const char *arg);
void lesson_key_next_tab(struct dash *, const char *arg);
void lesson_key_previous_tab(struct dash *, const char *arg);
void lesson_key_whole(struct dash *, const char *arg);
void lesson_key_protocol(struct dash *, const char *arg);
void lesson_key_use_it(struct dash *, const char *arg);
void lesson_key_measure(struct dash *, const char *arg);
void lesson_key_quiz(struct dash *, const char *arg);
void lesson_key_sdk(struct dash *, const char *arg);
void lesson_key_rule(struct dash *, const char *arg);

/* The strings are static. */
struct lesson_key {
	int key;
	const char *name, *label;
};

/* The most useful of the keys that work on this page. Returns their number. */
int lesson_footer(struct dash *, struct lesson_key out[LESSON_FOOTER_MAX]);

void view_lesson(struct dash *, struct grid *, struct rect);
/* The screen's first two lines: the title, and the tabs. */
void view_lesson_header(const struct dash *, struct grid *);

#endif
