/* given_times.h - stores the instructor's times and late days with the attempts that they describe.
 *
 * A row describes the student's attempt in this run's download, or else the last one. A row for a student who has not
 * submitted is kept until they do. */
#ifndef DLAB_GIVEN_TIMES_H
#define DLAB_GIVEN_TIMES_H

#include "semester.h"

/* Fails, and names the row, if the times file (times_file.h; or NULL) does not fit the course. */
int given_times_check(const struct course *, const json_t *times, struct err *);
/* Takes the times file, and late.days of the named labs' rubrics. Does nothing without a course. */
int given_times_store(struct semester *, const json_t *times, struct err *);

#endif
