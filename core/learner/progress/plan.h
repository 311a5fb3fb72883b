/* plan.h - how the road goes into weeks: what there is to do, in its order, and how many hours each piece takes.
 *
 * A lab takes as long as its reference solution is long, and its parts share that by their points. Before each stage
 * there is something to read, and behind it a project. */
#ifndef DLAB_PLAN_H
#define DLAB_PLAN_H

#include "base/workspace.h"
#include "progress.h"

enum task_kind { TASK_READ, TASK_PART, TASK_PROJECT };

struct task {
	enum task_kind kind;
	int stage;
	const struct lab *lab;   /* of a project the last one of its stage; NULL when it is to read */
	const struct part *part; /* NULL: the tests of no part */
	bool opens;              /* the first one of its lab */
	bool is_capstone;        /* of a project */
	unsigned points;         /* that are not earned yet */
	double from, hours;      /* `from`: hours since the beginning of the plan */
};

struct plan {
	struct task *tasks; /* owned */
	size_t n, cap;
	double hours;       /* of all */
	unsigned done;      /* the learner's score */
	unsigned unlisted;  /* labs that are left out because dlab.json does not list them */
	bool everything;    /* it has the electives and the skipped labs too */
	bool short_route;   /* it begins with the labs of that route */
};

/* Plans the main path from the learner's choice on, with the chosen elective and the short route. Plans every lab if
 * `everything` is set, or if those are done. The progress may be NULL. */
int plan_make(struct plan *, const struct workspace *, struct progress *, bool everything, struct err *);
void plan_done(struct plan *);

#endif
