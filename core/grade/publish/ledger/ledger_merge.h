/* ledger_merge.h - merges gradebooks into the one that their runs would have made, in the order of their times.
 *
 * Runs that were made in different folders are concurrent: neither saw the other. They conflict if their order matters
 * for a student's score, lateness or adjustments, which is found by replaying them in other orders. */
#ifndef DLAB_LEDGER_MERGE_H
#define DLAB_LEDGER_MERGE_H

#include "semester.h"

/* Copies the folders' runs, which do not count yet. Returns an owned array of {"folder": NAME, "runs": their ids as
 * keys}, beginning with this gradebook as it was; NULL and an error. */
json_t *ledger_merge_import(const struct ledger *, const char *name, char *const *folders, int n, json_t *warnings,
	struct err *);
/* Makes them count. Call it inside a transaction, with a term as for ledger_replay. Appends the ids of the new runs to
 * `merged`, and warns of each conflict. `conflicts` gets them for disputes_store. */
int ledger_merge_finish(const struct semester *like, const json_t *folders, json_t *merged, json_t *conflicts,
	struct err *);
/* After an error in either: takes out what was copied. */
void ledger_merge_abandon(const struct ledger *);

#endif
