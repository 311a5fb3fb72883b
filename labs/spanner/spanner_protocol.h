/* spanner_protocol.h - checks the order of Percolator's requests between nodes, in any run.
 *
 * A node may use its own shard without messages, so the checks blame it only for what the other shards must have seen.
 * Transactions that the grader has planted are left to the scripts. */
#ifndef DLAB_SPANNER_PROTOCOL_H
#define DLAB_SPANNER_PROTOCOL_H

#include "kit.h"

/* Reads the whole trace. */
void need_protocol(struct play *);

#endif
