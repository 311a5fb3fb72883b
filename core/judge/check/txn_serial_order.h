/* txn_serial_order.h - an exact search for a strict serial order of transactions on registers. */
#ifndef DLAB_TXN_SERIAL_ORDER_H
#define DLAB_TXN_SERIAL_ORDER_H

#include "check_txn.h"
#include "consistency.h"

struct serial_search {
	int64_t initial; /* what a read sees if the key was never written */
	bool unique;     /* no value is written to a key twice */
	bool brief;      /* a long or very concurrent history gets a budget that is linear in its length */
};

/* A read's `value` is what it saw. */
struct consistency_report txn_serial_order(struct arena *, const struct txn *, size_t n, struct serial_search);

#endif
