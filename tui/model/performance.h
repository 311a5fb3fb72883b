/* performance.h - a cluster with slow nodes over the last second: its throughput and latency, how busy each node is,
 * and which node is the bottleneck. */
#ifndef DLAB_PERFORMANCE_H
#define DLAB_PERFORMANCE_H

#include "survey.h"

enum { PERFORMANCE_ACTIVITIES = 3 };

/* In rising order of importance. */
enum node_strain {
	STRAIN_NONE,
	STRAIN_BEHIND,     /* saturated, but messages spend far longer there than any request takes */
	STRAIN_BOTTLENECK, /* saturated, and messages do not spend far longer at another such node */
};

struct node_performance {
	int64_t cost_ns;     /* of a message; 0: the node is not slow */
	double busy;         /* a share of the window, from 0 to 1 */
	int queue;           /* at the end of the window */
	int64_t step_ns;     /* the mean time that it spent on a message */
	int64_t response_ns; /* a message's mean time in the queue and in its step */
	enum node_strain strain;
};

struct activity {
	double share;  /* of the window */
	uint16_t type; /* as in struct work_item */
	uint8_t kind;
};

struct performance {
	int64_t from_ns, to_ns;
	int clients;            /* of `load N`; otherwise 0 */
	int successes, errors;  /* the replies in the window, without redirects */
	int64_t median_ns, p99_ns;
	int64_t slowest_ns;     /* includes the requests that have no reply */
	int nodes;
	struct node_performance node[NODES_MAX];
	int worst;              /* the node that performance_compare ranks first */
	struct activity activity[PERFORMANCE_ACTIVITIES]; /* what `worst` spends most time on; the rest have no share */
};

/* Whether a node is slow after event `seq`. */
bool performance_is_measured(struct survey *, struct source *, uint64_t seq);
/* Measures the window that ends at `t_ns`, after event `seq`. False if no node is slow there. */
bool performance_measure(struct performance *, struct survey *, struct source *, uint64_t seq, int64_t t_ns);
/* Negative if node `a` needs more attention than node `b`. Two different nodes are never equal. */
int performance_compare(const struct performance *, int a, int b);
lane_set performance_nodes(const struct performance *, enum node_strain);

/* "652 requests/s" */
void performance_print_throughput(struct buf *, const struct performance *);
/* "median 24 ms, p99 31 ms", or nothing if no request has succeeded. */
void performance_print_latency(struct buf *, const struct performance *);
/* "BOTTLENECK: n1", or why there is none. */
void performance_print_finding(struct buf *, const struct performance *, const struct lanes *);
/* "58% sending append_entries" */
void performance_print_activity(struct buf *, const struct activity *, struct source *);

#endif
