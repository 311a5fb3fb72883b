/* class_rows.h - gives each student one row of the class's results, and the row a name.
 *
 * The members of a team share a row as long as all of their results are the same. A row is named after its latest
 * submission by exactly these people, or else after its student. */
#ifndef DLAB_CLASS_ROWS_H
#define DLAB_CLASS_ROWS_H

#include "class_results.h"

/* Fills r->student with rows that have only a name, a student and an identity, sorted by name. */
void class_rows_find(struct class_results *r);
/* For a message about one lab: the row's name, unless that comes from a submission for another lab. */
const char *class_row_name(struct semester *, const struct student_result *, size_t lab);
/* The same, for the last of the labs that are exported. */
const char *class_row_exported_name(struct semester *, const struct student_result *);

#endif
