/* quiz.h - questions about a node's own code: one line is changed, so that a fault or a race can break a rule.
 *
 * The change passes the tests that have neither, and the unchanged node passes the run in which the change fails. The
 * search works on a copy of the workspace, in a process of its own. Its budget counts runs and their events, never
 * time, so the same code always gives the same questions. */
#ifndef DLAB_QUIZ_H
#define DLAB_QUIZ_H

#include <signal.h>

#include "base/arena.h"
#include "base/workspace.h"
#include "judge/lab/lab.h"

/* The folder in which a question's puzzle stores its runs, so that they are not taken for the learner's. */
#define QUIZ_RUNS_VARIABLE "DLAB_QUIZ_RUNS"

enum { QUIZ_QUESTIONS = 3 };

/* The strings are in the quiz's arena. Those from the source are the user's text, and may hold any character. */
struct question {
	const char *file;           /* relative to the workspace */
	const char *file_hash;      /* of its text, in hexadecimal */
	int line;                   /* from 1 */
	const char *before, *after; /* that line, with its indentation; `after` is "" if the line is removed */
	const char *compiled;       /* the line as it is built, which in Go keeps the variables in use */
	const char *function;       /* the enclosing function, unchanged; its lines end with newlines */
	int function_line;          /* of its first line */
	const char *claim;          /* a sentence on what the changed node still passes */
	const char *rule;           /* that the changed node breaks in the answer */
	const char *hint;
	const char *setup;          /* the settings of a scenario file for the attack */
	const char *commands;       /* the answer, as that scenario's steps, one to a line */
	bool has_short_answer;      /* they win; otherwise, they are only the steps that mattered in a test's run */
	bool is_judged;             /* a live cluster checks rules of this kind, so an attack can win */
	/* Lines that end with newlines: the requests and faults in words, then why they break the rule. */
	const char *answer, *explanation;
	const char *credit;         /* for an interviewer: what a good answer contains */
	const char *run_file;       /* of the answer, for `dlab replay` and `dlab open` */
};

struct quiz {
	struct arena arena;
	struct question question[QUIZ_QUESTIONS];
	size_t n;
	size_t changes, tried; /* how many the source allows, and how many the search has run */
	unsigned percent;      /* of the budget that is spent */
	const char *failed_test; /* the unchanged node does not pass it, so there was no search; or NULL */
	bool fails_to_build;     /* with an error: the code is to blame for it */
	struct question_search *search; /* in the arena */
};

struct quiz_request {
	const struct workspace *workspace; /* borrowed; only read */
	const struct lab *lab;             /* its tests are used, so it may be a course's view of a lab */
	const char *folder;                /* where the questions and their runs are remembered; it is created */
	bool box, strangers;               /* as in run_spec, and for the builds too */
	bool follows_links;                /* out of the workspace; only for the user's own code */
	bool skips_failed_tests;           /* a node that passes only some tests gets questions from those */
	const volatile sig_atomic_t *stop; /* the search ends when it is set, and must begin again next time; or NULL */
	/* Called a few times a second while the caller waits: for its own search, or for another quiz's. Or NULL. */
	void (*progress)(void *ctx, const struct quiz *, bool is_own_search);
	void *ctx;
};

/* Why no node of this lab can get a question, as a clause; otherwise NULL. Static. */
const char *quiz_refusal(const struct lab *);
/* Recalls the questions, or starts the search. The request is borrowed until quiz_done, which is due in any case.
 * Without `box` or `strangers`, call confinement_begin (write_confinement.h) first, if it is available. */
[[nodiscard]] int quiz_begin(struct quiz *, const struct quiz_request *, struct err *);
/* Until there are n questions, or the search has ended. 0, also if it found none; -1 and an error, as when the node
 * does not build. */
[[nodiscard]] int quiz_wait(struct quiz *, size_t n, struct err *);
/* Stops the search. */
void quiz_done(struct quiz *);

/* --- as text (question_text.c) --- */

/* "raft/raft.py, line 84. Without this line, your node still passes every test that has no faults." */
void question_print_intro(struct buf *, const struct question *);
/* The function as a diff whose lines begin with "  ", "- " or "+ ", cut to about `rows` lines around the change. */
void question_print_code(struct buf *, const struct question *, int rows);
/* The rule, and what the learner is to find. */
void question_print_task(struct buf *, const struct question *);

#endif
