/* scenario_set.h - the scenario tests that --scenario names, as tests of their labs. */
#ifndef DLAB_SCENARIO_SET_H
#define DLAB_SCENARIO_SET_H

#include "judge/play/scenario_test.h"

/* All zero: empty. */
struct scenario_set {
	struct scenario_entry {
		struct scenario *scenario; /* owned */
		const struct lab *lab;
		struct test test;
	} entry[SCENARIO_TESTS_MAX];
	size_t n;
};

/* Reads and checks a file. */
[[nodiscard]] int scenario_set_add(struct scenario_set *, const char *path, struct err *);
/* A copy of the lab whose tests are its scenarios, after its own if `own_tests`. Valid until scenario_set_done. The lab
 * itself if it has no scenario. */
const struct lab *scenario_set_lab(struct scenario_set *, const struct lab *, bool own_tests);
void scenario_set_done(struct scenario_set *);

#endif
