#include "road.h"

#include <stdio.h>

#include "course/course_view.h"

/* A workspace that names no labs at all is none to choose by. */
static bool is_on_road(const struct workspace *w, const struct lab *lab)
{
	return !w->doc || json_get(json_get(w->doc, "labs"), lab->id);
}

static bool comes_before(const struct lab *a, const struct lab *b)
{
	while (a && (a = roadmap_after(a)) && a != b)
		;
	return a;
}

enum leg road_leg(const struct workspace *w, const struct choice *c, const struct lab *lab)
{
	if (!is_on_road(w, lab))
		return LEG_NONE;
	if (lab == c->elective)
		return LEG_CHOSEN_ELECTIVE;
	if (c->short_route && roadmap_is_on_short_route(lab))
		return LEG_SHORT_ROUTE;
	if (roadmap_is_elective(lab) || (c->former_path && roadmap_is_promoted(lab)))
		return LEG_ELECTIVE;
	if (lab == c->postponed)
		return LEG_POSTPONED;
	return c->start && comes_before(lab, c->start) ? LEG_SKIPPED : LEG_AHEAD;
}

/* A lab that was finished before a reset stays finished, but its new attempt has open tests. */
enum goal { FINISH_LAB, FINISH_ATTEMPT };

static bool is_open(const struct progress_row *row, enum goal goal)
{
	if (goal == FINISH_LAB && row->was_finished)
		return row->passes == 0 || row->violated;
	return !progress_attempt_passed(row);
}

/* Without an assignment, all of the lab's tests count. A violation comes first, unless it is from before a reset. */
static bool find_among(struct road *r, const struct lab *lab, const struct assignment *a, struct progress *p,
	enum goal goal)
{
	struct arena arena;
	struct err ignored;
	bool is_urgent = false, has_points = false;
	*r = (struct road){ .lab = lab, .assignment = a };
	arena_init(&arena);
	for (const struct test *t = lab->tests; t->id; t++) {
		struct progress_row row = { .last_rule = "" };
		if (a && !assignment_test(a, t->id))
			continue;
		bool tried = p && progress_find(p, lab->id, t->id, &arena, &row, &ignored) == 1;
		bool violates = row.violated && !row.outdated;
		r->begun |= tried;
		if (!is_open(&row, goal) || is_urgent || (r->test && !violates))
			continue;
		is_urgent = violates;
		has_points = row.passes > 0;
		r->test = t;
		r->part = catalogue_part(t);
		r->tried = tried && !row.outdated;
		r->violation = violation_find(p, lab, t);
		snprintf(r->rule, sizeof r->rule, "%s", row.violated ? row.violated : r->tried ? row.last_rule : "");
	}
	arena_done(&arena);
	if (!a && r->test && r->test->points && !has_points && !violation_find(p, lab, NULL).test && p &&
		progress_lab_points(p, lab, &ignored) >= (int)catalogue_points(lab))
		*r = (struct road){ .lab = lab, .begun = true }; /* completed before that test was added */
	return r->test;
}

static bool find_in(struct road *r, const struct lab *lab, struct progress *p, enum goal goal)
{
	const struct assignment *a = course_next_assignment(lab, NULL);
	while (!find_among(r, lab, a, p, goal))
		if (!a || !(a = course_next_assignment(lab, a)))
			return false;
	return true;
}

bool road_find_in(struct road *r, const struct lab *lab, struct progress *p)
{
	return find_in(r, lab, p, FINISH_LAB);
}

bool road_is_practice(const struct lab *lab, struct progress *p)
{
	struct arena arena;
	struct progress_row row = { .was_finished = false };
	arena_init(&arena);
	for (const struct test *t = lab->tests; p && t->id && !row.was_finished; t++)
		progress_find(p, lab->id, t->id, &arena, &row, &(struct err){ "" });
	arena_done(&arena);
	return row.was_finished && road_is_done(lab, p);
}

bool road_is_done(const struct lab *lab, struct progress *p)
{
	struct road road;
	return !road_find_in(&road, lab, p);
}

bool road_print_unmet(struct buf *b, const struct road *r, const struct lab *lab, struct progress *p)
{
	const struct lab *needed;
	bool any = false, is_on_route = r->short_route && roadmap_is_on_short_route(lab);
	for (size_t i = 0; (needed = roadmap_prerequisite(lab, i)); i++)
		if (!road_is_done(needed, p) && (!is_on_route || roadmap_is_on_short_route(needed))) {
			buf_printf(b, "%s%s", any ? ", " : "", needed->id);
			any = true;
		}
	return any;
}

