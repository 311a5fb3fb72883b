/* named_partition.h - the commands `isolate`, `halves`, `bridge` and `ring`, which stand for lists of cuts. */
#ifndef DLAB_NAMED_PARTITION_H
#define DLAB_NAMED_PARTITION_H

#include "fault.h"

enum { NAMED_PARTITION_CUTS_MAX = NODES_MAX };

bool named_partition_exists(struct slice name);
/* `node` is the command's argument, and may be empty. Returns the number of cuts, or -1 and an error. Except for
 * `ring`, there are two: one for each direction. */
int named_partition_cuts(const struct lanes *, struct slice name, struct slice node,
	struct fault out[NAMED_PARTITION_CUTS_MAX], struct err *);

#endif
