/* store_origin.h - whether this build of dlab made a run file.
 *
 * A seed determines a run only within one build: another one may draw its faults and latencies differently. So if a
 * run of another build does not repeat, that says nothing about the node. */
#ifndef DLAB_STORE_ORIGIN_H
#define DLAB_STORE_ORIGIN_H

#include "store.h"

bool store_is_from_this_build(struct store_run *);
/* NULL for a run of this build. Otherwise a clause that is safe to print, such as "another release made this run (dlab
 * 0.2.0; this is dlab 0.3.0)". Owned by the caller. */
char *store_foreign_origin(struct store_run *);

#endif
