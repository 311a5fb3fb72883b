/* student_removal.h - removes all data of one student from an output folder.
 *
 * Their own entries are deleted, also those of undone runs. A team's entries stay, without them. The runs lose the rows
 * that are about them, and the gradebook is rebuilt from what remains.
 *
 * The run that does so notes what it rewrote, by random ids that say nothing about the student:
 *
 *     "removed": {"entries": {ID: how many people it still lists}, "runs": {ID: true}} */
#ifndef DLAB_STUDENT_REMOVAL_H
#define DLAB_STUDENT_REMOVAL_H

#include "semester.h"

/* Call it inside a transaction, with a term as for ledger_replay, which must follow. Sets "removed" in `inputs`, and
 * fills `report` with "student", "entries", "team_entries" and "traces", an array of strings that identify the student.
 * Returns 0, or -1 or SEMESTER_BAD_INPUT and an error. */
int student_remove(const struct semester *like, const char *name, json_t *inputs, json_t *report, struct err *);
/* Call it after the tables were written again. If a student was removed, this rewrites grades.db without its free
 * pages, and warns of each file that still has one of the traces, which may be NULL. */
int student_removal_finish(const struct ledger *, const json_t *traces, json_t *warnings, struct err *);
/* Fails if `other` still has a student who was removed from the first gradebook. */
int student_removal_check(const struct ledger *, const struct ledger *other, struct err *);

#endif
