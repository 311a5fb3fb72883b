/* served_run.h - the part of `dlab run` that --serve adds: it lets time pass, and runs the gateway between events.
 *
 * On sim, virtual time follows the wall clock, so that nodes also work between requests. Under a dashboard, only the
 * dashboard lets virtual time pass. The dashboard reads the run's status from the run file (STORE_SERVING). */
#ifndef DLAB_SERVED_RUN_H
#define DLAB_SERVED_RUN_H

#include "gateway.h"
#include "port_forward.h"

/* --- trace_limit.c: decides when a served run's trace is full (full_trace.h), and tells the user what that
 * means --- */

struct trace_limit {
	struct live_commands *commands; /* borrowed */
	uint64_t events;                /* DLAB_TRACE_LIMIT can lower it */
	struct full_trace *full;        /* owned; NULL until the limit is reached */
};

void trace_limit_init(struct trace_limit *, struct live_commands *);
/* Between two events. At the limit, it sets the notice of the status (STORE_SERVING). */
void trace_limit_step(struct trace_limit *, json_t *status);
/* After the run has ended. */
void trace_limit_done(struct trace_limit *);

/* --- served_run.c --- */
struct served_run {
	struct serve_options options;
	bool has_dashboard;
	int listener;            /* owned; -1: the nodes are socket servers */
	struct play *play;       /* borrowed; NULL until served_run_begin */
	struct gateway *gateway; /* owned; or NULL */
	struct port_forward *ports; /* owned; or NULL */
	struct trace_limit trace_limit;
	bool has_named_origin;   /* the gateway's refused_origin */
	bool is_starting;        /* Compose has yet to start some of the services */
	bool is_busy;            /* the gateway has more to do */
	int64_t paced_ns;        /* sim: the real time that virtual time has caught up with */
	json_t *status;          /* owned; changes are stored a few times a second */
	json_t *stored_status;   /* owned */
	int64_t store_after_ns;  /* in real time */
};

/* Before the nodes start, so that a port that is in use is reported first. Call served_run_close in any case. */
[[nodiscard]]
int served_run_open(struct served_run *, const struct serve_options *, const struct run_spec *, struct err *);
/* Once the nodes are ready: starts to answer, and prints how to ask. */
void served_run_begin(struct served_run *, struct live_commands *);
/* Says in the terms of --listen why a server did not start. */
void served_run_explain_start(const struct run_spec *, struct result *);
/* Passes on requests and replies, without waiting or letting time pass. */
void served_run_step(struct served_run *);
/* Lets a moment pass, and then steps. On sim, the moment ends early if `input` is readable; -1: none. */
void served_run_advance(struct served_run *, int input);
/* The command `visitors`, with "on", "off", "new" or nothing. It prints the state of the room, or the new address. */
[[nodiscard]] int served_run_visitors(struct served_run *, struct slice word, struct err *);
/* The event should not be printed: it belongs to a page's repeated reads, or may contain a visitor's text. */
bool served_run_hides(const struct served_run *, const struct event *);
void served_run_close(struct served_run *);

#endif
