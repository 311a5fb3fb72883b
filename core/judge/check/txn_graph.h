/* txn_graph.h - the dependency graph of a history of transactions, and the anomalies that need no search in it.
 *
 * Its size is linear in the history. Real-time order is not stored, because the search compares times directly. Edges
 * from many transactions to many others share a fan: a list of targets, of which each edge reaches a suffix. */
#ifndef DLAB_TXN_GRAPH_H
#define DLAB_TXN_GRAPH_H

#include "check_txn.h"

/* Completes an edge that leads to the fan: `txn` is its `to`, and `value` its `next`. */
struct txn_target {
	int64_t value;
	uint32_t txn;
	uint32_t before, after; /* as in txn_edge; `before` may be TXN_NONE, which keeps the edge's own */
	bool last;              /* of its fan */
};

struct txn_arc {
	struct txn_edge edge; /* `to` is a transaction, or n + j for the fan from targets[j] onwards */
	uint32_t sibling;     /* the next arc from the same transaction, or TXN_NONE */
};

struct txn_graph {
	const struct txn *txns;     /* borrowed */
	uint32_t n;
	bool registers;
	bool *done;                 /* owned; [n] it is OK, or MAYBE and some read saw it */
	uint32_t *first_arc;        /* owned; [n] */
	struct txn_arc *arcs;       /* owned */
	struct txn_target *targets; /* owned */
	uint32_t arcs_n, targets_n;
	size_t arcs_cap, targets_cap;
	unsigned kinds;             /* bit k: found[k] is the first anomaly of kind k */
	struct txn_anomaly found[TXN_FIRST_CYCLE];
};

struct txn_options {
	bool registers; /* keys hold registers: TXN_APPEND overwrites, and a read's list has the value, or is empty */
	bool writes_follow_reads; /* registers: reading a version and then overwriting it is also a ww dependency */
	int key_order;            /* registers: enum txn_order; each key's versions are assumed to follow it */
};

void txn_graph_init(struct txn_graph *, const struct txn *, size_t n, const struct txn_options *);
void txn_graph_done(struct txn_graph *);

/* --- for the code that infers dependencies --- */

void txn_infer_lists(struct txn_graph *);
void txn_infer_registers(struct txn_graph *, const struct txn_options *);

/* Keeps the first anomaly of each kind. */
void txn_graph_report(struct txn_graph *, struct txn_anomaly);
/* Ignores an edge from a transaction to itself, and one to TXN_NONE. Only an rw edge may lead to a fan that includes
 * its own source. */
void txn_graph_link(struct txn_graph *, struct txn_edge);
/* Adds a target to the open fan, and returns the `to` of an edge that reaches it and those added later. */
uint32_t txn_graph_target(struct txn_graph *, struct txn_target);
void txn_graph_close_fan(struct txn_graph *);

#endif
