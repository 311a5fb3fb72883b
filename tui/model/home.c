#include "home.h"

#include <stdio.h>

#include "base/shorten.h"
#include "course/course_view.h"

/* NULL where nothing was done yet. With a home, also reads its next step and its latest failure. */
static struct progress *progress_here(struct home *h)
{
	struct workspace w;
	struct err e = { "" };
	bool opened = workspace_open(&w, &e) == 0;
	struct progress *p = opened ? progress_look(w.state, &e) : NULL;
	if (h && !p)
		shorten_copy(h->next.error, sizeof h->next.error, slice_of(e.text));
	if (!opened)
		return NULL;
	if (h) {
		h->next.in_workspace = w.doc != NULL;
		road_find(&h->next.road, &w, p);
		if (!*h->next.error)
			next_commands_find(&h->next.commands, &w, &h->next.road);
		latest_failure_find(&h->failure, &w, p);
	}
	workspace_close(&w);
	return p;
}

static void read_lab(struct home_lab *h, const struct road *road, struct progress *p, struct arena *arena)
{
	struct err ignored;
	int points = p ? progress_lab_points(p, h->lab, &ignored) : 0;
	h->points = points > 0 ? (unsigned)points : 0;
	h->of = catalogue_points(h->lab);
	h->earned = course_followed() ? 0 : h->points;
	h->worth = course_followed() ? 0 : h->of;
	for (const struct assignment *a = NULL; (a = course_next_assignment(h->lab, a));) {
		h->earned += standing_of(a, p).earned;
		h->worth += a->points;
	}
	h->elective = roadmap_is_elective(h->lab);
	h->done = road_is_done(h->lab, p);
	struct buf unmet = BUF_EMPTY;
	road_print_unmet(&unmet, road, h->lab, p);
	shorten_copy(h->unmet, sizeof h->unmet, buf_as_slice(&unmet));
	buf_done(&unmet);
	for (const struct test *t = h->lab->tests; t->id; t++) {
		struct progress_row row;
		h->tests++;
		if (p && progress_find(p, h->lab->id, t->id, arena, &row, &ignored) == 1) {
			h->tried++;
			h->passed += row.passes > 0;
			h->unsafe |= row.violated != NULL;
		}
	}
}

void home_read(struct home *h)
{
	int at = h->n > 0 ? h->at : -1;
	struct arena arena;
	*h = (struct home){ 0 };
	struct progress *p = progress_here(h);
	const struct lab *next = h->next.road.lab;
	arena_init(&arena);
	for (const struct lab *l = NULL; h->n < HOME_LABS && (l = roadmap_after(l));) {
		h->lab[h->n].lab = l;
		read_lab(&h->lab[h->n++], &h->next.road, p, &arena);
	}
	for (size_t i = 0; course_followed() && i < course_followed()->n; i++)
		h->standing[i] = standing_of(&course_followed()->assignments[i], p);
	arena_done(&arena);
	progress_close(p);
	home_choose(h, at >= 0 ? at : next ? home_find(h, next->id) : *h->next.error ? 0 : h->n - 1);
}

void home_choose(struct home *h, int lab)
{
	struct arena arena;
	struct err ignored;
	h->at = lab < 0 ? 0 : lab >= h->n ? h->n - 1 : lab;
	h->tests = 0;
	if (h->n == 0)
		return;
	struct progress *p = progress_here(NULL);
	arena_init(&arena);
	for (const struct test *t = h->lab[h->at].lab->tests; t->id && h->tests < HOME_TESTS; t++) {
		struct home_test *out = &h->test[h->tests++];
		struct progress_row row;
		*out = (struct home_test){ .test = t };
		if (!p || progress_find(p, h->lab[h->at].lab->id, t->id, &arena, &row, &ignored) != 1)
			continue;
		out->passed = row.passes > 0;
		snprintf(out->verdict, sizeof out->verdict, "%s", row.violated ? "FAIL" : row.last_verdict);
		shorten_copy(out->rule, sizeof out->rule, slice_of(row.violated ? row.violated : row.last_rule));
	}
	arena_done(&arena);
	progress_close(p);
}

void home_begin_tests(struct home *h, int at)
{
	struct home_lab *lab = &h->lab[h->at = at];
	lab->points = 0;
	lab->earned = 0;
	lab->tried = lab->passed = h->tests = 0;
	for (const struct test *t = lab->lab->tests; t->id && h->tests < HOME_TESTS; t++)
		h->test[h->tests++] = (struct home_test){ .test = t };
}

void home_take_event(struct home *h, const struct test_event *event)
{
	struct home_lab *lab = &h->lab[h->at];
	bool has_failed = event->kind == TEST_EVENT_FAILED || event->kind == TEST_EVENT_LISTED_FAILED;
	for (struct home_test *t = h->test; t < h->test + h->tests && event->kind != TEST_EVENT_RUNNING; t++) {
		if (t->passed || *t->verdict || strcmp(event->test, t->test->id) != 0)
			continue;
		t->passed = event->kind == TEST_EVENT_PASSED;
		if (!t->passed)
			snprintf(t->verdict, sizeof t->verdict, "%s", has_failed ? "FAIL" : "UNKNOWN");
		lab->points += t->passed ? t->test->points : 0;
		lab->earned += t->passed ? course_test_points(lab->lab, t->test) : 0;
		lab->passed += t->passed;
		lab->tried++;
	}
}

const struct part *home_part(const struct home *h)
{
	int i = 0;
	while (i < h->tests && h->test[i].passed)
		i++;
	const struct part *part = i < h->tests ? catalogue_part(h->test[i].test) : NULL;
	return part && part != catalogue_next_part(h->lab[h->at].lab, NULL) ? part : NULL;
}

static int stage_of(const struct home *h, int lab)
{
	return h->lab[lab].lab->stage;
}

int home_lab_in_stage(const struct home *h, int by)
{
	int position = 0, found = h->at, one = by < 0 ? -1 : 1;
	for (int i = h->at + one; by != 0 && i >= 0 && i < h->n; i += one)
		if (stage_of(h, i) != stage_of(h, found)) {
			found = i;
			by -= one;
		}
	if (found == h->at)
		return found;
	for (int i = 0; i < h->at; i++)
		position += stage_of(h, i) == stage_of(h, h->at) && h->lab[i].elective == h->lab[h->at].elective;
	for (int i = 0; i < h->n && position >= 0; i++)
		if (stage_of(h, i) == stage_of(h, found) && h->lab[i].elective == h->lab[h->at].elective) {
			found = i;
			position--;
		}
	return found;
}

/* A stage's main labs are drawn before its electives. */
static bool is_drawn_before(const struct home *h, int a, int b)
{
	if (stage_of(h, a) == stage_of(h, b) && h->lab[a].elective != h->lab[b].elective)
		return h->lab[b].elective;
	return a < b;
}

int home_lab_beside(const struct home *h, int by)
{
	int found = h->at;
	for (int i = 0; i < h->n; i++) {
		bool is_beyond = i != h->at && is_drawn_before(h, h->at, i) == (by > 0);
		if (is_beyond && (found == h->at || is_drawn_before(h, i, found) == (by > 0)))
			found = i;
	}
	return found;
}

int home_find(const struct home *h, const char *id)
{
	for (int i = 0; i < h->n; i++)
		if (strcmp(h->lab[i].lab->id, id) == 0)
			return i;
	return -1;
}
