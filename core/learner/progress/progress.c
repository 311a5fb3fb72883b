#include "progress.h"

#include <errno.h>
#include <limits.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/locked_folder.h"

enum { VERSION = 1, BUSY_MS = 20000 };

/* A rollback journal, not WAL: several processes can make the file at the same moment, and it stays one file. */
static const char CREATE[] =
	"CREATE TABLE tests(lab TEXT NOT NULL, test TEXT NOT NULL, attempts INTEGER NOT NULL, passes INTEGER NOT NULL, "
	"first_pass INTEGER NOT NULL, last_verdict TEXT NOT NULL, last_rule TEXT NOT NULL, last_seed INTEGER NOT NULL, "
	"last_time INTEGER NOT NULL, PRIMARY KEY(lab, test)) WITHOUT ROWID;"
	"CREATE TABLE created_by(version TEXT NOT NULL); INSERT INTO created_by VALUES('" DLAB_VERSION "');"
	"PRAGMA application_id=1684828263; PRAGMA user_version=1;";
static_assert(PROGRESS_APPLICATION_ID == 1684828263 && VERSION == 1, "CREATE has the same numbers");

static const char RECORD[] =
	"INSERT INTO tests VALUES(?1, ?2, 1, ?3, CASE WHEN ?3 THEN ?4 ELSE 0 END, ?5, ?6, ?7, ?4) "
	"ON CONFLICT(lab, test) DO UPDATE SET attempts = attempts + 1, passes = passes + excluded.passes, "
	"first_pass = CASE WHEN passes > 0 THEN first_pass ELSE excluded.first_pass END, "
	"last_verdict = excluded.last_verdict, last_rule = excluded.last_rule, last_seed = excluded.last_seed, "
	"last_time = excluded.last_time";

/* Older versions of dlab ignore this table, so it needs no new format number. */
static const char CREATE_VIOLATIONS[] =
	"CREATE TABLE IF NOT EXISTS violations(lab TEXT NOT NULL, test TEXT NOT NULL, fabric TEXT NOT NULL, "
	"seed INTEGER NOT NULL, rule TEXT NOT NULL, UNIQUE(lab, test, fabric, seed))";
static const char ADD_VIOLATION[] = "INSERT OR REPLACE INTO violations VALUES(?1, ?2, ?3, ?4, ?5)";
static const char CLEAR_VIOLATIONS[] =
	"DELETE FROM violations WHERE lab = ?1 AND test = ?2 "
	"AND (fabric != 'sim' OR (?3 = 'sim' AND seed BETWEEN ?4 AND ?5))";

/* How many of a test's passes were incomplete. Older versions ignore this table too. */
static const char CREATE_INCOMPLETE[] =
	"CREATE TABLE IF NOT EXISTS incomplete(lab TEXT NOT NULL, test TEXT NOT NULL, n INTEGER NOT NULL, "
	"PRIMARY KEY(lab, test)) WITHOUT ROWID";
static const char ADD_INCOMPLETE[] =
	"INSERT INTO incomplete VALUES(%Q, %Q, 1) ON CONFLICT(lab, test) DO UPDATE SET n = n + 1";

/* How often each test had run and passed when its lab was last reset. Older versions ignore this table too. */
static const char CREATE_RESTARTS[] =
	"CREATE TABLE IF NOT EXISTS restarts(lab TEXT NOT NULL, test TEXT NOT NULL, attempts INTEGER NOT NULL, "
	"passes INTEGER NOT NULL, PRIMARY KEY(lab, test)) WITHOUT ROWID";

/* What each test had earned then. Release 0.11.0 lacks this table, and counted all passes from before a reset. */
static const char CREATE_KEPT[] =
	"CREATE TABLE IF NOT EXISTS kept(lab TEXT NOT NULL, test TEXT NOT NULL, earned INTEGER NOT NULL, "
	"finished INTEGER NOT NULL, PRIMARY KEY(lab, test)) WITHOUT ROWID;"
	"INSERT OR IGNORE INTO kept SELECT lab, test, passes > 0 AND (lab, test) NOT IN (SELECT lab, test FROM violations), "
	"1 FROM restarts";

