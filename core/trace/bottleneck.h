/* bottleneck.h - decides which slow nodes the clients wait for, in the dashboard and in `dlab bench`.
 *
 * A saturated node need not be a bottleneck. A slow follower or a deposed leader can have the longest queue while the
 * clients are served without it, so the rule compares a node's delay with the time that their requests take. */
#ifndef DLAB_BOTTLENECK_H
#define DLAB_BOTTLENECK_H

#include "event.h"
#include "lanes.h"

/* In rising order of importance. */
enum node_strain {
	STRAIN_NONE,
	STRAIN_BEHIND,     /* saturated, but messages spend far longer there than the clients wait */
	STRAIN_BOTTLENECK, /* saturated, and such nodes hold more messages than the nearly saturated ones */
};

/* A node during a window of time. */
struct node_performance {
	int64_t cost_ns;     /* of a message; 0: the node is not slow */
	double busy;         /* a share of the window, from 0 to 1 */
	double least_busy;   /* in any part of the window, if the caller divides it; otherwise the same */
	double backlog;      /* the mean number of messages in its queue and its step */
	int queue;           /* at the end of the window */
	int64_t step_ns;     /* the mean time that it spent on a message */
	int64_t response_ns; /* a message's mean time in the queue and in its step */
	enum node_strain strain;
};

/* What a node has done during the window. */
struct node_totals {
	int64_t busy_ns;
	int64_t messages, waited_ns; /* what it has received, and their time in its queue */
};

enum wait_outcome { WAIT_SUCCESS, WAIT_ERROR, WAIT_TIMEOUT, WAIT_PENDING };

/* A request for which a client waited during the window. */
struct client_wait {
	int64_t took_ns;      /* until it ended, or until the window did */
	int64_t in_window_ns; /* the part of that time that lies in the window */
	enum wait_outcome outcome;
};

/* The time that a message spent in the queue, if this event hands it to a node; otherwise -1. */
int64_t bottleneck_queue_time_ns(const struct lanes *, const struct event *);
/* `end_ns` is not after the window's end. */
struct client_wait client_wait_of(int64_t sent_ns, int64_t end_ns, enum wait_outcome, int64_t window_start_ns);
struct node_performance node_performance_of(int64_t cost_ns, int queue, struct node_totals, int64_t window_ns);

/* Sets each node's strain, and returns the node that bottleneck_compare ranks first. */
int bottleneck_find(struct node_performance *, int nodes, const struct client_wait *, size_t waits);
/* The sum over the nodes with this strain. */
double bottleneck_backlog(const struct node_performance *, int nodes, enum node_strain);
/* Negative if node `a` needs more attention than node `b`. Two different nodes are never equal. */
int bottleneck_compare(const struct node_performance *, int a, int b);
/* Whether an activity is worth listing: its node is near saturation, and its share does not round to 0%. */
bool bottleneck_activity_matters(double busy, double share);

#endif
