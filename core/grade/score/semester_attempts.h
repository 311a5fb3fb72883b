/* semester_attempts.h - groups the ledger's entries into attempts, and their submitters into students. */
#ifndef DLAB_SEMESTER_ATTEMPTS_H
#define DLAB_SEMESTER_ATTEMPTS_H

#include "semester.h"

void semester_attempts_find(struct semester *);
/* By their times if both have one, and otherwise by their first grading. */
bool attempt_is_later(const struct attempt *, const struct attempt *than);
/* Stays the same after a regrade or a merge. */
const char *attempt_id(const struct attempt *);
/* From 1, among the student's attempts that have results; 0 for any other. */
int attempt_number(const struct student_lab *, const struct attempt *);
/* A repository also changes with a README or another lab. So unless a platform dates the counted attempt, this is the
 * first one that earned as much. An attempt whose tests have changed must have the same code instead. */
const struct attempt *attempt_first_as_good(const struct student_lab *);
/* NULL if the lab has no submission of that name. */
struct attempt *semester_last_attempt(const struct semester *, size_t lab, const char *who);
/* The files of `a` have not been read yet. Returns the earlier attempt whose download it repeats, or else `a`. */
const struct attempt *attempt_expected(const struct student_lab *, const struct attempt *a);

#endif
