/* moodle_feedback.h - the archive for "Upload multiple feedback files in a zip" in a Moodle assignment.
 *
 * Moodle finds the student by the participant number in NAME_NUMBER_assignsubmission_file_FILE, and replaces their
 * feedback file of that name (mod/assign/feedback/file/importziplib.php). So a second upload leaves one page each.
 *
 * In a group assignment, downloads since release 4.1 have the group's number instead. Current releases read that too,
 * and give the file to every member, but the first ones still read a participant's. No download tells them apart. */
#ifndef DLAB_MOODLE_FEEDBACK_H
#define DLAB_MOODLE_FEEDBACK_H

#include "class_results.h"

#define MOODLE_FEEDBACK "moodle-feedback.zip"

/* It has a page for each student or group in moodle-worksheet.csv, which must be written first. There is no archive
 * without that file, after an error, or if a page could reach another group.
 * The scores do not depend on it, so an error is only a warning. */
void moodle_feedback_write(const struct class_results *, const char *folder, json_t *warnings);

#endif
