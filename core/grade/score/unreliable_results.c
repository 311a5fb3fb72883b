#include "lab_tests.h"

#include <stdlib.h>

#include "base/compare.h"
#include "judge/lab/no_verdict.h"

/* Gradebooks are the only record of these results, and have no field for what went wrong. So the phrases here are what
 * earlier releases stored, and do not follow later changes of wording. */

/* Up to 0.9.0, a search that reached its limit had the same rule as nodes that did too little. */
static bool reached_search_limit(const struct grade *g)
{
	static const char *const limits[] = { "are linearizable within", "the linearizability check of" };
	return strcmp(g->rule, RULE_INCONCLUSIVE) == 0 && contains_any(g->seen, limits, ARRAY_LEN(limits));
}

/* These releases gave 0 points for a test that the machine could not run. */
static bool is_0_7_or_older(const char *build)
{
	return strverscmp(build, "dlab 0.7.1") < 0 && strcmp(build, gradebook_build()) != 0;
}

static bool was_stopped_by_machine(const struct grade *g)
{
	static const char *const reasons[] = { "disk faults", "--fabric sim", "sim and proc only", "trace system calls",
		"busy", "too slow", "was suspended", "s of real time" };
	return strcmp(g->verdict, "unknown") == 0 && contains_any(g->seen, reasons, ARRAY_LEN(reasons));
}

/* In two-phase-commit, this check followed a sweep of crashes that had been skipped. */
static bool judged_skipped_phase(const struct grade *g)
{
	return strcmp(g->rule, "every node participates") == 0 && strstr(g->details, "\"first-save\"");
}

/* Partitions leaked, and the engine's delays counted as the node's. */
static bool may_be_docker_fault(const struct grade *g)
{
	static const char *const partitions[] = { "partition", "cut ", "CUT" };
	return strstr(g->details, "--fabric docker") &&
		(contains_any(g->details, partitions, ARRAY_LEN(partitions)) || strstr(g->seen, "did not answer init"));
}

static bool is_unreliable(const struct grade *g, const char *build)
{
	if (rule_blames_no_node(g->rule) || reached_search_limit(g))
		return true;
	return is_0_7_or_older(build) && (was_stopped_by_machine(g) || judged_skipped_phase(g) || may_be_docker_fault(g));
}

static bool is_regraded(const struct grade *g, const json_t *regrades)
{
	char *item = xasprintf("%s/%s", g->lab, g->test);
	bool found = json_array_size(json_get(regrades, item)) > 0;
	free(item);
	return found;
}

bool results_are_unreliable(const struct grade *grades, int n, const char *lab, const char *build,
	const json_t *regrades)
{
	for (int i = 0; i < n; i++) {
		const struct grade *g = &grades[i];
		bool lost_points = strcmp(g->lab, lab) == 0 && g->of > 0 && !grade_passed(g);
		if (lost_points && is_unreliable(g, build) && !is_regraded(g, regrades))
			return true;
	}
	return false;
}
