/* semester_update.h - the two passes over a term (semester.h): one stores a run's files, and the other
 * computes the scores. Each opens the term, which then needs semester_done. */
#ifndef DLAB_SEMESTER_UPDATE_H
#define DLAB_SEMESTER_UPDATE_H

#include "work_owners.h"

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
int semester_update(struct semester *, const struct semester_inputs *, struct err *);
int semester_compute(struct semester *, struct err *);
/* The rubric for the reports that are written while this run's submissions are tested; owned. */
json_t *semester_interim_rubric(struct semester *);

#endif
