/* register_scan.h - linear-time passes over register histories that avoid or shorten the search for an order. */
#ifndef DLAB_REGISTER_SCAN_H
#define DLAB_REGISTER_SCAN_H

#include "consistency.h"

/* Drops operations with an unknown outcome whose value nothing observes. Any valid order stays valid without them, and
 * each would double the search space. */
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
