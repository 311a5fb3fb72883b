/* schedule_run.h - the strategy of `dlab explore`: injects the faults of one schedule, and lists those that can follow.
 *
 * It injects only what the test's fault model allows, and every fault has ended when the test's own faults would. */
#ifndef DLAB_SCHEDULE_RUN_H
#define DLAB_SCHEDULE_RUN_H

#include "fault_schedule.h"
#include "strategy.h"

extern const struct strategy schedule_strategy;

/* In the run's arena. `lists_next`: collect the faults that can be injected after the last one of the schedule. */
struct schedule_run *schedule_run_new(struct arena *, const struct fault_schedule *, bool lists_next);

/* What the search needs of a finished run; owned by the caller. Fingerprints are of the nodes' inputs and outputs.
 *
 *   "missed"      the first fault of the schedule that the run never reached; absent if there is none
 *   "prefix"      the fingerprint up to the last fault
 *   "whole"       the fingerprint of the run
 *   "next"        [fault, fingerprint up to it] for each fault that can follow, the lowest ranks first. It is
 *                 empty if the workload has no storm and injects its own faults */
json_t *schedule_run_report(struct schedule_run *, struct play *);

/* --- fault_points.c: names the points of a run at which a fault can be injected: its messages and its nodes' steps.
 *
 * A step is all that one node does at one instant. It is named after its input: a message type, "timer", or "output"
 * for a node that wakes up by its own clock.
 *
 * Each point also has a rank: how many points of the same class came before it. A message's class is its type and the
 * input that caused it, and a step's class is that of its input. So the fortieth heartbeat has a high rank, and the
 * first entry that travels in a message of the same type has rank 0. */

struct fault_point {
	char name[SCHEDULE_POINT_MAX];
	const struct event *event; /* borrowed from the trace; the SEND, or the first event of the step */
	int node;                  /* of a step; LANE_NONE for a message */
	uint32_t rank;
};

struct fault_points;

/* In the arena. Round 0 begins at `begin_ns`. */
struct fault_points *fault_points_new(struct arena *, const struct trace *, int64_t begin_ns, int64_t round_ns);
/* To be given every event in order. Returns how many points it starts: at most a step and then a message. */
int fault_points_see(struct fault_points *, const struct event *, struct fault_point out[2]);
/* Ranks start from 0 again. */
void fault_points_reset_ranks(struct fault_points *);

/* --- short_workload.c: when the clients of an explored workload send their requests.
 *
 * The workload's time is divided into rounds. The first has no requests, so that the nodes can elect a leader. In each
 * other round, a few clients send one request each at nearly the same time. A fault lasts two rounds, so a held or
 * repeated message arrives while its receiver handles a later request. */

enum { WORKLOAD_ROUNDS = 5, FAULT_ROUNDS = 2 };

/* The time of a client's request number `request`, since the workload began; both count from 0. -1: there is none. */
int64_t short_workload_due_ns(const struct workload *, int client, int64_t request);

#endif
