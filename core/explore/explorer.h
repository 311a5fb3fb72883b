/* explorer.h - runs every fault schedule of a lab up to a depth, in turn with further randomized fault tests.
 *
 * The node is a black box, so each schedule is a run from the start (stateless model checking: Godefroid, POPL 1997).
 *
 *   depth 0   each workload without faults, twice. That run lists its faults, the most novel first (fault_points.h)
 *   depth 1   each of those faults. The workloads take turns
 *   depth 2   each of those, followed by each fault that its own run lists. There are too many to finish one first
 *             fault before the next, so a sweep tries only some second faults for each, and later sweeps try more
 *
 * A run must repeat the run that listed its last fault, up to that fault. If it does not, the node is nondeterministic.
 * The search then goes on, but no depth is complete. The order of the runs does not depend on the number of workers. */
#ifndef DLAB_EXPLORER_H
#define DLAB_EXPLORER_H

#include "explore_state.h"
#include "fault_schedule.h"
#include "jobs.h"

enum { EXPLORE_DEPTH_MAX = 2 };

struct explored_workload {
	struct schedule_workload workload;
	json_t *report; /* owned; of its run without faults (schedule_run.h) */
};

struct explorer {
	struct run_spec spec; /* borrows; the lab, the node and the workloads' seed */
	const char *runs;     /* borrowed; the folder for the file of a failed run */
	int workers;
	int depth;            /* the search ends when this depth is exhausted; 0: it goes on with storms */
	bool has_storms;
	/* Called after each run that passed. `may_time_out` is false during runs that every command must repeat before it
	 * makes progress. False stops the search. */
	bool (*progress)(void *ctx, bool may_time_out);
	void *ctx;
	struct explore_state state;

	struct explored_workload *workload; /* owned; those that allow a fault, without duplicates */
	size_t workloads;
	struct single_fault *single;        /* owned; the schedules of depth 1, in their order */
	int64_t singles;
	bool is_prepared, is_stopped;
	struct job *failed;                 /* owned; the run that did not pass; or NULL */
	char *failed_schedule;              /* owned; that job borrows it; NULL for a storm */
};

/* Each returns 0, also if a run failed or the search was stopped; -1 and an error if it cannot start its workers. */
/* Runs depth 0. If that passes, sets is_prepared and *behavior, which changes if any of these runs does. */
int explorer_prepare(struct explorer *, uint64_t *behavior, struct err *);
/* Goes on from state.at. */
int explorer_search(struct explorer *, struct err *);
void explorer_done(struct explorer *);

/* All schedules of this depth and the lower ones were run. Only for a deterministic node does that make it complete. */
bool explorer_has_exhausted(const struct explorer *, int depth);
/* The highest complete depth; -1 if there is none. */
int explorer_complete_depth(const struct explorer *);
/* The number of schedules of depth 2; -1 until the first sweep has counted them. */
int64_t explorer_pairs(const struct explorer *);
size_t explored_workload_faults(const struct explored_workload *);
/* Fills in the job for one schedule, which must be valid and is borrowed. */
void explorer_make_job(const struct explorer *, const char *schedule, struct job *);

#endif
