/* platform.h - how learning platforms name the entries of a bulk download.
 *
 *     Canvas        NAME_[LATE_]USER_ATTACHMENT_FILE, or [LATE_]anon_ID_ATTACHMENT_FILE
 *     Moodle        NAME_PARTICIPANT_assignsubmission_PLUGIN[_FILE]
 *     Gradescope    submission_N, described by submission_metadata.yml
 *     Classroom 50  CLASSROOM-ASSIGNMENT_submissions_TIME/CLASSROOM-ASSIGNMENT-LOGIN
 *     GitHub        ASSIGNMENT-submissions/ASSIGNMENT-LOGIN */
#ifndef DLAB_PLATFORM_H
#define DLAB_PLATFORM_H

#include "base/file_list.h"
#include "base/json.h"

#define GRADESCOPE_METADATA "submission_metadata.yml"
/* Stands for the number that Moodle's "Default group" lacks. */
#define MOODLE_DEFAULT_GROUP "0"

/* Strings live in the arena. */
struct platform_name {
	const char *who;        /* the submission's name, which stays the same after a resubmission */
	const char *name;
	const char *id_field, *id; /* a field of a person (identity.h) */
	const char *attachment;
	const char *file;       /* the name that the student gave the file */
	bool late;
};

bool platform_parse_canvas(struct arena *, const char *entry, struct platform_name *);
bool platform_parse_moodle(struct arena *, const char *entry, struct platform_name *);
/* False for names that only resemble Canvas's, such as cs_101_2025_NAME.zip. */
bool platform_is_canvas(struct arena *, const struct file_list *entries);

/* --- blackboard.c: reads the names in Blackboard's download: TITLE_LOGIN_attempt_2027-03-01-09-30-00_FILE. Each
 * attempt also has a receipt, with ".txt" in place of "_FILE", whose first line is "Name: FULL NAME (LOGIN)" --- */

/* What follows the time in such a name; NULL for any other name. */
const char *blackboard_suffix(const char *name);
/* Maps each such path below the folder to its attempt: "people" and "submitted" (identity.h), "who" for the
 * submission's name, and "has_files" if there is more than a receipt. Owned; NULL if most paths are something else. */
json_t *blackboard_read(struct arena *, const char *folder, const struct file_list *paths);

#endif
