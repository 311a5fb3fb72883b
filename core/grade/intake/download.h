/* download.h - finds the submissions in the folders and archives that the instructor names. */
#ifndef DLAB_DOWNLOAD_H
#define DLAB_DOWNLOAD_H

#include "judge/lab/lab.h"
#include "submission.h"

struct download_options {
	const struct lab *const *labs;
	const char *out;     /* the output folder, which is never a submission */
	const char *scratch; /* where bulk downloads are extracted; the caller removes it */
	bool single;         /* each path is one submission */
};

/* Fills the class, sorted by name. -1 and an error if a path is missing, nothing is found, or two names collide. */
[[nodiscard]]
int download_read(struct class *, char *const *paths, int n, const struct download_options *, struct err *);

/* --- loose_files.c: a download in an unknown layout, whose files are named STUDENT, a separator, and the file's own
 * name.
 *
 * A name is divided after a time of submission (Brightspace), or before a usual file name such as the
 * lab's. Other files belong to the longest such prefix that they have. */

/* Maps file names to their students' prefixes; owned. NULL if each file can be one student's whole submission. */
json_t *loose_files_group(const struct file_list *names, const struct lab *const *labs);
/* What follows the prefix: the name that the student gave the file. Borrowed from `name`. */
const char *loose_file_own_name(const char *name, const char *prefix);
/* The name has a time of submission, as a platform that dlab does not know writes it. */
bool loose_file_has_time(const char *name);

/* --- gradescope_metadata.c: reads submission_metadata.yml of a Gradescope export. libyaml is loaded only for
 * this --- */

/* Maps each folder of the export to {"people": [...], "submitted": its time, "history": [...]} (identity.h); owned.
 * NULL and an error. */
json_t *gradescope_metadata_read(const char *path, struct err *);
/* The dates (lateness.h) in an autograder's submission_metadata.json; owned. */
json_t *gradescope_dates(const json_t *metadata);

/* --- attempts.c: notices a download that has an entry for each attempt or file, not for each student.
 *
 *     Brightspace    USER-ASSIGNMENT - NAME - Mar 1, 2025 930 AM[ - FILE]
 *     Autolab        EMAIL_VERSION_FILE
 *     by hand        NAME (1), NAME-2, NAME_v2, NAME_final, NAME_2025-03-01
 *
 * Names are only evidence, so nothing is merged or left out. */

/* Adds a warning for each set of submissions that seem to be one student's. `identities` is described in identity.h.
 * Submissions that a platform or the roster identified are not suspected of each other. */
void attempts_warn(json_t *identities, json_t *warnings);

#endif
