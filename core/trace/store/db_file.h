/* db_file.h - SQLite files on any file system, including network folders and a virtual machine's shared folders. */
#ifndef DLAB_DB_FILE_H
#define DLAB_DB_FILE_H

#include "base.h"

/* The SQL that sets the journal mode of a database at this path, which need not exist. It chooses WAL only on a local
 * file system that can map files into shared memory (https://www.sqlite.org/wal.html). Otherwise it chooses a rollback
 * journal, and converts a database that is in WAL mode. Run it before any other statement. Static. */
const char *db_journal_sql(const char *path);

/* Marks the file as being written, until the returned descriptor is closed; -1 if it cannot. Close it after the
 * database, because closing any descriptor of a file releases SQLite's locks on it. */
int db_mark_in_use(const char *path);
/* `path` is relative to the descriptor `folder`, as for openat. */
bool db_is_in_use(int folder, const char *path);

#endif
