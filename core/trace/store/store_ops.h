/* store_ops.h - reads the operations of a finished run without loading its trace. */
#ifndef DLAB_STORE_OPS_H
#define DLAB_STORE_OPS_H

#include "store.h"

/* Both are borrowed for the call. The operation has only its numbers and its answer, and `type` is its `f`. */
typedef void store_op_visitor(void *ctx, const struct op *, struct slice type);
/* In the order of the history. 0, or -1 and an error. */
[[nodiscard]] int store_each_op(struct store_run *, store_op_visitor *, void *ctx, struct err *);

#endif
