/* dfs_overlaps.h - phases in which a crash or a write overlaps with the metadata server's background work.
 *
 * They need EXACT_TIME. */
#ifndef DLAB_DFS_OVERLAPS_H
#define DLAB_DFS_OVERLAPS_H

#include "lab.h"

/* The source and the target of a repair crash during the copy, and the block is repaired without them. No block may
 * exist yet. All nodes are up before and after. */
void dfs_interrupt_repair(struct play *);
/* Three nodes hold a stale, a committed and an uncommitted version of a block. Only the first may be deleted. All nodes
 * must be up. */
void dfs_write_during_collection(struct play *);

#endif
