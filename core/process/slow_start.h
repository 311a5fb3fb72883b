/* slow_start.h - tells a node that hangs, at its start or in a handler, from one that a busy machine holds up.
 *
 * Time that the node spent waiting for a processor does not count against its limit. A node that sleeps does not wait
 * for one, and a node that spins soon has had enough processor time, so both still fail. */
#ifndef DLAB_SLOW_START_H
#define DLAB_SLOW_START_H

#include <sys/types.h>

#include "base/base.h"
#include "proc_tree.h"

enum { SLOW_START_EXTRA_S = 40 };

enum slow_start {
	SLOW_START_WAIT,
	SLOW_START_OVERDUE, /* the node has had its time */
	SLOW_START_STARVED  /* other programs kept the machine busy through the extra time too: the run has no verdict */
};

/* Of node `node` among the `n` processes of a cluster (0 for a node that is down), which has not started yet. */
enum slow_start slow_start_check(const pid_t *cluster, int n, int node, int64_t elapsed_ns, int64_t limit_ns);
/* Of a handler in lockstep. `before` has the node's times from when `elapsed_ns` began to count. */
enum slow_start slow_handler_check(pid_t, struct proc_times before, int64_t elapsed_ns, int64_t limit_ns);

/* The decision, from what was measured. */
struct start_times {
	int64_t elapsed_ns, limit_ns;
	int64_t waited_ns;          /* for a processor, by the node's thread that waited longest */
	int64_t cpu_ns, cluster_cpu_ns;
};
enum slow_start slow_start_decide(struct start_times);

#endif
