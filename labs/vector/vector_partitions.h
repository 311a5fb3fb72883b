/* vector_partitions.h - partitions at the end of a test, in which every replica is isolated and accepts writes. */
#ifndef DLAB_VECTOR_PARTITIONS_H
#define DLAB_VECTOR_PARTITIONS_H

#include "kit.h"

/* Each replica accepts a write, and the last one `writes` of them. The partition then lasts `ms` longer, and no write
 * follows it. The replicas must converge on one sibling from each, and one more write must replace them all.
 * Call it after day_play. It needs virtual time. */
void need_siblings_after_partition(struct play *, const struct replicas *, int writes, int64_t ms);

/* One replica misses a write while the others agree on it, over slow links on which their messages cross. It must get
 * the write afterwards. Call it once the replicas have converged. It needs virtual time. */
void need_write_after_isolation(struct play *, const struct replicas *);

#endif
