/* live_load.h - `load on TEST`: the clients of a lab's test send requests in a live run, until `load off`.
 *
 * With `on`, requests come at the workload's rate. `load N TEST` is a closed loop instead: each of N clients begins its
 * next operation when its last one has ended. With `load N/s`, it waits until that is due (load_schedule.c).
 *
 * The lab's workload (live_setup.h) sees what it would see in a test: clients that are numbered from 1, and a history
 * with only its own requests. Each of those drafts is sent as an ordinary request of the run, from one of the last
 * lanes, which the pictures ignore. */
#ifndef DLAB_LIVE_LOAD_H
#define DLAB_LIVE_LOAD_H

#include "judge/play/play.h"
#include "scenario/run_command.h"
#include "trace/call_origin.h"
#include "run_state.h"

/* --- load_schedule.c: when the clients of `load N` and `load N/s` begin their operations.
 *
 * At a fixed rate, requests are due at even intervals, whether or not the earlier ones have ended. A free client claims
 * the earliest time that is left, and sends its request then. If that time has passed, the request is late, and the
 * delay counts towards its latency (call_origin.h). */

struct load_schedule {
	int rate; /* requests a second; 0: a client begins as soon as it is free */
	int64_t start_ns, claimed;
	int64_t inserted; /* requests that continue an operation; each postpones all others by one interval */
};

/* A client's next operation. All zero: it has none. */
struct load_turn {
	bool is_on_agenda;
	int64_t t_ns;
	int64_t place; /* in the schedule, from 1, until it has sent the request; 0: it has not claimed one */
};

/* 0 if the turn has no place. */
int64_t load_turn_due_ns(const struct load_turn *, const struct load_schedule *);
/* False if the turn is on the agenda already. Otherwise, the caller must put it there at `t_ns` of the turn. */
bool load_turn_plan(struct load_turn *, struct load_schedule *, int64_t earliest_ns);
/* Called from the agenda. False if the turn has been cancelled or moved. */
bool load_turn_begin(struct load_turn *, int64_t now_ns);
/* The client has sent this request, or NULL if it had nothing to send. */
void load_turn_end(struct load_turn *, const struct load_schedule *, struct op *sent);

/* --- example_load.c: `load on examples`: clients that repeat example requests.
 *
 * This is the load of a run without a workload. It is also what a bare `load on` means in a scenario or a run file, so
 * its requests and their times must not change.
 *
 * Each node that serves the load's requests (request_examples.h) has one client, which asks only that node. So the plot
 * shows which side of a partition still works. The clients have the last lanes, which the pictures ignore. */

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

/* --- live_load.c --- */
/* All zero: off. */
struct live_load {
	bool is_on;
	int clients;             /* the N of `load N`; 0 for `load on` */
	int rate;                /* of `load N/s`; otherwise 0 */
	int reads_percent, hot_percent; /* as the command gave them, or -1 */
	struct lab_load *of_lab; /* in the run's arena; NULL until it is first used */
	struct example_load examples;
};

/* It has succeeded, or has failed with an error that is its result, such as "no such key". */
bool op_has_result(const struct op *);
/* Takes the words after `load`. -1 and an error if the lab has no such test. */
[[nodiscard]]
int live_load_set(struct live_load *, struct play *, const struct run_state *, struct slice words, struct err *);
/* What a typed `load on`, or any `load N`, stands for: a test's name, or RUN_LOAD_EXAMPLES. */
const char *live_load_default(const struct play *, const struct run_state *);

#endif
