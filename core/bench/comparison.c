#include "comparison.h"

#include <math.h>
#include <stdlib.h>

#include "base/compare.h"
#include "base/workspace.h"
#include "judge/kv/kv_benchmark.h"
#include "judge/rules/ledger_benchmark.h"
#include "learner/catalogue/catalogue.h"
#include "learner/workspace/reference.h"
#include "runner/jobs.h"
#include "bench.h"

#define PEAK_THROUGHPUT "peak throughput"
#define PEAK_FIGURE { PEAK_THROUGHPUT, "peak_requests_per_second", { "peak", "req/s" } }

const struct comparison comparisons[] = {
	{ .name = "consensus", .stage = 4, .test = &kv_benchmark_test, .sizes = { 3, 5 }, .seeds = 5,
		.method = "Each message between nodes takes 10 ms. The cluster idles for 2 s. Then one client sends 30 writes "
			"to the leader, one at a time. Then the leader crashes, "
			"and a client retries a write at the others every 20 ms.",
		.protocols = { { "Raft", "raft-kv" }, { "Multi-Paxos", "paxos" }, { "VR", "vr" }, { "Zab", "zab" } },
		.figures = {
			{ "messages per commit", "messages_per_commit", { "messages", "per commit" } },
			{ "commit latency", "commit_latency_ms", { "commit", "latency, ms" } },
			{ "idle messages", "idle_messages_per_s", { "messages/s", "when idle" } },
			{ "failover time", "failover_ms", { "failover", "time, ms" } },
			PEAK_FIGURE,
		} },
	/* These reference solutions use no randomness, so every seed gives the same figures. */
	{ .name = "bft", .stage = 7, .test = &ledger_benchmark_test, .sizes = { 4, 7, 13 }, .seeds = 1,
		.method = "Each message between nodes takes 10 ms. One client sends 10 requests, one at a time. Then the "
			"leader crashes. A leader change is what the next decision costs beyond the one after it.",
		.protocols = { { "PBFT", "pbft" }, { "Tendermint", "tendermint" }, { "HotStuff", "hotstuff" } },
		.figures = {
			{ "messages per decision", "messages_per_decision", { "messages", "per decision" } },
			{ "decision latency", "decision_latency_ms", { "decision", "latency, ms" } },
			{ "messages per leader change", "messages_per_leader_change", { "messages per", "leader change" } },
			{ "bytes per leader change", "bytes_per_leader_change", { "bytes per", "leader change" } },
			PEAK_FIGURE,
		} },
	{ 0 },
};

const struct comparison *comparison_find(const char *name)
{
	for (const struct comparison *c = comparisons; c->name; c++)
		if (strcmp(c->name, name) == 0)
			return c;
	return NULL;
}

static int read_measure(const struct result *r, const char *name, double *value, struct err *e)
{
	for (int i = 0; i < r->measures_n; i++)
		if (strcmp(r->measures[i].what, name) == 0) {
			*value = r->measures[i].value;
			return 0;
		}
	return err_set(e, "the test did not measure \"%s\"", name);
}

/* The runs of one row. Job i has seed i + 1. */
struct batch {
	const struct comparison *comparison;
	struct run_spec spec;
	double values[COMPARISON_LIST_MAX][COMPARISON_SEEDS_MAX]; /* by figure and job */
	struct err *err;
	int rc;
};

static void make_job(const void *batch, size_t i, struct job *job)
{
	job->spec = ((const struct batch *)batch)->spec;
	job->spec.seed = i + 1;
}

static bool is_peak(const struct compared_figure *f)
{
	return strcmp(f->measure, PEAK_THROUGHPUT) == 0;
}

static bool read_job(void *batch, size_t i, struct job *job)
{
	struct batch *b = batch;
	const struct result *r = &job->result;
	if (r->verdict != VERDICT_PASS)
		b->rc = err_set(b->err, "seed %zu did not pass: %s", i + 1,
			r->verdict == VERDICT_WORLD ? job->err.text : r->seen ? r->seen : r->rule);
	for (size_t f = 0; b->rc == 0 && b->comparison->figures[f].measure; f++)
		if (!is_peak(&b->comparison->figures[f]))
			b->rc = read_measure(r, b->comparison->figures[f].measure, &b->values[f][i], b->err);
	return b->rc == 0;
}

static struct figure_range range_of(double *values, int n)
{
	qsort(values, (size_t)n, sizeof *values, compare_double);
	return (struct figure_range){ (values[(n - 1) / 2] + values[n / 2]) / 2, values[0], values[n - 1] };
}

/* As `dlab bench LAB --reads 0%` with its usual seed, but briefly, because there are many rows. */
static int measure_peak(const struct lab *lab, int nodes, const struct bench_node *node, double *peak, struct err *e)
{
	struct bench_plan plan = bench_plan_of(lab, NULL);
	struct bench b;
	plan.nodes = (struct bench_list){ { nodes }, 1 };
	plan.clients = (struct bench_list){ { COMPARISON_PEAK_CLIENTS }, 1 };
	plan.reads_percent = 0;
	plan.is_brief = true;
	bench_init(&b, &plan, node, NULL);
	int rc = bench_run(&b, 1, e);
	if (rc == 0 && !bench_figures(b.points))
		rc = err_set(e, "the run under load did not pass: %s", bench_why_no_figures(b.points));
	*peak = round(bench_figure(b.points, "requests_per_second"));
	bench_done(&b);
	return rc;
}

int comparison_measure(const struct comparison *c, struct comparison_row *row, const char *home, int seeds,
	struct err *e)
{
	const struct lab *own = registry_find(row->protocol->lab);
	assert(own && seeds >= 1 && seeds <= COMPARISON_SEEDS_MAX);
	struct lab lab = *own;
	lab.watch = NULL;
	char **command = reference_python_command(&lab, home, e);
	struct batch b = { .comparison = c, .err = e, .spec = { .lab = &lab, .test = c->test, .fabric = fabric_find("sim"),
		.argv = command, .cwd = home, .nodes = row->nodes, .first = 1 } };
	struct job_list jobs = { .n = (size_t)seeds, .ctx = &b, .make = make_job, .ended = read_job };
	double peak = 0;
	bool measured = command && jobs_run(&jobs, 1, e) == 0 && b.rc == 0 &&
		measure_peak(own, row->nodes, &(struct bench_node){ .argv = command, .cwd = home }, &peak, e) == 0;
	command_free(command);
	if (!measured)
		return err_wrap(e, "cannot measure %s", lab.id);
	for (size_t f = 0; c->figures[f].measure; f++)
		row->figures[f] = is_peak(&c->figures[f]) ? range_of(&peak, 1) : range_of(b.values[f], seeds);
	return 0;
}
