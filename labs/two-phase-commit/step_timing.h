/* step_timing.h - the latency by which phases place a fault between two steps of a transfer. */
#ifndef DLAB_STEP_TIMING_H
#define DLAB_STEP_TIMING_H

#include "phase.h"

/* A real fault takes some milliseconds, and may still miss its step. The checks hold wherever it strikes. */
static inline int64_t link_ms(struct play *p)
{
	return play_supports(p, EXACT_TIME, "the exact step at which each fault strikes") ? 10 : 30;
}

#endif
