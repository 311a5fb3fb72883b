/* grade_runs.h - the runs of `dlab grade` that made a gradebook, each with what it read.
 *
 * The runs and their ledger entries are the record. The facts, and which entries count, follow from them
 * (ledger_replay.h). Undoing a run adds another run, and merging two gradebooks takes the union of their runs.
 * Only the removal of a student rewrites earlier runs. A run that did not finish its tests never counts: the command
 * that continues it is a new run, which finds the results in the cache (gradebook.h).
 *
 * A run's "inputs" are a JSON object with any of:
 *
 *     labs        the named labs, as keys. Without it, the run did not pass through semester_update
 *     shards      their number, if it graded one of them
 *     roster, roster_is_default, rubric, rubric_path, rubric_is_default, times, forget     see struct semester_inputs
 *     facts       [{kind, key, value}]: decisions, in which names and attempt numbers are already resolved
 *     merged      the ids of the runs that it brought from other folders
 *     undo        the ids of the runs that it takes back
 *     removed     see student_removal.c */
#ifndef DLAB_GRADE_RUNS_H
#define DLAB_GRADE_RUNS_H

#include "grade_ledger.h"

/* The kind of fact that records a decision of --yes (export_check.h). */
#define FACT_CONFIRMED "confirmed"
/* SQL that aggregates rows of `facts` for a run's inputs. */
#define FACTS_AS_JSON "json_group_array(json_object('kind', kind, 'key', key, 'value', json(value)))"

/* Starts a run that is later than all others, and makes it the ledger's current one. `command` is for people. */
[[nodiscard]] int grade_run_begin(struct ledger *, const char *command, const json_t *inputs, struct err *);
/* Gives the current run a number, unless it has one. Numbers are local to a folder. A run that reads
 * nothing and changes no score gets none. */
[[nodiscard]] int grade_run_give_number(const struct ledger *, struct err *);
/* A run that is still testing when the gradebook is next opened was interrupted. */
[[nodiscard]] int grade_run_set_testing(const struct ledger *, bool testing, struct err *);
/* For an element of grade_runs: it is neither undone nor unfinished. */
bool grade_run_counts(const json_t *run);
/* It is unfinished, and has not been discarded. */
bool grade_run_is_interrupted(const json_t *run);
/* Numbers the runs that came from a migration or a merge, and have the number 0 so far. */
[[nodiscard]] int grade_runs_number_new(const struct ledger *, struct err *);
/* Of the current run; 0 if it has none. */
int64_t grade_run_number(const struct ledger *);
/* Adds the decisions that the current run has stored to its inputs. */
[[nodiscard]] int grade_run_keep_decisions(const struct ledger *, struct err *);
/* All runs, oldest first: {id, number, time, author, command, inputs, origin, state, changes}, and "undone_by" with a
 * number. "origin" is the folder that an unfinished merge took it from. Owned; NULL and an error. */
json_t *grade_runs(const struct ledger *, struct err *);
/* Stores the command and inputs of such a run. */
[[nodiscard]] int grade_run_rewrite(const struct ledger *, const json_t *run, struct err *);
/* The ids that a run has to undo in order to take back the run with this number; owned. NULL and an error. */
json_t *grade_runs_to_undo(const json_t *runs, int64_t number, struct err *);

#endif
