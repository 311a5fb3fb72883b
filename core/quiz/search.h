/* search.h - the state that the search for questions shares with the search for their short answers. */
#ifndef DLAB_QUIZ_SEARCH_H
#define DLAB_QUIZ_SEARCH_H

#include "line_change.h"
#include "node_copy.h"

/* A cost is an estimate in milliseconds, from the numbers of builds, starts and events. */
enum { QUIZ_COST = 45000 };

struct question_search {
	struct quiz *quiz;
	const struct quiz_request *request;
	struct node_copy changed, real;
	struct source_files files;
	int64_t spent, budget;
	bool has_failed; /* the environment has, and `err` says how */
	struct err *err;
};

/* Fills in the quiz. The copy `changed` is open, and has not been built. */
void search_questions(struct question_search *);
/* False if the search must end because of an error or a signal. The job is to be freed with result_done. */
bool search_run(struct question_search *, struct node_copy *, struct job *);

char *quiz_run_file(struct quiz *, const struct quiz_request *, size_t index);

/* --- short_answer.c --- */

/* A request or a fault of a run, as a command of a live cluster. */
struct attack_step {
	const char *command;
	int64_t pause_ns; /* before it */
	bool is_request;
	bool is_evidence; /* the verdict cites it */
	bool waits;       /* for its reply */
};

struct attack_steps {
	struct attack_step *step;
	size_t n, cap;
	int nodes;
};

/* What led to the run's failure. */
struct attack_steps attack_steps_of_run(struct arena *, const struct trace *, const struct history *,
	const struct result *);

enum answer_outcome { ANSWER_NONE, ANSWER_FOUND, ANSWER_NEEDS_NO_FAULT };
/* Shrinks the steps to an attack that wins, and then sets the question's answer, hint and run. */
enum answer_outcome short_answer_find(struct question_search *, struct question *, const struct test *,
	const struct attack_steps *);
/* Whether the answer to an earlier question breaks the changed node too. */
bool short_answer_repeats(struct question_search *, const struct question *earlier);
/* Takes the rule and the sentences of a verdict. */
void question_take_verdict(struct arena *, struct question *, const struct result *);

#endif
