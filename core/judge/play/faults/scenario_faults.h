/* scenario_faults.h - injects the faults of a scenario while a test's workload runs. */
#ifndef DLAB_SCENARIO_FAULTS_H
#define DLAB_SCENARIO_FAULTS_H

#include "judge/lab/lab.h"
#include "scenario/scenario.h"

/* Returns immediately. After `duration_ms`, the network is healed and every node is restarted or resumed. The scenario
 * has passed scenario_limits_check, and is borrowed until the run ends. */
void scenario_faults_start(struct play *, const struct scenario *, int64_t duration_ms);

#endif
