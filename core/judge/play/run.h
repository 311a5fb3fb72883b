/* run.h - one run of one test: from a command and a seed to a verdict and a run file. */
#ifndef DLAB_RUN_H
#define DLAB_RUN_H

#include "fabric/fabric.h"
#include "judge/lab/lab.h"
#include "trace/skip.h"
#include "verdict/explain.h"
#include "situation.h"

enum verdict { VERDICT_PASS, VERDICT_FAIL, VERDICT_UNKNOWN, VERDICT_WORLD /* no verdict: the world failed */ };

/* Two reruns test whether a failure needs its crashes (needed_faults.h). */
enum crash_mode { CRASHES_BLAMED, CRASHES_LEFT_OUT, CRASHES_NOT_BLAMED };

struct data_folder;
struct result;
struct text_input;

struct run_spec {
	const struct lab *lab;
	const struct test *test;
	const struct fabric_ops *fabric;
	const char *options;    /* borrowed; stored as STORE_OPTIONS, to make the test again; or NULL */
	bool may_be_empty;      /* the user asked for a run without requests, so an empty history passes */
	char *const *argv;      /* borrowed; the learner's command, ended by NULL; argv[0] found already */
	const char *cwd;        /* borrowed; where nodes start */
	struct data_folder *data;       /* borrowed; of --data (data_folder.h); or NULL */
	const struct text_input *input; /* borrowed; of --input (text_input.h); or NULL */
	uint64_t seed;
	int nodes;              /* 0: the test's own number */
	int first;              /* number in the first node's name */
	bool try_first_zero;    /* after a failure, check whether the node passes with names from n0 */
	int64_t wall_ahead_ns;  /* sim: every wall clock starts this much later */
	bool box;               /* sim, proc: each node in a box */
	struct boxes *boxes;    /* borrowed; those (box.h) */
	struct launcher *launcher; /* borrowed; for this command (launcher.h); NULL: every start is cold */
	const char *cold_reason;   /* borrowed; why this run must not use fast starts; or NULL */
	bool is_trial;          /* a step of a search: its failure is not reported, so it is not confirmed */
	bool strangers;         /* sim, proc: each node as another user (stranger.h) */
	const char *image;      /* borrowed; docker: what the nodes run in; NULL: dlab's own */
	bool forwards_ports;    /* as in struct cluster */
	int listen_port;        /* likewise */
	struct compose_project *compose; /* borrowed; likewise */
	int core;               /* processor to stay on, -1 any */
	enum manner *manner;    /* borrowed; how the command keeps time on sim, from run to run; or NULL */
	struct turns *turns;    /* borrowed; sim: of nodes that have threads (turns.h); or NULL */
	const char *marker;     /* borrowed; guard.h */
	struct guard *guard;    /* borrowed; NULL: none */
	const char *store_path; /* NULL: the run is not stored */
	bool store_failed_only; /* the file is written only when the test did not pass */
	bool store_live;        /* somebody looks on: the file is at its place from the start, and events come soon */
	struct skip_set skip;   /* borrowed: what this run leaves out */
	enum crash_mode crashes;
	const char *schedule;   /* borrowed; the workload and faults of `dlab explore` (fault_schedule.h); or NULL */
	bool lists_faults;      /* with a schedule: the result lists the faults that can follow its last one */
	int64_t real_limit_ns;  /* 0: 120 s, or the limit of a longer test in real time */
	uint64_t events_limit;  /* of a search: a run with more events has no verdict; 0: none */
	bool settle;            /* at the end of the play, give a thread of a node the real time to show itself */
	/* Called once the nodes have ended. True: the verdict does not count, and the run is repeated. It must be set if
	 * there is a launcher, whose run it ends (reruns.h). */
	bool (*must_repeat)(const struct run_spec *, struct result *);
	/* Called for every event as it is traced; or NULL. */
	void (*watch)(void *ctx, const struct trace *, const struct event *);
	void *watch_ctx;
	const struct stack_probe *probe; /* borrowed; needs `watch`; this rerun collects call stacks (stack_probe.h) */
	/* A fork (test_fork.h): from that time of the run's clock on, this decides when time passes. When it returns, the run
	 * has ended, without a verdict. NULL: never. */
	void (*take_over)(struct play *);
	int64_t take_over_ns;
	bool fork_stops_test;   /* as in the forks of releases up to 0.8.0 */
	/* Gets the report of the live checks (live_report.h) whenever it has changed, and may add to it; or NULL. */
	void (*on_report)(struct play *, json_t *report);
};

