/* plot.h - the data of the latency and throughput plot, for the dashboard and the exports.
 *
 * A `plot` collects a run's client requests and faults. A `plot_window` counts them in columns, for a range of time.
 * A reply is plotted when it arrived. A timeout is plotted when its request was sent, because no event records it.
 *
 * While a run is in progress, its requests are derived from its events. Once it has ended, its history replaces them:
 * only the history knows that a reply came too late, or which reply completed a quorum. */
#ifndef DLAB_PLOT_H
#define DLAB_PLOT_H

#include "trace/moment.h"
#include "trace/store/store.h"
#include "axis_scale.h"

/* "No such key" and a failed compare-and-set are errors of the protocol, but the service has worked: they are OK. */
enum plot_outcome : uint8_t { PLOT_OK, PLOT_ERROR, PLOT_TIMEOUT, PLOT_WAITING, PLOT_OUTCOMES };
/* In rising order of weight. PLOT_OTHER is a fault without a duration, such as a clock's jump. */
enum plot_fault { PLOT_OTHER, PLOT_NETWORK, PLOT_PARTITION, PLOT_PAUSE, PLOT_CRASH, PLOT_FAULTS };
enum { PLOT_ALL = -1 }; /* the row that sums the nodes' rows */

extern const char *const plot_outcome_names[PLOT_OUTCOMES], *const plot_fault_names[PLOT_FAULTS];

struct plot_request {
	int64_t sent_ns, end_ns;
	int64_t late_ns;  /* with `load N/s`: how long it had been due when it was sent */
	int16_t node;
	enum plot_outcome outcome;
	bool is_negative; /* OK, but with an error code */
	bool is_redirect; /* an error that only points to the leader; it is not plotted */
	bool lacks_leader; /* an error with `leader: null` */
};

struct plot_band {
	int64_t from_ns, to_ns; /* to_ns is INT64_MAX while the fault lasts */
	lane_set nodes;         /* down, paused, or on a side without a majority */
	char *label;            /* owned; "n1 n2 | n3 n4 n5", "n3 down", "loss" */
};

struct plot {
	struct plot_request *requests; /* owned */
	size_t requests_n, requests_cap;
	struct plot_bands {
		struct plot_band *band; /* owned; in order */
		size_t n, cap;
	} faults[PLOT_FAULTS];
	int64_t *messages_ns; /* owned; when the nodes sent messages */
	size_t messages_n, messages_cap;
	struct plot_client {
		size_t request;   /* 1 + the index of its latest one */
		uint64_t seq, body_hash;
		int node, replies_due;
	} client[CLIENTS_MAX];
	const struct lanes *lanes; /* borrowed */
	lane_set crashed;
	size_t calls, copies;      /* requests in the events, and their copies to further nodes */
	int64_t timeout_ns;        /* an estimate: the shortest time after which a client moved on without a reply */
	bool has_history;
};

struct plot *plot_new(const struct lanes *);
void plot_free(struct plot *);
/* The next event, with its `request` set and the name of its type. The moment already includes it. */
void plot_see(struct plot *, const struct moment *, const struct event *, struct slice type);
/* Takes the requests from the run's history, if it has one. Later events of other kinds than these change only
 * `messages_ns`. 0, or -1 and an error. */
[[nodiscard]] int plot_read_history(struct plot *, struct store_run *, struct err *);
constexpr uint64_t PLOT_KINDS = UINT64_C(1) << EVENT_CALL | (MOMENT_KINDS & ~(UINT64_C(1) << EVENT_STATE));

struct plot_cell {
	uint32_t count[PLOT_OUTCOMES]; /* PLOT_WAITING: requests that began before this column, and end after it */
	int32_t doomed;                /* of the waiting ones: those that time out */
	uint32_t redirects;
	double flow;                   /* the successes, evened out between neighbouring columns */
	int64_t first_ok_ns, last_ok_ns, slowest_ns;
	bool is_idle;                  /* in PLOT_ALL: part of a long time without any request */
};

struct plot_window {
	/* Set by the caller. */
	const struct plot *plot;        /* borrowed */
	int64_t from_ns, to_ns, now_ns; /* now_ns: how far the run has come */
	int columns;
	/* Set by plot_window_init. */
	int nodes;                      /* with a row: none if the clients send each request to all nodes */
	struct plot_cell *cells;        /* owned */
	uint32_t total[PLOT_OUTCOMES], negative;
	double peak, node_peak;         /* the successes of a full bar, in PLOT_ALL and in a node's row; a burst has more */
	int64_t ready_ns;               /* of the first success, if no fault came before it; or 0 */
	int spacing;                    /* the usual distance between the columns that have a success */
	int low, high;                  /* the latency axis, in powers of ten of a millisecond */
};

/* Columns in which no node had a success: its requests failed or waited, or there were none for a long time. */
struct plot_gap {
	int first, end;
	char label[2 * AXIS_TICK_TEXT]; /* the longest form that fits, or "" */
};

void plot_window_init(struct plot_window *);
void plot_window_done(struct plot_window *);
/* The cells of a node, or of PLOT_ALL. */
struct plot_cell *plot_row(const struct plot_window *, int node);
/* Errors, and the requests that time out, in every column of their wait. */
uint32_t plot_failures(const struct plot_cell *);
/* Request i, as of now_ns. Returns the time at which it is plotted, or -1 if the window does not have it. */
int64_t plot_point(const struct plot_window *, size_t i, struct plot_request *);
/* From 0 to 1, along the time axis and the latency axis. */
double plot_x(const struct plot_window *, int64_t t_ns);
double plot_y(const struct plot_window *, int64_t latency_ns);
int plot_column(const struct plot_window *, int64_t t_ns);
/* A column's count, per second. */
double plot_rate(const struct plot_window *, double count);
/* The time and label of the n'th tick of an axis that is so many characters wide; -1: there is none. */
int64_t plot_tick(const struct plot_window *, int characters, int n, char label[AXIS_TICK_TEXT]);
/* "10 ms" for 1, "1 s" for 3. */
void plot_print_decade(int exponent, char label[AXIS_TICK_TEXT]);
/* A band's label if it fits in so many characters, or else its nodes or its first word, or nothing. */
void plot_print_band(struct buf *, const struct plot *, const struct plot_band *, double characters);
/* Finds the next gap. Start with a zeroed one. A column has room for so many characters of its label. */
bool plot_next_gap(const struct plot_window *, double characters, struct plot_gap *);

#endif
