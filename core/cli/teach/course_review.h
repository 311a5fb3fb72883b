/* course_review.h - the report of `dlab course check`, for the followed course. */
#ifndef DLAB_COURSE_REVIEW_H
#define DLAB_COURSE_REVIEW_H

#include "course.h"

/* Appends the assignments and the files that students get, and what they do not get. */
int course_review_contents(struct buf *, const struct course *, struct err *);
/* Appends a line for each thing that is valid, but probably a mistake. Returns their number. */
int course_review_warnings(struct buf *, struct course *);

#endif
