/* progress_migrate.h - brings a progress file from dlab 0.1.0 or 0.2.0 up to date.
 *
 * Results of renamed tests are copied to their current names. Points earned under the weights of 0.1.0 go into the
 * table `carried`, as a lower bound on each lab's score. Nothing is removed, so older releases can still use the file
 * and its version stays 1. */
#ifndef DLAB_PROGRESS_MIGRATE_H
#define DLAB_PROGRESS_MIGRATE_H

#include <sqlite3.h>

/* Call it in a transaction, if the table `carried` is missing. `root` is the workspace. Returns an SQLite code. */
int progress_migrate(sqlite3 *, const char *root);

#endif
