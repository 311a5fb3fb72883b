/* example_load.h - `load on examples`: clients that repeat example requests.
 *
 * This is the load of a run without a workload. It is also what a bare `load on` means in a scenario or a run file, so
 * its requests and their times must not change.
 *
 * Each node that serves the load's requests (request_examples.h) has one client, which asks only that node. So the plot
 * shows which side of a partition still works. The clients have the last lanes, which the pictures ignore. */
#ifndef DLAB_EXAMPLE_LOAD_H
#define DLAB_EXAMPLE_LOAD_H

#include "call_origin.h"
#include "play.h"
#include "run_state.h"

/* All zero: off. */
struct example_load {
	const json_t *requests; /* freed by the run */
	struct example_client {
		int node;              /* or ALL_NODES */
		size_t next;           /* in `requests` */
		int64_t sent;
		const struct op *last; /* or NULL */
	} client[LOAD_CLIENTS_MAX];
	int clients, turn;
	int64_t sent, timeout_ms;
	bool is_on, has_timer;
};

void example_load_set(struct example_load *, struct play *, const struct run_state *, bool on);

#endif
