#include "course_checks.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/style.h"
#include "base/text.h"
#include "judge/play/needs.h"

static const char AUTOGRADER[] = "The autograder runs every test and phase, even without the sandbox, if its container "
	"allows ptrace. Docker does by default. Otherwise:";

struct listing {
	unsigned missing;
	bool names_phases;
	struct buf tests, phases; /* of the current lab */
	struct buf text;
};

static void add_test(struct listing *l, const struct test *t)
{
	if (needs_of_test(t) & l->missing) {
		buf_printf(&l->tests, "%s%s", l->tests.n ? ", " : "", t->id);
		return;
	}
	for (const struct test_phase *phase = t->phases; l->names_phases && phase && phase->id; phase++)
		if (phase->needs & l->missing)
			buf_printf(&l->phases, "%s%s of %s", l->phases.n ? ", " : "", phase->id, t->id);
}

static void end_lab(struct listing *l, const char *name)
{
	if (l->tests.n)
		buf_printf(&l->text, "  %s: these tests cannot run, so there is no score unless the rubric gives them 0 "
			"points: %s\n", name, buf_cstr(&l->tests));
	if (l->phases.n)
		buf_printf(&l->text, "  %s: these phases are skipped, and cost no points: %s\n", name, buf_cstr(&l->phases));
	l->tests.n = l->phases.n = 0;
}

static void add_labs(struct listing *l, const struct lab *const *labs)
{
	for (; *labs; labs++) {
		for (const struct test *t = (*labs)->tests; t->id; t++)
			add_test(l, t);
		end_lab(l, (*labs)->id);
	}
}

static void print_and_free(struct listing *l, const char *heading)
{
	char *whole = xasprintf("%s\n%s", heading, buf_cstr(&l->text));
	char *folded = text_fold(whole, (size_t)style_of(stderr).width);
	fflush(stdout);
	if (l->text.n)
		fputs(folded, stderr);
	free(folded);
	free(whole);
	buf_done(&l->tests);
	buf_done(&l->phases);
	buf_done(&l->text);
}

/* Containers skip too many phases to list here. */
void missing_tests_of_grading(const struct grading *g)
{
	bool in_docker = g->box == BOX_DOCKER;
	struct listing l = { .missing = needs_missing_on(in_docker ? &fabric_docker : &fabric_sim),
		.names_phases = !in_docker };
	add_labs(&l, g->labs);
	print_and_free(&l, in_docker ? "With --box docker:" : "This machine does not allow ptrace (see `dlab doctor`):");
}

void missing_tests_of_package(const struct lab *const *labs)
{
	struct listing l = { .missing = NEEDS_TRACING, .names_phases = true };
	add_labs(&l, labs);
	print_and_free(&l, AUTOGRADER);
}

void missing_tests_of_course_package(const struct course *c)
{
	struct listing l = { .missing = NEEDS_TRACING, .names_phases = true };
	for (const struct assignment *a = c->assignments; a < c->assignments + c->n; a++) {
		for (size_t i = 0; i < a->tests_n; i++)
			add_test(&l, a->tests[i].test);
		end_lab(&l, a->name);
	}
	print_and_free(&l, AUTOGRADER);
}
