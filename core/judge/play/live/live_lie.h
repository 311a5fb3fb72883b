/* live_lie.h - `lie n1`: makes nodes Byzantine in a live run, as one of the lab's tests does (lie.h). */
#ifndef DLAB_LIVE_LIE_H
#define DLAB_LIVE_LIE_H

#include "judge/play/play.h"

/* The test with this ID, if it has one table of lies. An empty ID means the lab's test with `is_usual`, or else
 * its first with such a table. NULL and an error that lists the tests. The lab may be NULL. */
const struct test *lie_find_test(const struct lab *, struct slice id, struct err *);
/* Replaces the run's Byzantine nodes. `rest` follows "lie", and names its test. */
[[nodiscard]] int lie_begin(struct play *, const struct lab *, struct slice rest, struct err *);

#endif