/* Release 0.7.0 withheld the points of a test that had passed only its first 50 storms, and noted it in `seeds`. */
static const char AWARD_WITHHELD[] =
	"UPDATE tests SET attempts = attempts + 1, passes = 1, first_pass = last_time "
	"WHERE passes = 0 AND last_verdict = 'PASS' AND (lab, test) IN (SELECT lab, test FROM seeds WHERE first)";

/* Each test with its latest violation, if it has one. */
#define TESTS "tests t LEFT JOIN violations v ON v.rowid = " \
	"(SELECT max(rowid) FROM violations WHERE lab = t.lab AND test = t.test) " \
	"LEFT JOIN kept k ON k.lab = t.lab AND k.test = t.test"
#define PASSES "CASE WHEN v.rule IS NULL OR k.earned THEN passes ELSE 0 END"
#define COLUMNS "t.lab, t.test, attempts, " PASSES ", first_pass, last_verdict, " \
	"last_rule, last_seed, last_time, v.rule, v.fabric, v.seed, " \
	"passes = (SELECT i.n FROM incomplete i WHERE i.lab = t.lab AND i.test = t.test), " \
	"t.passes = (SELECT r.passes FROM restarts r WHERE r.lab = t.lab AND r.test = t.test), " \
	"t.attempts = (SELECT r.attempts FROM restarts r WHERE r.lab = t.lab AND r.test = t.test), k.earned, k.finished"

static const char ADD_RESTART[] =
	"INSERT OR REPLACE INTO restarts SELECT lab, test, attempts, passes FROM tests WHERE lab = %Q;"
	"INSERT OR REPLACE INTO kept SELECT t.lab, t.test, " PASSES " > 0, %d FROM " TESTS " WHERE t.lab = %Q";

/* Replaces the state of one attempt with that of another. An attempt that was set aside is stored like a lab without
 * tests, which all queries ignore. Its row for the test '' shows that it exists. */
static const char COPY_ATTEMPT[] =
	"DELETE FROM violations WHERE lab = ?1; DELETE FROM restarts WHERE lab = ?1; DELETE FROM kept WHERE lab = ?1;"
	"INSERT INTO violations SELECT ?1, test, fabric, seed, rule FROM violations WHERE lab = ?2 ORDER BY rowid;"
	"INSERT INTO restarts SELECT ?1, test, attempts, passes FROM restarts WHERE lab = ?2;"
	"INSERT INTO kept SELECT ?1, test, earned, finished FROM kept WHERE lab = ?2;"
	"INSERT OR IGNORE INTO restarts VALUES(?1, '', 0, 0)";

struct progress {
	sqlite3 *db; /* owned */
	char *dir, *path; /* owned */
	sqlite3_stmt *find_test; /* owned, or NULL; compiled once, because the roadmap runs it thousands of times */
};

static int failed(const struct progress *p, struct err *err)
{
	switch (sqlite3_errcode(p->db)) {
	case SQLITE_NOTADB:
		return err_set(err, "%s is not a dlab progress file; move it away to start a new one", p->path);
	case SQLITE_CORRUPT:
		return err_set(err, "%s is damaged (%s); move it away to start a new one", p->path, sqlite3_errmsg(p->db));
	case SQLITE_BUSY:
		return err_set(err, "%s is locked by another program", p->path);
	case SQLITE_READONLY:
		return err_set(err, "cannot write %s: the file or its folder is read-only", p->path);
	default:
		return err_set(err, "cannot use %s: %s", p->path, sqlite3_errmsg(p->db));
	}
}

static int run_sql(const struct progress *p, const char *sql, struct err *err)
{
	return sqlite3_exec(p->db, sql, NULL, NULL, NULL) == SQLITE_OK ? 0 : failed(p, err);
}

