/* db_file.h - SQLite files on any file system, including network folders and a virtual machine's shared folders. */
#ifndef DLAB_DB_FILE_H
#define DLAB_DB_FILE_H

#include <sqlite3.h>

#include "base/base.h"

/* WAL needs a local file system that can map files into shared memory (https://www.sqlite.org/wal.html). The database
 * need not exist. */
bool db_supports_wal(const char *path);
/* The SQL that chooses WAL where that is supported, and otherwise a rollback journal. It can convert a database that is
 * in WAL mode, if it is the first statement. Static. */
const char *db_journal_sql(const char *path);

/* A read-only connection cannot read a file whose writer was killed in a transaction. This rolls that one back. */
void db_roll_back(sqlite3 *reader);
/* Moves what a killed writer left in the WAL into the file itself, so that the file can be copied alone. */
void db_merge_wal(sqlite3 *reader);
/* A reader that outlasts the writer keeps the file in WAL mode. After it has closed the file, this leaves one file with
 * everything in it. Nothing happens while another connection is open. */
void db_end_wal(const char *path);

/* Marks the file as being written, until the returned descriptor is closed; -1 if it cannot. Close it after the
 * database, because closing any descriptor of a file releases SQLite's locks on it. */
int db_mark_in_use(const char *path);
/* `path` is relative to the descriptor `folder`, as for openat. */
bool db_is_in_use(int folder, const char *path);

/* What a file is, by its first bytes. FILE_EMPTY includes a missing file, and FILE_OTHER a folder or a device. */
enum file_kind { FILE_EMPTY, FILE_RUN, FILE_DATABASE, FILE_JOURNAL, FILE_SCRIPT, FILE_OTHER };
enum file_kind file_kind_of(const char *path);
/* Whether deleting this file and its journals would lose nothing but a run. */
bool db_is_disposable_run(const char *path);

#endif
