/* semester_rosters.h - keeps a roster for each lab, and completes the ledger's entries from it.
 *
 * A new roster updates the rows of the named labs and removes none. Other labs take from it only the students whom they
 * lack. An entry keeps the people that a roster once gave it, so a change of team does not affect earlier work. */
#ifndef DLAB_SEMESTER_ROSTERS_H
#define DLAB_SEMESTER_ROSTERS_H

#include "semester.h"

/* Sets each lab's roster. `roster` (roster.h; or NULL) is stored first, unless it is an outdated worksheet. */
int semester_rosters_load(struct semester *, json_t *roster, struct err *);
/* Where both ledgers have a roster for a lab, combines the two as if their runs had used one folder. */
int semester_rosters_merge(const struct ledger *, const struct ledger *from, json_t *warnings, struct err *);
/* Completes this run's entries, and those that no roster has matched yet. */
int semester_rosters_apply(struct semester *, struct err *);

#endif
