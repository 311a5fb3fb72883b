/* grader_run.h - the functions of a part whose workload or checker is a grader program. They speak the protocol of
 * stages/manual/own-lab.md. */
#ifndef DLAB_GRADER_RUN_H
#define DLAB_GRADER_RUN_H

#include "lab.h"

void grader_begin(struct play *);
/* These two keep their state in play_data, which is free because no built-in workload runs beside them. */
void grader_next(struct play *, struct op *, struct rng *, struct buf *body, void *);
int64_t grader_again(struct play *, struct op *, void *);
void grader_check(struct play *);
/* For a live check's `judge`: a grader of its own checks the history so far, as that of the test. */
void grader_check_live(struct play *, const char *test);

#endif