/* Frees the statements, which come from sqlite3_mprintf. */
static int run_printed(const struct progress *p, char *sql, struct err *err)
{
	int result = sql ? run_sql(p, sql, err) : err_set(err, "out of memory");
	sqlite3_free(sql);
	return result;
}

static int pragma(const struct progress *p, const char *sql, int64_t *out, struct err *err)
{
	sqlite3_stmt *q = NULL;
	if (sqlite3_prepare_v2(p->db, sql, -1, &q, NULL) != SQLITE_OK || sqlite3_step(q) != SQLITE_ROW) {
		failed(p, err);
		sqlite3_finalize(q);
		return -1;
	}
	*out = sqlite3_column_int64(q, 0);
	sqlite3_finalize(q);
	return 0;
}

/* Within a transaction, so that only one process makes the table. */
static int make_table(const struct progress *p, struct err *err)
{
	int64_t id, version, pages;
	if (pragma(p, "PRAGMA application_id", &id, err) || pragma(p, "PRAGMA user_version", &version, err) ||
	    pragma(p, "SELECT count(*) FROM sqlite_schema", &pages, err))
		return -1;
	if (id == 0 && version == 0 && pages == 0)
		return run_sql(p, CREATE, err);
	if (id != PROGRESS_APPLICATION_ID)
		return err_set(err, "%s is not a dlab progress file; move it away to start a new one", p->path);
	if (version > VERSION)
		return err_set(err, "%s was written by a newer dlab (format %lld; this dlab supports up to %d). Upgrade dlab",
			p->path, (long long)version, VERSION);
	if (version != VERSION)
		return err_set(err, "%s has the unknown format %lld", p->path, (long long)version);
	return 0;
}

/* Ends the transaction that began with BEGIN. */
static int transaction_end(const struct progress *p, int result, struct err *err)
{
	if (result == 0)
		result = run_sql(p, "COMMIT", err);
	if (result != 0 && !sqlite3_get_autocommit(p->db))
		sqlite3_exec(p->db, "ROLLBACK", NULL, NULL, NULL);
	return result;
}

static int migrate(const struct progress *p, const char *dir, struct err *err)
{
	int64_t done, has_seeds;
	if (run_sql(p, CREATE_VIOLATIONS, err) != 0 || run_sql(p, CREATE_INCOMPLETE, err) != 0 ||
	    run_sql(p, CREATE_RESTARTS, err) != 0 || run_sql(p, CREATE_KEPT, err) != 0 ||
	    pragma(p, "SELECT count(*) FROM sqlite_schema WHERE name = 'seeds'", &has_seeds, err) != 0 ||
	    (has_seeds && run_sql(p, AWARD_WITHHELD, err) != 0) ||
	    pragma(p, "SELECT count(*) FROM sqlite_schema WHERE name = 'carried'", &done, err) != 0)
		return -1;
	char *root = xasprintf("%s/..", dir);
	int result = done || progress_migrate(p->db, root) == SQLITE_OK ? 0 : failed(p, err);
	free(root);
	return result;
}

/* A read-only file is migrated in memory, so that its points can still be shown. */
static int copy_to_memory(struct progress *p, struct err *err)
{
	sqlite3 *copy = NULL;
	sqlite3_open(":memory:", &copy);
	sqlite3_backup *backup = copy ? sqlite3_backup_init(copy, "main", p->db, "main") : NULL;
	int code = backup ? sqlite3_backup_step(backup, -1) : SQLITE_NOMEM;
	sqlite3_backup_finish(backup);
	sqlite3_close(p->db);
	p->db = copy;
	return code == SQLITE_DONE ? 0 : err_set(err, "cannot read %s: %s", p->path, sqlite3_errstr(code));
}

