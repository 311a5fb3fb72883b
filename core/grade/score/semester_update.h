/* semester_update.h - the two passes over a term (semester.h): one stores a run's files, and the other
 * computes the scores. Each opens the term, which then needs semester_done. */
#ifndef DLAB_SEMESTER_UPDATE_H
#define DLAB_SEMESTER_UPDATE_H

#include "semester.h"

/* --- work_owners.c: graded work keeps its owners.
 *
 * Instructors edit a roster's groups for the next assignment, and Moodle's worksheet always shows today's groups. So a
 * roster cannot move a student out of or into a team whose work is in the gradebook, unless the instructor confirms
 * that. Every roster passes through work_owners_keep before it is stored. */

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

/* --- semester_update.c --- */
#define SEMESTER_FORGETTABLE "roster rubric times adjustments"

/* All borrowed. Each is NULL if the run does not give it. */
struct semester_inputs {
	json_t *roster, *rubric, *times, *adjustments;
	const char *rubric_path, *adjustments_path;
	json_t *times_file; /* from given_times_recall */
	bool rubric_is_default, roster_is_default; /* the default roster is Canvas's class list */
	enum team_changes team_changes;
	const char *forget; /* words of SEMESTER_FORGETTABLE: what to remove from the named labs first */
};

enum { SEMESTER_BAD_INPUT = -2 };

/* For an opened term: the option whose effect depends on which labs are named, or NULL. */
const char *semester_inputs_need_labs(struct semester *, const struct semester_inputs *);
/* Call it inside a transaction. Returns 0, or -1 or SEMESTER_BAD_INPUT and an error. */
[[nodiscard]] int semester_update(struct semester *, const struct semester_inputs *, struct err *);
[[nodiscard]] int semester_compute(struct semester *, struct err *);
/* The rubric for the reports that are written while this run's submissions are tested; owned. */
json_t *semester_interim_rubric(struct semester *);

/* --- given_times.c: stores the instructor's times and late days with the attempts that they describe.
 *
 * A row describes the student's attempt in this run's download, or else the last one. A row for a student who has not
 * submitted is kept until they do. */

/* Fails, and names the row, if the times file (times_file.c; or NULL) does not fit the course. */
[[nodiscard]] int given_times_check(const struct course *, const json_t *times, struct err *);
/* The file's id (decisions.h), and what it said when it was last passed. The run records this, so that a row that it
 * has skipped stays skipped in a replay. Owned; NULL and an error. */
json_t *given_times_recall(const struct ledger *, const char *path, struct arena *, struct err *);
/* Takes the times file, and late.days of the named labs' rubrics. Does nothing without a course.
 * `file` is from given_times_recall, and NULL for Canvas's times. */
[[nodiscard]] int given_times_store(struct semester *, const json_t *times, const json_t *file, struct err *);

/* --- semester_rosters.c: keeps a roster for each lab, and completes the ledger's entries from it.
 *
 * A new roster updates the rows of the named labs and removes none. Other labs take from it only the students whom they
 * lack. An entry keeps the people that a roster once gave it, and a team keeps its members (work_owners.c). */

#define NEWER_WORKSHEET "an earlier run had a newer worksheet"

/* Sets each lab's roster. The run's roster (roster.h), if any, is stored first, unless it is an outdated worksheet. */
[[nodiscard]] int semester_rosters_load(struct semester *, const struct semester_inputs *, struct err *);
/* Adds a roster that format 3 stored to the lab's. */
[[nodiscard]]
int semester_rosters_add(const struct ledger *, const char *lab, const json_t *roster, json_t *warnings, struct err *);
/* Completes this run's entries, and those that no roster has matched yet. */
[[nodiscard]] int semester_rosters_apply(struct semester *, struct err *);

#endif
