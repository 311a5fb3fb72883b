/* bench_nodes.c - a test of a lab with another number of nodes than it has: what it measured, as one JSON object.
 *
 *	bench_nodes LAB TEST NODES COMMAND...
 *
 * The test must not name nodes that are not there. NODES_MAX (lanes.h) is the most that a run can have. */
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "judge/lab/measure_names.h"
#include "judge/lab/registry.h"
#include "judge/play/run.h"
#include "process/guard.h"

static _Noreturn void die(const char *what)
{
	fprintf(stderr, "bench_nodes: %s\n", what);
	exit(3);
}

static const struct lab *lab_named(const char *id)
{
	for (const struct lab *const *lab = all_labs; *lab; lab++)
		if (strcmp((*lab)->id, id) == 0)
			return *lab;
	die("there is no such lab");
}

static const struct test *test_named(const struct lab *lab, const char *id)
{
	for (const struct test *test = lab->tests; test->id; test++)
		if (strcmp(test->id, id) == 0)
			return test;
	die("there is no such test");
}

int main(int argc, char **argv)
{
	struct err e = { "" };
	struct result r = { 0 };
	char marker[32];
	if (argc < 5)
		die("usage: bench_nodes LAB TEST NODES COMMAND...");
	const struct lab *lab = lab_named(argv[1]);
	int nodes = atoi(argv[3]);
	if (nodes < 1 || nodes > NODES_MAX)
		die("so many nodes are not possible");
	snprintf(marker, sizeof marker, "%d-nodes", (int)getpid());
	struct guard *guard = guard_start(marker, &e);
	if (!guard)
		die(e.text);
	struct run_spec spec = { .lab = lab, .test = test_named(lab, argv[2]), .fabric = &fabric_sim, .argv = argv + 4,
		.cwd = ".", .seed = 1, .first = 1, .nodes = nodes, .core = sched_getcpu(), .marker = marker, .guard = guard };
	if (run_test(&spec, &r, &e) != 0)
		die(e.text);
	printf("{\"verdict\":\"%s\",\"messages\":%llu", verdict_name(r.verdict), (unsigned long long)r.messages_n);
	for (int i = 0; i < r.measures_n; i++)
		printf(",\"%s\":%.4g", measure_json_name(r.measures[i].what), r.measures[i].value);
	puts("}");
	if (r.verdict != VERDICT_PASS)
		fprintf(stderr, "bench_nodes: %s: %s\n", r.rule, r.seen ? r.seen : "");
	int status = r.verdict != VERDICT_PASS;
	result_done(&r);
	guard_stop(guard);
	return status;
}
