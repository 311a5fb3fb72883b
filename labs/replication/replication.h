/* replication.h - what the files of the replication lab share. */
#ifndef DLAB_REPLICATION_H
#define DLAB_REPLICATION_H

#include "live_check.h"

/* The lesson's rules. */
enum {
	RULE_VALIDITY = 1, RULE_CURRENT_LEADER = 2, RULE_NO_GOING_BACK = 3, RULE_CONVERGENCE = 4, RULE_NO_WAITING = 5,
	RULE_DURABILITY = 6, RULE_READ_YOUR_WRITES = 9, RULE_MONOTONIC_READS = 10, RULE_BOUNDED_WAITING = 11,
	RULE_MAJORITY_COMMIT = 12, RULE_SYNC_LINEARIZABILITY = 13, RULE_SYNC_PROGRESS = 14, RULE_FOLLOWERS_REFUSE = 15,
	RULE_PROMOTION = 16, RULE_NO_LOST_WRITES = 17, RULE_FENCING = 18, RULE_OLD_EPOCHS = 19, RULE_HONEST_ERRORS = 20,
	RULE_COMMIT_AT_TAIL = 22, RULE_CHAIN_LINEARIZABILITY = 23, RULE_CHAIN_PROGRESS = 24, RULE_LOCAL_READS = 25,
	RULE_RECONFIGURATION = 26, RULE_MALFORMED = 27,
};

enum {
	KEYS = 3,
	REPLY_MS = 5000,
	ATTEMPT_MS = 400,    /* the timeout of a request that need not succeed */
	CONVERGE_MS = 3000,
	DETECT_MS = 150,     /* from a crash in the chain to the operator's failover */
};
/* As a workload's node: the clients choose their own, and a phase sends the part's `last` request. */
enum { CHOSEN_BY_LAB = NODES_MAX };
enum request { WRITE, READ, FAILOVER, REQUESTS };

struct store {
	int64_t writes, keys, epoch; /* how many were used so far */
	int leader, old_leader;      /* as the operator knows them */
	int64_t leader_epoch;
	int64_t skipped_epoch;       /* an unused one below `epoch`; 0: none */
	lane_set chain;              /* its order is that of the node names */
	struct slice token[CLIENTS_MAX];
	bool repeats_value;          /* a user has written a value to a key twice */
};

/* --- replication_clients.c --- */
struct store *repl_store(struct play *p);
bool repl_has_mode(struct play *p, const char *mode);
int repl_tail_of(lane_set chain);
const char *repl_request_body(struct play *p, enum request type, int64_t key_index, struct slice token);
struct op *repl_send_request(struct play *p, int node, enum request type, int64_t key);
void repl_next_sticky(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg);
void repl_next_roaming(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg);
void repl_keep_token(struct play *p, const struct op *op);
void repl_next_with_failovers(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg);
void repl_follow_failover(struct play *p, const struct op *op);

/* --- replication_safety.c --- */
bool repl_is_write(const struct op *op);
int64_t repl_value_in(struct play *p, struct slice body);
/* "n1 returned 5 at 0.120 s", for a read that succeeded. */
const char *repl_say_read(struct play *p, const struct op *read);
void repl_check_safety(struct play *p);

/* --- replication_live.c --- */
extern const struct live_check repl_live_checks[];

/* --- replication_diagnosis.c: hints, in the run's arena --- */
/* A replaced leader completed this request after the failover. */
const char *repl_why_unfenced(struct play *, const struct op *failover, const struct op *request);
/* The failover's node lacks this acknowledged write. */
const char *repl_why_lost(struct play *, const struct op *write, const struct op *failover);

/* --- replication_liveness.c --- */
const struct op *repl_demand(struct play *p, const struct op *op, const char *because, const char *hint);
const struct op *repl_demand_access(struct play *p, int node, enum request type, int64_t key);
void repl_write_at(struct play *p, lane_set at, int64_t n);
void repl_read_at(struct play *p, lane_set at, int64_t unused);
void repl_need_convergence(struct play *p, lane_set unused, int64_t none);
void repl_judge_async(struct play *p);
void repl_owe_replies_during_faults(struct play *p);
void repl_judge_chain(struct play *p);

/* --- replication_scripts.c --- */
void repl_need_old_epoch_rejected(struct play *p, int node, const char *more);
void repl_promote(struct play *p, lane_set at, int64_t unused);
/* Mode async: n1 crashes after each file write of a request, starting from an empty data folder. */
void repl_crash_in_first_write(struct play *p);
void repl_play_script(struct play *p);
void repl_fail_over_twice(struct play *p);
bool repl_has_five_nodes(struct play *p);
void repl_lead_again(struct play *p);

/* --- replication_load.c; the first five are words of scripts --- */
/* Mode async: this follower misses a write for over a minute. */
void repl_miss_one_write(struct play *, lane_set follower, int64_t unused);
/* Mode async: this follower misses a long log during a partition. Only it is up afterwards. */
void repl_catch_up(struct play *, lane_set follower, int64_t unused);
/* Mode sync: the leader crashes, and a follower that has missed a long log takes over. */
void repl_promote_far_behind(struct play *, lane_set leader, int64_t unused);
/* Many concurrent writes of different keys, and then reads. All must succeed. */
void repl_burst(struct play *, lane_set at, int64_t unused);
/* Isolates the leader or the head, and sends it the same write twice. */
void repl_repeat_write(struct play *, lane_set at, int64_t unused);
/* Mode async: the message with one write reaches a follower after those with the next. */
void repl_deliver_late(struct play *);
/* Mode async: a key gets an earlier value again. repl_check_safety must not run afterwards. */
void repl_restore_value(struct play *);
/* Many reads wait for their tokens at one follower. */
void repl_move_to_lagging(struct play *);
void repl_move_to_isolated(struct play *);

/* --- replication_chain.c --- */
void repl_fail_middle(struct play *p);
void repl_fail_ends(struct play *p);
void repl_play_chain_storm(struct play *p);

/* --- replication_rules.c: rules about one node's replies, which hold in every run of their mode --- */
/* "n2 acknowledged the failover at 1.347 s" */
const char *say_acknowledged(struct play *, const struct op *);

/* Mode async: a node never returns an older value of a key after a newer one, to any client. Reads with a token are
 * left out, because a node may forward them. */
void need_no_going_back(struct play *);
/* Mode sync: a node other than n1 refuses reads and writes with error 11 until it is sent a failover. */
void need_followers_refuse(struct play *);
/* Fails unless this request, which went to such a node, was refused in that way. */
void need_refused_by_follower(struct play *, const struct op *);
/* Mode sync: a failover succeeds only if it has heard from a node of every majority, and no higher epoch had
 * succeeded before it was sent. */
void need_fenced_failovers(struct play *);

#endif
