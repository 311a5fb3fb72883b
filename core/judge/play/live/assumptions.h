/* assumptions.h - whether a live run has left its lesson's fault model, so that a correct node can break a rule.
 *
 * A fault counts only if it had an effect, and had it before the violation. A partition that blocked no message
 * excuses nothing, and neither does the restart of a node that had nothing to forget. */
#ifndef DLAB_ASSUMPTIONS_H
#define DLAB_ASSUMPTIONS_H

#include "live_check.h"
#include "scenario_limits.h"

struct assumptions {
	struct scenario_limits limits;
	unsigned faults; /* FAULT_BIT of each kind that has been injected, and of the kinds that it amounts to */
	bool has_restart;
	lane_set liars;  /* the nodes that have been Byzantine at any time */
};

/* Once the nodes are ready. */
void assumptions_begin(struct assumptions *, struct play *, const struct lab *);
void assumptions_see(struct assumptions *, const struct play *, const struct event *);
/* The first broken one, as a clause in the run's arena: "the lesson assumes that ..."; or NULL. */
const char *assumptions_broken(const struct assumptions *, struct play *, const struct live_check *,
	const struct finding *);
/* Ends a test without a verdict, because its finding may follow from the broken assumption. */
_Noreturn void assumptions_refuse_verdict(struct play *, const struct finding *, const char *assumption);

#endif
