/* regrades.h - drops a test from the scores, or gives its full points. */
#ifndef DLAB_REGRADES_H
#define DLAB_REGRADES_H

#include "rubric.h"

/* A regrade is an adjustment (adjustments.h) whose item is a test, named as in the reports: "raft/storm". Its one row
 * is {"reason": TEXT, "regrade": "dropped" or "full"}, with "everyone": true if it is for the whole class. */
bool item_is_test(const char *item);
bool regrade_drops(const json_t *row);
/* Appends "dropped for everyone". */
void regrade_print(struct buf *, const json_t *row);
/* The lab's total stays the same: the other tests share the points of a dropped one, in proportion to their own. */
void regrades_apply(const json_t *regrades, struct grade *, int n);

#endif
