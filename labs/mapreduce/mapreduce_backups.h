/* mapreduce_backups.h - makes both copies of a reduce task finish, however long n1 waits before it starts a backup. */
#ifndef DLAB_MAPREDUCE_BACKUPS_H
#define DLAB_MAPREDUCE_BACKUPS_H

#include "lab.h"

/* For a job that was just sent. Once its shuffle begins, n1 hears only from n2, until n2 has also finished a backup.
 * Then the straggler's result arrives, shortly before all others. */
void hold_results_until_backup(struct play *, int straggler);

#endif
