/* moodle_worksheet.h - what Moodle's grading worksheet (mod/assign/gradingtable.php) has beyond a roster.
 *
 * It is read in English, Dutch, French, German, Italian, Portuguese and Spanish. A person (identity.h) gets:
 *
 *     submitted    the last change to the submission
 *     extension    from the status
 *     due          every row has it once the assignment has an override for anyone
 *     class_due    the earliest of those
 *     cutoff       only if it is later than the earliest one
 *     grade        the one that Moodle already has, as written
 *     draft        "yes" if the work was uploaded, but not submitted for grading
 *
 * Times are valid (timestamp.h). */
#ifndef DLAB_MOODLE_WORKSHEET_H
#define DLAB_MOODLE_WORKSHEET_H

#include "base/json.h"

/* These fields say why the time of submission, or one of the other dates, could not be read. */
#define UNREADABLE_TIME "unreadable_time"
#define UNREADABLE_DUE "unreadable_due"
/* An integer: the seconds by which the status calls the work late, or 0. Only for work without an extension. */
#define MOODLE_DELAY "late_s"

/* The field of a person that a heading in one of the other languages stands for, or NULL. */
const char *moodle_translated_field(const char *heading);
/* The number in "Participant 12" or "Teilnehmer/in12", or NULL. */
const char *moodle_participant(const char *identifier);
/* Whether a name in a download is that of the row's student, and not of a group. Before release 4.1, Moodle gave each
 * member a copy of the group's files, as GROUP-STUDENT. */
bool moodle_names_member(const char *name, const json_t *row);
/* The name has nothing in common with that of the row, which has no group either. */
bool moodle_names_other_person(const char *name, const json_t *row);
/* In place of a name, the row's group is a sentence that says that the student has no group, or several. */
bool moodle_explains_missing_group(const json_t *row);
/* Turns the cells that `people` have into the fields above. */
void moodle_worksheet_interpret(json_t *people);

#endif
