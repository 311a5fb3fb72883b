/* txn_components.h - strongly connected components of the dependency graph. Every cycle lies within one. */
#ifndef DLAB_TXN_COMPONENTS_H
#define DLAB_TXN_COMPONENTS_H

#include "txn_graph.h"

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

#endif
