/* source_traps.h - each language's well-known traps, as patterns for one line of source (source_slips.h). */
#ifndef DLAB_SOURCE_TRAPS_H
#define DLAB_SOURCE_TRAPS_H

#include "base.h"

struct source_trap {
	const char *suffix;
	/* Or NULL. Its second group is a name. The pattern then applies only in that name's scope, and has @ for it. */
	const char *declaration;
	const char *pattern, *advice;
	bool needs_wait; /* it can be harmless, so it counts only for a failure of liveness */
};

/* Ends with a row whose suffix is NULL. */
extern const struct source_trap source_traps[];

#endif
