/* roster.h - reads the students from a CSV file of Canvas, Moodle, Gradescope, Classroom 50 or GitHub Classroom. */
#ifndef DLAB_ROSTER_H
#define DLAB_ROSTER_H

#include "json.h"

/* Followed by a roster_score's name: the field with that cell. */
#define ROSTER_SCORE "score "

/* An assignment whose scores are kept from Canvas's gradebook, where its column has either of these. */
struct roster_score {
	const char *name, *title; /* the title may be NULL */
};

/* Returns an owned array of people (identity.h). NULL and an error that names the file and the cause.
 * `warnings` is an array of strings, which is told of ignored columns. `scores` ends with one without a name. */
json_t *roster_read(const char *path, const struct roster_score *scores, json_t *warnings, struct err *);

#endif
