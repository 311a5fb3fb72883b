/* missing_tests.h - tells an instructor beforehand which tests and phases a way of grading lacks. It prints to stderr,
 * and nothing if none is affected. */
#ifndef DLAB_MISSING_TESTS_H
#define DLAB_MISSING_TESTS_H

#include "course.h"
#include "grader.h"

void missing_tests_of_grading(const struct grading *);
/* The labs end with NULL. */
void missing_tests_of_package(const struct lab *const *labs);
void missing_tests_of_course_package(const struct course *);

#endif
