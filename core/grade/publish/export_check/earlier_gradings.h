/* earlier_gradings.h - what dlab's own runs show about work that has no submission time. */
#ifndef DLAB_EARLIER_GRADINGS_H
#define DLAB_EARLIER_GRADINGS_H

#include "semester.h"

/* Runs after the class's due date found other work, or none, so the attempt may be as late as its own first grading.
 * A run that graded only a part of the class, such as a section or a shard, does not count. */
bool earlier_grading_casts_doubt(const struct semester *, const struct student_lab *, const struct attempt *);

#endif
