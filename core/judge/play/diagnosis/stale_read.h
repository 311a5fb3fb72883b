/* stale_read.h - evidence that a node wrote to a key-value service on the basis of an old value. */
#ifndef DLAB_STALE_READ_H
#define DLAB_STALE_READ_H

#include "judge/lab/lab.h"

/* A hint about the first lost update up to a place in the trace: a node followed its read of a key with a plain write,
 * which replaced a different value from the one that it had read. nullptr if there is none. */
[[nodiscard]] const char *hint_for_lost_update(struct play *, uint64_t until);

#endif
