/* point_of_no_return.h - the time after which a failure on sim needs no further fault or luck.
 *
 * The method is Antithesis's. The run is repeated up to a time, and continued with other network randomness and no new
 * faults (struct continuation). Bisection finds an instant after which all continuations break the rule, and before
 * which one does not. A few continuations are a sample, so the result is a lead and not a proof. */
#ifndef DLAB_POINT_OF_NO_RETURN_H
#define DLAB_POINT_OF_NO_RETURN_H

#include "shrink.h"
#include "style.h"

enum { CONTINUATIONS = 4 };

struct point_of_no_return {
	int64_t t_ns;
	uint64_t seq;      /* the first event at that time */
	struct buf events; /* owned; the first few at that time, as rows */
};

/* For the original failure of the shrink, with its workers, its `stop` and a further quarter of its budget. False if
 * those end the search, or if the continuations fail from the start, or never all fail. */
bool point_of_no_return_find(struct point_of_no_return *, const struct shrink *, const struct style *);

#endif
