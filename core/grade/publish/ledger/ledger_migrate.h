/* ledger_migrate.h - enters the results of formats 1 and 2 in the ledger, and makes runs of what format 3 stored. */
#ifndef DLAB_LEDGER_MIGRATE_H
#define DLAB_LEDGER_MIGRATE_H

#include "grade_ledger.h"

/* Call it after opening any gradebook. It also settles what an interrupted run left open. Returns 1 if the gradebook
 * had format 1 or 2. Its grades.csv is then the baseline against which changes are reported. */
int ledger_recover(const struct ledger *, json_t *warnings, struct err *);

#endif
