/* ledger_merge.h - merges gradebooks into the one that their runs would have made, in the order of their times.
 *
 * Runs that were made in different folders are concurrent: neither saw the other. They conflict if their order matters
 * for a student's score, lateness or adjustments, which is found by replaying them in other orders. */
#ifndef DLAB_LEDGER_MERGE_H
#define DLAB_LEDGER_MERGE_H

#include "grade/score/grader.h"
#include "grade/score/semester.h"

/* Copies the folders' runs, which do not count yet. Returns an owned array of {"folder": NAME, "runs": their ids as
 * keys}, beginning with this gradebook as it was; NULL and an error. */
json_t *ledger_merge_import(const struct ledger *, const char *name, char *const *folders, int n, json_t *warnings,
	struct err *);
/* Makes them count. Call it inside a transaction, with a term as for ledger_replay. Appends the ids of the new runs to
 * `merged`, and warns of each conflict. `conflicts` gets them for disputes_store. */
[[nodiscard]]
int ledger_merge_finish(const struct semester *like, const json_t *folders, json_t *merged, json_t *conflicts,
	struct err *);
/* After an error in either: takes out what was copied. */
void ledger_merge_abandon(const struct ledger *);

/* --- gradebook_copy.c: opens a private copy of a gradebook, so that the original is only read --- */
/* Makes the folder `copy`, with the database of `folder` and links to what a migration reads beside it. The caller
 * keeps other runs out of `folder`, and removes `copy` afterwards. NULL and an error. */
struct gradebook *gradebook_copy_open(const char *folder, const char *copy, struct err *);

/* --- parts.c: a class that is graded in several places, and put together again --- */
/* Takes what was tested last in the folder `part`, with its replays. Its grades.db, or a copy, is in `database_folder`.
 * `more_sql` is as for gradebook_import. */
[[nodiscard]] int parts_import(struct gradebook *, const char *folder, const char *part, const char *database_folder,
	const char *more_sql, struct err *);
/* Lets Slurm run the command (as for exec, without its program: this one) for each of n parts, waits for all, and
 * merges them. To each are added: --shard I/N --out FOLDER/part.I */
[[nodiscard]]
int parts_by_slurm(struct gradebook *, struct class *, const struct grading *, const char *const *command, int n,
	int cpus, struct err *);

#endif
