/* crdt.h - clients and checkers of the crdt lab's register, OR-Set and text.
 *
 * The grader cannot tell when a replica applies a remote update, so it bounds what each operation has observed. It
 * blames a node only for what it has certainly seen, and excuses it by all that it may have seen. */
#ifndef DLAB_CRDT_H
#define DLAB_CRDT_H

#include "kit.h"
#include "live_check.h"
#include "query.h"

#define CRDT_READ "{\"type\":\"read\"}"

/* The lesson's rules. */
enum {
	RULE_AVAILABILITY = 1, RULE_READ_YOUR_WRITES = 2, RULE_CONVERGENCE = 3, RULE_NO_SHARED_STATE = 4,
	RULE_GROW_ONLY = 6, RULE_MALFORMED = 7, RULE_COUNTER = 8, RULE_MONOTONIC_READS = 9, RULE_DECREMENTS = 10,
	RULE_VALIDITY = 11, RULE_ONE_WINNER = 12, RULE_CAUSALITY = 13, RULE_SET_CONTENTS = 15, RULE_OBSERVED_REMOVE = 16,
	RULE_ADD_WINS = 17, RULE_LIST_SEMANTICS = 18, RULE_BEYOND_THE_END = 19, RULE_TEXT_CONTENTS = 20,
	RULE_TOTAL_ORDER = 21, RULE_NO_INTERLEAVING = 22,
};

/* The lesson's bound: without faults, every update reaches every replica within this time. */
enum { CRDT_SYNC_MS = 3000 };

/* --- shared (crdt_replicas.c) --- */

/* In play_data. */
struct crdt_run {
	int64_t updates; /* writes or inserts so far, which numbers them; in a live check, also elements */
	size_t length;   /* of the text in the latest reply */
	bool has_skew;   /* text_play_skew has set the wall clocks */
	/* In a live check: */
	const struct op *last_ended[NODES_MAX];
	uint64_t last_update; /* where one ended */
};

/* The operations that were sent and may have taken effect, in the order of their calls. */
struct crdt_history {
	const struct op **op;
	size_t n;
};
struct crdt_history crdt_history(struct play *);

/* `earlier` was acknowledged before `later` began: on the same node, or before the replicas last synchronized. */
bool crdt_certainly_saw(const struct op *later, const struct op *earlier);
/* A chain of messages leads from the start of `earlier` to `later`. If `later` has no reply, it may run at any time. */
bool crdt_possibly_saw(struct play *, const struct op *later, const struct op *earlier);
/* The hint for a reply that lacks an update: a diagnosis if no message can have brought it. */
const char *crdt_why_missing(struct play *, const struct op *update, const struct op *read, const char *otherwise);

/* For plays: sends a request, or the generator's next one, to a node without waiting. */
struct op *crdt_send_body(struct play *, int node, const char *body);
struct op *crdt_send(struct play *, int node,
	void (*next)(struct play *, struct op *, struct rng *, struct buf *, void *));
/* Waits for a valid reply, which a replica owes even when it is isolated. */
const struct op *crdt_wait(struct play *, const struct op *);
/* Heals the network, lets the replicas synchronize, and makes a final read on each. */
void crdt_sync(struct play *);
/* Only these two nodes can exchange messages, for several gossip periods. Then all are isolated. */
void crdt_meet(struct play *, int a, int b);
/* The same, but messages travel in one direction only. */
void crdt_tell(struct play *, int from, int to);
/* Three nodes meet one pair at a time, in each of the six orders, so that updates arrive indirectly and before those
 * that they refer to. `update` is called three times in an order, for one isolated node each. */
void crdt_relay(struct play *, void (*update)(struct play *, int node, int step), void (*judge)(struct play *));

/* The "value" of a reply; borrowed until the run ends. */
const json_t *crdt_value(struct play *, const struct op *);
[[noreturn]] void crdt_fail_format(struct play *, const struct op *, const char *expected_value);
#define crdt_fail_format(p, ...) crdt_fail_format(CHECK_HERE(p), __VA_ARGS__)
/* "n1 returned [1,2] at 0.120 s" */
const char *crdt_say_value(struct play *, const struct op *);
/* With `as_sets`, lists may be in any order. */
bool crdt_same_value(const json_t *a, const json_t *b, bool as_sets);
/* Final reads with no update between them agree; with `as_sets`, in any order. */
void need_same_values(struct play *, bool as_sets, const char *hint);

/* --- crdt.c --- */
void gset_judge(struct play *);
void each_set(struct play *, const struct op *);

/* --- crdt_live.c --- */
extern const struct live_check crdt_live_checks[];

/* --- crdt_register.c --- */
void register_next(struct play *, struct op *, struct rng *, struct buf *body, void *);
void register_judge(struct play *);
void register_play_ties(struct play *);
void register_play_equal(struct play *);

/* --- crdt_orset.c --- */
void orset_next(struct play *, struct op *, struct rng *, struct buf *body, void *);
void orset_judge(struct play *);
void orset_play_rounds(struct play *);
void orset_play_relay(struct play *);
void orset_play_many_tags(struct play *);
void orset_play_stale_states(struct play *);

/* --- crdt_text.c --- */
void text_next_edit(struct play *, struct op *, struct rng *, struct buf *body, void *);
void text_each(struct play *, const struct op *);
void text_judge(struct play *);
void text_play_relay(struct play *);
void text_play_lone_edits(struct play *);
void text_play_skew(struct play *);

/* --- crdt_typing.c --- */
void text_play_typing(struct play *);
void text_play_unusual(struct play *);
void text_play_long(struct play *);

#endif
