/* maelstrom.h - a test as `maelstrom test` would run it: the same clients, faults and demands, and no others. */
#ifndef DLAB_MAELSTROM_H
#define DLAB_MAELSTROM_H

#include "judge/play/run.h"

enum { MAELSTROM_CLIENTS_MAX = 128, MAELSTROM_WORKLOADS = 10 };

/* Maelstrom's options, in its units. */
struct maelstrom_options {
	const struct maelstrom_workload *workload;
	int nodes, clients;
	int first;                /* the number in the first node's name */
	double time_limit_s, latency_ms;
	double rate;              /* 0: no requests */
	enum fault_dist latency_dist;
	const char *topology;     /* static: one of maelstrom_topologies */
	bool partitions;
	unsigned node_faults;     /* NEMESIS_KILL, NEMESIS_PAUSE */
	double nemesis_interval_s;
	double availability;      /* the least fraction of requests that succeed */
	const char *models;       /* borrowed; NULL: the default */
	int key_count, max_txn_length, max_writes_per_key; /* 0: the default */
};

struct maelstrom_workload {
	const char *name;
	struct part part;         /* `last` is read on every node after the recovery period */
	const char *required[4];  /* request types of which at least one must succeed; ended by NULL */
	void (*finish)(struct play *); /* sends further final requests, which count as operations; or NULL */
};

extern const struct maelstrom_workload maelstrom_workloads[MAELSTROM_WORKLOADS];
extern const char *const maelstrom_topologies[]; /* ended by NULL */

/* The rules of the checks that every workload shares. */
#define MAELSTROM_RULE_STATS "liveness: each kind of request succeeds at least once"
#define MAELSTROM_RULE_AVAILABILITY "availability: enough requests succeed"

struct maelstrom_test {
	struct test test;
	struct lab lab;
	struct maelstrom_options options;
	json_t *settings;    /* owned (maelstrom_settings.c) */
	char *settings_text; /* owned */
};

/* Takes its own reference to the settings. NULL and an error if they are wrong. */
struct maelstrom_test *maelstrom_test_new(json_t *settings, struct err *);
void maelstrom_test_free(struct maelstrom_test *);
/* Sets the fields of a run that follow from the test. They borrow from it. */
void maelstrom_test_fill_spec(const struct maelstrom_test *, struct run_spec *);
/* Whether Maelstrom counts this request as an operation: not one of the setup, nor a later step of another. */
bool maelstrom_is_operation(const struct op *);
const struct maelstrom_options *maelstrom_options_of(const struct play *);
/* The body of a `topology` request for this cluster, in the run's arena. */
struct slice topology_request(struct play *, const char *topology);

/* --- maelstrom_settings.c: the options of `maelstrom test` that shape the run, as they were typed.
 *
 * Settings are a JSON object from an option's long name to its value, a string: {"workload":"echo","rate":"10"}.
 * The command line produces them and the run file stores them, so both are checked by the same code. */

/* Fills in the options, with Maelstrom's defaults. They borrow from the settings. 0, or -1 and an error. */
[[nodiscard]] int maelstrom_settings_read(const json_t *settings, struct maelstrom_options *, struct err *);
/* "dlab maelstrom test -w echo --bin NODE --rate 10", for settings that could be read. */
void maelstrom_settings_print(struct buf *, const json_t *settings, const char *bin);

#endif
