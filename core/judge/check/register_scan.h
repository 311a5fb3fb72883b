/* register_scan.h - cheap passes over register histories that avoid or shorten the search for an order. */
#ifndef DLAB_REGISTER_SCAN_H
#define DLAB_REGISTER_SCAN_H

#include "consistency.h"

/* The model has one register, or one for each key. */
bool lin_has_registers(const struct lin_model *);

static inline bool lin_is_refused(const struct lin_op *op)
{
	return op->f == LIN_CAS && !lin_is_maybe(op) && !op->result;
}

static inline int64_t lin_value_seen(const struct lin_op *op)
{
	return op->f == LIN_CAS ? op->from : op->result;
}

/* Pointers to the operations, in the arena. Those with an unknown outcome come last. */
const struct lin_op **lin_in_return_order(struct arena *, const struct lin_op *, size_t n);
/* A copy of a run's history as `dlab check` would read it: registers start as nil, and a refused cas is left out. */
struct consistency_case lin_as_case(struct arena *, const struct lin_model *, const struct lin_op *, size_t n);

/* Drops operations with an unknown outcome whose value nothing observes. Any valid order stays valid without them, and
 * each would double the search space. The operations may be in any order. If they include a refused cas, which any
 * such operation may explain, all of them stay. */
struct consistency_case register_drop_unobserved(struct arena *, const struct consistency_case *);
/* A write of unknown outcome whose value no read returns and no cas expects is as good as any other such write. Giving
 * them all one value changes no verdict, but lets the search count them, instead of trying each subset. Unlike
 * dropping them, this also works in a history with a refused cas, which such a write may explain. */
void register_merge_unobserved(struct lin_op *, size_t n);
/* Finds the first read or cas that sees a value that was certainly overwritten, or not yet written. A failure proves
 * that the history is not linearizable. A pass proves nothing. */
struct consistency_report register_find_stale_read(struct arena *, const struct consistency_case *);
/* A copy for checks in real time. An update with an unknown outcome that is the only source of a value that some
 * operation saw has taken effect, so it completes when the first such operation does. Event numbers may then repeat. */
struct consistency_case register_complete_observed(struct arena *, const struct consistency_case *);

#endif