static int open_db(struct progress *p, const char *dir, struct err *err)
{
	int flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE;
	if (sqlite3_open_v2(p->path, &p->db, flags, NULL) != SQLITE_OK)
		return failed(p, err);
	sqlite3_busy_timeout(p->db, BUSY_MS);
	bool read_only = sqlite3_db_readonly(p->db, "main") == 1 || access(dir, W_OK) != 0;
	if (read_only && copy_to_memory(p, err) != 0)
		return -1;
	sqlite3_db_config(p->db, SQLITE_DBCONFIG_TRUSTED_SCHEMA, 0, NULL);
	if (run_sql(p, "PRAGMA synchronous=NORMAL", err) || run_sql(p, "BEGIN IMMEDIATE", err))
		return -1;
	if (transaction_end(p, make_table(p, err) == 0 ? migrate(p, dir, err) : -1, err) != 0)
		return -1;
	return read_only ? run_sql(p, "PRAGMA query_only=1", err) : 0;
}

struct progress *progress_open(const char *dir, struct err *err)
{
	if (mkdir(dir, 0777) != 0 && errno != EEXIST) {
		err_errno(err, "cannot create the folder %s", dir);
		return NULL;
	}
	struct progress *p = xcalloc(1, sizeof *p);
	/* "./": SQLite would read a path that begins with "file:" as an address. */
	p->path = xasprintf("%s%s/progress.db", dir[0] == '/' ? "" : "./", dir);
	p->dir = xstrdup(dir);
	int lock = folder_wait_for_lock(dir); /* a file that another command is creating is empty, but not damaged */
	bool has_backup = progress_backup_recover(p->path);
	int rc = open_db(p, dir, err);
	if (rc == 0 && !has_backup)
		progress_backup_save(p->path);
	close(lock);
	if (rc == 0)
		return p;
	progress_close(p);
	return NULL;
}

/* Returns a read-only copy. Each query of the file itself would lock it and look for its journal, and in a shared
 * folder the roadmap's thousands of queries would take many seconds. */
struct progress *progress_look(const char *dir, struct err *err)
{
	char *file = xasprintf("%s/progress.db", dir);
	bool there = access(file, F_OK) == 0;
	free(file);
	err->text[0] = '\0';
	struct progress *p = there ? progress_open(dir, err) : NULL;
	if (!p || (copy_to_memory(p, err) == 0 && run_sql(p, "PRAGMA trusted_schema=0; PRAGMA query_only=1", err) == 0))
		return p;
	progress_close(p);
	return NULL;
}

/* Ends a transaction that changed the progress. */
static int commit_and_back_up(const struct progress *p, int result, struct err *err)
{
	if (transaction_end(p, result, err) != 0)
		return -1;
	int lock = folder_wait_for_lock(p->dir);
	progress_backup_save(p->path);
	close(lock);
	return 0;
}

bool progress_predates_promotion(const struct progress *p)
{
	struct err ignored;
	int64_t tables;
	return pragma(p, "SELECT count(*) FROM sqlite_schema WHERE name = 'created_by'", &tables, &ignored) == 0 && !tables;
}

void progress_close(struct progress *p)
{
	if (!p)
		return;
	sqlite3_finalize(p->find_test);
	sqlite3_close(p->db);
	free(p->dir);
	free(p->path);
	free(p);
}

static void bind_text(sqlite3_stmt *q, int at, const char *text)
{
	sqlite3_bind_text(q, at, text ? text : "", -1, SQLITE_STATIC);
}

static int record_violation(const struct progress *p, const struct progress_result *r, struct err *err)
{
	bool violated = r->violated && *r->violated;
	sqlite3_stmt *q = NULL;
	if (!violated && !r->passed)
		return 0;
	if (sqlite3_prepare_v2(p->db, violated ? ADD_VIOLATION : CLEAR_VIOLATIONS, -1, &q, NULL) != SQLITE_OK)
		return failed(p, err);
	bind_text(q, 1, r->lab);
	bind_text(q, 2, r->test);
	bind_text(q, 3, r->fabric ? r->fabric : "sim");
	sqlite3_bind_int64(q, 4, (int64_t)(violated ? r->violated_seed : r->first_seed));
	if (violated)
		bind_text(q, 5, r->violated);
	else
		sqlite3_bind_int64(q, 5, (int64_t)r->last_seed);
	int result = sqlite3_step(q) == SQLITE_DONE ? 0 : failed(p, err);
	sqlite3_finalize(q);
	return result;
}

