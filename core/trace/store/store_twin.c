#include "store_twin.h"

#include <stdlib.h>
#include <unistd.h>

#include "store_tables.h"

enum { JOURNAL_MODE_BYTE = 18, ROLLBACK_JOURNAL = 1 }; /* a database in memory cannot be in WAL mode */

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

/* A recording must not say where its nodes were. A twin is never repeated from its file, so it needs no command. */
#define FORGET_COMMAND \
	"PRAGMA secure_delete = ON; DELETE FROM meta WHERE key IN ('" STORE_COMMAND "', '" STORE_CWD "');"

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
	sqlite3_int64 size = 0;
	void *image = open_for_writing(&twin, path, cleaning) ? sqlite3_serialize(twin, "main", &size, 0) : NULL;
	bool is_packed = image && open_for_writing(&db, run, "CREATE TABLE twin(file BLOB)") &&
		sqlite3_prepare_v2(db, "INSERT INTO twin VALUES(?)", -1, &insert, NULL) == SQLITE_OK &&
		sqlite3_bind_blob64(insert, 1, image, (sqlite3_uint64)size, SQLITE_STATIC) == SQLITE_OK &&
		sqlite3_step(insert) == SQLITE_DONE;
	int rc = is_packed ? 0 : err_set(e, "the twin's run stays in %s: %s", path, sqlite3_errmsg(image ? db : twin));
	sqlite3_finalize(insert);
	if (is_packed) /* a dashboard that is reading the run has kept it in WAL mode */
		sqlite3_wal_checkpoint_v2(db, NULL, SQLITE_CHECKPOINT_TRUNCATE, NULL, NULL);
	sqlite3_close(db);
	sqlite3_close(twin);
	sqlite3_free(image);
	if (is_packed)
		remove_with_journals(path);
	free(path);
	return rc;
}

/* Unlike a query, a blob handle cannot be given a view by a hostile file. */
int store_unpack_twin(sqlite3 *db)
{
	sqlite3_blob *blob = NULL;
	int size = sqlite3_blob_open(db, "main", "twin", "file", 1, 0, &blob) == SQLITE_OK ? sqlite3_blob_bytes(blob) : 0;
	unsigned char *image = size > JOURNAL_MODE_BYTE + 1 ? sqlite3_malloc(size) : NULL;
	int code = image ? sqlite3_blob_read(blob, image, size, 0) : SQLITE_NOTADB;
	sqlite3_blob_close(blob);
	if (code != SQLITE_OK) {
		sqlite3_free(image);
		return code;
	}
	memset(image + JOURNAL_MODE_BYTE, ROLLBACK_JOURNAL, 2);
	return sqlite3_deserialize(db, "main", image, size, size,
		SQLITE_DESERIALIZE_FREEONCLOSE | SQLITE_DESERIALIZE_READONLY);
}
