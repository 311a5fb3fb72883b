/* target_check.h - `dlab bench --target`: whether a node meets its lab's target (struct bench_target).
 *
 * A run without crashes cannot tell whether a node cuts corners, so a node that is fast enough must also survive faults
 * under the same load (target_faults.h), and pass the lab's tests. They run right after the measurement, on the same
 * command. The learner's progress cannot stand in for them, because it keeps a pass after the code has changed. */
#ifndef DLAB_TARGET_CHECK_H
#define DLAB_TARGET_CHECK_H

#include "base/style.h"
#include "bench/bench.h"

enum target_outcome {
	TARGET_NO_RESULT, TARGET_TOO_SLOW, TARGET_FAILED_UNDER_LOAD, TARGET_FAILED_TESTS, TARGET_CODE_CHANGED, TARGET_MET
};

struct target_check {
	const struct bench *bench; /* borrowed; its first point is the one that counts */
	uint64_t fingerprint;      /* of the node, from before the measurement */
	enum target_outcome outcome;
	char *failed_test;         /* owned; or NULL */
	struct bench_point failed_run; /* owned; with faults. Its job is NULL if none has failed */
};

/* Call it before the bench runs. */
void target_check_init(struct target_check *, const struct bench *);
/* Call it afterwards. It runs the checks if the node is fast enough, and prints their progress unless `style` is NULL.
 * `jobs` is the number of their workers. -1 and an error if the tests could not be run. */
[[nodiscard]] int target_check_run(struct target_check *, const struct style *style, int jobs, struct err *);
/* `after` is the node's command if the user gave one, or NULL. */
void target_check_print(const struct target_check *, const struct style *, char *const *after);
/* The caller owns it. */
json_t *target_check_json(const struct target_check *);
void target_check_done(struct target_check *);

#endif
