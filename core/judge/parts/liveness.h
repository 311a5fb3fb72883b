/* liveness.h - demands replies during the faults of a storm, or after them. */
#ifndef DLAB_LIVENESS_H
#define DLAB_LIVENESS_H

#include "judge/play/kit.h"

/* For a part's `begin`, with `answered` = 100. A storm's client then waits the full 5 s for a node that is running. It
 * still gives up early on one that has crashed or is paused. */
void wait_for_running_nodes(struct play *);

/* Sends a request after the faults have ended, and demands a well-formed success within `ms`, plus the time that a
 * storm allows for backoff. The body is static or in the run's arena. */
struct op *need_served(struct play *, int node, const char *body, int64_t ms);

#endif
