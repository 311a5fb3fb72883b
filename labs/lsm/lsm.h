/* lsm.h - what the files of the lsm lab share. */
#ifndef DLAB_LSM_H
#define DLAB_LSM_H

#include "claims.h"
#include "kit.h"

/* --- lsm_client.c: the one client of the lsm lab. It sends one request at a time, and checks each read.
 *
 * A read must return the key's last acknowledged write, or a later write that a crash left without a reply. Once a
 * read has returned such a write, it counts as acknowledged. */

enum { LSM_SERVER = 0, LSM_KEYS = 1000000, LSM_ALL_TABLES = 1000, LSM_SHORT = 12, LSM_LONG = 1500 };

/* The numbers of the lesson's rules. */
enum {
	RULE_LATEST_WRITE = 1, RULE_SCANS = 2, RULE_DURABILITY = 3, RULE_ATOMICITY = 4, RULE_STABLE_READS = 5,
	RULE_STATISTICS = 9, RULE_FLUSH = 10, RULE_READABLE_FILES = 11, RULE_PROBES = 12, RULE_SAFE_FLUSH = 14,
	RULE_MERGE = 15, RULE_TOMBSTONES = 16, RULE_SPACE = 17, RULE_SAFE_COMPACTION = 18, RULE_SPLIT = 19,
	RULE_TABLET_SCOPE = 20, RULE_SAFE_SPLIT = 21, RULE_ATOMIC_SPLIT = 22,
};

/* These send a request, and do not wait. lsm_send_put makes up a unique value of `length` letters and digits, at least
 * LSM_SHORT. lsm_send_value takes any string that lasts for the run. */
const struct op *lsm_send_put(struct play *, int64_t key, size_t length);
const struct op *lsm_send_value(struct play *, int64_t key, const char *value);
const struct op *lsm_send_delete(struct play *, int64_t key);
const struct op *lsm_send_flush(struct play *);
const struct op *lsm_send_compact(struct play *, int64_t key, int64_t count);
const struct op *lsm_send_split(struct play *, int64_t key);
const struct op *lsm_send_get(struct play *, int64_t key);
const struct op *lsm_send_scan(struct play *, int64_t start, int64_t end);
const struct op *lsm_send_stats(struct play *, int64_t key);
const struct op *lsm_send_again(struct play *, const struct op *);

/* Waits for the reply, which must come, and checks it. */
const struct op *lsm_finish(struct play *, const struct op *);
/* An integer field of a finished request's reply. */
int64_t lsm_field(const struct op *, const char *name);
/* What a finished get has returned; NULL if it found no value. */
const json_t *lsm_value_of_get(struct play *, const struct op *);
/* The value of a put, in the run's arena; NULL for a delete. */
const char *lsm_value(const struct op *);
/* The hint, preceded by a question about fixed sizes if the run has stored much. */
const char *lsm_hint(struct play *, const char *hint);
/* A valid put or delete. */
bool lsm_is_write(const struct op *);
/* It was sent by lsm_send_put. */
bool lsm_has_unique_value(const struct op *);

/* A live check's `request` and `each`. */
void lsm_live_request(struct play *, struct op *);
void lsm_live_each(struct play *, const struct op *);

/* --- lsm_structure.c: checks what a request does to the structure of the tree, as `stats` and the data folder show it.
 *
 * The checks compare the statistics before and after a request, so they hold whatever earlier crashes have left. They
 * allow a split to share or to rewrite the parent's SSTables, and a flush to write one SSTable for all tablets. */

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
