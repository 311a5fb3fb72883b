/* fault_summary.h - the faults in a trace as sentences, such as "n2 crashed at 1.100 s and restarted at 1.204 s". */
#ifndef DLAB_FAULT_SUMMARY_H
#define DLAB_FAULT_SUMMARY_H

#include "trace/fault.h"
#include "trace/trace.h"

struct fault_line {
	char *text; /* owned */
	bool is_crash;
	uint64_t seq; /* its first event */
	int64_t t_ns; /* of that event */
};

struct fault_summary {
	struct fault_line *line; /* owned; in time order */
	size_t n, cap;
	bool has_lies;  /* a Byzantine replica altered a message */
	bool has_loss;  /* a message was lost at random, or duplicated */
};

/* Replaces the summary's contents. `base` is the test's own network: a fault that only restores it is not listed.
 * Neither is one that begins after `until_ns`, or one with which the grader only inspects or plays a node. */
void fault_summary_read(struct fault_summary *, const struct trace *, const struct network *base, int64_t until_ns);
void fault_summary_done(struct fault_summary *);

#endif
