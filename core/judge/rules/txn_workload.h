/* txn_workload.h - clients and checker of Maelstrom's txn-rw-register and txn-list-append workloads.
 *
 *   { .begin = a function that calls txn_begin, .next = txn_next, .each = txn_each, .judge = need_isolation }
 *
 * The workload keeps its state in play_data, and each transaction in op->data. */
#ifndef DLAB_TXN_WORKLOAD_H
#define DLAB_TXN_WORKLOAD_H

#include "judge/check/txn_model.h"
#include "judge/lab/lab.h"

/* A longer transaction might not fit into one message. */
enum { TXN_LENGTH_MAX = 1000 };

/* A field that is zero has Maelstrom's default. */
struct txn_workload {
	bool registers;         /* txn-rw-register; else txn-list-append */
	const char *models;     /* --consistency-models, as txn_models_validate accepts them; strict-serializable */
	int key_count;          /* --key-count: keys in use at one time; 10 */
	int max_txn_length;     /* --max-txn-length: at most TXN_LENGTH_MAX; 4 */
	int max_writes_per_key; /* --max-writes-per-key: then a new key replaces it; 16 */
	/* Demand no more than Maelstrom: see txn_case.as_elle. Unlike there, a reply must repeat the request's steps. */
	bool maelstrom_only;
	/* Maelstrom has none of these: */
	bool either_kind;       /* in a live check: the first write sets `registers` */
	bool uniform_keys;      /* else each key is twice as likely as the one before it */
	unsigned abort_percent; /* so many transactions end with ["abort",null,null]; their op->extra is 1 */
	/* Advice on an anomaly; if it is or returns NULL, the verdict has general advice. */
	const char *(*hint)(struct play *, const struct txn_anomaly *);
};

/* The request, for a lab's `calls`. No error counts as an answer, as for Maelstrom's --availability. */
extern const struct call txn_calls[];

/* Copies the options; `models` is borrowed until the run ends. */
void txn_begin(struct play *, const struct txn_workload *);
void txn_next(struct play *, struct op *, struct rng *, struct buf *body, void *);
/* A live check's `request`, in place of txn_next. */
void txn_live_request(struct play *, struct op *);
/* Checks the format of a reply. */
void txn_each(struct play *, const struct op *);
/* The history so far satisfies every model. The verdict draws the anomaly. */
void need_isolation(struct play *);

/* --- for a lab's further checks --- */
const struct txn_workload *txn_workload_of(struct play *);
/* Clients have used the keys from 0 up to this one, exclusive. */
int64_t txn_key_limit(struct play *);
/* The operation's transaction, with its present status and what it read; NULL: it is none, or was never sent. */
struct txn *txn_of(struct play *, const struct op *);
/* A key that the generated transactions never use. */
int64_t txn_reserve_key(struct play *);
/* Sends a transaction, and does not wait. It must not repeat a write. */
struct op *txn_send(struct play *, int node, const struct txn_micro *, size_t n);
/* Reads n consecutive keys in one transaction, and waits until it has ended. */
const struct op *txn_read_keys(struct play *, int node, int64_t first, size_t n);

/* What a verdict expects of a reply whose steps differ from its request's. */
#define TXN_SAME_STEPS "the request's operations in the same order, with the same keys and written values"

#endif
