/* student_pages.h - a folder of reports (forms.h) for each row of the class's results, with the attempts that count. */
#ifndef DLAB_STUDENT_PAGES_H
#define DLAB_STUDENT_PAGES_H

#include "class_results.h"

#define STUDENT_FILES "index.html results.json junit.xml autolab.json result.json"

/* Also removes the reports of names that no longer have a row, because their scores would be out of date. */
[[nodiscard]] int student_pages_write(const struct class_results *, struct err *);
/* Fills the empty buffer with what one recipient of the row gets back: a page about the named labs only, which needs no
 * other file. It embeds the replays that student_pages_write has put in place. `version`, unless NULL, gets a hash of
 * the page without them, since a regrade with the same results writes other replays. */
[[nodiscard]]
int student_feedback_page(const struct class_results *, const struct student_result *, const json_t *person,
	struct buf *page, uint64_t *version, struct err *);

/* --- moodle_feedback.c: the archive for "Upload multiple feedback files in a zip" in a Moodle assignment.
 *
 * Moodle finds the student by the participant number in NAME_NUMBER_assignsubmission_file_FILE, and replaces their
 * feedback file of that name (mod/assign/feedback/file/importziplib.php). So a second upload leaves one page each.
 *
 * In a group assignment, downloads since release 4.1 have the group's number instead. Current releases read that too,
 * and give the file to every member, but the first ones still read a participant's. No download tells them apart. */

#define MOODLE_FEEDBACK "moodle-feedback.zip"

/* It has a page for each student or group in moodle-worksheet.csv, which must be written first. There is no archive
 * without that file, after an error, or if a page could reach another group.
 * The scores do not depend on it, so an error is only a warning. */
void moodle_feedback_write(const struct class_results *, const char *folder, json_t *warnings);

#endif
