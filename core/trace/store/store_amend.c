#include "store_meta.h"

#include <signal.h>
#include <stdlib.h>

#include "store_tables.h"

static bool run_and_free(sqlite3 *db, char *sql)
{
	bool done = sql && sqlite3_exec(db, sql, NULL, NULL, NULL) == SQLITE_OK;
	sqlite3_free(sql);
	return done;
}

static bool amend(sqlite3 *db, const struct store_meta *m)
{
	sqlite3_busy_timeout(db, STORE_BUSY_MS);
	bool ok = sqlite3_exec(db, "BEGIN IMMEDIATE", NULL, NULL, NULL) == SQLITE_OK;
	if (ok && m->evidence)
		ok = sqlite3_exec(db, "DELETE FROM evidence", NULL, NULL, NULL) == SQLITE_OK;
	for (size_t i = 0; m->evidence && i < m->evidence_n && ok; i++)
		ok = run_and_free(db, sqlite3_mprintf("INSERT INTO evidence SELECT %d, seq FROM events WHERE seq = %llu",
			(int)i, (unsigned long long)m->evidence[i]));
	for (const struct store_pair *pair = m->pairs; pair < m->pairs + m->pairs_n && ok; pair++)
		ok = run_and_free(db, sqlite3_mprintf("INSERT OR REPLACE INTO meta VALUES(%Q, '%.*q')", pair->key,
			(int)pair->value.n, pair->value.s ? pair->value.s : ""));
	return ok && sqlite3_exec(db, "COMMIT", NULL, NULL, NULL) == SQLITE_OK;
}

int store_amend(const char *path, const struct store_pair *pairs, size_t n, uint64_t evidence, struct err *e)
{
	return store_amend_verdict(path, &(struct store_meta){ .pairs = pairs, .pairs_n = n,
		.evidence = evidence == STORE_SAME_EVIDENCE ? NULL : &evidence, .evidence_n = 1 }, e);
}

/* Signals wait, because an interrupted transaction leaves a journal, without which a copy of the file is incomplete. */
int store_amend_verdict(const char *path, const struct store_meta *m, struct err *e)
{
	sigset_t all, before;
	sigfillset(&all);
	pthread_sigmask(SIG_BLOCK, &all, &before);
	char *plain = store_plain_path(path);
	sqlite3 *db = NULL;
	bool ok = sqlite3_open_v2(plain, &db, SQLITE_OPEN_READWRITE, NULL) == SQLITE_OK && amend(db, m);
	int rc = ok ? 0 : err_set(e, "cannot update %s: %s", path, sqlite3_errmsg(db));
	if (ok) /* a reader may have kept the file in WAL mode */
		sqlite3_wal_checkpoint_v2(db, NULL, SQLITE_CHECKPOINT_PASSIVE, NULL, NULL);
	sqlite3_close(db);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	free(plain);
	return rc;
}

static int rewrite_messages(const struct trace *trace, const char *path, struct err *e)
{
	char *plain = store_plain_path(path);
	sqlite3 *db = NULL;
	bool ok = sqlite3_open_v2(plain, &db, SQLITE_OPEN_READWRITE, NULL) == SQLITE_OK &&
		run_and_free(db, sqlite3_mprintf("BEGIN; INSERT INTO meta VALUES(%Q, 'hidden')", STORE_CREDENTIALS));
	for (uint64_t seq = 1; ok && seq <= trace_count(trace); seq++) {
		const struct event *m = trace_at(trace, seq);
		if (m->text.n && (m->kind == EVENT_SEND || m->kind == EVENT_CALL || m->kind == EVENT_REPLY))
			ok = run_and_free(db, sqlite3_mprintf("UPDATE events SET text = '%.*q' WHERE seq = %llu",
				SLICE_ARG(m->text), (unsigned long long)seq));
	}
	ok = ok && sqlite3_exec(db, "COMMIT", NULL, NULL, NULL) == SQLITE_OK;
	int rc = ok ? 0 : err_set(e, "cannot update %s: %s", path, sqlite3_errmsg(db));
	sqlite3_close(db);
	free(plain);
	return rc;
}

int store_hide_credentials(const char *run_file, const char *copy, struct err *e)
{
	struct store_loaded loaded;
	struct store_run *run = store_open(run_file, e);
	int rc = run ? 0 : -1;
	if (run && !store_meta_get(run, STORE_CREDENTIALS).s && (rc = store_load(run, &loaded, e)) == 0) {
		rc = rewrite_messages(loaded.trace, copy, e);
		store_loaded_done(&loaded);
	}
	store_close(run);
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
