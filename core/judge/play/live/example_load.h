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
#include "load_schedule.h"
#include "run_command.h"
#include "run_state.h"

/* All zero: off. */
struct example_load {
	const json_t *requests; /* freed by the run */
	struct example_client {
		int node;              /* or ALL_NODES */
		size_t next;           /* in `requests` */
		int64_t sent;
		const struct op *last; /* or NULL */
		struct example_load *load;
		struct load_turn turn; /* with `load N` */
	} client[LOAD_CLIENTS_MAX];
	int clients, turn;
	bool is_looping; /* `load N` or `load N/s` */
	struct load_schedule schedule;
	int64_t sent, timeout_ms;
	bool is_on, has_timer;
};

/* The clients of `load N` are spread over the same nodes. */
void example_load_set(struct example_load *, struct play *, const struct run_state *, bool on,
	const struct load_command *);

/* A client of `load N` that has nothing to send tries again after this time. */
#define LOAD_IDLE_NS (10 * NS_PER_MS)
/* When such a client goes on, now that its request has ended. That is immediately if it asked a slow node. Any other
 * node may answer in no time, so the client sends it at most one request a millisecond. */
int64_t load_next_turn_ns(const struct play *, const struct op *ended);

#endif
