/* course_grading.h - grading by an instructor's course: its assignments as labs, and as a rubric (assignments.h).
 *
 * Each stored result records the tests and the grader that produced it. Points and dates are not stored with it, so a
 * change to them only recomputes the scores. */
#ifndef DLAB_COURSE_GRADING_H
#define DLAB_COURSE_GRADING_H

#include "course.h"
#include "gradebook.h"

/* A lab that has the assignment's name and tests, in the course's arena. Hidden tests come last, so that a node cannot
 * pass on what it learned from them to a test whose output the student sees. */
const struct lab *assignment_as_lab(struct course *, const struct assignment *);
/* Fails if the rubric sets what only the course may set. */
int course_check_rubric(const json_t *rubric, struct err *);
/* Adds all assignments to a checked rubric. */
int course_extend_rubric(const struct course *, json_t *rubric, struct err *);

/* Fails unless the gradebook's results can go with this course, or with none if it is NULL. Returns 1 if an earlier
 * run had another version of the course. */
int course_grading_begin(const struct course *, struct gradebook *, const char *folder, struct err *);

#endif