static int record(const struct progress *p, sqlite3_stmt *q, const struct progress_result *r, struct err *err)
{
	bind_text(q, 1, r->lab);
	bind_text(q, 2, r->test);
	sqlite3_bind_int(q, 3, r->passed);
	sqlite3_bind_int64(q, 4, r->time_s);
	bind_text(q, 5, r->verdict);
	bind_text(q, 6, r->rule);
	sqlite3_bind_int64(q, 7, (int64_t)r->seed);
	int result = sqlite3_step(q) == SQLITE_DONE ? 0 : failed(p, err);
	sqlite3_reset(q);
	if (result == 0 && r->passed && r->incomplete)
		result = run_printed(p, sqlite3_mprintf(ADD_INCOMPLETE, r->lab, r->test), err);
	return result == 0 ? record_violation(p, r, err) : result;
}

int progress_record(struct progress *p, const struct progress_result *results, size_t n, struct err *err)
{
	sqlite3_stmt *q = NULL;
	if (sqlite3_prepare_v2(p->db, RECORD, -1, &q, NULL) != SQLITE_OK)
		return failed(p, err);
	int result = run_sql(p, "BEGIN IMMEDIATE", err);
	if (result == 0) {
		for (size_t i = 0; i < n && result == 0; i++)
			result = results[i].partial ? record_violation(p, &results[i], err) : record(p, q, &results[i], err);
		sqlite3_reset(q);
		result = commit_and_back_up(p, result, err);
	}
	sqlite3_finalize(q);
	return result;
}

static int copy_attempt(const struct progress *p, const char *to, const char *from, struct err *err)
{
	int result = 0;
	for (const char *sql = COPY_ATTEMPT; *sql && result == 0;) {
		sqlite3_stmt *q = NULL;
		if (sqlite3_prepare_v2(p->db, sql, -1, &q, &sql) != SQLITE_OK)
			return failed(p, err);
		bind_text(q, 1, to);
		bind_text(q, 2, from);
		result = sqlite3_step(q) == SQLITE_DONE ? 0 : failed(p, err);
		sqlite3_finalize(q);
	}
	return result;
}

int progress_restart(struct progress *p, const char *lab, bool is_finished, const char *leaving, const char *arriving,
	struct err *err)
{
	int64_t continues = 0;
	if (run_sql(p, "BEGIN IMMEDIATE", err) != 0)
		return -1;
	char *count = sqlite3_mprintf("SELECT count(*) FROM restarts WHERE lab = %Q", arriving);
	int result = copy_attempt(p, leaving, lab, err) == 0 ? pragma(p, count, &continues, err) : -1;
	sqlite3_free(count);
	if (result == 0 && continues)
		result = copy_attempt(p, lab, arriving, err);
	else if (result == 0)
		result = run_printed(p, sqlite3_mprintf(ADD_RESTART, lab, is_finished, lab), err);
	return commit_and_back_up(p, result, err);
}

bool progress_attempt_passed(const struct progress_row *row)
{
	return row->passes > 0 && !row->restarted && !row->violated;
}

static const char *column_text(sqlite3_stmt *q, int column, struct arena *a)
{
	const unsigned char *s = sqlite3_column_text(q, column);
	return arena_copy(a, slice_of(s ? (const char *)s : "")).s;
}

