/* scenario_test.h - an instructor's scenario as a test of a lab.
 *
 * It is the lab's randomized fault test, with the scenario's cluster size, load and faults. So it demands the same:
 * safety throughout, and liveness only after all faults have healed and the nodes have had time to recover.
 * A scenario with its own requests is played as a saved run instead (saved_run.h). */
#ifndef DLAB_SCENARIO_TEST_H
#define DLAB_SCENARIO_TEST_H

#include "judge/lab/lab.h"
#include "scenario/scenario.h"

enum { SCENARIO_TESTS_MAX = 64 };

/* Fills in a test, which borrows from the scenario and may be copied. Returns its lab; NULL and an error if the
 * scenario is refused. */
const struct lab *scenario_test_make(struct scenario *, struct test *, struct err *);
/* The scenario that a test was made from; NULL for a lab's own test. */
const struct scenario *scenario_of_test(const struct test *);
/* The same, but only if it is played as a saved run. */
const struct scenario *saved_run_of_test(const struct test *);
/* The error for a scenario whose `lab:` names no lab. Returns -1. */
int scenario_unknown_lab(const struct scenario *, struct err *);

#endif
