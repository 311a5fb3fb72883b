/* quiz.h - questions about a node's own code: one line is changed, so that a fault can break a safety rule.
 *
 * The change passes the tests without faults, and the unchanged node passes the run in which the change fails. The
 * search works on a copy of the workspace. Its budget counts runs and their events, never time, so the same code always
 * gives the same questions. */
#ifndef DLAB_QUIZ_H
#define DLAB_QUIZ_H

#include <signal.h>

#include "base/arena.h"
#include "base/workspace.h"
#include "judge/lab/lab.h"

/* The folder in which a question's puzzle stores its runs, so that they are not taken for the learner's. */
#define QUIZ_RUNS_VARIABLE "DLAB_QUIZ_RUNS"

enum { QUIZ_QUESTIONS = 3, QUIZ_FULL_BUDGET = 100 };

/* The strings are in the quiz's arena. Those from the source are the user's text, and may hold any character. */
struct question {
	const char *file;           /* relative to the workspace */
	int line;                   /* from 1 */
	const char *before, *after; /* that line, with its indentation; `after` is "" if the line is removed */
	const char *compiled;       /* the line as it is built, which in Go keeps the variables in use */
	const char *function;       /* the enclosing function, unchanged; its lines end with newlines */
	int function_line;          /* of its first line */
	const char *rule;           /* the safety rule that the changed node breaks in the answer */
	const char *hint;
	const char *setup;          /* the settings of a scenario file for the attack; NULL: no short answer is known */
	const char *commands;       /* the short answer, as that scenario's steps, one to a line; or NULL */
	const char *test;           /* the test that caught the change, with `seed` */
	uint64_t seed;
	const char *expected, *seen; /* from the verdict of the short answer, or else of that test */
	const char *run_file;       /* of the same run, for `dlab replay` and `dlab open` */
};

struct quiz {
	struct arena arena;
	struct question question[QUIZ_QUESTIONS];
	size_t n;
	size_t changes, tried; /* how many the source allows, and how many the search has run */
	const char *failed_test; /* the unchanged node does not pass it, so there was no search; or NULL */
	bool fails_to_build;     /* with an error: the code is to blame for it */
	bool is_remembered;
};

struct quiz_request {
	const struct workspace *workspace; /* borrowed; only read */
	const struct lab *lab;             /* its tests are used, so it may be a course's view of a lab */
	const char *folder;                /* where the questions and their runs are remembered; it is created */
	bool box, strangers;               /* as in run_spec, and for the builds too */
	bool follows_links;                /* out of the workspace; only for the user's own code */
	bool skips_failed_tests;           /* a node that passes only some tests gets questions from those */
	unsigned budget;                   /* in percent of QUIZ_FULL_BUDGET's runs; 0: the full budget */
	const volatile sig_atomic_t *stop; /* the search ends when it is set, and remembers nothing; or NULL */
	/* Called before each run and build, with the percentage of the budget that is spent; or NULL. */
	void (*progress)(void *ctx, const struct quiz *, unsigned percent);
	void *ctx;
};

/* 0, also if it finds no question; -1 and an error, as when the node does not build. Call quiz_done in any case.
 * Without `box` or `strangers`, call confinement_begin (write_confinement.h) first, if it is available. */
[[nodiscard]] int quiz_find(struct quiz *, const struct quiz_request *, struct err *);
void quiz_done(struct quiz *);

/* --- as text (question_text.c) --- */

/* "raft/raft.py, line 84. Without this line, your node still passes every test that has no faults." */
void question_print_intro(struct buf *, const struct question *);
/* The function as a diff whose lines begin with "  ", "- " or "+ ", cut to about `rows` lines around the change. */
void question_print_code(struct buf *, const struct question *, int rows);
/* The rule, and what the learner is to find. */
void question_print_task(struct buf *, const struct question *);

#endif
