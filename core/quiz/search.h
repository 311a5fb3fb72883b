/* search.h - the state that the search for questions shares with the search for their answers. */
#ifndef DLAB_QUIZ_SEARCH_H
#define DLAB_QUIZ_SEARCH_H

#include "line_change.h"
#include "node_copy.h"

/* A cost is an estimate in milliseconds, from the numbers of builds, starts and events. */
enum { QUIZ_COST = 45000 };

/* What the search's process tells its parent, in shared memory. It passes on the questions by remembering them. */
struct search_report {
	size_t questions, tried;
	unsigned percent;
	int rc;                  /* this and the rest are valid once it has ended */
	const char *failed_test; /* the lab's tests have the same addresses in both processes */
	bool fails_to_build;
	struct err err;
};

struct question_search {
	struct quiz *quiz;
	const struct quiz_request *request;
	const char *memory, *version; /* the file with the questions, and what they depend on */
	pid_t pid;                    /* in the parent, while the search runs */
	struct search_report *report; /* owned; or NULL */
	struct node_copy changed, real;
	struct source_files files;
	int64_t spent;
	bool has_failed; /* the environment has, and `err` says how */
	struct err *err;
};

/* Fills in the quiz. The copy `changed` is open, and has not been built. */
void search_questions(struct question_search *);
/* By an error or a signal. */
bool search_is_stopped(const struct question_search *);
/* False if the search is stopped. The job is to be freed with result_done. */
bool search_run(struct question_search *, struct node_copy *, struct job *);
/* Whether the run has broken a rule that a question may be about. */
bool search_has_caught(const struct result *);

char *quiz_run_file(struct quiz *, const struct quiz_request *, size_t index);
void quiz_remember(struct question_search *, bool is_complete);

/* --- short_answer.c --- */

#define REPAIR_COMMANDS "start resume heal uncut release"

/* A request or a fault of a run, as a command of a live cluster. */
struct attack_step {
	const char *command;
	int64_t pause_ns; /* before it */
	bool is_request;
	bool is_evidence; /* the verdict cites it */
	bool waits;       /* for its reply */
	bool overlaps;    /* it came while the previous request was waiting for its reply */
	uint64_t seq;     /* its event in that run */
};

struct attack_steps {
	struct attack_step *step;
	size_t n, cap;
	int nodes;
};

/* What led to the run's failure. */
struct attack_steps attack_steps_of_run(struct arena *, const struct trace *, const struct history *,
	const struct job *);

/* One to a line. When a player types them, a nanosecond passes before the first one and after each. */
const char *attack_commands(struct arena *, const struct attack_steps *, bool is_typed);

enum answer_outcome { ANSWER_NONE, ANSWER_FOUND, ANSWER_NEEDS_NO_FAULT };
/* Shrinks the steps to an attack that wins, and then sets the question's setup and commands, and explains it. */
enum answer_outcome short_answer_find(struct question_search *, struct question *, const struct test *, uint64_t seed,
	const struct attack_steps *);
/* Whether the answer to an earlier question breaks the changed node too. */
bool short_answer_repeats(struct question_search *, const struct question *earlier);
/* The settings of a scenario with this test's cluster. A latency of 0 is a random one. */
const char *attack_setup(struct question_search *, const struct test *, uint64_t seed, int nodes, int64_t latency_ms);

/* --- explanation.c --- */

/* Runs both versions, and sets the question's rule, hint, answer, explanation and credit from what they do. The run is
 * that of its short answer, or else one of the lab's tests, which then gives it its commands. The explanation and the
 * credit keep any lines that they have already. False unless only the changed node fails. */
bool question_explain(struct question_search *, struct question *, const struct run_spec *);

#endif
