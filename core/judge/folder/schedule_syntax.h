/* schedule_syntax.h - checks the fault schedule of a test in lab.txt, which weather.h reads only when the test runs. */
#ifndef DLAB_SCHEDULE_SYNTAX_H
#define DLAB_SCHEDULE_SYNTAX_H

#include "lab.h"

/* Appends the clauses to the test's schedule, and gives the test the disks that they need.
 * The test's cluster size is set. The error does not name the line. */
int schedule_append(struct test *, struct arena *, struct slice text, struct err *);
/* True if a clause can affect nothing, but is accepted because earlier releases did. The error describes the first. */
bool schedule_has_warning(const struct test *, struct err *);
/* The kinds of faults (FAULT_BIT) that the test's schedule names. */
unsigned schedule_fault_kinds(const struct test *);

#endif
