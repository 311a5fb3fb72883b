/* explain.h - the warnings of a run. */
#ifndef DLAB_EXPLAIN_H
#define DLAB_EXPLAIN_H

#include "trace.h"

/* Lints and bad lines of a run, each kind once with its number: up to `max` texts, owned by the caller. Returns
 * how many. */
int explain_notices(const struct trace *, char **out, int max);

#endif
