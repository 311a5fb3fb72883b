/* txn_serial_order.h - an exact search for a strict serial order of transactions on registers. */
#ifndef DLAB_TXN_SERIAL_ORDER_H
#define DLAB_TXN_SERIAL_ORDER_H

#include "check_txn.h"
#include "consistency.h"

/* A read's `value` is what it saw, which is `initial` if the key was never written. unique: no value is written to a
 * key twice. Then a long or very concurrent history gets only a short search. */
struct consistency_report txn_serial_order(struct arena *, const struct txn *, size_t n, int64_t initial, bool unique);

#endif
