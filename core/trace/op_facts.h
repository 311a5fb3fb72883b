/* op_facts.h - what several graders ask about the operations of a history. */
#ifndef DLAB_OP_FACTS_H
#define DLAB_OP_FACTS_H

#include "base/compare.h"
#include "history.h"
#include "proto.h"

/* Its reply's place in the trace, or its request's if it has no reply. */
static inline uint64_t op_last_seq(const struct op *op)
{
	return op->return_seq ? op->return_seq : op->call_seq;
}

static inline bool op_succeeded_before(const struct op *a, const struct op *b)
{
	return a->status == OP_OK && a->return_seq < b->call_seq;
}

/* A missing key and a failed precondition are results too: the store has executed the request. */
static inline bool op_has_kv_result(const struct op *op)
{
	return op->status == OP_OK ||
		(op->status == OP_FAILED && (op->code == ERROR_NO_KEY || op->code == ERROR_PRECONDITION));
}

/* For an array of pointers to operations. */
static inline int compare_op_returns(const void *a, const void *b)
{
	return compare_uint64(&(*(const struct op *const *)a)->return_seq, &(*(const struct op *const *)b)->return_seq);
}

#endif
