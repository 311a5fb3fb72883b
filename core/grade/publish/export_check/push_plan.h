/* push_plan.h - matches the class's results with the students of a Canvas assignment, before anything is sent.
 *
 * A row's score is for its own people. In a group assignment it is also for the others who submitted its files,
 * because Canvas's download names only one member of each group. The check before an export then holds back the
 * doubtful targets (push_doubts.c), and push.h sends the rest. */
#ifndef DLAB_PUSH_PLAN_H
#define DLAB_PUSH_PLAN_H

#include "grade/canvas/canvas.h"
#include "grade/publish/class_results.h"

/* One student in Canvas. */
struct push_target {
	const struct student_result *row; /* NULL for a member of a group whose own work is not in the gradebook */
	json_t *person;                   /* in the row; NULL for a member whom only Canvas knows */
	const char *who;                  /* for messages */
	struct canvas_address address;
	const json_t *submission; /* NULL if Canvas did not show it */
	int64_t user, group;      /* Canvas's IDs; or 0 */
	int64_t attempt;          /* the number of the attempt that was graded; 0 if it is unknown */
	double points;
	bool excused, held;
	bool has_left; /* they were in the course, but Canvas no longer lists them */
};

struct push_plan {
	struct canvas_assignment assignment; /* its arena has the targets */
	const struct class_results *results;
	struct semester *term; /* of the results */
	struct push_target *target;
	size_t n, cap;
	struct err error; /* why Canvas could not be read, in which case nothing may be sent; or "" */

	const char *other_lab;  /* another assignment that was pushed to this address; or NULL */
	bool has_other_files;   /* the students have submitted files in Canvas, but none of the graded ones */
	int deducts;            /* canvas_deducts_for_lateness; only asked if some work is late there */
	long policy_status;     /* of that request */
	const json_t *former_scores; /* former_scores.c */
};

/* A loop that declares a pointer to each target. */
#define targets_foreach(p, t) for (struct push_target *(t) = (p)->target; (t) < (p)->target + (p)->n; (t)++)

/* -1 and an error only if the gradebook cannot be read. push_plan_done is needed in every case. */
[[nodiscard]]
int push_plan_read(struct push_plan *, const char *url, const char *token, const struct class_results *, struct err *);
/* Also for a plan that is all zeros. */
void push_plan_done(struct push_plan *);
/* Canvas was read, and the address is that of the exported labs. */
bool push_plan_is_usable(const struct push_plan *);
/* It has a score that is not held back. */
bool push_target_is_ready(const struct push_plan *, const struct push_target *);
/* Canvas's own time for the counted attempt, with any extension there, costs no points or slip days. */
bool push_plan_shows_on_time(struct push_plan *, const struct student_result *, const struct student_lab *);
/* Notes in the gradebook that the address belongs to the exported labs. */
[[nodiscard]] int push_plan_remember_address(const struct push_plan *, struct err *);

#endif
