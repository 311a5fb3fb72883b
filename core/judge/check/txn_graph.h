/* txn_graph.h - the dependency graph of a history of transactions, and the anomalies that need no search in it.
 *
 * Its size is linear in the history. Real-time order is not stored, because the search compares times directly. Edges
 * from many transactions to many others share a fan: a list of targets, of which each edge reaches a suffix. */
#ifndef DLAB_TXN_GRAPH_H
#define DLAB_TXN_GRAPH_H

#include "base/hash_table.h"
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

/* --- the versions of registers, shared by the two files that infer their order --- */
struct txn_version {
	int64_t key, value;              /* value TXN_NOTHING: the initial version */
	uint32_t txn;                    /* its writer */
	bool written, intermediate;
	struct txn_version *successor;   /* written by a transaction that read this version */
	struct txn_version *next_of_key; /* a list of the key's final writes, which starts at its initial version */
	uint32_t later[2];               /* fans of the writers of versions that follow it, or TXN_NONE */
	uint32_t first_done, last_begun; /* by key order in real time: of its writer and its readers; or TXN_NONE */
};

struct txn_versions {
	struct arena arena;
	struct txn_graph *graph;
	struct hash_table index;
	struct txn_version *all; /* [index.n] */
};

/* The version that a micro-operation read or wrote. */
struct txn_version *txn_version_of(struct txn_versions *, const struct txn_micro *);
/* The last access, or the last write, to the key among the first n micro-operations; or NULL. */
const struct txn_micro *txn_last_access(const struct txn *, size_t n, int64_t key, bool write);
/* It is the final write of a transaction that took effect. */
bool txn_version_installed(const struct txn_versions *, const struct txn_version *);

/* Sets `later` of the written versions, assuming that each key follows the order (enum txn_order). */
void txn_order_versions(struct txn_versions *, int order);

/* --- txn_components.c: strongly connected components of the dependency graph. Every cycle lies within one --- */
struct txn_subgraph {
	const struct txn_graph *graph;
	unsigned whys;    /* bit w: edges whose `why` is w belong to it */
	bool nonadjacent; /* an rw edge cannot follow another */
	uint32_t txns;    /* only the first so many transactions belong to it */
};

/* Each node (a transaction, or n + j for targets[j]) is two vertices: 2 * node + 1 if `nonadjacent` is set and it was
 * entered by an rw edge, else 2 * node. Sets component[vertex], to TXN_NONE if it is on no cycle. Returns true if any
 * vertex is on one. */
bool txn_components(const struct txn_subgraph *, uint32_t *component);

/* --- txn_cycle.c: finds a shortest cycle of a given kind in the dependency graph --- */
/* Each kind of cycle includes those before it here: a search for TXN_G_SINGLE allows at most one rw edge. */
struct txn_cycle_query {
	int kind;       /* TXN_G0 to TXN_G2 */
	int order;      /* enum txn_order: its edges are allowed too, each as one step however far it reaches */
	size_t longest; /* unless 0: the most edges that the cycle may have */
};

/* In the arena, with the kind and order that its edges really have; NULL if there is none.
 *
 * Without `longest`, an existing cycle is always found. Finding the shortest can take quadratic time, so a search that
 * has a cycle, or a `longest`, stops after work that is proportional to the graph. */
const struct txn_anomaly *txn_shortest_cycle(struct arena *, const struct txn_graph *, struct txn_cycle_query);

#endif
