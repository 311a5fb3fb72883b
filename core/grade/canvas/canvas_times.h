/* canvas_times.h - when the files of a Canvas download were submitted, and when they were due.
 *
 * A student may have resubmitted since the download. So the time is that of the attempt, in the submission's history,
 * that has the download's attachments. Their IDs are in the file names (platform.h), also for anonymous work. */
#ifndef DLAB_CANVAS_TIMES_H
#define DLAB_CANVAS_TIMES_H

#include "canvas_assignment.h"

/* Whether the value of --times is an assignment's URL, and not a file. */
bool canvas_times_is_url(const char *value);
/* Returns owned rows as times_file.h describes them, with the members of canvas_times_of, for the submissions in
 * `identities` (identity.h). It warns of those that Canvas does not have. NULL and an error. */
json_t *canvas_times_read(struct canvas_assignment *, json_t *identities, json_t *warnings, struct err *);
/* An owned object with "source" and "due": the latest extension of the authors and of `own` (which may be NULL), or "".
 * If Canvas has the files, it also has "submitted", or "days" and "seconds" where a grader has set the late status. */
json_t *canvas_times_of(struct canvas_assignment *, const json_t *identity, const json_t *own);
/* The first second of the minute in which the assignment is due for students without an override; or 0. */
int64_t canvas_class_due_s(const struct canvas_assignment *);
/* The same for one student. */
int64_t canvas_own_due_s(const json_t *submission);
/* The student has no due date although the class has one, or a grader has set the status "extended". */
bool canvas_is_never_due(const struct canvas_assignment *, const json_t *submission);

#endif
