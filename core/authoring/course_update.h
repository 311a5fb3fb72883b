/* course_update.h - brings a workspace to another version of its course. It never changes or removes a student's
 * file, an entry of dlab.json or the progress, and an interrupted update can be run again. */
#ifndef DLAB_COURSE_UPDATE_H
#define DLAB_COURSE_UPDATE_H

#include "base/workspace.h"
#include "course/course.h"

/* The course must be the followed one. Appends what has changed. */
[[nodiscard]] int course_update(struct workspace *, const struct course *, struct buf *report, struct err *);

#endif
