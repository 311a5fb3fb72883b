/* semester_attempts.h - groups the ledger's entries into attempts, and their submitters into students. */
#ifndef DLAB_SEMESTER_ATTEMPTS_H
#define DLAB_SEMESTER_ATTEMPTS_H

#include "semester.h"

void semester_attempts_find(struct semester *);
/* By which of them Gradescope last had as the active submission, or else by their times if both have one, or else by
 * their first grading. */
bool attempt_is_later(const struct attempt *, const struct attempt *than);
/* The student must have an attempt. */
const struct attempt *attempt_latest(const struct student_lab *);
/* Stays the same after a regrade or a merge. */
const char *attempt_id(const struct attempt *);
/* The ledger entry of its first grading. */
json_t *attempt_first_entry(const struct attempt *);
/* From 1, among the student's attempts that have results; 0 for any other. */
int attempt_number(const struct student_lab *, const struct attempt *);
/* A repository also changes with a README or another lab. So unless a platform dates the counted attempt, this is the
 * first one that earned as much. An attempt whose tests have changed must have the same code instead. */
const struct attempt *attempt_first_as_good(const struct student_lab *);
/* NULL if the lab has no submission of that name. */
struct attempt *semester_last_attempt(const struct semester *, size_t lab, const char *who);
/* The files of `a` have not been read yet. Returns the earlier attempt whose download it repeats, or else `a`. */
const struct attempt *attempt_expected(const struct student_lab *, const struct attempt *a);

/* --- student_joins.c: which records are one student although their IDs differ, and which student numbers prove
 * nothing.
 *
 * A join is a fact {"records": all of both students, "old": PERSON, "person": PERSON}. Tables show "person". */

/* Stores the instructor's decision that two names (semester_names.h) mean one student. The term must be computed.
 * Returns 0, or -1 or SEMESTER_BAD_INPUT and an error. */
[[nodiscard]] int student_joins_store(struct semester *, const char *old, const char *new, struct err *);
/* Call the first before any record is added to the term, and the second after the last. */
void student_joins_prepare(struct semester *);
void student_joins_finish(struct semester *);
/* Gives the submitters of an identity the IDs that a join chose for them, so that a roster can match them. */
void student_joins_complete(const struct semester *, json_t *identity);
/* Warns of students who share a number, and of new records that only a number links to a student. */
void student_joins_warn(struct semester *);

/* --- unseen_attempts.c: attempts that the platform lists, but that were in no download.
 *
 * A download has one attempt of each student. Canvas's API (roster.h) and Gradescope's metadata (identity.h) also list
 * the others, each as {"submitted": TIME} with either of these:
 *
 *     uploads     Canvas's IDs of its files
 *     no_better   Gradescope's autograder gave it no more points than the exported attempt */

/* The latest of them that could count instead of the student's counted attempt; or NULL. */
const json_t *unseen_attempt_that_could_count(struct semester *, const struct student_lab *);
/* The platform has work of a student who has neither work nor a score in the gradebook. */
bool has_only_unseen_work(const struct student_lab *);

#endif
