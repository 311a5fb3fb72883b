/* target_faults.h - runs a target's load with the lab's fault scripts (struct target_faults).
 *
 * The lab's tests have few clients, so they never fill a batch, and the measurement has no faults. These runs have
 * both. Each is a live run like a point of `dlab bench`, and injects one script's faults at a random moment. */
#ifndef DLAB_TARGET_FAULTS_H
#define DLAB_TARGET_FAULTS_H

#include "bench.h"

size_t target_faults_count(const struct lab *);
/* For the first point of a bench, which has figures. Stops at the first run that does not pass, and stores its job in
 * `failed`, for which the caller needs target_faults_done. -1 and an error if dlab itself fails. */
[[nodiscard]] int target_faults_run(const struct bench *, int workers, struct bench_point *failed, struct err *);
void target_faults_done(struct bench_point *failed);

#endif
