/* bench_swim.c - how soon a dead node is found in clusters of some sizes, by the measures of the lab `swim` itself; and
 * what the simulation of so many nodes takes. Prints a JSON object for each size.
 *
 *	bench_swim NODE DEATHS LOSS SIZE...      so many deaths at least, in one run or several; LOSS: percent of messages
 *
 * The test is the lab's own, with other numbers: more nodes, and lists that are asked for more often. */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <unistd.h>

#include "judge/play/run.h"
#include "process/guard.h"

extern const struct lab lab_swim;

enum {
	PERIOD_MS = 200, POLL_MS = 50, POLL_LARGE_MS = 200, LARGE = 100,
	FIRST_MS = 1000, GAP_MS = 370, /* no whole number of periods */
	NODES_A_DEATH = 16
};

struct sum {
	double suspected, known, missed, load; /* periods; messages of a node in a period */
	int false_doubts, false_deaths, deaths, runs;
	uint64_t events;
	size_t memory; /* of the largest trace */
};

struct plan {
	char *const *argv;
	int deaths, loss, nodes;
	struct guard *guard;
	const char *marker;
};

static _Noreturn void die(const char *what)
{
	fprintf(stderr, "bench_swim: %s\n", what);
	exit(3);
}

static const struct test *test_named(const char *id)
{
	for (const struct test *t = lab_swim.tests; t->id; t++)
		if (strcmp(t->id, id) == 0)
			return t;
	die("the lab has no such test");
}

static double measure(const struct result *r, const char *what)
{
	for (int i = 0; i < r->measures_n; i++)
		if (strcmp(r->measures[i].what, what) == 0)
			return r->measures[i].value;
	die(what);
}

static void add(struct sum *s, const struct result *r, int deaths)
{
	s->suspected += deaths * measure(r, "time to first suspicion");
	s->known += deaths * measure(r, "time until all nodes suspect it");
	s->missed += deaths * measure(r, "time to removal from all lists");
	s->load += measure(r, "messages per node per second") * PERIOD_MS / 1000;
	s->false_doubts += (int)measure(r, "false suspicions");
	s->deaths += deaths;
	s->events += r->events_n;
	s->memory = r->memory > s->memory ? r->memory : s->memory;
}

/* Some die, one after another. The judge ends a run with its first false death. */
static void run_once(struct sum *s, const struct plan *plan)
{
	struct buf weather = BUF_EMPTY;
	int deaths = 1 + plan->nodes / NODES_A_DEATH;
	buf_printf(&weather, "loss nodes > nodes %d%%", plan->loss);
	for (int i = 0; i < deaths; i++)
		buf_printf(&weather, "; %dms kill n%d", FIRST_MS + i * GAP_MS, 2 + i);
	struct test test = *test_named("gossip-32");
	struct part part = *test.part;
	part.poll_ms = plan->nodes < LARGE ? POLL_MS : POLL_LARGE_MS;
	test.part = &part;
	test.nodes = plan->nodes;
	test.phases = NULL;
	test.day.weather = buf_cstr(&weather);
	test.day.per_node_s = 0; /* a figure here, and no bound */
	struct err e = { "" };
	struct result result = { 0 };
	struct run_spec spec = { .lab = &lab_swim, .test = &test, .fabric = &fabric_sim, .argv = plan->argv, .cwd = ".",
		.seed = (uint64_t)++s->runs, .first = 1, .core = -1, .marker = plan->marker, .guard = plan->guard };
	if (run_test(&spec, &result, &e) != 0)
		die(e.text);
	if (result.verdict == VERDICT_PASS)
		add(s, &result, deaths);
	else if (strcmp(result.rule, "Accuracy: a live node stays on every membership list") == 0)
		s->false_deaths++;
	else
		die(result.seen ? result.seen : "no verdict");
	result_done(&result);
	buf_done(&weather);
}

/* Of this process and of the nodes that have ended. */
static double processor_s(void)
{
	double sum = 0;
	for (int who = 0; who < 2; who++) {
		struct rusage use;
		getrusage(who ? RUSAGE_CHILDREN : RUSAGE_SELF, &use);
		sum += (double)(use.ru_utime.tv_sec + use.ru_stime.tv_sec);
		sum += (double)(use.ru_utime.tv_usec + use.ru_stime.tv_usec) / 1e6;
	}
	return sum;
}

static void measure_size(const struct plan *plan)
{
	struct sum s = { 0 };
	struct rusage use;
	double began = processor_s();
	while (s.deaths < plan->deaths && s.runs < plan->deaths)
		run_once(&s, plan);
	if (!s.deaths)
		die("no run had all its deaths found, and no others");
	getrusage(RUSAGE_SELF, &use);
	printf("{\"nodes\":%d,\"deaths\":%d,\"suspected\":%.2f,\"known\":%.2f,\"missed\":%.1f,\"false_suspicions\":%d,"
		"\"false_deaths\":%d,\"messages\":%.2f,\"events\":%llu,\"events_a_second\":%.0f,\"trace_mb\":%.0f,"
		"\"harness_mb\":%.0f}\n", plan->nodes, s.deaths, s.suspected / s.deaths, s.known / s.deaths, s.missed / s.deaths,
		s.false_doubts, s.false_deaths, s.load / (s.runs - s.false_deaths), (unsigned long long)s.events,
		(double)s.events / (processor_s() - began), (double)s.memory / 1e6, (double)use.ru_maxrss / 1e3);
}

int main(int argc, char **argv)
{
	char marker[32];
	struct err e;
	if (argc < 5)
		die("NODE DEATHS LOSS SIZE...");
	signal(SIGPIPE, SIG_IGN);
	snprintf(marker, sizeof marker, "bench-%ld", (long)getpid());
	struct guard *guard = guard_start(marker, &e); /* while this process is small */
	if (!guard)
		die(e.text);
	for (int i = 4; i < argc; i++)
		measure_size(&(struct plan){ .argv = (char *const[]){ argv[1], NULL }, .deaths = atoi(argv[2]),
			.loss = atoi(argv[3]), .nodes = atoi(argv[i]), .guard = guard, .marker = marker });
	guard_stop(guard);
	return 0;
}
