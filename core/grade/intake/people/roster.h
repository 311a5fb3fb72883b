/* roster.h - reads the students from a CSV file of Canvas, Moodle, Gradescope, Classroom 50 or GitHub Classroom. */
#ifndef DLAB_ROSTER_H
#define DLAB_ROSTER_H

#include "grade/intake/submission.h"

/* Followed by a roster_score's name: the field with that cell. */
#define ROSTER_SCORE "score "
/* Each is followed by such a field, or by Moodle's "grade". Times are in ns (wall_clock.h), as strings. */
#define ROSTER_SAVED "saved " /* when the latest file with this cell was saved */
#define ROSTER_SINCE "since " /* the same for the last file in which the cell was different; absent if none was */
#define ROSTER_MAXIMUM "maximum " /* the column's "Points Possible" in Canvas */
/* All of these fields, and the next two, have a space in their names, which no other field has. */

/* Followed by a lab: "yes" if the platform has excused the student from it, ROSTER_NOT_ASSIGNED if it does not ask
 * them for that work, and otherwise "". */
#define ROSTER_EXCUSED "excused from "
#define ROSTER_NOT_ASSIGNED "not assigned"
/* Followed by a lab: the score that Canvas has for it, whatever its column is called. */
#define ROSTER_ENTERED "entered for "
/* What Canvas's API says about the student in one assignment. Each is "" if Canvas has nothing. */
#define ROSTER_CANVAS_TEAM "canvas_team"     /* the ID of their group */
#define ROSTER_CANVAS_SHARED "canvas_shared" /* "yes" if a score for one member of that group goes to all */
#define ROSTER_CANVAS_FILES "canvas_files"   /* in a group assignment, the IDs of their uploads, the latest first */
#define ROSTER_CANVAS_DUE "canvas_due"       /* their own due date */
#define ROSTER_CANVAS_NEVER_DUE "canvas_never_due" /* "yes" if they have no due date, or the status "extended" */
#define ROSTER_CANVAS_TEAM_NAME "canvas_team_name"
#define ROSTER_CANVAS_ATTEMPTS "canvas_attempts"   /* an array (unseen_attempts.c), the latest first */

/* An assignment whose scores are kept from Canvas's gradebook, where its column has either of these. */
struct roster_score {
	const char *name, *title; /* the title may be NULL */
};

/* Returns an owned array of people (identity.h). NULL and an error that names the file and the cause.
 * `warnings` is an array of strings, which is told of ignored columns. `scores` ends with one without a name. */
json_t *roster_read(const char *path, const struct roster_score *scores, json_t *warnings, struct err *);

/* --- submission_names.c: gives a download's submissions the names that the gradebook has for the same people --- */
/* The IDs of the submitters, in a form that can be compared; 0 if the download gives none. */
uint64_t identity_signature(const json_t *identity);
/* `known` has the gradebook's identities (identity.h). A name that other people have there gets an ID appended.
 * The order of the class stays as it is, because shards must agree on it. */
void submission_names_assign(struct class *, json_t *known);
/* For a file system that ignores case: -1 and an error if two names of the class and `known` would share a folder. */
[[nodiscard]] int submission_names_check_case(struct class *, json_t *known, struct err *);
/* A folder that was taken out of its download has lost its submitters and its time. `origins` maps the entries of
 * earlier downloads to {"who": ..., "identity": ...}, from which they are restored. */
void submission_names_restore(struct class *, const json_t *origins);

#endif
