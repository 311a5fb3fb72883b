/* explorer.h - runs every fault schedule of a lab up to a depth, in turn with further randomized fault tests.
 *
 * The node is a black box, so each schedule is a run from the start (stateless model checking: Godefroid, POPL 1997).
 *
 *   depth 0   each workload without faults, twice. That run lists its faults, the most novel first (fault_points.c)
 *   depth 1   each of those faults. The workloads take turns
 *   depth 2   each of those, followed by each fault that its own run lists. There are too many to finish one first
 *             fault before the next, so a sweep tries only some second faults for each, and later sweeps try more
 *
 * A run must repeat the run that listed its last fault, up to that fault. If it does not, the node is nondeterministic.
 * The search then goes on, but no depth is complete. The order of the runs does not depend on the number of workers. */
#ifndef DLAB_EXPLORER_H
#define DLAB_EXPLORER_H

#include <signal.h>
#include <stdio.h>

#include "base/style.h"
#include "judge/search/fault_schedule.h"
#include "runner/jobs.h"

/* --- explore_state.c: how far `dlab explore` has come, and the file that keeps it between commands.
 *
 * The order of the schedules follows from the node's runs, so a few counters are the whole state. They are valid only
 * for the build of dlab, which includes the labs, and for the node that produced them. */

struct explore_position {
	int64_t singles, pairs, storms; /* runs that passed: with one fault, with two, and with random ones */
	int64_t sweep, first, second;   /* the next pair (explorer.h) */
	int64_t pairs_counted;          /* all pairs of the first faults that the first sweep has left behind */
	int64_t most_seconds;           /* the most second faults that one of those has */
};

struct explore_state {
	uint64_t build, node;  /* fingerprints of dlab and of the node's files */
	uint64_t behavior;     /* and of the runs without faults; 0: not known yet */
	bool is_nondeterministic;
	int64_t elapsed_ms;    /* of all commands */
	struct explore_position at;
};

/* 1 if the file was read; 0 if there is none; -1 and an error if it is damaged or too new. */
[[nodiscard]] int explore_state_load(struct explore_state *, const char *path, struct err *);
/* Replaces the file as a whole. Its folder must exist. */
[[nodiscard]] int explore_state_save(const struct explore_state *, const char *path, struct err *);

/* --- explorer.c --- */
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
[[nodiscard]] int explorer_prepare(struct explorer *, uint64_t *behavior, struct err *);
/* Goes on from state.at. */
[[nodiscard]] int explorer_search(struct explorer *, struct err *);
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

/* --- explore_report.c: the progress and the coverage of `dlab explore`, for people and as JSON --- */
/* "45s", "10m", "1h 30m" */
void explore_print_duration(FILE *, int64_t ms);
void explore_report_workloads(FILE *, const struct style *, const struct explorer *);
/* One line. On a terminal it stays open, and replaces the previous one. */
void explore_report_progress(FILE *, const struct style *, const struct explorer *, int64_t elapsed_ms);
void explore_clear_progress(FILE *, const struct style *);
/* A line for each depth, which says whether it is complete, and one for the storms. */
void explore_report_coverage(FILE *, const struct style *, const struct explorer *);
/* Owned by the caller. */
json_t *explore_report_json(const struct explorer *);

/* --- explore_session.c: one command's share of a search: it resumes, shows and saves progress, and stops in
 * time --- */

struct explore_session {
	struct explorer *explorer; /* borrowed */
	FILE *out;
	struct style style;
	int64_t limit_ms;
	bool restarts;             /* the saved search is ignored */

	char *path;                /* owned; of the saved search */
	int64_t began_ns, earlier_ms, saved_ms, shown_ms;
	int shown_depth;
	sigset_t stop_signals;     /* blocked until explore_session_close */
	bool is_interrupted, is_searching, cannot_save;
};

/* Reads the saved search from the workspace's state folder. -1 and an error if it is damaged. */
[[nodiscard]] int explore_session_open(struct explore_session *, const char *state_folder, struct err *);
/* Searches until a run fails, the time is over, a signal arrives or nothing is left. -1 and an error. */
[[nodiscard]] int explore_session_run(struct explore_session *, struct err *);
/* To be called in any case. A signal that stopped the search now has its usual effect. */
void explore_session_close(struct explore_session *);

#endif
