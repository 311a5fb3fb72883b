/* semester_rosters.h - keeps a roster for each lab, and completes the ledger's entries from it.
 *
 * A new roster updates the rows of the named labs and removes none. Other labs take from it only the students whom they
 * lack. An entry keeps the people that a roster once gave it, and a team keeps its members (work_owners.h). */
#ifndef DLAB_SEMESTER_ROSTERS_H
#define DLAB_SEMESTER_ROSTERS_H

#include "semester_update.h"

#define NEWER_WORKSHEET "an earlier run had a newer worksheet"

/* Sets each lab's roster. The run's roster (roster.h), if any, is stored first, unless it is an outdated worksheet. */
int semester_rosters_load(struct semester *, const struct semester_inputs *, struct err *);
/* Adds a roster that format 3 stored to the lab's. */
int semester_rosters_add(const struct ledger *, const char *lab, const json_t *roster, json_t *warnings, struct err *);
/* Completes this run's entries, and those that no roster has matched yet. */
int semester_rosters_apply(struct semester *, struct err *);

#endif
