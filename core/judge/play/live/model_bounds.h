/* model_bounds.h - bounds of a fault model that the kinds of faults do not show, for a check's `broken_assumption`.
 *
 * Each search reads the trace up to the violation, and returns the broken assumption as a clause in the run's arena,
 * or NULL. */
#ifndef DLAB_MODEL_BOUNDS_H
#define DLAB_MODEL_BOUNDS_H

#include "judge/lab/live_check.h"
#include "judge/lab/query.h"

enum { PPM_PER_PERCENT = 10000 };

/* For `assumes`, if the lesson allows some skew or drift. Firing a timer by hand advances its node's clocks. */
#define ASSUMES_NO_MANUAL_TIMERS (ASSUMES_TIMERS & ~ASSUMES_CLOCKS)

/* The finding that `broken_assumption` is asked about; NULL at other times. */
const struct finding *live_violation(void);
void live_violation_set(const struct finding *);
/* The last event that can have contributed to it. A history may be judged long after that. */
const struct event *live_violation_end(struct play *);

#define FOR_EVENTS_TO_VIOLATION(e, p, since, kind) \
	for (const struct event *(e) = event_after(p, since, kind, NULL), *e##_end = live_violation_end(p); \
		(e) && (e)->seq <= e##_end->seq; (e) = event_after(p, (e)->seq, kind, NULL))

/* For `applies`, if the rules are about messages, which a single node need not send. */
bool live_has_peers(struct play *);

/* A message from a node that has not lied to another node has been in flight for longer than this. */
const char *live_slow_message(struct play *, int64_t limit_ms);
/* A message between nodes has arrived before an earlier one on its link. */
const char *live_overtaken_message(struct play *);
/* A request of this type went to another node than n1, which did not refuse it. NULL: any type. */
const char *live_bypassed_coordinator(struct play *, const char *type);
/* The wall clock of one of these nodes was set further than this from true time. */
const char *live_skewed_clock(struct play *, lane_set nodes, int64_t limit_ms);
/* The clocks of one of these nodes have run faster or slower than this. */
const char *live_drifting_clock(struct play *, lane_set nodes, int limit_percent);
/* A timer of one of these nodes was fired by hand, which makes its monotonic clock skip ahead. */
const char *live_early_timer(struct play *, lane_set nodes);
/* Manual mode has kept a timer waiting for longer than this after its deadline. */
const char *live_late_timer(struct play *, int64_t limit_ms);
/* Any of the three ways in which the time of these nodes can be wrong: skew, drift, or an early timer. */
const char *live_wrong_time(struct play *, lane_set nodes);
/* The violation is a `read` that a leader may have served under a lease, and some node's time was wrong. */
const char *live_unsafe_lease(struct play *);

#endif
