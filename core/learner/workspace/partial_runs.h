/* partial_runs.h - until its run ends, a run file is named NAME.partPID.db, and is locked by its writer. */
#ifndef DLAB_PARTIAL_RUNS_H
#define DLAB_PARTIAL_RUNS_H

/* Removes those of the current workspace whose writer has ended, with the files that SQLite keeps beside them. */
void partial_runs_remove_abandoned(void);

#endif
