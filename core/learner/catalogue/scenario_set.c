#include "scenario_set.h"

#include <stdio.h>

#include "judge/play/live/scenario_files.h"
#include "catalogue.h"

static int check_unique(const struct scenario_set *set, const struct scenario_entry *added, struct err *e)
{
	for (const struct scenario_entry *x = set->entry; x < added; x++)
		if (x->lab == added->lab && strcmp(x->test.id, added->test.id) == 0)
			return scenario_error(added->scenario, added->scenario->line[SETTING_NAME], e,
				"%s also defines the test \"%s\"; set another `name:`", x->scenario->path, x->test.id);
	return 0;
}

int scenario_set_add(struct scenario_set *set, const char *path, struct err *e)
{
	if (set->n == SCENARIO_TESTS_MAX)
		return err_set(e, "--scenario can be given at most %d times", SCENARIO_TESTS_MAX);
	struct scenario_entry *x = &set->entry[set->n];
	x->scenario = scenario_load(path, e);
	x->lab = x->scenario ? scenario_test_make(x->scenario, &x->test, e) : NULL;
	if (!x->lab || check_unique(set, x, e) != 0) {
		scenario_free(x->scenario);
		return -1;
	}
	if (x->scenario->warning)
		fprintf(stderr, "warning: %s\n", x->scenario->warning);
	set->n++;
	return 0;
}

const struct lab *scenario_set_lab(struct scenario_set *set, const struct lab *lab, bool own_tests)
{
	size_t first = 0, n = own_tests ? catalogue_tests(lab) : 0;
	while (first < set->n && set->entry[first].lab != lab)
		first++;
	if (first == set->n)
		return lab;
	struct arena *a = &set->entry[first].scenario->arena;
	struct lab *copy = arena_alloc(a, sizeof *copy);
	struct test *tests = arena_zero(a, (n + set->n + 1) * sizeof *tests);
	memcpy(tests, lab->tests, n * sizeof *tests);
	for (size_t i = first; i < set->n; i++)
		if (set->entry[i].lab == lab)
			tests[n++] = set->entry[i].test;
	*copy = *lab;
	copy->tests = tests;
	return copy;
}

void scenario_set_done(struct scenario_set *set)
{
	while (set->n)
		scenario_free(set->entry[--set->n].scenario);
}
