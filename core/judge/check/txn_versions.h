/* txn_versions.h - the versions of registers, shared by the two files that infer their order. */
#ifndef DLAB_TXN_VERSIONS_H
#define DLAB_TXN_VERSIONS_H

#include "pair_index.h"
#include "txn_graph.h"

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
	struct pair_index index;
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

#endif
