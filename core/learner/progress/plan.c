#include "plan.h"

#include <stdlib.h>

#include "base/array.h"
#include "learner/catalogue/catalogue.h"
#include "learner/workspace/reference.h"
#include "road.h"

/* Who learns writes about so many lines in an hour that stay: most of the time goes into finding out which. */
static const double LINES_PER_HOUR = 20, HOURS_FOR_GUIDE = 1, HOURS_TO_READ = 2, HOURS_FOR_PROJECT = 4;
/* A lab without a solution in any language that is known here. */
static const double HOURS_UNKNOWN = 8;
static const double HOURS_FOR_CAPSTONE = 30;
enum { CAPSTONE_STAGE = 8 };

static void add(struct plan *p, struct task t)
{
	p->tasks = heap_room(p->tasks, p->n, &p->cap, sizeof *p->tasks);
	t.from = p->hours;
	p->hours += t.hours;
	p->tasks[p->n++] = t;
}

/* By the solution in Python, which is the shortest of all: it has nothing but the idea. */
static double hours_of(const char *home, const struct lab *lab)
{
	struct reference r;
	struct err ignored;
	size_t lines = 0;
	if (!reference_find(&r, home, lab, language_find("python")))
		return HOURS_UNKNOWN;
	int rc = reference_lines(&r, &lines, &ignored);
	reference_done(&r);
	return rc == 0 ? HOURS_FOR_GUIDE + (double)lines / LINES_PER_HOUR : HOURS_UNKNOWN;
}

struct share {
	unsigned points, unearned;
	bool open; /* some test of it has not passed */
};

static struct share share_of(const struct lab *lab, const struct part *part, struct progress *p)
{
	struct share s = { .open = false };
	struct arena arena;
	struct err ignored;
	arena_init(&arena);
	for (const struct test *t = lab->tests; t->id; t++) {
		struct progress_row row = { .passes = 0 };
		if (catalogue_part(t) != part)
			continue;
		if (p)
			progress_find(p, lab->id, t->id, &arena, &row, &ignored);
		s.points += t->points;
		s.unearned += row.passes == 0 ? t->points : 0;
		s.open |= row.passes == 0;
	}
	arena_done(&arena);
	return s;
}

static unsigned earned_in(const struct lab *lab, struct progress *p)
{
	int points = p ? progress_lab_points(p, lab, &(struct err){ "" }) : 0;
	return points > 0 ? (unsigned)points : 0;
}

/* `left` is what the lab can still add to the score, which is less than its open tests' points if some were kept. */
static void add_part(struct plan *plan, const struct lab *lab, const struct part *part, struct progress *p,
	double hours, unsigned *left)
{
	struct share s = share_of(lab, part, p);
	unsigned gain = s.unearned < *left ? s.unearned : *left;
	*left -= gain;
	bool opens = plan->n == 0 || plan->tasks[plan->n - 1].lab != lab;
	if (s.open)
		add(plan, (struct task){ .kind = TASK_PART, .stage = lab->stage, .lab = lab, .part = part, .opens = opens,
			.points = gain, .hours = hours * s.points / catalogue_points(lab) });
}

static void add_lab(struct plan *plan, const char *home, const struct lab *lab, struct progress *p)
{
	if (road_is_done(lab, p))
		return;
	unsigned left = catalogue_points(lab) - earned_in(lab, p);
	double hours = hours_of(home, lab);
	for (const struct part *part = NULL; (part = catalogue_next_part(lab, part));)
		add_part(plan, lab, part, p, hours, &left);
	add_part(plan, lab, NULL, p, hours, &left);
}

/* Which labs a plan has. */
struct scope {
	const struct workspace *workspace;
	struct choice choice;
	enum leg first, last;
	const struct scope *later; /* has the reading and the project of a stage that is open in both; or NULL */
};

static const struct lab *next_lab(const struct scope *s, const struct lab *lab)
{
	while ((lab = roadmap_after(lab))) {
		enum leg leg = road_leg(s->workspace, &s->choice, lab);
		if (leg >= s->first && leg <= s->last)
			break;
	}
	return lab;
}

/* A stage whose labs are all done is behind the learner. Stage 0 is any stage. */
static bool is_open(const struct scope *s, int stage, struct progress *p)
{
	for (const struct lab *l = NULL; (l = next_lab(s, l));)
		if ((!stage || l->stage == stage) && !road_is_done(l, p))
			return true;
	return false;
}

static void add_stages(struct plan *plan, const char *home, const struct scope *scope, struct progress *p)
{
	const struct lab *lab = next_lab(scope, NULL);
	while (lab) {
		int stage = lab->stage;
		bool open = is_open(scope, stage, p) && !(scope->later && is_open(scope->later, stage, p));
		const struct lab *last = lab;
		if (open)
			add(plan, (struct task){ .kind = TASK_READ, .stage = stage, .hours = HOURS_TO_READ });
		for (; lab && lab->stage == stage; lab = next_lab(scope, lab)) {
			add_lab(plan, home, lab, p);
			last = lab;
		}
		bool is_capstone = scope->last == LEG_ELECTIVE && stage == CAPSTONE_STAGE;
		if (open)
			add(plan, (struct task){ .kind = TASK_PROJECT, .stage = stage, .lab = last, .is_capstone = is_capstone,
				.hours = is_capstone ? HOURS_FOR_CAPSTONE : HOURS_FOR_PROJECT });
	}
}

int plan_make(struct plan *plan, const struct workspace *w, struct progress *p, bool everything, struct err *e)
{
	*plan = (struct plan){ .n = 0 };
	char *home = dlab_home(e);
	if (!home)
		return -1;
	struct scope scope = { .workspace = w, .choice = road_choice(w, p), .last = LEG_AHEAD };
	struct scope route = { .workspace = w, .choice = scope.choice, .last = LEG_SHORT_ROUTE, .later = &scope };
	struct scope last = { .workspace = w, .choice = scope.choice, .first = LEG_POSTPONED, .last = LEG_POSTPONED };
	plan->everything = everything || (!is_open(&scope, 0, p) && !is_open(&last, 0, p));
	plan->short_route = road_is_on_short_route(w, p);
	scope.first = plan->short_route ? LEG_AHEAD : scope.first;
	scope.last = plan->everything ? LEG_ELECTIVE : scope.last;
	for (const struct lab *l = NULL; (l = roadmap_after(l));) {
		plan->done += earned_in(l, p);
		plan->unlisted += road_leg(w, &scope.choice, l) == LEG_NONE && (everything || !roadmap_is_elective(l));
	}
	if (plan->short_route)
		add_stages(plan, home, &route, p);
	add_stages(plan, home, &scope, p);
	if (!plan->everything)
		add_stages(plan, home, &last, p);
	free(home);
	return 0;
}

void plan_done(struct plan *p)
{
	free(p->tasks);
	*p = (struct plan){ .n = 0 };
}
