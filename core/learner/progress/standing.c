#include "standing.h"

#include <time.h>

#include "course/course_text.h"

static struct progress_row row_of(const struct lab *lab, const struct test *t, struct progress *p, struct arena *a)
{
	struct progress_row row;
	bool tried = p && progress_find(p, lab->id, t->id, a, &row, &(struct err){ "" }) == 1;
	return tried ? row : (struct progress_row){ .passes = 0 };
}

bool standing_has_passed(const struct lab *lab, const struct test *t, struct progress *p)
{
	struct arena arena;
	arena_init(&arena);
	bool passed = row_of(lab, t, p, &arena).passes > 0;
	arena_done(&arena);
	return passed;
}

struct standing standing_of(const struct assignment *a, struct progress *p)
{
	struct standing s = { 0 };
	bool cap_applies = false;
	struct arena arena;
	arena_init(&arena);
	for (const struct course_test *t = a->tests; t < a->tests + a->tests_n; t++) {
		if (t->file && t->file->hidden)
			continue;
		struct progress_row row = row_of(a->lab, t->test, p, &arena);
		s.tests++;
		s.passed += row.passes > 0;
		s.earned += row.passes > 0 ? t->points : 0;
		if (row.violated && !s.unsafe)
			s.unsafe = t->test;
		cap_applies |= row.violated && !row.kept && !(t->is_reweighted && t->weight == 0);
	}
	arena_done(&arena);
	double most = a->points * a->safety_cap / 100;
	s.is_capped = cap_applies && a->safety_cap < NO_SAFETY_CAP && s.earned > most;
	if (s.is_capped)
		s.earned = most;
	return s;
}

bool standing_is_overdue(const struct assignment *a, const struct standing *s)
{
	return a->due.at_s && s->passed < s->tests && time(NULL) > a->due.last_s;
}

void standing_print(struct buf *b, const struct assignment *a, struct progress *p)
{
	struct standing s = standing_of(a, p);
	buf_printf(b, "Assignment %s: %s of ", a->name, points_text(s.earned).s);
	assignment_print_terms(b, a);
	buf_printf(b, ".%s\n", standing_is_overdue(a, &s) ? " It is past due." : "");
}
