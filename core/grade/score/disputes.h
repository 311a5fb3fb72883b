/* disputes.h - what merged copies of a gradebook disagree about (ledger_merge.h).
 *
 * The merge stores a fact {lab, person, reason, state} for each student and lab. `state` has a fingerprint of each
 * disputed decision as it counted after the merge. The dispute is open while any of those is unchanged, so it ends when
 * someone enters them again, and not with an unrelated adjustment. */
#ifndef DLAB_DISPUTES_H
#define DLAB_DISPUTES_H

#include "semester.h"

#define FACT_DISPUTE "dispute"

/* The `state` for a student's work as it counts, and as it would count in another order of the runs. Owned. */
json_t *dispute_state(struct semester *, const struct student_lab *counts, const struct student_lab *other);
bool dispute_is_open(struct semester *, const struct student_lab *, json_t *state);
/* Stores the values of `disputes` as facts of the current run. */
int disputes_store(const struct ledger *, json_t *disputes, struct err *);

#endif
