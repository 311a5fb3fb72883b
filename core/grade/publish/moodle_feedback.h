/* moodle_feedback.h - the archive for "Upload multiple feedback files in a zip" in a Moodle assignment.
 *
 * Moodle finds the student by the participant number in NAME_NUMBER_assignsubmission_file_FILE, and replaces their
 * feedback file of that name (mod/assign/feedback/file/importziplib.php). So a second upload leaves one page each. */
#ifndef DLAB_MOODLE_FEEDBACK_H
#define DLAB_MOODLE_FEEDBACK_H

#include "class_results.h"

#define MOODLE_FEEDBACK "moodle-feedback.zip"

/* It has a page for each row of moodle-worksheet.csv, which must be written first. Without that file, or after an
 * error, there is no archive. The scores do not depend on it, so an error is only a warning. */
void moodle_feedback_write(const struct class_results *, const char *folder, json_t *warnings);

#endif
