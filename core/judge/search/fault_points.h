/* fault_points.h - names the points of a run at which a fault can be injected: its messages and its nodes' steps.
 *
 * A step is all that one node does at one instant. It is named after its input: a message type, "timer", or "output"
 * for a node that wakes up by its own clock.
 *
 * Each point also has a rank: how many points of the same class came before it. A message's class is its type and the
 * input that caused it, and a step's class is that of its input. So the fortieth heartbeat has a high rank, and the
 * first entry that travels in a message of the same type has rank 0. */
#ifndef DLAB_FAULT_POINTS_H
#define DLAB_FAULT_POINTS_H

#include "fault_schedule.h"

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

#endif
