/* earlier_gradings.h - what dlab's own runs show about work that has no submission time. */
#ifndef DLAB_EARLIER_GRADINGS_H
#define DLAB_EARLIER_GRADINGS_H

#include "semester.h"

/* A run after this time found other files in the attempt's submission. */
bool earlier_grading_had_other_files(const struct semester *, const struct attempt *, int64_t after_s);
/* A run after this time graded the class, and the student had no work in it. A run that graded only a part of the
 * class, such as a section or a shard, does not count. */
bool earlier_grading_lacked(const struct semester *, const struct student_lab *, const struct attempt *,
	int64_t after_s);

#endif
