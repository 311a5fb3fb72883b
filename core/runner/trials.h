/* trials.h - tries tests on nodes whose verdict is known beforehand. */
#ifndef DLAB_TRIALS_H
#define DLAB_TRIALS_H

#include "learner/catalogue/scenario_set.h"
#include "jobs.h"

/* --- lab_trial.c: runs one node on a range of seeds of one test, for `dlab check-lab` --- */
struct lab_trial {
	const struct lab *lab;
	const struct test *test;
	char *const *argv; /* borrowed; argv[0] is found already */
	const char *cwd;   /* borrowed */
	uint64_t first_seed;
	size_t seeds;
	int workers;
};

/* Stops at the first run that does not pass. Returns that run, or else the last one (job_free); NULL and an error. */
struct job *lab_trial_run(const struct lab_trial *, struct err *);
/* Repeats a run in a new grader process and new nodes. 1 if the trace is the same, 0 if not; -1 and an error. */
[[nodiscard]] int lab_trial_repeats(const struct job *, struct err *);

/* --- scenario_trial.c: tries scenario tests on the reference solutions, before they decide anyone's grade --- */
/* Fails if a lab's Python solution does not pass its scenario. Without that solution or Python, it tries nothing. */
[[nodiscard]] int scenario_trial(const struct scenario_set *, struct err *);
/* The same for one scenario. Returns the number of seeds that passed, which is 0 if it could not be tried; or -1. */
[[nodiscard]] int scenario_trial_one(const struct scenario_entry *, struct err *);

#endif