static void find_with(struct road *r, const struct workspace *w, struct progress *p, struct choice choice)
{
	const struct lab *before = NULL;
	for (enum leg leg = 0; leg < LEG_NONE; leg++)
		for (const struct lab *lab = NULL; (lab = roadmap_after(lab));) {
			if (road_leg(w, &choice, lab) != leg)
				continue;
			if (road_find_in(r, lab, p)) {
				r->before = before;
				return;
			}
			before = lab;
		}
	*r = (struct road){ .before = before };
}

/* Compares the learner's place on the former and the current main path. Only a promoted lab can make them differ. */
static void keep_place(struct choice *c, const struct workspace *w, struct progress *p)
{
	struct road then, now;
	find_with(&then, w, p, (struct choice){ .start = c->start, .former_path = true });
	find_with(&now, w, p, (struct choice){ .start = c->start });
	if (then.lab == now.lab)
		return;
	c->postponed = now.lab;
	if (roadmap_is_elective(then.lab) && (!c->elective || road_is_done(c->elective, p)))
		c->elective = then.lab;
}

struct choice road_choice(const struct workspace *w, struct progress *p)
{
	struct err ignored; /* a read-only workspace gives the same answer next time */
	struct choice c = choice_read(w);
	bool upgraded = c.former_path && !course_followed() && p && progress_predates_promotion(p);
	c.former_path = false;
	if (upgraded) {
		keep_place(&c, w, p);
		(void)choice_write(w, &c, &ignored);
	}
	return c;
}

struct choice road_read_choice(const struct workspace *w)
{
	struct progress *p = progress_look(w->state, &(struct err){ "" });
	struct choice c = road_choice(w, p);
	progress_close(p);
	return c;
}

bool road_is_on_short_route(const struct workspace *w, struct progress *p)
{
	bool is_chosen = choice_read(w).short_route;
	for (const struct lab *lab = NULL; is_chosen && (lab = roadmap_after(lab));)
		if (roadmap_is_on_short_route(lab) && is_on_road(w, lab) && !road_is_done(lab, p))
			return true;
	return false;
}

int road_choose_route(const struct workspace *w, bool is_short, struct err *e)
{
	struct choice c = road_read_choice(w);
	c.short_route = is_short;
	c.start = c.elective = c.working = NULL;
	return choice_write(w, &c, e);
}

static void find_in_course(struct road *r, const struct course *c, struct progress *p, const struct lab *chosen)
{
	const struct lab *before = NULL;
	if (chosen && !course_omits(chosen) && road_find_in(r, chosen, p))
		return;
	for (const struct assignment *a = c->assignments; a < c->assignments + c->n; a++) {
		const struct lab *lab = course_lab(a->lab_id);
		if (find_among(r, lab, a, p, FINISH_LAB)) {
			r->before = before && road_is_done(before, p) ? before : NULL;
			return;
		}
		before = lab;
	}
	*r = (struct road){ .before = before };
}

static void find_in_order(struct road *r, const struct workspace *w, struct progress *p)
{
	if (course_followed())
		find_in_course(r, course_followed(), p, choice_read(w).elective);
	else
		find_with(r, w, p, road_choice(w, p));
}

static void find_current(struct road *r, const struct workspace *w, struct progress *p)
{
	const struct lab *working = choice_read(w).working;
	bool skipped_to = working && is_on_road(w, working) && !course_omits(working);
	if (skipped_to && find_in(r, working, p, FINISH_ATTEMPT))
		return;
	find_in_order(r, w, p);
	if (skipped_to && r->lab)
		r->before = working;
}

void road_find(struct road *r, const struct workspace *w, struct progress *p)
{
	const struct lab *raft = catalogue_lab("raft");
	find_current(r, w, p);
	r->short_route = !course_followed() && choice_read(w).short_route;
	if (!r->lab || r->begun || !r->before || !roadmap_is_on_short_route(r->before) || roadmap_is_on_short_route(r->lab))
		return;
	r->ends_short_route = r->short_route && !road_is_on_short_route(w, p);
	r->offers_short_route = !r->short_route && raft && is_on_road(w, raft) && !road_is_done(raft, p);
}

bool road_follow(const struct workspace *w, struct progress *p, const struct lab *lab, const struct test *t)
{
	struct arena arena;
	struct progress_row row;
	struct road road;
	struct err ignored; /* a read-only workspace keeps its place */
	arena_init(&arena);
	bool passed = progress_find(p, lab->id, t->id, &arena, &row, &ignored) == 1 && progress_attempt_passed(&row);
	arena_done(&arena);
	if (passed || !find_in(&road, lab, p, FINISH_ATTEMPT))
		return false;
	find_in_order(&road, w, p);
	struct choice c = road_choice(w, p);
	const struct lab *before = c.working;
	c.working = road.lab == lab ? NULL : lab;
	if (c.working != before)
		(void)choice_write(w, &c, &ignored);
	return true;
}
