/* box_trace.h - whether something may be left in a box when all its processes have ended.
 *
 * Counters of a network, numbers of shared memory, keys: a node could tell its next life by them what only its disk may
 * tell. All of that begins with one of a few system calls, which no node needs that reads lines and writes lines.
 * So the kernel tells of these, and lets them through (seccomp_unotify(2)). */
#ifndef DLAB_BOX_TRACE_H
#define DLAB_BOX_TRACE_H

#include <stdbool.h>
#include <stdint.h>

/* For this process and all that descends from it. A descriptor that is readable when there is something for
 * trace_take; -1: the kernel does not tell, and everything is to be taken for used. */
int trace_watch(void);
/* Lets the call through that was told of. */
void trace_take(int watch);

/* When something about this folder was changed for the last time, its entries, rights or times, in ns. No program can
 * set that time. Returns when the kernel's clock has gone on since, so that the next change has another time. */
int64_t trace_changed(const char *folder);

#endif
