/* road.h - where a learner stands on the road: the first lab that is not finished, and in it the first test that never
 * passed. `dlab next`, `dlab test` without a lab and the dashboard's roadmap begin there.
 *
 * The road is the main path in course order (roadmap.h), and then the electives. A learner's choice (choice.h) comes
 * first; the labs that it skips come after the main path, or after the short route. Labs that the workspace lacks are
 * not on the road.
 *
 * In a course, the road is its assignments, after those of a lab that the learner chose. */
#ifndef DLAB_ROAD_H
#define DLAB_ROAD_H

#include "base/workspace.h"
#include "course/course.h"
#include "learner/catalogue/catalogue.h"
#include "learner/catalogue/roadmap.h"
#include "choice.h"
#include "progress.h"
#include "violation.h"

#define SHORT_ROUTE_END "That completes the short route. The main path goes on with the labs that you skipped, " \
	"and `dlab next LAB` starts any other."

struct road {
	const struct lab *lab;   /* NULL: everything is done */
	const struct test *test; /* of it */
	const struct part *part; /* of the test; or NULL */
	bool begun;              /* some test of the lab was tried */
	bool tried;              /* this test was */
	char rule[160];          /* which rule it broke last time; "" */
	struct violation violation; /* of this test */
	const struct lab *before;/* the lab that was finished before this one; or NULL */
	const struct assignment *assignment; /* of the test; NULL without a course */
	bool short_route;        /* the learner has chosen it */
	bool offers_short_route; /* its first lab is done, and the next lab is not begun */
	bool ends_short_route;   /* its last lab is done, and the next lab is not begun */
};

/* In the order in which the road takes them. */
enum leg { LEG_CHOSEN_ELECTIVE, LEG_SHORT_ROUTE, LEG_AHEAD, LEG_SKIPPED, LEG_POSTPONED, LEG_ELECTIVE, LEG_NONE };

/* The learner's choice. The first call after an upgrade to 0.3.0 adjusts and stores it, so that a promoted lab does not
 * displace the current one. The progress may be NULL. */
struct choice road_choice(const struct workspace *, struct progress *);
/* The same, for a caller that has not opened the progress. */
struct choice road_read_choice(const struct workspace *);
/* The part of the road that a lab is on. */
enum leg road_leg(const struct workspace *, const struct choice *, const struct lab *);
bool road_is_done(const struct lab *, struct progress *);
/* Whether the lab was finished and then reset. No result can then make it unfinished. */
bool road_is_practice(const struct lab *, struct progress *);
/* Adds the lab's direct prerequisites that are not done, as in "vector, shard". False if there are none.
 * On the short route, its labs need only each other. */
bool road_print_unmet(struct buf *, const struct road *, const struct lab *, struct progress *);
/* Whether the learner has chosen the short route, and one of its labs is unfinished. */
bool road_is_on_short_route(const struct workspace *, struct progress *);
/* Stores the choice of the short route or the whole path, which replaces that of a lab. */
int road_choose_route(const struct workspace *, bool is_short, struct err *);
/* The progress may be NULL: nothing was done yet. */
void road_find(struct road *, const struct workspace *, struct progress *);
/* Notes that the learner runs this test. If this attempt has not passed it, its lab becomes the current one, and the
 * result is true. Once the attempt is complete, the road continues where it was. */
bool road_follow(const struct workspace *, struct progress *, const struct lab *, const struct test *);
/* The same within one lab; false when all its tests have passed. */
bool road_find_in(struct road *, const struct lab *, struct progress *);

#endif
