/* zab.h - what the files of the zab lab share. */
#ifndef DLAB_ZAB_H
#define DLAB_ZAB_H

#include "scene.h"

/* --- zab_rules.c: the safety rules of Zab, checked on the messages and the report that the lesson prescribes.
 *
 *   vote {leader, epoch, zxid}
 *   new_epoch {epoch}                                  ack_epoch {epoch, current_epoch, zxid}
 *   new_leader {epoch, after, txns: [{zxid, value}]}   ack_leader {epoch, zxid}
 *   propose {zxid, value}                              ack {epoch, zxid}
 *   apply {zxid}
 *
 * A transaction follows the previous counter of its epoch, or else the epoch's initial history. So the transactions
 * form a tree, and one zxid identifies a whole history. A leader sends nothing to itself: its new_leader is its own
 * promise, and its proposal is its own acknowledgement. */

#define ZAB_PAPER "Junqueira, Reed and Serafini: Zab (2011), "

enum { ZAB_EPOCH = 1000000, ZAB_BUCKETS = 256 }; /* a zxid is epoch * ZAB_EPOCH + counter */

/* The lesson's rules that this lab's own checks cite. */
enum {
	RULE_FORMAT = 1, RULE_VOTES_WHILE_LOOKING = 2, RULE_ELECTION = 3, RULE_NO_QUORUM = 4, RULE_ONE_PROMISE = 6,
	RULE_KEPT_PROMISES = 7, RULE_DISCOVERY_QUORUM = 8, RULE_CURRENT_EPOCH = 9, RULE_RECENT_VOTES = 10,
	RULE_DURABILITY = 11, RULE_ESTABLISHING = 12, RULE_STABILITY = 13, RULE_LINEARIZABILITY = 14,
	RULE_CONSECUTIVE = 19, RULE_NO_GAPS = 20, RULE_HISTORY_TRANSFER = 21, RULE_COMMIT = 22, RULE_PRIMARY_ORDER = 23,
	RULE_DELIVERY = 24, RULE_LEADER_COMPLETENESS = 28, RULE_PRIMARY_INTEGRITY = 29, RULE_TRUNCATION = 30,
	RULE_DURABLE_HISTORY = 31, RULE_ONLY_VOTERS = 36, RULE_OBSERVERS_NEVER_LEAD = 37, RULE_OBSERVERS_DELIVER = 38,
	RULE_LOCAL_READS = 39
};

/* Histories are ordered by current epoch, and then by last zxid. */
struct zab_position {
	int64_t epoch, zxid;
};

/* What a node has committed itself to in the messages checked so far. */
struct zab_node {
	int64_t promised;
	int promised_to;
	struct zab_position saved;
	int64_t delivered;
	uint64_t promised_at, saved_at, started_at, delivered_at; /* places in the trace */
};

/* Everything is in the run's arena. */
struct zab {
	lane_set voters;
	struct zab_epoch *epochs;
	struct zab_txn *txns[ZAB_BUCKETS];
	struct zab_node node[NODES_MAX];
	uint64_t request[CLIENTS_MAX];     /* each client's latest */
	int64_t delivered;                 /* the highest at any node */
	uint64_t delivered_at;

	/* For tests to read. They are up to date on every fabric. */
	const struct event *new_epoch;     /* the latest; NULL: none */
	int64_t discovered, established;   /* the highest epoch with a new_leader; with a quorum of acknowledgements */
	int discoverer, leader;            /* the leaders of those epochs */
	bool leader_restarted;             /* since it established its epoch */
	int64_t reported[NODES_MAX];       /* the last zxid that each node has delivered since it started */
};

/* The run's state, created at the first call. The test's config lists the observers. */
struct zab *zab_of(struct play *);
/* Call for every event. Fails the test at the first broken rule. */
void zab_watch(struct play *, const struct event *);
/* Call once at the end. Where the trace's order across nodes is not exact, the rules are checked only here. */
void zab_finish(struct play *);
/* "2000005 (2:5)" */
const char *zab_say_zxid(struct play *, int64_t zxid);

/* --- zab_crashes.c: a follower crashes while it saves the first proposal of an epoch (parts/boundary_crashes.h) --- */
/* For a test of the store with three voters. */
void zab_crash_in_first_proposal(struct play *);

/* --- zab_epochs.c: the steps of the scripts that wait for an election or an epoch, or disturb one --- */
enum {
	SETTLE_MS = 5000, /* to elect a leader, to establish an epoch, or to bring a node up to date */
	POLL_MS = 100
};

/* They continue with kv_store_words. */
extern const struct scene_word zab_epoch_words[];

/* Waits until the connected nodes name one of themselves, and the isolated ones are looking. Returns that leader. */
lane_set zab_elected(struct play *);
/* Waits until a connected node has established an epoch. */
lane_set zab_await_leader(struct play *);
/* The leader of the latest established epoch, or -1 if it has crashed. */
int zab_current_leader(struct play *);
/* How far the latest epoch has come, for a verdict. */
const char *zab_say_progress(struct play *);

#endif
