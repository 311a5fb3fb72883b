/* live_workloads.h - which test a live run follows, and which of the lab's workloads (live_setup.h) belongs to it. */
#ifndef DLAB_LIVE_WORKLOADS_H
#define DLAB_LIVE_WORKLOADS_H

#include "judge/lab/live_setup.h"
#include "run_state.h"

/* Never NULL, even without a lab. */
const struct live_setup *live_setup_of(const struct lab *);
/* The lab's row for this run's settings. Never NULL. */
const struct live_examples *live_examples_of(const struct run_state *);
/* The test of that name, or the first one of that part; or NULL. The lab may be NULL. */
const struct test *live_test_find(const struct lab *, struct slice name);
/* The test `storm`, which has the most kinds of requests, or else the first one. */
const struct test *live_test_of_whole_lab(const struct lab *);
/* The test that `dlab bench` uses by default. */
const struct test *live_test_of_bench(const struct lab *);
/* The test that `dlab run` has set the cluster up for. NULL in a scenario, which lists all of its requests. */
const struct test *live_test_of_run(const struct run_state *);
/* False if the lab has none for this test and cluster. */
bool live_workload_find(struct live_workload *, const struct lab *, const struct test *, const char *config, int nodes);
/* The same for `load N`. */
bool live_workload_find_for_bench(struct live_workload *, const struct lab *, const struct test *, const char *config,
	int nodes);
/* -1 and an error if the workload cannot follow these percentages. A negative one asks for nothing. */
[[nodiscard]]
int live_workload_check_mix(const struct live_workload *, int reads_percent, int hot_percent, struct err *);

#endif
