/* student_data.h - shows or removes all that an output folder has about one student. */
#ifndef DLAB_STUDENT_DATA_H
#define DLAB_STUDENT_DATA_H

#include "grade/score/semester.h"

/* --- student_history.c: all that the ledger has about one student: attempts, gradings, adjustments and changes --- */
/* The history of the student or team that `name` means (semester_names.h), as an array of lines that the term owns.
 * They quote students' text. NULL and an error. */
json_t *student_history(struct semester *, const char *name, struct err *);

/* --- student_traces.c: the strings that identify one student, and where they occur in free text and files --- */
/* The student's names, IDs and own submissions that no other student has, longest first. A name is there as
 * "First Last" and as "Last, First". The term owns the array. */
json_t *student_traces(struct semester *, const struct student *);
/* The text with "(removed)" for each trace that is a whole word in it, in any case. Very short ones stay. */
const char *traces_redact(struct arena *, const json_t *traces, const char *text);
/* Warns of each file in the folder that has a trace which cannot be a coincidence, such as an email address. */
void traces_warn_of_files(const json_t *traces, const char *folder, json_t *warnings);

/* --- student_removal.c: removes all data of one student from an output folder.
 *
 * Their own entries are deleted, also those of undone runs. A team's entries stay, without them. The runs lose the rows
 * that are about them, and the gradebook is rebuilt from what remains.
 *
 * The run that does so notes what it rewrote, by random ids that say nothing about the student:
 *
 *     "removed": {"entries": {ID: how many people it still lists}, "runs": {ID: true}} */

/* Call it inside a transaction, with a term as for ledger_replay, which must follow. Sets "removed" in `inputs`, and
 * fills `report` with "student", "entries", "team_entries" and "traces", an array of strings that identify the student.
 * Returns 0, or -1 or SEMESTER_BAD_INPUT and an error. */
[[nodiscard]]
int student_remove(const struct semester *like, const char *name, json_t *inputs, json_t *report, struct err *);
/* Call it after the tables were written again. If a student was removed, this rewrites grades.db without its free
 * pages, and warns of each file that still has one of the traces, which may be NULL. */
[[nodiscard]] int student_removal_finish(const struct ledger *, const json_t *traces, json_t *warnings, struct err *);
/* Fails if `other` still has a student who was removed from the first gradebook. */
[[nodiscard]] int student_removal_check(const struct ledger *, const struct ledger *other, struct err *);

#endif
