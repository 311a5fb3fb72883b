#include "store_amend.h"

#include <stdlib.h>

#include "store_tables.h"

static bool run_and_free(sqlite3 *db, char *sql)
{
	bool done = sql && sqlite3_exec(db, sql, NULL, NULL, NULL) == SQLITE_OK;
	sqlite3_free(sql);
	return done;
}

static bool amend(sqlite3 *db, const struct store_pair *pairs, size_t n, uint64_t evidence)
{
	sqlite3_busy_timeout(db, STORE_BUSY_MS);
	bool ok = sqlite3_exec(db, "BEGIN IMMEDIATE", NULL, NULL, NULL) == SQLITE_OK;
	if (ok && evidence != STORE_SAME_EVIDENCE)
		ok = run_and_free(db, sqlite3_mprintf("DELETE FROM evidence; "
			"INSERT INTO evidence SELECT 0, seq FROM events WHERE seq = %llu", (unsigned long long)evidence));
	for (size_t i = 0; i < n && ok; i++)
		ok = run_and_free(db, sqlite3_mprintf("INSERT OR REPLACE INTO meta VALUES(%Q, '%.*q')", pairs[i].key,
			(int)pairs[i].value.n, pairs[i].value.s ? pairs[i].value.s : ""));
	return ok && sqlite3_exec(db, "COMMIT", NULL, NULL, NULL) == SQLITE_OK;
}

int store_amend(const char *path, const struct store_pair *pairs, size_t n, uint64_t evidence, struct err *e)
{
	char *plain = store_plain_path(path);
	sqlite3 *db = NULL;
	bool ok = sqlite3_open_v2(plain, &db, SQLITE_OPEN_READWRITE, NULL) == SQLITE_OK && amend(db, pairs, n, evidence);
	int rc = ok ? 0 : err_set(e, "cannot update %s: %s", path, sqlite3_errmsg(db));
	sqlite3_close(db);
	free(plain);
	return rc;
}

int store_copy(const char *from, const char *to, struct err *e)
{
	char *plain = store_plain_path(from), *plain_to = store_plain_path(to);
	sqlite3 *db = NULL;
	bool ok = sqlite3_open_v2(plain, &db, SQLITE_OPEN_READONLY, NULL) == SQLITE_OK &&
		run_and_free(db, sqlite3_mprintf("VACUUM INTO %Q", plain_to));
	int rc = ok ? 0 : err_set(e, "cannot write %s: %s", to, sqlite3_errmsg(db));
	sqlite3_close(db);
	free(plain);
	free(plain_to);
	return rc;
}
