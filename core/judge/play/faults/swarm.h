/* swarm.h - swarm testing (Groce et al., "Swarm Testing", ISSTA 2012) for the test `storm`.
 *
 * When every run uses every feature, the features hide each other's bugs: deletes keep a table small, and crashes keep
 * a leader young. So each seed draws its own configuration within test.swarm: the cluster size, the clients and their
 * rate, the network latency, a subset of the fault kinds, and the time scale of the faults.
 *
 * A lab's `next` uses the functions below to vary its operations and ranges too. In other tests they return the usual
 * choice, so one generator serves all tests. */
#ifndef DLAB_SWARM_H
#define DLAB_SWARM_H

#include "base/log_scale.h"
#include "judge/lab/lab.h"

/* Picks one of n operations by weight, with one draw from `rng`. A swarm seed turns some of them off. */
int swarm_operation(struct play *, struct rng *, const unsigned *weights, int n);
/* The size of a key or value range, fixed for the run. A swarm seed may take any from `least` to `most`. */
int64_t swarm_range(const struct play *, const char *name, int64_t least, int64_t usual, int64_t most);
/* True for one in n swarm seeds, and false in other tests. swarm_option is true for half of them. */
bool swarm_one_in(const struct play *, const char *name, int n);
bool swarm_option(const struct play *, const char *name);
/* What to add to a liveness bound after the faults end, because nodes may have backed off; 0 in other tests. */
int64_t swarm_recovery_ms(const struct play *);
/* The node for a client's next request: one that has just recovered, or else `usual`. */
int swarm_target(struct play *, int usual);

/* --- for the engine --- */

struct swarm {
	struct test test;  /* the lab's row, with the values that this seed drew */
	uint64_t row;      /* which of the test's rows that is */
	uint64_t turn;     /* how many lower seeds have the same row */
	unsigned faults;   /* enum swarm_fault */
	double pace;       /* multiplies the usual duration of a short fault */
	int64_t outage_ms; /* the duration of the one long fault (storm_clock.h) */
	struct schedule_run *schedule; /* in the run's arena; nothing was drawn (explored_run.h); or NULL */
	const struct test *origin;     /* the directed test from which the storm branches (branched_storm.h); or NULL */
	struct branch *branch;         /* its state, in the run's arena */
};

/* A number below n. The seeds of one row take all numbers in turn, so that a few seeds leave none out. Choices with
 * different names are independent. */
int swarm_pick(const struct play *, const char *name, int n);
/* True if each seed of this test draws its own configuration. */
bool test_is_swarm(const struct test *);
/* One of the test's rows as a test of its own. */
struct test swarm_row_of(const struct test *main, const struct test *row);
/* Sets p->swarm and p->test. Needs only the run's spec and arena. */
void swarm_draw(struct play *);
/* The same for a storm that begins as a directed test. `turn` counts the lower seeds of that kind. */
void swarm_draw_branch(struct play *, const struct test *origin, uint64_t turn);
/* What to add to the test's time limit for the outage and the recovery from it. */
int64_t swarm_extra_limit_ms(const struct play *);
/* Records the configuration in the trace. */
void swarm_note(struct play *);

#endif
