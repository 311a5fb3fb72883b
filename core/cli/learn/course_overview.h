/* course_overview.h - `dlab list` and `dlab plan` for a student of a course. */
#ifndef DLAB_COURSE_OVERVIEW_H
#define DLAB_COURSE_OVERVIEW_H

#include <time.h>

#include "base/style.h"
#include "learner/progress/standing.h"

/* --- assignment_list.c: `dlab list` in a course. The progress may be NULL --- */
/* Appends a line for each assignment, the late policy, and the total without a final newline. */
void assignment_list_print(struct buf *, const struct course *, struct progress *, const struct style *);
/* The caller owns the result. */
json_t *assignment_list_json(const struct course *, struct progress *);

/* --- assignment_plan.c: `dlab plan` in a course: the open assignments by due date, with a target day for each part.
 *
 * An assignment has the time from the previous due date, or from `from`, to its own. Its open parts share that time by
 * their points. The progress may be NULL. */

void assignment_plan_markdown(struct buf *, const struct course *, struct progress *, time_t from);
/* An event at each due date, also of finished assignments. Its UID stays the same when the date moves. */
void assignment_plan_calendar(struct buf *, const struct course *, struct progress *, time_t from);

#endif
