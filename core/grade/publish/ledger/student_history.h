/* student_history.h - all that the ledger has about one student: attempts, gradings, adjustments and changes. */
#ifndef DLAB_STUDENT_HISTORY_H
#define DLAB_STUDENT_HISTORY_H

#include "semester.h"

/* The history of the student or team that `name` means (semester_names.h), as an array of lines that the term owns.
 * They quote students' text. NULL and an error. */
json_t *student_history(struct semester *, const char *name, struct err *);

#endif
