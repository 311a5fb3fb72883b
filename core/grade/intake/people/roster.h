/* roster.h - reads the students from a CSV file of Canvas, Moodle, Gradescope, Classroom 50 or GitHub Classroom. */
#ifndef DLAB_ROSTER_H
#define DLAB_ROSTER_H

#include "json.h"

/* Followed by a roster_score's name: the field with that cell. */
#define ROSTER_SCORE "score "

/* Followed by a lab: "yes" if the platform has excused the student from it, ROSTER_NOT_ASSIGNED if it does not ask
 * them for that work, and otherwise "". */
#define ROSTER_EXCUSED "excused from "
#define ROSTER_NOT_ASSIGNED "not assigned"
/* What Canvas's API says about the student in one assignment. Each is "" if Canvas has nothing. */
#define ROSTER_CANVAS_TEAM "canvas_team"     /* the ID of their group */
#define ROSTER_CANVAS_SHARED "canvas_shared" /* "yes" if a score for one member of that group goes to all */
#define ROSTER_CANVAS_FILES "canvas_files"   /* in a group assignment, the IDs of their uploads, the latest first */
#define ROSTER_CANVAS_DUE "canvas_due"       /* their own due date */
#define ROSTER_CANVAS_NEVER_DUE "canvas_never_due" /* "yes" if they have no due date, or the status "extended" */
#define ROSTER_CANVAS_TEAM_NAME "canvas_team_name"
#define ROSTER_CANVAS_ATTEMPTS "canvas_attempts"   /* an array (unseen_attempts.h), the latest first */

/* An assignment whose scores are kept from Canvas's gradebook, where its column has either of these. */
struct roster_score {
	const char *name, *title; /* the title may be NULL */
};

/* Returns an owned array of people (identity.h). NULL and an error that names the file and the cause.
 * `warnings` is an array of strings, which is told of ignored columns. `scores` ends with one without a name. */
json_t *roster_read(const char *path, const struct roster_score *scores, json_t *warnings, struct err *);

#endif
