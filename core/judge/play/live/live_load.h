/* live_load.h - `load on TEST`: the clients of a lab's test send requests in a live run, until `load off`.
 *
 * With `on`, requests come at the workload's rate. `load N TEST` is a closed loop instead: each of N clients begins its
 * next operation when its last one has ended. With `load N/s`, it waits until that is due (load_schedule.h).
 *
 * The lab's workload (live_setup.h) sees what it would see in a test: clients that are numbered from 1, and a history
 * with only its own requests. Each of those drafts is sent as an ordinary request of the run, from one of the last
 * lanes, which the pictures ignore. */
#ifndef DLAB_LIVE_LOAD_H
#define DLAB_LIVE_LOAD_H

#include "example_load.h"

/* All zero: off. */
struct live_load {
	bool is_on;
	int clients;             /* the N of `load N`; 0 for `load on` */
	int rate;                /* of `load N/s`; otherwise 0 */
	int reads_percent, hot_percent; /* as the command gave them, or -1 */
	struct lab_load *of_lab; /* in the run's arena; NULL until it is first used */
	struct example_load examples;
};

/* It has succeeded, or has failed with an error that is its result, such as "no such key". */
bool op_has_result(const struct op *);
/* Takes the words after `load`. -1 and an error if the lab has no such test. */
int live_load_set(struct live_load *, struct play *, const struct run_state *, struct slice words, struct err *);
/* What a typed `load on`, or any `load N`, stands for: a test's name, or RUN_LOAD_EXAMPLES. */
const char *live_load_default(const struct play *, const struct run_state *);

#endif
