/* work_owners.h - graded work keeps its owners.
 *
 * Instructors edit a roster's groups for the next assignment, and Moodle's worksheet always shows today's groups. So a
 * roster cannot move a student out of or into a team whose work is in the gradebook, unless the instructor confirms
 * that. Every roster passes through work_owners_keep before it is stored. */
#ifndef DLAB_WORK_OWNERS_H
#define DLAB_WORK_OWNERS_H

#include "semester.h"

/* The value of --confirm. */
#define CHANGED_TEAMS "changed-teams"

/* The values are stored with each run. */
enum team_changes {
	TEAMS_UNCHECKED, /* a run of release 0.11.0 or earlier is being replayed */
	TEAMS_KEPT,
	TEAMS_CONFIRMED,
};

/* Returns the roster as it applies to the lab, whose stored roster is `stored`; the term owns it. After a confirmation,
 * it releases the lab's entries instead, so that the roster is matched with them again. NULL and an error. */
json_t *work_owners_keep(struct semester *, size_t lab, json_t *roster, const json_t *stored, enum team_changes,
	struct err *);
/* Before release 4.1, Moodle gives each member a copy of their group's work. This one is for a student who joined that
 * group after the grading, so it is not theirs. */
bool work_is_newcomers_copy(const struct semester *, const struct attempt *);

#endif
