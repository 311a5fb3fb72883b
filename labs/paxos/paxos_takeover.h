/* paxos_takeover.h - explains why the log made no progress after the leader crashed.
 *
 * A takeover has three stages: until a node sends prepare, until the new leader sends accept, and until a client gets
 * its reply. The hint is about the stage that took longest. */
#ifndef DLAB_PAXOS_TAKEOVER_H
#define DLAB_PAXOS_TAKEOVER_H

#include "lab.h"

/* The trace position of the last crash, if that node was the last to send an accept and is still down; otherwise 0. */
uint64_t paxos_leader_crash(struct play *);
/* A hint about the takeover between these two trace positions. In the run's arena. */
const char *paxos_takeover_hint(struct play *, uint64_t crash, uint64_t end);

#endif
