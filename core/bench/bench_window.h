/* bench_window.h - follows the requests of a load, and decides which of them a measurement counts.
 *
 * A window is a whole number of rounds, where a round is as many successes as there are clients. Replies often come in
 * waves of that size, and a window that ended inside a wave would misstate the throughput. At a fixed rate,
 * a window is a whole number of intervals, and begins when a request is due. */
#ifndef DLAB_BENCH_WINDOW_H
#define DLAB_BENCH_WINDOW_H

#include "bottleneck.h"
#include "json.h"
#include "play.h"

/* A lesson that bounds its requests must leave room for a warm-up and a window. */
enum { BENCH_ROUNDS_MIN = 6 };

/* All zero but for the fields up to `max_successes`. */
struct bench_window {
	struct play *play; /* borrowed */
	int clients, rate; /* a rate of 0: the clients never pause */
	bool is_brief;
	int64_t max_successes;                  /* of the whole run */
	size_t seen;                            /* of the load's requests */
	const struct op *pending[CLIENTS_MAX];  /* by client */
	int64_t last_success_ns, all_successes; /* of the whole run */
	int64_t all_timeouts;                   /* likewise */
	int64_t from_ns;                        /* the rest is counted from this time */
	uint64_t from_seq;                      /* the last event before it */
	int64_t *latency_ns;                    /* in the run's arena; of each success */
	size_t successes, latency_cap;
	size_t errors, timeouts;
	size_t error_results;                   /* successes such as "key does not exist" */
	const char *early_end;                  /* why it is shorter than it should be; or NULL */
	const struct op *last_error;            /* or NULL */
};

/* Runs until the cluster serves all clients at its usual pace, or it is clear that it will not. */
void bench_window_warm_up(struct bench_window *);
/* Then runs for at least `ms`, and for longer if that has given few successes. 0 means the usual length. */
void bench_window_measure(struct bench_window *, int64_t ms);
/* The requests that were pending at some time in the window, in the run's arena. */
struct client_wait *bench_window_waits(const struct bench_window *, size_t *count);
/* Adds the throughput, the latency and the counts to a JSON object. It also adds a `note` if a request timed out,
 * if many failed, or if the clients lost much time on those. */
void bench_window_report(struct bench_window *, json_t *figures);

#endif
