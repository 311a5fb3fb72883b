/* schedule_run.h - the strategy of `dlab explore`: injects the faults of one schedule, and lists those that can follow.
 *
 * It injects only what the test's fault model allows, and every fault has ended when the test's own faults would. */
#ifndef DLAB_SCHEDULE_RUN_H
#define DLAB_SCHEDULE_RUN_H

#include "fault_schedule.h"
#include "strategy.h"

extern const struct strategy schedule_strategy;

/* In the run's arena. `lists_next`: collect the faults that can be injected after the last one of the schedule. */
struct schedule_run *schedule_run_new(struct arena *, const struct fault_schedule *, bool lists_next);

/* What the search needs of a finished run; owned by the caller. Fingerprints are of the nodes' inputs and outputs.
 *
 *   "missed"      the first fault of the schedule that the run never reached; absent if there is none
 *   "prefix"      the fingerprint up to the last fault
 *   "whole"       the fingerprint of the run
 *   "next"        [fault, fingerprint up to it] for each fault that can follow, the lowest ranks first. It is
 *                 empty if the workload has no storm and injects its own faults */
json_t *schedule_run_report(struct schedule_run *, struct play *);

#endif
