/* shrink_search.h - the order in which `dlab shrink` tries to leave out operations and faults.
 *
 * Removing one item shifts the timing of all later ones, so a failure may vanish although the item played no part in
 * it. The search therefore works from the end of the run, which leaves the earlier events as they are. Next it removes
 * whole clients, which shifts the other clients least, and then blocks of faults and blocks of operations. When no
 * block can be removed, it tries random subsets, which change the timing in other ways. */
#ifndef DLAB_SHRINK_SEARCH_H
#define DLAB_SHRINK_SEARCH_H

#include "ddmin.h"
#include "shrink.h"

/* `try` is called with the shrink, and updates its `kept` on a hit. Returns 0, or -1 if `try` did. */
int shrink_search(struct shrink *, ddmin_try try);

#endif
