#include "store_twin.h"

#include <stdlib.h>
#include <unistd.h>

#include "base/files.h"
#include "base/scratch.h"
#include "store_tables.h"

enum { JOURNAL_MODE_BYTE = 18, ROLLBACK_JOURNAL = 1 }; /* WAL mode would need files beside the copy */

/* The database passes through a file, because the archive's SQLite lacks sqlite3_serialize. Owned; NULL on failure. */
static char *write_temporary_file(struct slice content)
{
	char *path = xasprintf("%s/dlab-twin-XXXXXX", scratch_folder());
	int fd = mkstemp(path);
	bool is_written = fd >= 0 && file_write_all(fd, content) == 0;
	if (fd >= 0)
		close(fd);
	if (is_written)
		return path;
	if (fd >= 0)
		unlink(path);
	free(path);
	return NULL;
}

static bool open_for_writing(sqlite3 **db, const char *path, const char *sql)
{
	char *plain = store_plain_path(path);
	int code = sqlite3_open_v2(plain, db, SQLITE_OPEN_READWRITE, NULL);
	free(plain);
	sqlite3_busy_timeout(*db, STORE_BUSY_MS);
	return code == SQLITE_OK && sqlite3_exec(*db, sql, NULL, NULL, NULL) == SQLITE_OK;
}

static void remove_with_journals(const char *path)
{
	static const char *const endings[] = { "", "-wal", "-shm" };
	for (size_t i = 0; i < ARRAY_LEN(endings); i++) {
		char *file = xasprintf("%s%s", path, endings[i]);
		unlink(file);
		free(file);
	}
}

/* The database's file, with the changes that are still in its write-ahead log. It is rebuilt, so that deleted rows
 * leave no trace in it and equal runs have equal bytes. */
static bool read_image(sqlite3 *db, struct buf *image)
{
	char *path = write_temporary_file(SLICE(""));
	char *plain = path ? store_plain_path(path) : NULL, *sql = sqlite3_mprintf("VACUUM INTO %Q", plain);
	bool is_read = path && sqlite3_exec(db, sql, NULL, NULL, NULL) == SQLITE_OK &&
		file_read(path, INT32_MAX, image, &(struct err){ "" }) == 0;
	sqlite3_free(sql);
	free(plain);
	if (path)
		remove_with_journals(path);
	free(path);
	return is_read;
}

/* A recording must not say where its nodes were. A twin is never repeated from its file, so it needs no command. */
#define FORGET_COMMAND "DELETE FROM meta WHERE key IN ('" STORE_COMMAND "', '" STORE_CWD "');"

/* A solution's SQL statements are lines of its code, so their packets (packet_message.h) keep only two words. */
#define SHORTEN_SQL \
	"UPDATE events SET text = json_set(body, '$.message', " \
	"  substr(message, 1, length(verb) + instr(substr(message, length(verb) + 2) || ' ', ' '))) " \
	"FROM (SELECT seq AS packet, body, json_extract(body, '$.name') AS verb, " \
	"  json_extract(body, '$.message') AS message " \
	"  FROM (SELECT seq, CASE WHEN json_valid(CAST(text AS TEXT)) THEN CAST(text AS TEXT) END AS body FROM events)) " \
	"WHERE seq = packet AND verb IN ('SELECT', 'INSERT', 'UPDATE', 'DELETE', 'WITH', 'CREATE') AND message IS NOT NULL"

int store_pack_twin(const char *run, bool is_solution, struct err *e)
{
	const char *cleaning = is_solution ? FORGET_COMMAND SHORTEN_SQL : FORGET_COMMAND;
	char *path = store_twin_path(run);
	sqlite3 *twin = NULL, *db = NULL;
	sqlite3_stmt *insert = NULL;
	struct buf image = BUF_EMPTY;
	bool is_read = open_for_writing(&twin, path, cleaning) && read_image(twin, &image);
	bool is_packed = is_read && open_for_writing(&db, run, "CREATE TABLE twin(file BLOB)") &&
		sqlite3_prepare_v2(db, "INSERT INTO twin VALUES(?)", -1, &insert, NULL) == SQLITE_OK &&
		sqlite3_bind_blob64(insert, 1, image.s, image.n, SQLITE_STATIC) == SQLITE_OK &&
		sqlite3_step(insert) == SQLITE_DONE;
	const char *reason = is_read ? sqlite3_errmsg(db) : "it cannot be copied to the temporary folder";
	int rc = is_packed ? 0 : err_set(e, "the twin's run stays in %s: %s", path, reason);
	sqlite3_finalize(insert);
	if (is_packed) /* a dashboard that is reading the run has kept it in WAL mode */
		sqlite3_wal_checkpoint_v2(db, NULL, SQLITE_CHECKPOINT_TRUNCATE, NULL, NULL);
	sqlite3_close(db);
	sqlite3_close(twin);
	buf_done(&image);
	if (is_packed)
		remove_with_journals(path);
	free(path);
	return rc;
}

/* Unlike a query, a blob handle cannot be given a view by a hostile file. */
char *store_unpack_twin(sqlite3 *db, const char *run, struct err *e)
{
	sqlite3_blob *blob = NULL;
	int size = sqlite3_blob_open(db, "main", "twin", "file", 1, 0, &blob) == SQLITE_OK ? sqlite3_blob_bytes(blob) : 0;
	char *image = xmalloc((size_t)size + 1), *path = NULL;
	if (size <= JOURNAL_MODE_BYTE + 1 || sqlite3_blob_read(blob, image, size, 0) != SQLITE_OK) {
		err_set(e, "%s has no twin", run);
	} else {
		memset(image + JOURNAL_MODE_BYTE, ROLLBACK_JOURNAL, 2);
		path = write_temporary_file((struct slice){ image, (size_t)size });
		if (!path)
			err_errno(e, "cannot unpack the twin of %s into %s", run, scratch_folder());
	}
	sqlite3_blob_close(blob);
	free(image);
	return path;
}
