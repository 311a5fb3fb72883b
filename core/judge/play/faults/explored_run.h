/* explored_run.h - a run of `dlab explore`: a randomized fault test with the faults of run_spec.schedule instead of
 * random ones, and with a short workload (short_workload.c). */
#ifndef DLAB_EXPLORED_RUN_H
#define DLAB_EXPLORED_RUN_H

#include "judge/lab/lab.h"

/* Takes the place of swarm_draw. The schedule must be valid (fault_schedule_parse). */
void explored_run_configure(struct play *);
/* Whether a workload that starts now is replaced by a short one. */
bool explored_run_shortens(const struct play *, const struct workload *);
/* Sets result.exploration. Does nothing in other runs. */
void explored_run_report(struct play *);

#endif
