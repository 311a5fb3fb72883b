/* fault_restore.h - a run in real time cannot be rewound, but its nodes and links can be put back as they were. */
#ifndef DLAB_FAULT_RESTORE_H
#define DLAB_FAULT_RESTORE_H

#include "branch.h"
#include "source.h"

/* Appends the lines for `dlab run` that take back the crashes, restarts, pauses and network faults of a branch, which
 * is not empty. Requests and clock faults stay. */
void fault_restore(struct buf *lines, struct source *, const struct branch *);

#endif
