/* own_lab_trial.h - tries the tests of a course's own labs on their Python references, before they decide a grade. */
#ifndef DLAB_OWN_LAB_TRIAL_H
#define DLAB_OWN_LAB_TRIAL_H

#include "course.h"

/* The tests of the assignment's lab that any assignment has, in order. After NULL comes the first, and NULL after the
 * last. There are none unless this is the first assignment of an own lab, so a course yields each test once. */
const struct test *own_lab_next_test(const struct course *, const struct assignment *, const struct test *);
/* Returns the number of seeds that passed, which is 0 without a Python reference that runs here. Returns -1 and an
 * error if the grader crashes or the reference does not pass. */
int own_lab_try_test(const struct lab *, const struct test *, struct err *);

#endif
