/* txn_cycle.h - finds a shortest cycle of a given kind in the dependency graph. */
#ifndef DLAB_TXN_CYCLE_H
#define DLAB_TXN_CYCLE_H

#include "txn_graph.h"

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
