/* cmd_grade_runs.h - the options of `dlab grade` that list or amend its earlier runs. */
#ifndef DLAB_CMD_GRADE_RUNS_H
#define DLAB_CMD_GRADE_RUNS_H

#include "semester.h"

/* Ends the command of a run that only recomputed the scores. */
#define GRADE_NO_FILES "(no new files)"

/* At most one is set. */
struct grade_amendment {
	int64_t undo;       /* a run's number */
	const char *join;   /* "OLD,NEW" */
	const char *remove; /* a student */
};

bool grade_amends(const struct grade_amendment *);
/* Begins a run in `l`, and carries it out. Call it inside a transaction, with a term as for ledger_replay. `report`
 * gets a "summary" to print, and what student_remove reports. After an undo, its "labs" are those to export, as keys.
 * Returns 0, or -1 or SEMESTER_BAD_INPUT and an error. */
int grade_amend(struct ledger *l, const struct semester *like, const struct grade_amendment *, json_t *report,
	struct err *);
/* Replaces the cached results that no longer count by those that do, and deletes their replays beside the pages. */
int grade_rebuild_cache(const struct semester *like, struct err *);
int grade_show_runs(const struct ledger *, struct err *);
/* Names the interrupted runs that the current one continues. Call it once its entries are open. */
void grade_show_continued_runs(const struct ledger *);

#endif
