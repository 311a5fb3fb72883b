/* earlier_gradings.h - what dlab's own runs show about work that has no submission time. */
#ifndef DLAB_EARLIER_GRADINGS_H
#define DLAB_EARLIER_GRADINGS_H

#include "semester.h"

/* Earlier runs found other work, or none, so the attempt may have arrived after `due_s`, the team's own due date. A run
 * that graded only a part of the class, such as a section or a shard, does not count. */
bool earlier_grading_casts_doubt(struct semester *, const struct student_lab *, const struct attempt *, int64_t due_s);

#endif
