/* assignments.h - what a rubric says when the grading follows a course.
 *
 * The gradebook then has an assignment's name where it otherwise has a lab's. course_grading.c adds two members to the
 * rubric in memory, which no rubric file may have:
 *
 *     "assignments": {NAME: {"lab": ID, "digest": TEXT, "points": {TEST: NUMBER}, "hidden": {TEST: true}}}
 *     "lateness":    {SUBMISSION: {NAME: {"kept": SHARE, "summary": TEXT, "calculation": TEXT}}}
 *
 * Each function also takes NULL or a rubric without a course. Strings are borrowed from the rubric. */
#ifndef DLAB_ASSIGNMENTS_H
#define DLAB_ASSIGNMENTS_H

#include "course/course.h"
#include "gradebook.h"

/* In the output folder: full reports and replays of hidden tests, in a folder for each submission. */
#define HIDDEN_FOLDER "hidden"

bool rubric_has_course(const json_t *rubric);
/* Without a course, the name itself. */
const char *assignment_lab(const json_t *rubric, const char *name);
/* Changes whenever the assignment's tests or its grader do, but not with points or dates. "" without a course. */
const char *assignment_digest(const json_t *rubric, const char *name);
double assignment_test_points(const json_t *rubric, const char *name, const char *test);
bool assignment_hides(const json_t *rubric, const char *name, const char *test);

struct lateness {
	double kept;             /* the share of the earned points that remains */
	const char *calculation; /* sentences for the student; "" if the assignment has no due date */
};

struct lateness assignment_lateness(const json_t *rubric, const char *who, const char *name);

/* --- course_grading.c: grading by an instructor's course: its assignments as labs, and as a rubric (assignments.h).
 *
 * Each stored result records the tests and the grader that produced it. Points and dates are not stored with it, so a
 * change to them only recomputes the scores. */

/* A lab that has the assignment's name and tests, in the course's arena. Hidden tests come last, so that a node cannot
 * pass on what it learned from them to a test whose output the student sees. */
const struct lab *assignment_as_lab(struct course *, const struct assignment *);
/* Fails if the rubric sets what only the course may set. */
[[nodiscard]] int course_check_rubric(const json_t *rubric, struct err *);
/* Adds all assignments to a checked rubric. */
[[nodiscard]] int course_extend_rubric(const struct course *, json_t *rubric, struct err *);

/* Fails unless the gradebook's results can go with this course, or with none if it is NULL. Returns 1 if an earlier
 * run had another version of the course. */
[[nodiscard]] int course_grading_begin(const struct course *, struct gradebook *, const char *folder, struct err *);

#endif
