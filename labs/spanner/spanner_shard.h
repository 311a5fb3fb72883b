/* spanner_shard.h - the grader as a coordinator: it sends Percolator's row operations to one shard. */
#ifndef DLAB_SPANNER_SHARD_H
#define DLAB_SPANNER_SHARD_H

#include "kit.h"

enum { SHARD_CONFLICTS = 1, SHARD_CRASHES = 2, SHARD_TIMESTAMPS = 4 };

/* Sends random requests to n1, and compares each reply with a model of the shard. */
void shard_exercise(struct play *, unsigned features, int requests);

/* Key k is stored on node k mod the cluster size. */
int shard_of(const struct play *, int64_t key);

/* These wait for the reply, which must come. A prewrite's value is the list [value]. */
int64_t shard_timestamp(struct play *);
const json_t *shard_read(struct play *, int64_t key, int64_t ts);
bool shard_prewrite(struct play *, int64_t key, int64_t value, int64_t start_ts, int64_t primary);
bool shard_commit(struct play *, int64_t key, int64_t start_ts, int64_t commit_ts);
void shard_rollback(struct play *, int64_t key, int64_t start_ts);

#endif
