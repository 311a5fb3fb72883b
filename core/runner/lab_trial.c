#include "trials.h"

struct trial_run {
	const struct lab_trial *trial;
	struct job *last;
};

static void make(const void *ctx, size_t i, struct job *j)
{
	const struct lab_trial *t = ((const struct trial_run *)ctx)->trial;
	j->spec = (struct run_spec){ .lab = t->lab, .test = t->test, .fabric = &fabric_sim, .argv = t->argv, .cwd = t->cwd,
		.seed = t->first_seed + i, .first = 1 };
}

static bool ended(void *ctx, size_t, struct job *j)
{
	struct trial_run *run = ctx;
	job_free(run->last);
	run->last = job_take(j);
	return run->last->result.verdict == VERDICT_PASS;
}

struct job *lab_trial_run(const struct lab_trial *t, struct err *e)
{
	struct trial_run run = { .trial = t };
	if (jobs_run(&(struct job_list){ .n = t->seeds, .ctx = &run, .make = make, .ended = ended }, t->workers, e) == 0)
		return run.last;
	job_free(run.last);
	return NULL;
}

int lab_trial_repeats(const struct job *j, struct err *e)
{
	const struct run_spec *s = &j->spec;
	struct job *again = lab_trial_run(&(struct lab_trial){ .lab = s->lab, .test = s->test, .argv = s->argv,
		.cwd = s->cwd, .first_seed = s->seed, .seeds = 1, .workers = 1 }, e);
	int rc = !again ? -1 : again->result.verdict == VERDICT_WORLD ? err_set(e, "%s", again->err.text) :
		again->result.hash == j->result.hash;
	job_free(again);
	return rc;
}
