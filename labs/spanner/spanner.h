/* spanner.h - what the files of the spanner lab share. */
#ifndef DLAB_SPANNER_H
#define DLAB_SPANNER_H

#include "kit.h"

/* --- spanner_shard.c: the grader as a coordinator: it sends Percolator's row operations to one shard --- */
enum { SHARD_CONFLICTS = 1, SHARD_CRASHES = 2, SHARD_TIMESTAMPS = 4 };
enum { SHARD_REQUESTS_MAX = 300 };

/* The numbers of the lesson's rules. */
enum {
	RULE_SNAPSHOT_READ = 1, RULE_LOCKED_READ = 2, RULE_PREWRITE = 3, RULE_COMMIT_AND_ROLLBACK = 4, RULE_DURABILITY = 5,
	RULE_ORACLE = 8, RULE_PROTOCOL = 9, RULE_SNAPSHOT_ISOLATION = 10, RULE_REAL_TIME = 11, RULE_WAITING = 12,
	RULE_ABORT = 13, RULE_PROGRESS = 14,
	RULE_LOCK_RESOLUTION = 17, RULE_ROLL_FORWARD = 18, RULE_ROLL_BACK = 19, RULE_COMMIT_POINT = 20,
	RULE_RETRANSMISSION = 21, RULE_UNKNOWN_OUTCOME = 22, RULE_NO_ORACLE = 25, RULE_CLOCK_SKEW = 26,
	RULE_STABLE_SNAPSHOTS = 27, RULE_MALFORMED = 28,
};

/* Sends random requests to n1, and compares each reply with a model of the shard. */
void shard_exercise(struct play *, unsigned features, int requests);
/* Further phases with the same model, which is kept in play_data. */
void shard_crash_in_first_prewrite(struct play *);
void shard_crash_at_each_change(struct play *);
void shard_outrun_saved_bound(struct play *);
void shard_roll_back_many(struct play *);
/* These follow shard_roll_back_many. If the phase's number is SHARD_CRASHES, the shard also restarts. */
void shard_arrive_under_lock(struct play *);
void shard_keep_old_records(struct play *);

/* Key k is stored on node k mod the cluster size. */
int shard_of(const struct play *, int64_t key);

/* These wait for the reply, which must come. A prewrite's value is the list [value]. */
int64_t shard_timestamp(struct play *);
const json_t *shard_read(struct play *, int64_t key, int64_t ts);
bool shard_prewrite(struct play *, int64_t key, int64_t value, int64_t start_ts, int64_t primary);
bool shard_commit(struct play *, int64_t key, int64_t start_ts, int64_t commit_ts);
void shard_rollback(struct play *, int64_t key, int64_t start_ts);
/* The reply to a read reports a lock. Timestamps are positive, so a `lock` of 0 or null is none. */
bool shard_shows_lock(const json_t *reply);

/* --- spanner_protocol.c: checks the order of Percolator's requests between nodes, in any run.
 *
 * A node may use its own shard without messages, so the checks blame it only for what the other shards must have seen.
 * Transactions that the grader has planted are left to the scripts. */

/* Reads the whole trace. */
void need_protocol(struct play *);

#endif
