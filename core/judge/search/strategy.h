/* strategy.h - fault search: strategies that watch a randomized fault test and inject faults in reaction to it.
 *
 * A strategy uses lab.h and the trace, as a lab does. What else it needs of the running test is in struct search.
 * core/judge/play knows only the table `strategies`. */
#ifndef DLAB_STRATEGY_H
#define DLAB_STRATEGY_H

#include "judge/lab/lab.h"

typedef void (*search_action)(struct play *, void *arg);

/* One run's limits and verbs. It lives as long as the run. */
struct search {
	int64_t ms;                 /* the duration of the faults, without the long outage */
	unsigned faults;            /* enum swarm_fault: the kinds that this seed drew within the lab's fault model */
	lane_set may_crash;
	bool has_single_faults;     /* the fabric can lose, hold and redeliver one message */
	int (*role)(struct play *); /* the leader, or -1 */
	struct schedule_run *schedule; /* of a run of `dlab explore` (schedule_run.h); or NULL */
	/* Injects any fault and does not wait for its effects. A fault that undoes another must not be shrinkable. */
	void (*inject)(struct play *, const struct fault *, bool shrinkable);
	/* Like play_at, but an action that becomes due during the long outage waits for its end. */
	void (*at)(struct play *, int64_t ms, search_action, void *arg);
	/* True when no new fault may begin. */
	bool (*is_over)(const struct play *);
	/* How long the long outage may still last; 0 outside it. */
	int64_t (*outage_left_ms)(const struct play *);
};

struct strategy {
	const char *does;      /* for the run's notes: "holds single messages" */
	int one_in;            /* of the seeds that run it, if it is in `strategies`; 0: all */
	bool follows_schedule; /* it runs only if there is a schedule, and the others only if there is none */
	/* Returns its state, in the run's arena; NULL: it takes no part in this run. */
	void *(*begin)(struct play *, const struct search *);
	/* Gets every event until the faults end. It must not inject from here: use play_at(p, 0, ...). May be NULL. */
	void (*see)(struct play *, void *state, const struct event *);
	/* The faults end. Held messages are released afterwards. May be NULL. */
	void (*end)(struct play *, void *state);
};

/* Injects a shrinkable link fault. False: shrinking has left it out, so there is nothing to undo. */
bool search_try(struct play *, const struct search *, const struct fault *);

extern const struct strategy strategy_held_messages, strategy_old_messages, strategy_stalled_type,
	strategy_quick_restarts, strategy_interrupted_requests, strategy_lost_state, strategy_write_crashes;

/* Those of every storm. Ended by NULL. */
extern const struct strategy *const strategies[];

#endif