#define EXPLORED_TITLE "a short run with chosen faults"

struct measure {
	char what[48], unit[16], bound[24];
	double value;
	char phase[32]; /* its id; "": none */
};

/* Begins the note that says which nodes are Byzantine from then on. Run files give that note no type of its own. */
#define BYZANTINE_NODES_NOTE "Byzantine fault: "
bool event_names_byzantine_nodes(const struct event *);

/* Where a lab bounds the second measure, it has the same value as the first. */
#define MEASURE_SERVER_MESSAGES "messages between nodes per request"
#define MEASURE_PROTOCOL_MESSAGES "messages per request"

/* The precision for "%.*g": four significant digits, or as many as it takes to avoid an exponent. */
static inline int measure_digits(double value)
{
	int digits = 4;
	for (; value >= 9999.5 && digits < 17; digits++)
		value /= 10;
	return digits;
}

enum { EVIDENCE_MAX = 10, MEASURES_MAX = 12, NOTICES_MAX = 8 };

/* Everything that a report needs after the run's memory is gone. */
struct result {
	enum verdict verdict;
	enum finding_kind kind; /* of a failure */
	bool start_failed;      /* no node came up: other tests would end in the same way */
	bool timed_out;         /* a node hung during startup or a step, or the run reached its real-time limit */
	bool needs_vtime;       /* on sim, a node never sent "done" and could not be given virtual time */
	bool may_expect_n0;     /* the failure may come from the nodes' names; only with try_first_zero */
	bool switched_threads;  /* the failure may come from the order in which the threads ran */
	char rule[160], source[160];
	char *expected, *seen, *hint; /* owned; NULL: none */
	char nodes[160];        /* "n1, n3" */
	int64_t t_ns;           /* when the rule was broken */
	uint64_t evidence[EVIDENCE_MAX];
	char *events;           /* owned; the explanation's story as text; NULL: none */
	char *stderr_tail;      /* owned; last lines of a node that ended; NULL: none */
	struct warning notices[NOTICES_MAX]; /* lints and bad lines, summed up */
	int notices_n;
	struct measure measures[MEASURES_MAX];
	int measures_n;
	struct situations situations; /* that the test stated in this run */
	json_t *explanation;    /* owned; of a failure (explanation.h); or NULL */
	json_t *phase_log;      /* owned; phase_log.h; or NULL */
	json_t *exploration;    /* owned; of a run with a schedule (schedule_run.h); or NULL */
	json_t *figures;        /* owned; of a point of `dlab bench` (bench.h); or NULL */
	json_t *starts;         /* owned; how the nodes started (start_report.c); or NULL */
	json_t *profile;        /* owned; where the time went (profile.h); or NULL */
	uint64_t events_n, messages_n;
	uint32_t ordinals;      /* how many operations and faults can be left out, with those that were */
	uint32_t *parts;        /* owned; the ordinals of those that were not, in the order of their time */
	int64_t *parts_ns;      /* owned; when each of them happened */
	size_t parts_n;         /* 0 when the run was in a worker process */
	uint64_t hash;          /* of the trace */
	uint64_t unseeded_seq;  /* from this event on, the run depends on the machine's speed (real_budget.h); or 0 */
	int64_t virtual_ns, real_ns;
	int64_t cpu_ns;         /* of the processor: what the run took, its nodes included */
	size_t memory;          /* of the trace, bytes */
};

/* Runs it. 0 when there is a verdict; -1 when the world failed (the verdict is WORLD). The result is filled in
 * both cases and is to be freed with result_done. */
int run_test(const struct run_spec *, struct result *, struct err *);
/* Adds a warning about that lane, or about LANE_NONE. Those beyond NOTICES_MAX are dropped. */
void result_warn(struct result *, enum warning_kind, int node, const char *fmt, ...) PRINTF_LIKE(4, 5);
/* The place of the first such warning, or -1. */
int result_find_warning(const struct result *, enum warning_kind);
void result_done(struct result *);
const char *verdict_name(enum verdict); /* static: "passed", "failed", "unknown", "error" */

/* Runs it and calls `keep` with the trace before it is freed, for those who look at the run itself. */
int run_test_with(const struct run_spec *, struct result *, struct err *,
	void (*keep)(void *ctx, const struct trace *, const struct history *), void *ctx);

#endif
