/* wall_clock.h - the time of day, in ns since 1970, for comparisons with the times of files. */
#ifndef DLAB_WALL_CLOCK_H
#define DLAB_WALL_CLOCK_H

#include <time.h>

#include "base.h"

static inline int64_t timespec_ns(struct timespec t)
{
	return (int64_t)t.tv_sec * NS_PER_S + t.tv_nsec;
}

static inline int64_t wall_clock_ns(void)
{
	struct timespec now;
	clock_gettime(CLOCK_REALTIME, &now);
	return timespec_ns(now);
}

#endif
