/* own_lab_package.h - prepares a course's own labs for the students' package. */
#ifndef DLAB_OWN_LAB_PACKAGE_H
#define DLAB_OWN_LAB_PACKAGE_H

#include "course.h"

/* `copy` is the students' copy of the course, and `scratch` an existing folder; both are absolute. For each own lab
 * that has a Python reference, checks that its grader works in the copy, and adds a recording of its demo. */
int own_labs_package(struct course *, const char *copy, const char *scratch, struct err *);

#endif
