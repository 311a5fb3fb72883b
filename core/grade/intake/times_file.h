/* times_file.h - the file of `dlab grade --times`: when students submitted, or how many days they were late.
 *
 *     student,submitted,days,assignment
 *     student-a,2027-01-30 08:15,,
 *     student-b,,2,raft-a
 *
 * It is CSV. Only `student` and one of `submitted` and `days` are needed, and other columns give a warning.
 * Gradescope's table of grades, with Email and Submission Time, is such a file. */
#ifndef DLAB_TIMES_FILE_H
#define DLAB_TIMES_FILE_H

#include "json.h"

/* Returns an owned array of {"row": N, "student": TEXT, "assignment": TEXT, and "submitted": TEXT or "days": N}. The
 * assignment is "" in a row for all of them. Times are valid (timestamp.h). NULL and an error that names the row. */
json_t *times_file_read(const char *path, json_t *warnings, struct err *);
/* The same for a file's contents, which are converted to UTF-8 in place. */
json_t *times_file_parse(struct buf *text, const char *path, json_t *warnings, struct err *);

#endif
