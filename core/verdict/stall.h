/* stall.h - explains a lack of progress from the trace alone, for any lab and any message format.
 *
 * It looks for what repeats without progress, and for what has stopped. Correct nodes also repeat heartbeats, ignore
 * messages and leave losses unrepaired. So a message counts only if it belongs to an open request, is refused again and
 * again, or goes round in a loop. */
#ifndef DLAB_STALL_H
#define DLAB_STALL_H

#include "trace/trace.h"
#include "advice.h"

struct stall {
	const struct trace *trace;
	struct arena *arena;   /* holds the result's text */
	const uint64_t *cited; /* the events of the finding; entries that are 0 are ignored */
	size_t cited_n;
	uint64_t until;        /* the last event up to the failure */
	int64_t t_ns;          /* of the failure */
	lane_set excused;      /* nodes that the grader plays or alters */
	bool may_abandon;      /* a correct node of this lab need not repeat a lost message */
};

/* The strongest sign, with one turn of a loop as its events. Its text is NULL if there is none. */
struct advice stall_explain(const struct stall *);

#endif
