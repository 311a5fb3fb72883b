/* rough_clock.h - nodes whose clock ticks every 16 ms and begins anew with each start: core/preload/clock.c says why.
 * The machine's own clock stays as it is, and so does the run's, which `now` of the SDKs tells. */
#ifndef DLAB_ROUGH_CLOCK_H
#define DLAB_ROUGH_CLOCK_H

#include "base/base.h"

enum { ROUGH_CLOCK_ENTRIES = 3 };

/* Writes the library, if it is not there. False where no program can be loaded from that folder: then nodes have the
 * machine's clock. */
bool rough_clock_put(const char *path);
/* What a node's environment says so that it has this clock, which begins at `begin_ns` (since 1970). `path` is where
 * the node finds the library. Writes ROUGH_CLOCK_ENTRIES texts, owned by the caller, and returns how many.
 * With a `begin_ns` of 0, the clock is the machine's, and the library only seeds hash keys (program_kind.h). */
int rough_clock_env(const char *path, int64_t begin_ns, char **entries);

#endif
