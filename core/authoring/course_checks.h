/* course_checks.h - what an instructor learns about the tests before students meet them. */
#ifndef DLAB_COURSE_CHECKS_H
#define DLAB_COURSE_CHECKS_H

#include "course/course.h"
#include "grade/score/grader.h"

/* --- missing_tests.c: tells an instructor beforehand which tests and phases a way of grading lacks. It prints to
 * stderr, and nothing if none is affected --- */

void missing_tests_of_grading(const struct grading *);
/* The labs end with NULL. */
void missing_tests_of_package(const struct lab *const *labs);
void missing_tests_of_course_package(const struct course *);

/* --- own_lab_trial.c: tries the tests of a course's own labs on their Python references, before they decide a
 * grade --- */

/* The tests of the assignment's lab that any assignment has, in order. After NULL comes the first, and NULL after the
 * last. There are none unless this is the first assignment of an own lab, so a course yields each test once. */
const struct test *own_lab_next_test(const struct course *, const struct assignment *, const struct test *);
/* Returns the number of seeds that passed, which is 0 without a Python reference that runs here. Returns -1 and an
 * error if the grader crashes or the reference does not pass. */
[[nodiscard]] int own_lab_try_test(const struct lab *, const struct test *, struct err *);

#endif
