/* download_review.h - what an instructor is told about a download as a whole. */
#ifndef DLAB_DOWNLOAD_REVIEW_H
#define DLAB_DOWNLOAD_REVIEW_H

#include "grade/publish/export_check/export_check.h"

/* --- missing_work.c: names the students who handed in nothing, and prepares the file that gives them a zero.
 *
 * Each row of that file adjusts a score by 0 points. Unlike a score that is set to 0, this lets later work count.
 * Students who are excused, or whose work is not due yet (absences.h), are not in the file. */

#define MISSING_FILE "missing.csv"

/* Adds findings to the check for each exported lab, and writes missing.csv. The file keeps the rows `unused`. */
[[nodiscard]]
int missing_work_report(struct class_results *, struct export_check *, const json_t *unused, struct err *);
/* Each run rewrites that file, so a command that an earlier run printed may find other zeros in it. Moves the zeros
 * of labs that are not keys of `labs` from the file's rows to `unused`. Returns false if the file was written for other
 * labs; `last_labs` are those of the last run, separated by commas. */
bool missing_work_select(json_t *rows, const json_t *labs, const char *last_labs, json_t *unused);

/* --- wrong_download.c: notices a download that seems to be for another assignment, or older than what was
 * graded --- */

/* Why the current run's entries look wrong, before they are tested; or NULL. The term must be computed. `name` is the
 * download's file or folder, or "". */
const char *wrong_download_doubt(struct semester *, const char *name);
/* After the tests: warns if most of them have exactly the files that were graded for another assignment. */
void wrong_download_warn(struct semester *);

#endif