static void read_row(sqlite3_stmt *q, struct arena *a, struct progress_row *row)
{
	*row = (struct progress_row){
		.lab = column_text(q, 0, a),
		.test = column_text(q, 1, a),
		.attempts = sqlite3_column_int64(q, 2),
		.passes = sqlite3_column_int64(q, 3),
		.first_pass_s = sqlite3_column_int64(q, 4),
		.last_verdict = column_text(q, 5, a),
		.last_rule = column_text(q, 6, a),
		.last_seed = (uint64_t)sqlite3_column_int64(q, 7),
		.last_time_s = sqlite3_column_int64(q, 8),
		.violated = sqlite3_column_type(q, 9) == SQLITE_NULL ? NULL : column_text(q, 9, a),
		.violated_fabric = column_text(q, 10, a),
		.violated_seed = (uint64_t)sqlite3_column_int64(q, 11),
		.incomplete = sqlite3_column_int(q, 12),
		.restarted = sqlite3_column_int(q, 13),
		.outdated = sqlite3_column_int(q, 14),
		.kept = sqlite3_column_int(q, 15),
		.was_finished = sqlite3_column_int(q, 16),
	};
}

static sqlite3_stmt *find(const struct progress *p, const char *sql, const char *lab, struct err *err)
{
	sqlite3_stmt *q = NULL;
	if (sqlite3_prepare_v2(p->db, sql, -1, &q, NULL) != SQLITE_OK)
		failed(p, err);
	else if (lab)
		bind_text(q, 1, lab);
	return q;
}

int progress_find(struct progress *p, const char *lab, const char *test, struct arena *a, struct progress_row *row,
	struct err *err)
{
	if (!p->find_test)
		p->find_test = find(p, "SELECT " COLUMNS " FROM " TESTS " WHERE t.lab = ?1 AND t.test = ?2", NULL, err);
	sqlite3_stmt *q = p->find_test;
	if (!q)
		return -1;
	bind_text(q, 1, lab);
	bind_text(q, 2, test);
	int code = sqlite3_step(q), result = code == SQLITE_ROW;
	if (code == SQLITE_ROW)
		read_row(q, a, row);
	else if (code != SQLITE_DONE)
		result = failed(p, err);
	sqlite3_reset(q);
	return result;
}

int progress_list(struct progress *p, struct arena *a, struct progress_row **out, struct err *err)
{
	sqlite3_stmt *q = find(p, "SELECT " COLUMNS " FROM " TESTS " ORDER BY t.lab, t.test", NULL, err);
	if (!q)
		return -1;
	struct buf rows = BUF_EMPTY;
	int n = 0, code;
	while ((code = sqlite3_step(q)) == SQLITE_ROW && n < INT_MAX) {
		struct progress_row row;
		read_row(q, a, &row);
		buf_add(&rows, &row, sizeof row);
		n++;
	}
	if (code != SQLITE_DONE)
		n = failed(p, err);
	*out = NULL;
	if (rows.n > 0)
		*out = memcpy(arena_alloc(a, rows.n), rows.s, rows.n);
	buf_done(&rows);
	sqlite3_finalize(q);
	return n;
}

static unsigned points_of(const struct lab *lab, const char *test)
{
	for (const struct test *t = lab->tests; t->id; t++)
		if (strcmp(t->id, test) == 0)
			return t->points;
	return 0;
}

static int at_least_carried(struct progress *p, const char *lab, int points, struct err *err)
{
	sqlite3_stmt *q = find(p, "SELECT points FROM carried WHERE lab = ?1", lab, err);
	if (!q)
		return -1;
	int carried = sqlite3_step(q) == SQLITE_ROW ? sqlite3_column_int(q, 0) : 0;
	sqlite3_finalize(q);
	return carried > points ? carried : points;
}

int progress_lab_points(struct progress *p, const struct lab *lab, struct err *err)
{
	sqlite3_stmt *q = find(p, "SELECT t.test FROM " TESTS " WHERE t.lab = ?1 AND " PASSES " > 0", lab->id, err);
	if (!q)
		return -1;
	unsigned points = 0;
	int code;
	while ((code = sqlite3_step(q)) == SQLITE_ROW) {
		const unsigned char *test = sqlite3_column_text(q, 0);
		points += points_of(lab, test ? (const char *)test : "");
	}
	int result = code == SQLITE_DONE ? at_least_carried(p, lab->id, (int)points, err) : failed(p, err);
	sqlite3_finalize(q);
	return result;
}
