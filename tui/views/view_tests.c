/* view_tests.c - the tests of a lab as a list, or as a line of marks: how they ended, and whose run is shown. */
#include <stdio.h>

#include "course/course_text.h"
#include "course/course_view.h"
#include "model/dash.h"
#include "screen/overflow.h"
#include "view_home.h"

/* The first line of a list that does not fit: the last test that has ended is in the middle. */
static int first_shown(const struct home *h, int lines)
{
	int last = 0;
	for (int i = 0; i < h->tests; i++)
		if (h->test[i].passed || *h->test[i].verdict)
			last = i;
	int first = last - lines / 2, most = h->tests - lines;
	return first < 0 || most < 0 ? 0 : first > most ? most : first;
}

void view_tests(const struct home *h, struct grid *g, struct rect r, const char *here, bool follow)
{
	const struct home_lab *lab = &h->lab[h->at];
	int first = follow ? first_shown(h, r.h - 1) : 0;
	grid_printf(g, r.x, r.y, r.w, LOOK_BOLD, "%s: %s of %s points", lab->lab->id, points_text(lab->earned).s,
		points_text(lab->worth).s);
	overflow_scroll(g, (struct rect){ r.x, r.y + 1, r.w, r.h - 1 }, first > 0, h->tests - first > r.h - 1);
	for (int i = first; i < h->tests && i - first < r.h - 1; i++) {
		const struct test *t = h->test[i].test;
		bool shown = strcmp(t->id, here) == 0;
		int y = r.y + 1 + i - first;
		home_draw_test_mark(g, r.x, y, &h->test[i], shown);
		grid_printf(g, r.x + 2, y, r.w - 3, shown ? LOOK_BOLD : LOOK_PLAIN, "%*s %s", course_followed() ? 5 : 3,
			points_text(course_test_points(lab->lab, t)).s, t->id);
	}
}

void view_tests_line(const struct home *h, struct grid *g, struct rect r, const char *here)
{
	const struct home_lab *lab = &h->lab[h->at];
	int x = grid_printf(g, r.x, r.y, r.w, LOOK_BOLD, "%s ", lab->lab->id);
	for (int i = 0; i < h->tests && x < r.x + r.w; i++)
		home_draw_test_mark(g, x++, r.y, &h->test[i], strcmp(h->test[i].test->id, here) == 0);
	grid_printf(g, x, r.y, r.x + r.w - x, LOOK_PLAIN, " %d of %d, %s points", lab->tried, h->tests,
		points_text(lab->earned).s);
}

void view_test_progress(const struct test_progress *p, struct grid *g, struct rect r)
{
	enum { BAR_W = 30 };
	int x = grid_printf(g, r.x, r.y, r.w, LOOK_BOLD, "running %s  ", p->test), end = r.x + r.w;
	if (p->runs <= 1)
		return;
	int w = (end - x) / 2 < BAR_W ? (end - x) / 2 : BAR_W;
	int done = p->done < p->runs ? (int)((size_t)w * p->done / p->runs) : w;
	grid_fill(g, (struct rect){ x, r.y, w, 1 }, LOOK_DIM, grid_glyph(g, GLYPH_EMPTY));
	grid_fill(g, (struct rect){ x, r.y, done, 1 }, LOOK_GREEN, grid_glyph(g, GLYPH_BAR));
	grid_printf(g, x + w + 2, r.y, end - x - w - 2, LOOK_PLAIN, "%zu of %zu seeds", p->done, p->runs);
}
