/* phases.h - steps for the scripted phases that follow a test's workload: bursts, backlogs and long faults. */
#ifndef DLAB_PHASES_H
#define DLAB_PHASES_H

#include "judge/play/kit.h"

/* Like play_for, but it ends early when the trace has grown by so many events. A long fault would otherwise exceed the
 * limits of a run if the nodes retransmit very often. */
void play_for_at_most(struct play *, int64_t ms, uint64_t events);
/* Waits for each request from this index of the history on, and demands its reply. */
void need_replies_since(struct play *, size_t first);

#endif
