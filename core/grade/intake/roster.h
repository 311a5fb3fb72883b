/* roster.h - reads the students from a CSV file of Canvas, Moodle, Gradescope, Classroom 50 or GitHub Classroom. */
#ifndef DLAB_ROSTER_H
#define DLAB_ROSTER_H

#include "json.h"

/* Followed by a title: the field with that cell. */
#define ROSTER_SCORE "score "

/* Returns an owned array of people (identity.h). NULL and an error that names the file and the cause.
 * `warnings` is an array of strings, which is told of ignored columns. `titles` ends with NULL, and names the
 * assignments whose scores are kept from Canvas's gradebook. */
json_t *roster_read(const char *path, const char *const *titles, json_t *warnings, struct err *);

#endif
