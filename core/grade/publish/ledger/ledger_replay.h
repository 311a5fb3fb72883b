/* ledger_replay.h - rebuilds the facts, and the order of the entries, by repeating runs (grade_runs.h).
 *
 * No test is run. Each run goes through the same semester_update as when it was made, so the result is the gradebook
 * that those runs alone would have made. Call these inside a transaction. */
#ifndef DLAB_LEDGER_REPLAY_H
#define DLAB_LEDGER_REPLAY_H

#include "grade/score/semester_update.h"

/* Adds what a run has read to its inputs. */
void ledger_replay_record(json_t *inputs, const struct semester_inputs *, json_t *labs);
/* Repeats the runs that count, in the given order. `like` is an unopened term with the ledger and the course.
 * Its warnings get only those that a run from a merged folder could not have given there. */
[[nodiscard]] int ledger_replay(const struct semester *like, const json_t *runs, struct err *);
/* The same for all runs, oldest first. */
[[nodiscard]] int ledger_replay_all(const struct semester *like, struct err *);
/* Takes out what interrupted runs have entered, but keeps their results in the cache. */
[[nodiscard]] int ledger_set_aside_interrupted(const struct semester *like, struct err *);
/* Deletes each cached result (gradebook.h) that is from an undone run, or has other seeds than this folder's. Returns
 * their {who, lab}; owned. NULL and an error. */
json_t *ledger_drop_stale_results(const struct ledger *, struct err *);
/* Then fills the cache from the entries that count, so that unchanged work is not tested again. */
[[nodiscard]] int ledger_restore_results(const struct ledger *, struct err *);

/* --- ledger_migrate.c: enters the results of formats 1 and 2 in the ledger, and makes runs of what format 3
 * stored --- */

/* Call it after opening any gradebook. It also settles what an interrupted run left open. Returns 1 if the gradebook
 * had format 1 or 2. Its grades.csv is then the baseline against which changes are reported. */
[[nodiscard]] int ledger_recover(const struct ledger *, json_t *warnings, struct err *);

#endif
