/* check_txn.h - are these transactions on lists serializable, and if not, how are they not?
 *
 * The method of Elle (Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies from Experimental Observations", VLDB
 * 2020). Clients append values to lists and read whole lists. A list shows the order in which it was appended to; so
 * reads tell which transaction must stand before which. Names are those of Adya ("Weak Consistency", MIT 1999):
 *
 *   ww  both append to a key, one right after the other        G0        a cycle of ww alone
 *   wr  one reads what the other appended last                 G1c       of ww and wr
 *   rw  one reads a list as it was before the other appended   G-single  with exactly one rw
 *                                                              G2        with two or more rw
 *                                                              G-nonadjacent: a G2 with no two rw in a row
 *
 * Every anomaly that is found is one: its witness proves it. That nothing is found proves that there is an order only
 * when reads show all that was appended; what no read shows may hide something. What ended without an answer counts as
 * done when somebody saw it, and is left out otherwise.
 *
 * Pure: no trace, no clock, no chance. The time is linear in the size of what was read (but for a logarithm) while all
 * is well. This header has the input and the anomalies; txn_model.h has the checks. */
#ifndef DLAB_CHECK_TXN_H
#define DLAB_CHECK_TXN_H

#include "consistency.h"
#include "history_file.h"

enum txn_f { TXN_APPEND, TXN_READ };
/* FAILED: it definitely did not happen. MAYBE: no answer. */
enum txn_status { TXN_OK, TXN_FAILED, TXN_MAYBE };

#define TXN_NOTHING INT64_MIN /* instead of a value: the list was empty */
#define TXN_NONE UINT32_MAX   /* instead of a transaction */

struct txn_micro {
	int f;               /* enum txn_f */
	int64_t key;
	int64_t value;       /* append: no value is appended to a key twice */
	const int64_t *list; /* borrowed; read: what it showed; counts in a transaction that is OK */
	size_t list_n;
};

struct txn {
	uint64_t call, ret;  /* places in one sequence of events; ret counts when it is OK */
	int client;          /* a client's transactions are given in the order in which it ran them */
	int status;          /* enum txn_status */
	const struct txn_micro *micro; /* borrowed; in their order */
	size_t micro_n;
	size_t index;        /* the caller's own: its place in the caller's history */
	bool final;          /* registers: it ran after the store had converged, so it read the last version of each key */
};

/* What must be kept besides the values. CLIENTS: what a client did before stands before ("strong session"). REAL_TIME:
 * what ended before another began stands before it ("strict"). */
enum txn_order { TXN_ANY_ORDER, TXN_CLIENTS, TXN_REAL_TIME };

enum txn_kind {
	TXN_INTERNAL,     /* a transaction disagrees with what it did and saw itself */
	TXN_DUPLICATE,    /* a list shows a value twice */
	TXN_INCOMPATIBLE, /* of two reads of a key, neither is the beginning of the other */
	TXN_GARBAGE,      /* a list shows what nobody appended */
	TXN_G1A,          /* aborted read: it shows what a failed transaction appended */
	TXN_DIRTY_UPDATE, /* a committed append follows a failed one */
	TXN_G1B,          /* intermediate read: it ends between two appends of another transaction */
	TXN_FUTURE_READ,  /* a transaction reads a value that it writes only later */
	TXN_LOST_UPDATE,  /* two transactions read the same version of a key, and both write that key */
	TXN_CYCLIC_VERSIONS, /* a G0 cycle within one register */
	TXN_G0, TXN_G1C, TXN_G_SINGLE, TXN_NONADJACENT, TXN_G2,
	TXN_KINDS,
	TXN_FIRST_CYCLE = TXN_CYCLIC_VERSIONS
};

#define TXN_KIND(kind) (1u << (kind))

enum txn_why { TXN_WW, TXN_WR, TXN_RW, TXN_BY_CLIENT, TXN_BY_TIME };

struct txn_edge {
	uint32_t from, to; /* transactions, as given */
	int why;           /* enum txn_why */
	/* enum txn_order. Unless it is TXN_ANY_ORDER, `next` follows `value` because transaction `before`, which read or
	 * wrote `value`, precedes `after` in this order, and that one read or wrote `next`. */
	int key_order;
	uint32_t before, after;
	int64_t key;       /* ww, wr, rw */
	int64_t value;     /* ww, wr: appended by `from`; rw: the last that `from` saw, or TXN_NOTHING */
	int64_t next;      /* ww, rw: appended by `to` */
	bool is_unread;    /* ww on lists: no read has `next`, so it can only be after `value`, which a read has */
};

struct txn_anomaly {
	int kind;          /* enum txn_kind */
	/* Not a cycle: whose read is wrong, which of its micro-operations; G1a, G1b: `other` appended the value; INCOMPATIBLE,
	 * LOST_UPDATE: the other read; INTERNAL: other == txn, or the append that stands in the wrong order (`other`,
	 * `other_micro`); DIRTY_UPDATE: `other` appended the value and failed, then `updater` appended `next`. */
	size_t txn, micro, other, other_micro, updater;
	int64_t key, value, next; /* INCOMPATIBLE, LOST_UPDATE: no value */
	/* A cycle: each edge begins where the one before ends. */
	const struct txn_edge *edges;
	size_t edges_n;
	int order; /* enum txn_order: the order that the cycle needs */
};

/* --- txn_explain.c: puts a transaction anomaly into words, with the keys and values of the user's history --- */
/* Transaction i must be operation i of the history. */
struct consistency_report txn_explain(struct arena *, const struct history_file *, const struct txn_anomaly *);

/* --- txn_serial_order.c: an exact search for a strict serial order of transactions on registers --- */
struct serial_search {
	int64_t initial; /* what a read sees if the key was never written */
	bool unique;     /* no value is written to a key twice */
	bool brief;      /* a long or very concurrent history gets a budget that is linear in its length */
};

/* A read's `value` is what it saw. */
struct consistency_report txn_serial_order(struct arena *, const struct txn *, size_t n, struct serial_search);

#endif
