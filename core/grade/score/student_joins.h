/* student_joins.h - which records are one student although their IDs differ, and which student numbers prove nothing.
 *
 * A join is a fact {"records": all of both students, "old": PERSON, "person": PERSON}. Tables show "person". */
#ifndef DLAB_STUDENT_JOINS_H
#define DLAB_STUDENT_JOINS_H

#include "semester.h"

/* Stores the instructor's decision that two names (semester_names.h) mean one student. The term must be computed.
 * Returns 0, or -1 or SEMESTER_BAD_INPUT and an error. */
int student_joins_store(struct semester *, const char *old, const char *new, struct err *);
/* Call the first before any record is added to the term, and the second after the last. */
void student_joins_prepare(struct semester *);
void student_joins_finish(struct semester *);
/* Gives the submitters of an identity the IDs that a join chose for them, so that a roster can match them. */
void student_joins_complete(const struct semester *, json_t *identity);
/* Warns of students who share a number, and of new records that only a number links to a student. */
void student_joins_warn(struct semester *);

#endif
