#include "trials.h"

#include <stdlib.h>

#include "base/workspace.h"
#include "learner/workspace/reference.h"

enum { TRIAL_SEEDS = 3 };

/* 1 if it passes. 0 if the node does not start, which says nothing about the scenario. */
static int try_seed(const struct scenario_entry *x, char *const *argv, const char *home, uint64_t seed, struct err *e)
{
	struct run_spec spec = { .lab = x->lab, .test = &x->test, .fabric = &fabric_sim, .argv = argv, .cwd = home,
		.seed = seed, .first = 1, .core = -1 };
	struct result r = { 0 };
	struct err ignored;
	int rc = jobs_run_one(&spec, &r, &ignored, NULL, NULL) == 0 && !r.start_failed;
	if (rc && r.verdict != VERDICT_PASS)
		rc = scenario_error(x->scenario, 0, e, "the reference solution of %s does not pass this scenario with seed "
			"%llu, so it cannot be used for grading (%s: %s)", x->lab->id, (unsigned long long)seed, r.rule,
			r.seen ? r.seen : "");
	result_done(&r);
	return rc;
}

int scenario_trial_one(const struct scenario_entry *x, struct err *e)
{
	char *home = dlab_home(&(struct err){ "" });
	char **argv = home ? reference_python_command(x->lab, home, &(struct err){ "" }) : NULL;
	int passed = 0;
	for (uint64_t seed = 1; argv && seed <= TRIAL_SEEDS && passed >= 0; seed++) {
		int rc = try_seed(x, argv, home, seed, e);
		passed = rc < 0 ? -1 : passed + rc;
	}
	command_free(argv);
	free(home);
	return passed;
}

int scenario_trial(const struct scenario_set *set, struct err *e)
{
	for (const struct scenario_entry *x = set->entry; x < set->entry + set->n; x++)
		if (scenario_trial_one(x, e) < 0)
			return -1;
	return 0;
}
