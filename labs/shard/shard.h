/* shard.h - what the files of the shard lab share. */
#ifndef DLAB_SHARD_H
#define DLAB_SHARD_H

#include "phase.h"
#include "shares.h"

/* --- shard_faults.c: random faults that are aimed at a membership change.
 *
 * A change takes a few milliseconds, so a fault that is timed by the clock rarely hits one. These faults begin with
 * the operator's request, one at a time:
 *
 * - Messages to one node are delayed, so that they arrive in a later epoch.
 * - n1 crashes after it has announced the change to all nodes but one.
 * - One node receives nothing, so the requests that it forwards take effect but time out. */

struct shard_faults {
	bool active;     /* a fault is in place */
	int64_t down_ms; /* how long n1 stays down after its crash */
};

/* Call this just before a join or leave is sent. The fault ends by itself within half a second. The state is borrowed
 * until the run's end, and starts as zero. */
void shard_disturb_change(struct play *, struct shard_faults *);

/* --- what every file of the lab uses --- */
/* The lesson's rules. */
enum {
	RULE_LINEARIZABILITY = 1, RULE_SINGLE_OWNERSHIP = 2, RULE_NO_COPIES = 3, RULE_BALANCE = 4,
	RULE_COMPLETED_CHANGES = 5, RULE_REBALANCING = 6, RULE_REPLIES = 7, RULE_MALFORMED = 8, RULE_MINIMAL_MOVEMENT = 9,
	RULE_RANGE_SCANS = 10, RULE_SCANS_DURING_SPLITS = 11, RULE_SCAN_COST = 12, RULE_SPLITTING = 13,
	RULE_PLACEMENT = 15, RULE_DURABILITY = 16, RULE_PLACEMENT_UNDER_LOAD = 17, RULE_LIVE_MIGRATION = 18,
	RULE_CRASH_SAFETY = 19, RULE_PROGRESS = 20, RULE_REPEATED_CHANGES = 21, RULE_HONEST_ERRORS = 22,
};

enum { SHARD_SETTLE_MS = 2000 }; /* after the last request of a storm, until no key is moving */

enum { CLIENTS = 8, FEW = 60 /* keys of a day */, HOT = 4 /* of them are asked for as often as all others */ };

struct table {
	const char **key;     /* all that were given a value */
	size_t n, cap;
	size_t skipped;       /* so many of their puts were left out by shrink */
	int64_t values;       /* so many were given: each is another one */
	lane_set members;     /* nodes that belong */
	const struct shares *now, *before; /* the last two looks */
	const char **placed;  /* keys that were put on a node, and that node */
	int *place;
	size_t placed_n;
	bool silence;         /* a request had no answer: nothing more is asked */
	lane_set changing;    /* shard_sequences.c: the node that joins or leaves next */
	struct shard_faults faults;
};

typedef void next_fn(struct play *, struct op *, struct rng *, struct buf *, void *);

/* --- shard_history.c --- */
int64_t shard_key_number(const char *key);
const struct op *shard_last_change(struct play *p, uint64_t before);
void shard_need_found(struct play *p);
void shard_need_one_table(struct play *p);

/* --- shard_clients.c --- */
struct table *shard_table(struct play *p);
const char *shard_new_key(struct play *p, struct table *t, bool in_order);
const char *shard_ask_get(struct play *p, const char *key);
const char *shard_ask_put(struct play *p, const char *key);
void shard_next_new(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *in_order);
void shard_next_get(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg);
void shard_see_answer(struct play *p, struct op *op, void *arg);
void shard_ask_many(struct play *p, next_fn *next, int64_t n, void *arg);
void shard_put_value(struct play *p, const char *key, int64_t value);
const char **shard_written_keys(struct play *p, size_t *n);
void shard_begin(struct play *p);

/* --- shard_scripts.c --- */
void shard_look(struct play *p, lane_set set, int64_t n);
void shard_need_share(struct play *p, lane_set set, int64_t more);
void shard_prove(struct play *p, lane_set set, int64_t n);
void shard_get_all(struct play *p, lane_set set, int64_t n);
void shard_play_script(struct play *p);

/* --- shard_directory.c --- */
void shard_place(struct play *p, lane_set set, int64_t n);
void shard_place_unwritten(struct play *p, lane_set set, int64_t n);
void shard_need_placed(struct play *p, lane_set set, int64_t n);
void shard_next_placing(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg);
void shard_judge_placements(struct play *p);

/* --- shard_scans.c --- */
void shard_scan_edges(struct play *p, lane_set set, int64_t n);
void shard_scan(struct play *p, lane_set set, int64_t n);
void shard_fill_and_scan(struct play *p, lane_set set, int64_t n);
void shard_need_live_scans(struct play *p, lane_set set, int64_t n);
void shard_next_growing(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg);
void shard_judge_scans(struct play *p);

/* --- shard_migration.c --- */
void shard_begin_day(struct play *p);
void shard_next_known(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg);
void shard_next_moving(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg);
int64_t shard_repeat_change(struct play *p, struct op *op, void *arg);
void shard_next_disturbed(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg);
void shard_judge_day(struct play *p);
void shard_judge_hash(struct play *p);
void shard_hand_over_twice(struct play *p);

/* --- steps for shard_changes.c --- */
/* Sends a join or leave for this node, and updates the expected members. The caller waits for the reply. */
const struct op *shard_send_change(struct play *, bool joins, lane_set node);
/* The same, but waits. The request must succeed. */
void shard_change(struct play *, bool joins, lane_set node);
/* Gives every key a new value. */
void shard_overwrite_all(struct play *);
/* Exactly one member lists each key. */
void shard_need_owners(struct play *);
/* The last node joins. Then every key can be read, and the history is linearizable. */
void shard_need_readable(struct play *);

/* --- shard_sequences.c: a variant of storm --- */
extern const struct test_phase shard_sparse_phases[];

/* --- shard_changes.c --- */
void shard_crash_in_first_join(struct play *);
void shard_tear_saves(struct play *);
extern const struct test_phase shard_change_phases[];

#endif
