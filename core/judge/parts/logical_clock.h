/* logical_clock.h - what the labs on Lamport clocks and vector clocks both check, beyond need_causes (kit.h). */
#ifndef DLAB_LOGICAL_CLOCK_H
#define DLAB_LOGICAL_CLOCK_H

#include "judge/play/kit.h"

/* How far a client's timestamp is ahead in the n-th request of a run: 0 for most, and sometimes more than 32 bits. */
int64_t clock_leap(size_t n);
/* After a storm, every node serves an `event` and a `send`. Call it before need_causes, which checks the timestamps. */
void need_clocks_running(struct play *);
/* For a live check's `request`: only a `receive` may have a timestamp, which the checker takes for one. */
void clock_live_request(struct play *, struct op *);
/* Every message between nodes has a "time". */
void need_timestamped_messages(struct play *);
/* In a test with malformed messages: the last node rejects each of the requests, and its clock stays as it was. The
 * list ends with NULL. */
void need_clock_unchanged(struct play *, const char *const *requests);
/* A phase: the last node crashes at each step of saving its clock, and must continue above its last timestamp. */
void play_interrupted_clock_saves(struct play *);
/* A last phase: the same after a `receive`. Its timestamp is made up, so need_causes must not run afterwards. */
void play_restart_after_receive(struct play *);

#endif
