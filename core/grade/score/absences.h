/* absences.h - why a student may have no score in a lab without having missed it.
 *
 * A student who owes nothing has an excuse, which takes the lab out of their term total. Only the instructor
 * (adjustments.h) or the platform (roster.h) can give one: the student is excused, was not assigned the work, has left
 * the course, or is Canvas's test student. Absence from a file is not an excuse.
 * Work that a platform has excused keeps its score, which the check before an export leaves out.
 * Work is awaited until the latest due date of the student's team, with its grace period, has passed. */
#ifndef DLAB_ABSENCES_H
#define DLAB_ABSENCES_H

#include "semester.h"

/* The reason in the rows of missing.csv. It is stored, and marks a zero that lapses when the work arrives. */
#define MISSING_REASON "not submitted when the class was graded"
#define EXCUSED_IN_CANVAS "in Canvas"

/* Whether an adjustment's row came from that file. */
bool is_missing_zero(const json_t *row);
/* Sets each student's `excuse` and `due_at`. Needs the adjustments and the extensions. */
void absences_find(struct semester *);
/* The work is still awaited, although the class's due date has passed. */
bool absence_has_extension(const struct semester *, size_t lab, const struct student_lab *);
/* A zero from missing.csv does not count while such an extension runs. */
bool absence_suspends_zero(const struct student_lab *);
/* Until when the work is awaited, for messages. */
const char *absence_due_text(struct semester *, size_t lab, const struct student_lab *);
/* The student is excused or has an extension that is still running, and gets no score from any points. */
bool absence_prevents_score(const struct semester *, size_t lab, const struct student_lab *);
/* "excused", "not due", or NULL if the lab counts towards the student's total. */
const char *absence_label(const struct student_lab *);

#endif
