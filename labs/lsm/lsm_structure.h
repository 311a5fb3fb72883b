/* lsm_structure.h - checks what a request does to the structure of the tree, as `stats` and the data folder show it.
 *
 * The checks compare the statistics before and after a request, so they hold whatever earlier crashes have left. They
 * allow a split to share or to rewrite the parent's SSTables, and a flush to write one SSTable for all tablets. */
#ifndef DLAB_LSM_STRUCTURE_H
#define DLAB_LSM_STRUCTURE_H

#include "lsm_client.h"

struct lsm_stats {
	const struct op *op;
	int64_t start, end, memtable, tables, entries;
};

/* Asks for the statistics of the key's tablet. A node may include the memtable in `entries`, and the result then leaves
 * it out. To find out, the first call of a run must come after a write and before any flush. */
struct lsm_stats lsm_stats(struct play *, int64_t key);
/* The finished request has changed the tablet as it should. `before` was taken just before it, for the same key. */
void lsm_need_effect(struct play *, const struct op *, struct lsm_stats before);
/* A plain crash between requests has not changed the tablet. */
void lsm_need_recovered(struct play *, struct lsm_stats before);
/* Where the grader can read the data folder, it must hold the value of this put, or must not. */
void lsm_need_on_disk(struct play *, const struct op *put, bool expected, const char *hint);
/* Flushes, and compacts each tablet fully. No file may then hold an old value. Needs a run without interrupted
 * requests. */
void lsm_need_space_freed(struct play *);

#endif
