/* raft_suspects.h - evidence for hints in the labs that run Raft. */
#ifndef DLAB_RAFT_SUSPECTS_H
#define DLAB_RAFT_SUSPECTS_H

#include "judge/lab/lab.h"

/* A question to append to a hint, if the node received an install_snapshot before that place in the trace; or else "".
 * `state` names what the snapshot must replace. */
const char *raft_snapshot_hint(struct play *, int node, uint64_t before, const char *state);

#endif
