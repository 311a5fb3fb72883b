/* lab_trial.h - runs one node on a range of seeds of one test, for `dlab check-lab`. */
#ifndef DLAB_LAB_TRIAL_H
#define DLAB_LAB_TRIAL_H

#include "jobs.h"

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
int lab_trial_repeats(const struct job *, struct err *);

#endif
