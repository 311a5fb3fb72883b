#include "course_checks.h"

#include "base/workspace.h"
#include "judge/lab/registry.h"
#include "learner/workspace/reference.h"
#include "runner/trials.h"

enum { TRIAL_SEEDS = 3 };

static bool is_assigned(const struct course *c, const struct lab *lab, const struct test *test)
{
	for (const struct assignment *a = c->assignments; a < c->assignments + c->n; a++)
		for (const struct course_test *t = a->tests; a->lab == lab && t < a->tests + a->tests_n; t++)
			if (!t->file && strcmp(t->test->id, test->id) == 0)
				return true;
	return false;
}

const struct test *own_lab_next_test(const struct course *c, const struct assignment *a, const struct test *last)
{
	if (!registry_folder(a->lab->id) || !course_opens_lab(c, a))
		return NULL;
	for (const struct test *t = last ? last + 1 : a->lab->tests; t->id; t++)
		if (is_assigned(c, a->lab, t))
			return t;
	return NULL;
}

/* Owned; NULL if there is no Python reference, or no Python. */
static char **reference_argv(const struct lab *lab, const char *folder)
{
	struct reference reference;
	struct err ignored;
	if (!reference_find(&reference, "", lab, language_find("python")))
		return NULL;
	char **words = reference_command(&reference, folder, folder, &ignored);
	char **argv = words ? command_resolve(words, folder, &ignored) : NULL;
	command_free(words);
	reference_done(&reference);
	return argv;
}

int own_lab_try_test(const struct lab *lab, const struct test *test, struct err *e)
{
	const char *folder = registry_folder(lab->id);
	char **argv = reference_argv(lab, folder);
	if (!argv)
		return 0;
	struct err why = { "" };
	struct job *j = lab_trial_run(&(struct lab_trial){ .lab = lab, .test = test, .argv = argv, .cwd = folder,
		.first_seed = 1, .seeds = TRIAL_SEEDS, .workers = 1 }, &why);
	int rc = TRIAL_SEEDS;
	if (!j || j->result.verdict == VERDICT_WORLD)
		rc = err_set(e, "%s/%s gives no verdict on the reference: %s", lab->id, test->id, j ? j->err.text : why.text);
	else if (j->result.verdict != VERDICT_PASS)
		rc = err_set(e, "the reference does not pass %s/%s with seed %llu (%s: %s)", lab->id, test->id,
			(unsigned long long)j->spec.seed, j->result.rule, j->result.seen ? j->result.seen : "");
	job_free(j);
	command_free(argv);
	return rc;
}
