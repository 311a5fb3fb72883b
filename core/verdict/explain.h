/* explain.h - the warnings of a run. */
#ifndef DLAB_EXPLAIN_H
#define DLAB_EXPLAIN_H

#include "trace/event_types.h"
#include "trace/trace.h"

struct warning {
	enum warning_kind kind;
	int node;   /* the lane that it is about, or LANE_NONE */
	char *text; /* owned */
};

/* Lints and bad lines of a run, each kind once with its number: up to `max` warnings. Returns how many. */
int explain_notices(const struct trace *, struct warning *out, int max);

#endif
