/* series.h - throughput, latency and faults over time, for the sparklines.
 *
 * The survey's single pass fills a fixed number of time buckets, which double in length when the run outgrows them.
 * So the cost of drawing does not depend on the size of the run. */
#ifndef DLAB_SERIES_H
#define DLAB_SERIES_H

#include "source.h"

enum { SERIES_BUCKETS = 1024, SERIES_PENDING = 8 };
enum series_fault { SERIES_PARTITION = 1, SERIES_CRASH = 2, SERIES_PAUSE = 4, SERIES_OTHER = 8 };

/* What happened in an interval. */
struct sample {
	uint32_t messages;  /* sent by nodes to nodes and services */
	uint32_t replies;   /* to client requests, without errors */
	uint32_t errors;
	uint32_t faults;    /* enum series_fault: those in force at any time in the interval */
	int64_t slowest_ns; /* the highest latency among `replies` */
};

struct pending_request {
	uint64_t seq;
	int64_t call_ns;
	bool waiting;
};

struct series {
	struct sample *bucket; /* owned */
	int64_t bucket_ns;
	int last;              /* the bucket of the latest event */
	uint32_t faults;       /* in force now */
	bool crashed[NODES_MAX];
	struct pending_request (*pending)[SERIES_PENDING]; /* owned; each client's latest requests */
	int64_t end_ns;
};

void series_init(struct series *);
void series_done(struct series *);
/* The run's next event; the moment already includes it. */
void series_see(struct series *, struct source *, const struct moment *, const struct event *);
/* Sums interval i of n equal ones that cover the run so far. `seconds` gets the length of the buckets summed. */
struct sample series_sample(const struct series *, int i, int n, double *seconds);
/* The interval, of n, that contains a time. */
int series_interval(const struct series *, int64_t t_ns, int n);

#endif
