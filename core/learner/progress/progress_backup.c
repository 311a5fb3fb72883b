#include "progress.h"

#include <fcntl.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/files.h"

enum { BUSY_MS = 20000, PROGRESS_BYTES_MAX = 16 << 20 };
enum health { INTACT, DAMAGED, UNREADABLE };

/* Opened for writing where possible, so that SQLite can roll back an interrupted transaction. */
static sqlite3 *open_existing(const char *path)
{
	sqlite3 *db = NULL;
	sqlite3_open_v2(path, &db, SQLITE_OPEN_READWRITE, NULL);
	sqlite3_busy_timeout(db, BUSY_MS);
	return db;
}

/* SQLite takes an empty file for a new database, but that has no application id. */
static enum health health_of(const char *path)
{
	static const char query[] =
		"SELECT integrity_check = 'ok' AND application_id = ?1 FROM pragma_integrity_check, pragma_application_id";
	sqlite3 *db = open_existing(path);
	sqlite3_stmt *q = NULL;
	int code = sqlite3_prepare_v2(db, query, -1, &q, NULL);
	if (code == SQLITE_OK) {
		sqlite3_bind_int(q, 1, PROGRESS_APPLICATION_ID);
		code = sqlite3_step(q);
	}
	enum health health = code == SQLITE_NOTADB || code == SQLITE_CORRUPT ? DAMAGED : UNREADABLE;
	if (code == SQLITE_ROW)
		health = sqlite3_column_int(q, 0) ? INTACT : DAMAGED;
	sqlite3_finalize(q);
	sqlite3_close(db);
	return health;
}

void progress_backup_save(const char *path)
{
	char *backup = xasprintf("%s.backup", path), *draft = xasprintf("%s.backup-new", path);
	char *sql = sqlite3_mprintf("VACUUM INTO %Q", draft);
	sqlite3 *db = open_existing(path);
	unlink(draft);
	bool is_copied = health_of(path) == INTACT && sqlite3_exec(db, sql, NULL, NULL, NULL) == SQLITE_OK;
	int fd = is_copied ? open(draft, O_WRONLY | O_CLOEXEC) : -1; /* SQLite syncs such a copy only since 3.40 */
	if (fd < 0 || fsync(fd) != 0 || rename(draft, backup) != 0)
		unlink(draft);
	if (fd >= 0)
		close(fd);
	sqlite3_close(db);
	sqlite3_free(sql);
	free(draft);
	free(backup);
}

/* With a good copy, the file is never missing in between, so an interruption cannot look like starting over. */
static void replace_damaged(const char *path, const char *backup)
{
	struct buf good = BUF_EMPTY;
	struct err ignored; /* opening the file then reports the damage */
	char *aside = file_free_name(path, ".damaged");
	if (!file_exists(backup) || health_of(backup) == DAMAGED) {
		if (rename(path, aside) == 0)
			fprintf(stderr, "dlab: %s was damaged and has been moved to %s; starting a new progress file\n", path,
				aside);
	} else if (file_read(backup, PROGRESS_BYTES_MAX, &good, &ignored) == 0 &&
		file_copy_new(path, aside, &ignored) == 0) {
		if (file_replace(path, buf_as_slice(&good), &ignored) == 0)
			fprintf(stderr, "dlab: %s was damaged, so your progress has been restored from its backup\n", path);
		else
			unlink(aside);
	}
	buf_done(&good);
	free(aside);
}

/* Deleting the file starts over, but that may have been a mistake. */
static void set_aside_backup(const char *path, const char *backup)
{
	char *aside = file_free_name(path, ".old");
	if (rename(backup, aside) == 0)
		fprintf(stderr, "dlab: starting a new progress file. To get your points back, rename %s to %s\n", aside, path);
	free(aside);
}

bool progress_backup_recover(const char *path)
{
	char *backup = xasprintf("%s.backup", path);
	if (health_of(path) == DAMAGED)
		replace_damaged(path, backup);
	else if (!file_exists(path) && file_exists(backup))
		set_aside_backup(path, backup);
	bool both_exist = file_exists(path) && file_exists(backup);
	free(backup);
	return both_exist;
}
