/* unchecked_recovery.h - warns the author of a lab.txt about a test whose clients see nothing of the recovery. */
#ifndef DLAB_UNCHECKED_RECOVERY_H
#define DLAB_UNCHECKED_RECOVERY_H

#include "judge/lab/lab.h"

/* Warns if no request was answered after the schedule's last repair. The workload ended at place `workload_end` of the
 * trace; the repairs after that are the quiet phase's. */
void warn_of_unchecked_recovery(struct play *, uint64_t workload_end);

#endif
