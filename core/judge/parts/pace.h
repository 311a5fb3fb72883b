/* pace.h - waits that follow the nodes' own timeouts, for tests of protocols with an elected leader.
 *
 * A script's times suit election timeouts of 150 to 300 ms and a heartbeat every 50 ms, but a node may choose much
 * longer ones. These waits then last longer too. They go by when messages are sent, so the messages may have any
 * names. Randomized fault tests and runs in real time keep their times. */
#ifndef DLAB_PACE_H
#define DLAB_PACE_H

#include "judge/lab/lab.h"

/* A time that has to cover election timeouts, lengthened if the run's first election began late. */
int64_t pace_election_ms(struct play *, int64_t usual_ms);

/* The script word `timeouts MS` waits that long. It is for a timeout after which a correct node may do nothing. */
void pace_await_timeouts(struct play *, lane_set unused, int64_t usual_ms);
/* The script word `heartbeats LEADER MS` waits MS, and then until the leader has sent two rounds of heartbeats, or one
 * if MS is below 100. */
void pace_await_heartbeats(struct play *, lane_set leader, int64_t usual_ms);

#endif
