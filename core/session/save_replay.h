/* save_replay.h - replays a scenario that has just been saved, to see whether it breaks the live run's rule again. */
#ifndef DLAB_SAVE_REPLAY_H
#define DLAB_SAVE_REPLAY_H

#include "judge/play/run.h"

/* Appends the outcome as a sentence. `live` is how the live run was started, and `violation` is from its report.
 * Does nothing without a violation, or in real time. The replay has its own process, and stores nothing. */
void save_replay(struct buf *, const char *path, const struct run_spec *live, const json_t *violation);
/* Appends a sentence on what the scenario lacks, for a run that forwarded its nodes' ports. */
void save_print_omissions(struct buf *);

#endif
