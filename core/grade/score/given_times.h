/* given_times.h - stores the instructor's times and late days with the attempts that they describe.
 *
 * A row describes the student's attempt in this run's download, or else the last one. A row for a student who has not
 * submitted is kept until they do. */
#ifndef DLAB_GIVEN_TIMES_H
#define DLAB_GIVEN_TIMES_H

#include "semester.h"

/* Fails, and names the row, if the times file (times_file.h; or NULL) does not fit the course. */
int given_times_check(const struct course *, const json_t *times, struct err *);
/* The file's id (decisions.h), and what it said when it was last passed. The run records this, so that a row that it
 * has skipped stays skipped in a replay. Owned; NULL and an error. */
json_t *given_times_recall(const struct ledger *, const char *path, struct arena *, struct err *);
/* Takes the times file, and late.days of the named labs' rubrics. Does nothing without a course.
 * `file` is from given_times_recall, and NULL for Canvas's times. */
int given_times_store(struct semester *, const json_t *times, const json_t *file, struct err *);

#endif
