/* bench.h - measures a node's throughput and latency on slow nodes, for `dlab bench` and `dlab compare`.
 *
 * A point of a sweep is a live run on sim: `slow all`, then `load N`, with the lab's live checks. So it can be opened,
 * replayed and forked like any run of `dlab run`. Its figures are in virtual time, and follow from the seed alone. */
#ifndef DLAB_BENCH_H
#define DLAB_BENCH_H

#include "base/style.h"
#include "judge/lab/live_setup.h"
#include "judge/play/play.h"
#include "runner/jobs.h"
#include "trace/bottleneck.h"

enum {
	BENCH_MESSAGE_US = 250, BENCH_LINK_MS = 1, BENCH_LIST_MAX = 16, BENCH_POINTS_MAX = 32,
	BENCH_REQUESTS_MAX = 100000 /* of one point, whose trace must fit in memory */
};

/* The only key in the figures of a run that ended because a fault names a role that no node has. */
#define BENCH_BAD_FAULT "bad_fault"

struct bench_list {
	int value[BENCH_LIST_MAX]; /* rising */
	size_t n;
};

/* Everything that decides the figures, apart from the node. All pointers are borrowed. */
struct bench_plan {
	const struct lab *lab;
	const struct test *test;          /* whose settings and clients are used */
	struct bench_list nodes, clients; /* each combination is a point */
	struct bench_list rates;          /* likewise, in requests a second; empty: the clients never pause */
	const json_t *settings;           /* on top of the test's; or NULL */
	const char *faults;               /* one to a line, injected once the cluster serves; or NULL */
	int reads_percent, hot_percent;   /* -1: as the lab's clients do */
	int64_t ms;                       /* each point is measured for at least this long; 0: the usual time */
	bool is_brief;                    /* the usual time is shorter, as for a target */
	uint64_t seed;
};

/* All pointers are borrowed. */
struct bench_node {
	char *const *argv;
	const char *cwd;
	const char *runs; /* the folder for the run files; NULL: they are not stored */
	bool is_reference;
};

struct bench_point {
	int nodes, clients;
	int rate;                      /* 0: none */
	const struct bench_node *node; /* borrowed */
	struct test test;              /* of the run */
	char *config, *options;        /* owned; likewise */
	struct job *job;               /* owned; NULL until it has run */
};

struct bench {
	const struct bench_plan *plan; /* borrowed */
	struct bench_point *points;    /* owned; those of the first node, and then those of the second */
	size_t per_node, n;
	/* Called before the first point and after each but the last, with the one that is awaited; or NULL. */
	void (*progress)(const struct bench *, size_t next);
};

/* --- bench_plan.c --- */
/* The lab's usual sweep. `test` may be NULL. */
struct bench_plan bench_plan_of(const struct lab *, const struct test *);
/* As many as the lesson allows, and as can be measured within its number of requests. */
int bench_plan_most_clients(const struct bench_plan *);
/* For each node. */
size_t bench_plan_points(const struct bench_plan *);
/* Reads "1,4,16", with numbers from 1 to `most`. */
bool bench_list_parse(struct bench_list *, const char *text, int most);
/* The settings of a cluster of this size. The caller owns them. */
json_t *bench_plan_settings(const struct bench_plan *, int nodes);
/* The clients of such a cluster. False if the lab has none. */
bool bench_plan_workload(const struct bench_plan *, int nodes, struct live_workload *);
/* -1 if the lab does not say which of its requests are reads. */
int bench_plan_reads_percent(const struct bench_plan *);
/* -1 and the reason if the lab cannot be measured at all, or not in this way. */
[[nodiscard]] int bench_plan_check(const struct bench_plan *, struct err *);
/* Appends a warning and returns true if no test of the lab has this setting, or this word as its value. */
bool bench_setting_is_unknown(struct buf *, const struct lab *, const char *name, const json_t *value);
/* Removes the first line of `faults`. */
struct slice bench_take_line(const char **lines);

/* --- bench_run.c --- */
/* Fills in the run of a point, whose fields up to `node` are set. */
void bench_point_prepare(struct bench_point *, const struct bench_plan *);
void bench_point_make_job(const struct bench_point *, const struct bench_plan *, struct job *);

/* --- bench.c --- */
/* `reference` may be NULL. */
void bench_init(struct bench *, const struct bench_plan *, const struct bench_node *,
	const struct bench_node *reference);
/* The sweep ends early if a node does not start or hangs, or if dlab itself fails. */
[[nodiscard]] int bench_run(struct bench *, int workers, struct err *);
void bench_done(struct bench *);
/* From now on, Ctrl-C only abandons the points that have not ended. A second one ends the process. */
void bench_catch_interrupt(void);
/* Restores the earlier handling of Ctrl-C. */
void bench_release_interrupt(void);
bool bench_is_interrupted(void);
/* As stages/manual/bench.md describes them; NULL if the point has a verdict instead, or has not run. */
const json_t *bench_figures(const struct bench_point *);
/* One of them; -1 if there is none. */
double bench_figure(const struct bench_point *, const char *key);
/* The rule that it broke, or what else went wrong. NULL if the point has figures, or has not run. */
const char *bench_why_no_figures(const struct bench_point *);
/* Appends "16 clients" or "500 requests/s". */
void bench_point_print_load(struct buf *, const struct bench_point *);
/* Appends "3 nodes, 16 clients". */
void bench_point_print(struct buf *, const struct bench_point *);

/* --- bench_window.c: follows the requests of a load, and decides which of them a measurement counts.
 *
 * A window is a whole number of rounds, where a round is as many successes as there are clients. Replies often come in
 * waves of that size, and a window that ended inside a wave would misstate the throughput. At a fixed rate,
 * a window is a whole number of intervals, and begins when a request is due. */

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

/* --- bench_report.c: the results of a sweep: as text, as JSON and as an SVG plot --- */
/* "your node" or "reference". */
const char *bench_node_name(const struct bench_node *);
/* Appends what all points have in common: "mode=sync, 50% reads, slow n2 5ms, seed 1". */
void bench_print_conditions(struct buf *, const struct bench_plan *);

void bench_report_heading(const struct style *, const struct bench_plan *);
/* The table, the plot, the bottleneck, the notes, and how to open a point. */
void bench_report_text(const struct style *, const struct bench *);
/* Warns that the workspace's node has not passed the tests of this lab. */
void bench_report_untested(const struct style *, const struct lab *);
/* bench_json.c. The caller owns it. */
json_t *bench_report_json(const struct bench *);
/* bench_plot.c */
void bench_report_svg(struct buf *, const struct bench *);

#endif
