/* live_setup.h - what a live run takes from a lab's tests: the cluster that the lesson promises, and the clients.
 *
 *     .live_setup = LIVE_SETUP(.min_nodes = 4, LIVE_WORKLOADS({ .next = bank_next })),
 *
 * A lab needs none if its tests are plain days, whose parts have no `begin`. `load on` then uses those parts. */
#ifndef DLAB_LIVE_SETUP_H
#define DLAB_LIVE_SETUP_H

#include "lab.h"

/* What the next operation of a workload with `keys` is to do. Its `next` gets this as the last argument. */
struct load_access {
	int key; /* from 0; the hot key is 0 */
	bool is_read;
};

/* The clients of `load on TEST`. The functions are those of a part, and have their own play_data and history. They
 * only choose requests, so they cannot send one, inject a fault, set a timer or let time pass. They must work for
 * hours, and on a cluster of any size from `min_nodes` on. FAIL only ends the operation: the live checks judge it. */
struct live_workload {
	const char *parts;   /* it is for the tests of these parts, separated by spaces; NULL: all */
	const char *setting; /* and for nodes whose config contains this text; NULL: all */
	int min_nodes;       /* and for clusters of at least this size */
	void (*begin)(struct play *);
	/* If it writes nothing, the client skips its turn. */
	void (*next)(struct play *, struct op *, struct rng *, struct buf *body, void *);
	void (*each)(struct play *, const struct op *);
	int64_t (*again)(struct play *, struct op *, void *);
	/* Gets all events of the run before `next` is called, so that the clients can follow what the user has changed. */
	void (*watch)(struct play *, const struct event *);
	/* dlab reads `node`, `asks`, `clients` (0: two for each node), `rate` (0: 30) and `answer_ms` (0: 1,000). */
	struct day day;

	/* The row is only for `load N` and `dlab bench`, which need a plain, even load. They use the other rows too. */
	bool is_for_bench;
	/* With keys, dlab chooses each operation (struct load_access), so that the user can ask for `reads` and `hot`. */
	int keys;
	int reads_percent;   /* unless the user chooses */
	/* op->node is the node that last served the client. After a failure, it is the error's `leader` or the next one. */
	bool follows_leader;
};

/* Faults for a cluster that is under a target's load (target_faults.h). They must be within the lesson's fault model,
 * and leave every key readable. The steps are separated by semicolons. A is the busiest node, and B, C, ... the others.
 *
 *     write BC    the probe writes its key; with several nodes, it tries them in turn until one serves it
 *     post A      it writes without waiting for the reply
 *     read BC     it reads its key in the same way
 *     hot         the load only reads the hot key, which becomes the probe's
 *     repeat      the latest acknowledged writes are sent again
 *     read-back   the load ends, and every key is read; this also ends each script
 *     for 100     so many milliseconds pass
 *
 * Any other step is a command of a live run, in its full form. */
struct target_script {
	const char *title, *steps;
};

struct target_faults {
	const char *write, *read;            /* the types of the requests, whose fields are `key` and `value` */
	int copies;                          /* so many nodes must have saved a write before it is acknowledged */
	bool has_sessions;                   /* a write with `session` and `seq` is deduplicated */
	const char *network;                 /* steps that make all links unreliable; each script also runs with them */
	const struct target_script *scripts; /* a row of zeroes ends them */
};

/* The lesson's "Make it fast": a throughput to reach under these conditions, which `dlab bench --target` measures. */
struct bench_target {
	int requests_per_second; /* 0: the lab has no target */
	const char *test;        /* whose settings and clients it uses; other tests must crash nodes with such settings */
	int nodes, clients;
	int reads_percent, hot_percent;
	struct target_faults faults;
};

/* How `dlab bench` measures the lab. Every field is optional. */
struct bench_setup {
	const char *test;            /* whose settings and clients it uses; NULL: `storm`, or else the first test */
	const char *nodes, *clients; /* the usual sweep, as "1,4,16"; NULL: the test's size, and 1 to 64 clients */
	/* What the lesson lets a node rely on. A measurement stays within it. */
	int min_nodes, max_clients;
	int max_requests;            /* that succeed in one run */
	struct bench_target target;
	const char *why_declined;    /* why the figures would say nothing about the lab's subject, as a clause */
	/* The body of each request that prepares the cluster, from step 0 on, and then NULL. One of the first `setup_nodes`
	 * nodes serves it, and it may be sent again. */
	const char *(*setup_request)(struct play *, int step);
	int setup_nodes;
};

/* For `day.rate`, if a read returns all that was ever written. A run then grows with the square of its requests. */
enum { GROWING_READS_RATE = 10 };

/* For the example requests (request_examples.h). The first row that fits is used. The texts are lists of
 * "NODES TYPE NAME=VALUE ...", separated by semicolons. NODES is a single word of call_target.h, or "none", and TYPE
 * may be several types, separated by commas. */
struct live_examples {
	const char *load;    /* what a scenario's `load on` repeats; NULL: the first example */
	const char *setting; /* the row is for runs whose settings contain this text; NULL: all */
	const char *changes; /* how these settings change the examples that the lab's calls declare; or NULL */
	bool is_slow;        /* a request of the load may take a second without any fault */
};

/* How `dlab run` shows the reference solution, where that differs from the lab's first demo. */
struct shown_reference {
	const char *demo;          /* if not the first one */
	const char *node;          /* if the demo's is wrong on purpose, or suits only its script; "": the reference */
	const char *settings;      /* those that change what a class sees */
	const char *fast_settings; /* instead, for real use, if `settings` slows the nodes down */
	int latency_ms;            /* constant, even without --as-demo; not for real use */
	int setup;                 /* so many of the demo's first requests make the cluster ready to serve */
};

struct live_setup {
	int min_nodes;            /* fewer cannot fill the lesson's roles */
	const char *size_setting; /* a setting that counts nodes, so the cluster must have that many; or NULL */
	bool needs_fifo;          /* the links must not reorder messages */
	/* The body of a request that each node gets first, whenever it starts; or NULL. */
	struct slice (*first_request)(struct play *);
	/* The first one that fits is used. If none does, the load repeats example requests. */
	const struct live_workload *workloads;
	struct bench_setup bench;
	const struct live_examples *examples;
	struct shown_reference shown;
};

#define LIVE_SETUP(...) (&(const struct live_setup){ __VA_ARGS__ })
#define LIVE_WORKLOADS(...) .workloads = (const struct live_workload[]){ __VA_ARGS__, { 0 } }
#define LIVE_EXAMPLES(...) .examples = (const struct live_examples[]){ __VA_ARGS__, { 0 } }

#endif
