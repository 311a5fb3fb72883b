#include "course_view.h"

#include "judge/lab/registry.h"

static struct course *followed;

const struct course *course_followed(void)
{
	return followed;
}

const struct course_test *assignment_test(const struct assignment *a, const char *id)
{
	for (const struct course_test *t = a->tests; t < a->tests + a->tests_n; t++)
		if (strcmp(t->test->id, id) == 0 && !(t->file && t->file->hidden))
			return t;
	return NULL;
}

const struct assignment *course_next_assignment(const struct lab *lab, const struct assignment *last)
{
	for (size_t i = followed && last ? (size_t)(last - followed->assignments) + 1 : 0; followed && i < followed->n; i++)
		if (strcmp(followed->assignments[i].lab_id, lab->id) == 0)
			return &followed->assignments[i];
	return NULL;
}

/* The first assignment with this test; or NULL. */
static const struct assignment *assignment_with(const struct lab *lab, const char *test)
{
	const struct assignment *a = course_next_assignment(lab, NULL);
	while (a && !assignment_test(a, test))
		a = course_next_assignment(lab, a);
	return a;
}

static const struct lab *make_view(struct arena *arena, const struct lab *lab)
{
	size_t room = 1, n = 0;
	bool whole = true;
	for (const struct assignment *a = NULL; (a = course_next_assignment(lab, a));)
		room += a->tests_n;
	struct test *tests = arena_zero(arena, room * sizeof *tests);
	for (const struct test *t = lab->tests; t->id; t++) {
		if (assignment_with(lab, t->id))
			tests[n++] = *t;
		else
			whole = false;
	}
	for (const struct assignment *a = NULL; (a = course_next_assignment(lab, a));)
		for (const struct course_test *t = a->tests; t < a->tests + a->tests_n; t++)
			if (t->file && assignment_with(lab, t->test->id) == a)
				tests[n++] = *t->test;
	struct lab *view = arena_alloc(arena, sizeof *view);
	*view = *lab;
	view->tests = tests;
	view->optional = whole ? lab->optional : NULL;
	return view;
}

void course_follow(struct course *c)
{
	const struct lab *labs[ASSIGNMENTS_MAX + 1] = { NULL };
	size_t n = 0;
	assert(!followed);
	followed = c;
	for (const struct assignment *a = c->assignments; a < c->assignments + c->n; a++)
		if (course_opens_lab(c, a))
			labs[n++] = make_view(&c->arena, a->lab);
	registry_set_listed(labs);
}

const struct lab *course_lab(const char *id)
{
	for (const struct lab *const *lab = registry_listed(); followed && *lab; lab++)
		if (strcmp((*lab)->id, id) == 0)
			return *lab;
	return NULL;
}

const struct lab *course_whole_lab(const struct lab *lab)
{
	return lab && lab == course_lab(lab->id) ? registry_find(lab->id) : lab;
}

bool course_omits(const struct lab *lab)
{
	return followed && !course_next_assignment(lab, NULL);
}

double course_test_points(const struct lab *lab, const struct test *test)
{
	double points = 0;
	for (const struct assignment *a = NULL; (a = course_next_assignment(lab, a));) {
		const struct course_test *t = assignment_test(a, test->id);
		points += t ? t->points : 0;
	}
	return assignment_with(lab, test->id) ? points : test->points;
}

static bool has_part(const struct assignment *a, struct slice part)
{
	for (const struct course_test *t = a->tests; t < a->tests + a->tests_n; t++)
		if (!t->file && t->test->part && slice_is(part, t->test->part->id))
			return true;
	return false;
}

/* A part that no assignment has, such as an optional one, follows the strictest assignment. */
bool course_requires_challenge(const struct lab *lab, struct slice part)
{
	bool any = false, assigned = false;
	for (const struct assignment *a = NULL; (a = course_next_assignment(lab, a));) {
		bool has = part.n && has_part(a, part);
		if (has && a->challenge)
			return true;
		any |= a->challenge;
		assigned |= has;
	}
	return any && !assigned;
}
