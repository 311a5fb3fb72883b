/* storm_count.h - how many runs a test gets in a grading.
 *
 * A lab's number of storms is stored when the lab is first graded, so that work which is added later gets the same
 * runs. */
#ifndef DLAB_STORM_COUNT_H
#define DLAB_STORM_COUNT_H

#include "grader.h"

struct run_count {
	int64_t always; /* these run even after a failure, to show a safety violation or a flaky node */
	int64_t most;   /* those after `always` run only in virtual time, and stop at the first failure */
};

/* Sets the grading's `storms`, which the caller then owns. `asked` overrides the rubric unless it is 0. Must be called
 * before the gradebook gets its seed. */
int storm_count_begin(struct grading *, struct gradebook *, int64_t asked, struct err *);
/* Prints a line for each lab that keeps another number than the one that is asked for now. */
void storm_count_explain(const struct grading *, int64_t asked);
struct run_count run_count_of(const struct grading *, const struct lab *, const struct test *);

#endif
