/* number_doubt.h - requests with a number that a correct node may round, and the violations that this could explain.
 *
 * A node that keeps numbers as doubles, as one in JavaScript does, rounds them from 2^53 on. */
#ifndef DLAB_NUMBER_DOUBT_H
#define DLAB_NUMBER_DOUBT_H

#include "judge/lab/live_check.h"

#define NUMBER_DOUBT "a request has a number so large that a correct node may round it"

static inline bool number_is_exact(int64_t number)
{
	return number < INT64_C(1) << 53 && number > -(INT64_C(1) << 53);
}

/* It has such a number, in a field that is not among the check's `any_values`. */
bool number_is_in_doubt(const struct live_check *, const struct op *request);
/* While the check is running: a request whose number could explain the finding; or NULL. */
const struct op *number_doubt_find(struct play *, const struct live_check *, const struct finding *);

#endif
