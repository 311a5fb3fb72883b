/* state_reads.h - checks that requests which were rejected have not changed the state.
 *
 *     const struct state_reads *before = read_state(p, nodes, (const char *const[]){ "{\"type\":\"read\"}", NULL });
 *     need_odd_refused(p);
 *     need_state_unchanged(p, before);
 *
 * Use it on a cluster that has converged, with no request in flight. The reads join the history, so the part's other
 * checks come first. */
#ifndef DLAB_STATE_READS_H
#define DLAB_STATE_READS_H

#include "judge/lab/lab.h"

struct state_reads;

/* Sends each of the requests, which end with NULL, to each of the nodes. The result is in the run's arena. It is NULL,
 * and nothing is sent, unless the test has malformed messages and all its requests were answered. */
const struct state_reads *read_state(struct play *, lane_set nodes, const char *const *requests);

/* Waits for the part's quiet period, and repeats the reads. Each must give the same error, or the same values in the
 * fields that the lab's `calls` list; the order within a list may differ. Its property is "input validation". */
void need_state_unchanged(struct play *, const struct state_reads *before);

/* That comparison, for two reads that the lab has made itself. Error 11 says nothing about the state. */
void need_same_state(struct play *, const struct op *before, const struct op *after);

#endif
