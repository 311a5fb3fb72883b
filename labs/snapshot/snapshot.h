/* snapshot.h - what the files of the snapshot lab share. */
#ifndef DLAB_LAB_SNAPSHOT_H
#define DLAB_LAB_SNAPSHOT_H

#include "claims.h"
#include "live_check.h"

/* --- snapshot_cut.c: checks a Chandy-Lamport snapshot against the messages that the lesson prescribes.
 *
 *   deposit {amount}     marker {id}
 *
 * On a FIFO channel, the marker divides the deposits into those sent before the cut and those sent after it. Each of
 * the former must be in the receiver's recorded balance or in its recorded channel state, and not in both. None of the
 * latter may be in either. So the trace and a node's channel states determine the balance that it must have recorded,
 * and two errors that cancel out in the total are still found. */

/* The numbers of the lesson's rules. */
enum {
	RULE_FUNDS = 1, RULE_DEPOSITS = 2, RULE_CONSERVATION = 3, RULE_MARKERS = 7, RULE_CONSISTENT_CUT = 8,
	RULE_NO_EARLY_RESULT = 9, RULE_TERMINATION = 10, RULE_CHANNEL_STATE = 11, RULE_BANK_OPEN = 12,
	RULE_NO_TIMEOUTS = 13, RULE_ONE_RECORDING = 14, RULE_INDEPENDENT_SNAPSHOTS = 15, RULE_ROLLBACK = 16,
	RULE_DURABILITY = 17, RULE_UNKNOWN_SNAPSHOT = 18, RULE_OLD_DEPOSITS = 19, RULE_OLD_MARKERS = 20,
};

struct deposit {
	struct deposit *older;
	const struct event *sent;
	uint64_t arrived; /* its place in the trace; 0: in flight */
	int64_t amount;
};

struct marker {
	uint64_t sent, arrived; /* places in the trace; 0: not yet */
};

struct snapshot {
	struct snapshot *older;
	int64_t id;
	uint64_t trigger[NODES_MAX]; /* the first request or marker for each node; 0: none yet */
	int64_t restored[NODES_MAX]; /* each node's recorded balance plus its channel states, once they are checked */
	const struct op *collected[NODES_MAX]; /* the collect that was checked for `restored` */
	struct marker *markers;      /* by sender and receiver */
};

/* The messages since the start or the last restore. Everything is in the run's arena. */
struct epoch {
	int64_t opening[NODES_MAX]; /* the balances at its start */
	struct deposit *deposits;   /* the newest first */
	struct snapshot *snapshots; /* likewise */
	bool has_stale_messages;    /* messages from before the restore were in flight when it began */
};

/* Call for every event. Fails the test at a malformed message or a second marker on a channel. */
void snapshot_watch(struct epoch *, struct play *, const struct event *);
/* NULL if no client has requested it in this epoch. */
struct snapshot *snapshot_find(const struct epoch *, int64_t id);
/* If `collect` has succeeded, the node must have received all markers by then. */
void need_not_premature(struct play *, const struct snapshot *, const struct op *collect);
bool snapshot_has_sent_all_markers(struct play *, const struct snapshot *);
/* Fails the test because `collect` is still refused, and names the marker that is missing. */
[[noreturn]] void snapshot_fail_incomplete(struct play *, const struct snapshot *, const struct op *collect);
/* Checks a successful `collect`, after the snapshot has completed on all nodes. Sets the node's `restored`. */
void need_consistent_cut(const struct epoch *, struct play *, struct snapshot *, const struct op *collect);

/* Sets every node's `restored` from the messages alone, once all markers are sent. */
void snapshot_derive_restored(const struct epoch *, struct play *, struct snapshot *);

/* --- snapshot_bank.c: the clients of the lab `snapshot`, and their audit of a bank with one account per node.
 *
 * A request's op holds the transfer's receiver or the snapshot's ID in `key`, and the amount in `value`. */

enum { OPENING_BALANCE = 10000, NOT_COMPLETE = 11, NO_SUCH_SNAPSHOT = 20, INSUFFICIENT_FUNDS = 22 };

/* The lab's `watch`. It owns play_data. */
void branches_watch(struct play *, const struct event *);

/* Three different nodes, chosen by the seed. */
struct cast {
	int a, b, c;
};
/* The latest choice, for a phase that continues with the nodes of the one before. */
struct cast *branches_cast(struct play *);

/* These send one request, and require a valid reply within 5 s. */
void branches_transfer(struct play *, int from, int to, int64_t amount);
void branches_snapshot(struct play *, int node, int64_t id);
void branches_collect(struct play *, int node, int64_t id);

/* A `collect` succeeds only after all markers. The snapshot is NULL if no client has requested it. */
void branches_check_collect(struct play *, const struct snapshot *, const struct op *, int64_t id);
/* The snapshot is unknown or incomplete at the node, so `restore` must get error 20. */
void branches_restore_incomplete(struct play *, int node, int64_t id);
/* Once all deposits to the node have arrived, it must refuse one more than its balance, and then send all of it. No
 * channel to it may be held. */
void branches_spend_all(struct play *, int from, int to);

/* A workload's `next`. `weights` points to five unsigned numbers: for transfer, balance, a new snapshot, another
 * initiator of the latest one, and collect. NULL: only transfers. */
void branches_next(struct play *, struct op *, struct rng *, struct buf *body, void *weights);

/* Waits until no deposit or marker is in flight. */
void branches_drain(struct play *);
/* Ends all faults. Then checks the replies, the balances and every snapshot of this epoch. */
void branches_audit(struct play *);
/* What happens from here to the next restore is rolled back, and is not checked. */
void branches_abandon(struct play *);
/* One of the snapshots that have passed an audit, at random; NULL if there is none. */
const struct snapshot *branches_any_snapshot(struct play *);
/* The audited snapshot with this ID. */
const struct snapshot *branches_audited(struct play *, int64_t id);
/* Restores the snapshot on all nodes, and leaves the faults in place. A call of branches_restore must follow. */
void branches_restore_early(struct play *, const struct snapshot *);
/* Crashes and restarts `crashed`, and restores the snapshot on all nodes. Then ends all faults, so that delayed
 * deposits from before the restore arrive. Checks the balances after both steps, and that no abandoned snapshot
 * completes. With `records`, all nodes start a new snapshot before the delayed messages arrive. */
void branches_restore(struct play *, lane_set crashed, const struct snapshot *, bool records);

/* --- snapshot_live.c: the live check of the lab `snapshot`: each collected part belongs to a consistent cut --- */
void snapshot_live_begin(struct play *);
void snapshot_live_request(struct play *, struct op *);
void snapshot_live_each(struct play *, const struct op *);
void snapshot_live_watch(struct play *, const struct event *);

#endif
