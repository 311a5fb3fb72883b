/* roster.h - reads the students from a CSV file of Canvas, Moodle, Gradescope or GitHub Classroom. */
#ifndef DLAB_ROSTER_H
#define DLAB_ROSTER_H

#include "json.h"

/* Returns an owned array of people (identity.h). NULL and an error that names the file and the cause. */
json_t *roster_read(const char *path, struct err *);

#endif
