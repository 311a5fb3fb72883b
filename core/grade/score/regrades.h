/* regrades.h - adjustments whose item is a test (adjustments.h). They change what its stored result earns.
 *
 * The item is named as in the reports, "raft/storm". Its one row is {"reason": TEXT, "regrade": "dropped" or "full"},
 * with "everyone": true if it is for the whole class. "Regrades" is any object that maps items to their rows. */
#ifndef DLAB_REGRADES_H
#define DLAB_REGRADES_H

#include "gradebook.h"

bool item_is_test(const char *item);
bool regrade_drops(const json_t *row);
/* Appends "dropped for everyone". */
void regrade_print(struct buf *, const json_t *row);
/* Changes `of` and `earned` of one lab's results, and sets their `regrade`. The lab's total stays the same: the other
 * tests share the points of a dropped one, in proportion to their own. `regrades` may be NULL. */
void regrades_apply(const json_t *regrades, struct grade *, int n);

#endif
