/* unseen_attempts.h - attempts that the platform lists, but that were in no download.
 *
 * A download has one attempt of each student. Canvas's API (roster.h) and Gradescope's metadata (identity.h) also list
 * the others, each as {"submitted": TIME} with either of these:
 *
 *     uploads     Canvas's IDs of its files
 *     no_better   Gradescope's autograder gave it no more points than the exported attempt */
#ifndef DLAB_UNSEEN_ATTEMPTS_H
#define DLAB_UNSEEN_ATTEMPTS_H

#include "semester.h"

/* The latest of them that could count instead of the student's counted attempt; or NULL. */
const json_t *unseen_attempt_that_could_count(struct semester *, const struct student_lab *);
/* The platform has work of a student who has neither work nor a score in the gradebook. */
bool has_only_unseen_work(const struct student_lab *);

#endif
