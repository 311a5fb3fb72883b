#include "gradebook.h"

#include <fcntl.h>
#include <math.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/build_id.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/records.h"
#include "judge/lab/lab.h"
#include "trace/store/db_file.h"
#include "rubric.h"

enum { BUSY_MS = 20000, FORMAT_VERSION = 7 };

/* Version 1, which dlab 0.2.0 wrote without a version number. */
static const char CREATE[] =
	"CREATE TABLE IF NOT EXISTS begun(key TEXT PRIMARY KEY, value TEXT) WITHOUT ROWID;"
	"CREATE TABLE IF NOT EXISTS grades(n INTEGER PRIMARY KEY, who TEXT, lab TEXT, test TEXT, points INTEGER, "
	"possible INTEGER, verdict TEXT, rule TEXT, seen TEXT, next TEXT, seeds INTEGER, passed INTEGER, seconds REAL, "
	"UNIQUE(who, lab, test));"
	"CREATE TABLE IF NOT EXISTS marks(who TEXT PRIMARY KEY, marks BLOB) WITHOUT ROWID;";

/* Version 1 recorded an unreadable submission as "not handed in" with 0 points in all labs. */
static const char TO_VERSION_2[] =
	"ALTER TABLE grades ADD COLUMN details TEXT DEFAULT '';"
	"CREATE TABLE submissions(who TEXT PRIMARY KEY, identity TEXT) WITHOUT ROWID;"
	"CREATE TABLE attempts(who TEXT, lab TEXT, digest TEXT, problem TEXT, checked REAL, PRIMARY KEY(who, lab));"
	"CREATE TABLE notes(who TEXT, lab TEXT, kind INTEGER, text TEXT, UNIQUE(who, lab, kind, text));"
	"INSERT INTO attempts SELECT who, lab, '" DIGEST_UNKNOWN "', CASE WHEN who IN (SELECT who FROM grades "
	"WHERE verdict != 'not handed in') THEN '' ELSE max(seen) END, 0 FROM grades GROUP BY who, lab;"
	"UPDATE marks SET who = '/starters-0.2.0' WHERE who = '';"
	"PRAGMA user_version = 2;";

/* The tables of grade_ledger.h and score_changes.h. ledger_migrate.c enters the older results. */
static const char TO_VERSION_3[] =
	"CREATE TABLE ledger(id TEXT PRIMARY KEY, who TEXT, lab TEXT, recorded REAL, revised REAL, source TEXT, "
	"seed TEXT, facts TEXT, digest TEXT, problem TEXT, replays TEXT, notes TEXT, results TEXT, marks BLOB);"
	"CREATE INDEX ledger_by_submission ON ledger(who, lab, recorded);"
	"CREATE TABLE facts(kind TEXT, key TEXT, value TEXT, recorded REAL, PRIMARY KEY(kind, key));"
	"CREATE TABLE scores(person TEXT, lab TEXT, points TEXT, basis TEXT, imported INTEGER);"
	"CREATE TABLE changes(recorded TEXT, person TEXT, student TEXT, lab TEXT, old TEXT, new TEXT, reason TEXT, "
	"UNIQUE(recorded, person, lab));"
	"INSERT INTO facts SELECT 'local', 'migrating', 'true', 0 FROM attempts LIMIT 1;"
	"PRAGMA user_version = 3;";

/* The runs of grade_runs.h. ledger_migrate.c makes runs of the entries and facts that have none. */
static const char TO_VERSION_4[] =
	"CREATE TABLE runs(id TEXT PRIMARY KEY, number INTEGER, recorded REAL, author TEXT, command TEXT, inputs TEXT, "
	"origin TEXT);"
	"INSERT INTO facts(kind, key, value, recorded) SELECT 'local', 'only_points', 'true', 0 FROM submissions LIMIT 1;"
	"ALTER TABLE ledger ADD COLUMN run TEXT;"
	"ALTER TABLE ledger ADD COLUMN original TEXT;"
	"ALTER TABLE ledger ADD COLUMN position INTEGER;"
	"ALTER TABLE ledger ADD COLUMN shard INTEGER;"
	"ALTER TABLE ledger ADD COLUMN setup TEXT;"
	"ALTER TABLE facts ADD COLUMN run TEXT;"
	"ALTER TABLE changes ADD COLUMN run TEXT;"
	"CREATE INDEX ledger_by_run ON ledger(run);"
	"CREATE INDEX ledger_by_position ON ledger(position);"
	"UPDATE ledger SET setup = " TEST_SETUP("seed", "lab") ";"
	/* dlab never updates a result. If the instructor does so in SQL, that counts as a regrade. */
	"DROP TRIGGER IF EXISTS edited;"
	"CREATE TRIGGER edited AFTER UPDATE ON grades BEGIN INSERT INTO ledger(" OPEN_ENTRY_COLUMNS ") "
	"SELECT lower(hex(randomblob(12))), who, lab, max(julianday('now'), recorded + 1e-8), julianday('now'), source, "
	"facts, '', '" GRADING_UNFINISHED "', '', '[]', '[]' FROM (SELECT * FROM ledger WHERE who = new.who AND "
	"lab = new.lab AND (run IS NULL OR position NOT NULL) ORDER BY recorded DESC LIMIT 1) WHERE problem = ''; END;"
	"PRAGMA user_version = 4;";

/* The build of older results is unknown, and their runs count as finished. */
static const char TO_VERSION_5[] =
	"ALTER TABLE attempts ADD COLUMN build TEXT;"
	"ALTER TABLE ledger ADD COLUMN build TEXT;"
	"ALTER TABLE runs ADD COLUMN state TEXT;"
	"PRAGMA user_version = 5;";

/* Versions 6 and 7 add no tables, but have facts that earlier releases would misread, such as those of decisions.h. */
static const char TO_VERSION_7[] = "PRAGMA user_version = 7;";

struct gradebook {
	sqlite3 *db;          /* owned */
	char *path;           /* owned */
	const json_t *rubric; /* borrowed; or NULL */
	struct buf labs;      /* each between commas */
	int depth;            /* of nested transactions */
};

static int failed(const struct gradebook *g, struct err *e)
{
	return err_set(e, "cannot use %s: %s", g->path, sqlite3_errmsg(g->db));
}

static int execute(struct gradebook *g, const char *sql, struct err *e)
{
	return sqlite3_exec(g->db, sql, NULL, NULL, NULL) == SQLITE_OK ? 0 : failed(g, e);
}

int gradebook_begin(struct gradebook *g, struct err *e)
{
	return g->depth++ ? 0 : execute(g, "BEGIN IMMEDIATE", e);
}

int gradebook_end(struct gradebook *g, int rc, struct err *e)
{
	assert(g->depth > 0);
	if (--g->depth)
		return rc == 0 ? 0 : -1;
	if (rc == 0 && execute(g, "COMMIT", e) == 0)
		return 0;
	sqlite3_exec(g->db, "ROLLBACK", NULL, NULL, NULL);
	return -1;
}

/* 0 for an empty database; -1 and an error. */
static int format_of(struct gradebook *g, struct err *e)
{
	sqlite3_stmt *q = NULL;
	sqlite3_prepare_v2(g->db, "SELECT max(user_version, EXISTS (SELECT 1 FROM sqlite_master)) FROM pragma_user_version",
		-1, &q, NULL);
	int version = q && sqlite3_step(q) == SQLITE_ROW ? sqlite3_column_int(q, 0) : failed(g, e);
	sqlite3_finalize(q);
	return version;
}

static int migrate(struct gradebook *g, struct err *e)
{
	int version = format_of(g, e);
	if (version > FORMAT_VERSION)
		return err_set(e, "%s has format version %d, but this dlab reads only versions up to %d; upgrade dlab", g->path,
			version, FORMAT_VERSION);
	if (version == FORMAT_VERSION)
		return 0;
	if (version < 0 || (version < 2 && (execute(g, CREATE, e) != 0 || execute(g, TO_VERSION_2, e) != 0)))
		return -1;
	if ((version < 3 && execute(g, TO_VERSION_3, e) != 0) || (version < 4 && execute(g, TO_VERSION_4, e) != 0))
		return -1;
	return version < 5 && execute(g, TO_VERSION_5, e) != 0 ? -1 : execute(g, TO_VERSION_7, e);
}

static struct gradebook *open_file(const char *folder, int flags, struct err *e)
{
	struct gradebook *g = xcalloc(1, sizeof *g);
	g->path = xasprintf("%s%s/grades.db", folder[0] == '/' ? "" : "./", folder);
	if (flags & SQLITE_OPEN_CREATE) /* SQLite would deny the group write access, whatever the umask */
		mknod(g->path, S_IFREG | DEFFILEMODE, 0);
	if (sqlite3_open_v2(g->path, &g->db, flags, NULL) == SQLITE_OK && sqlite3_busy_timeout(g->db, BUSY_MS) == SQLITE_OK &&
	    (db_supports_wal(g->path) || execute(g, db_journal_sql(g->path), e) == 0))
		return g;
	failed(g, e);
	gradebook_close(g);
	return NULL;
}

struct gradebook *gradebook_open(const char *folder, struct err *e)
{
	struct gradebook *g = open_file(folder, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, e);
	if (g && execute(g, db_journal_sql(g->path), e) == 0 && execute(g, "PRAGMA synchronous=NORMAL", e) == 0 &&
	    gradebook_begin(g, e) == 0 &&
	    gradebook_end(g, migrate(g, e), e) == 0)
		return g;
	gradebook_close(g);
	return NULL;
}

struct gradebook *gradebook_open_unchanged(const char *folder, struct err *e)
{
	return open_file(folder, SQLITE_OPEN_READWRITE, e); /* a read-only connection would leave its WAL files behind */
}

/* The backup has the permissions of the original, and appears only when it is complete. */
static int write_backup(struct gradebook *g, const char *path, struct err *e)
{
	struct stat original;
	char *partial = xasprintf("%s.part", path);
	unlink(partial);
	int fd = stat(g->path, &original) == 0 ?
		open(partial, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, (original.st_mode & DEFFILEMODE) | S_IWUSR) : -1;
	int rc = fd < 0 ? err_errno(e, "cannot write %s", partial) : gradebook_run(g, "VACUUM INTO ?1", SQL_TEXTS(partial), e);
	if (rc == 0 && (fsync(fd) != 0 || rename(partial, path) != 0))
		rc = err_errno(e, "cannot write %s", path);
	if (fd >= 0)
		close(fd);
	unlink(partial);
	free(partial);
	return rc;
}

int gradebook_back_up(const char *folder, struct err *e)
{
	struct gradebook *g = open_file(folder, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, e);
	int version = g ? format_of(g, e) : -1;
	char *path = xasprintf("%s/" GRADEBOOK_BACKUP "%d.db", folder, version);
	if (version >= FORMAT_VERSION)
		version = 0;
	if (version > 0 && write_backup(g, path, e) != 0)
		version = -1;
	free(path);
	gradebook_close(g);
	return version;
}

const char *gradebook_build(void)
{
	static char name[64];
	snprintf(name, sizeof name, "dlab " DLAB_VERSION " (build %s)", build_id());
	return name;
}

void gradebook_close(struct gradebook *g)
{
	if (!g)
		return;
	sqlite3_close(g->db);
	free(g->path);
	buf_done(&g->labs);
	free(g);
}

void gradebook_count_by(struct gradebook *g, const json_t *rubric, const struct lab *const *labs)
{
	g->rubric = rubric;
	g->labs.n = 0;
	for (; *labs; labs++)
		buf_printf(&g->labs, ",%s,", (*labs)->id);
}

#define OF_RUN " WHERE who = ?1 AND instr(?2, ',' || lab || ',')"

const json_t *gradebook_rubric(const struct gradebook *g)
{
	return g->rubric;
}

/* A statement with texts for its first parameters. After an error it is NULL, which SQLite's calls accept. */
static sqlite3_stmt *ask(const struct gradebook *g, const char *sql, const char *const *texts, int n)
{
	sqlite3_stmt *q = NULL;
	if (sqlite3_prepare_v2(g->db, sql, -1, &q, NULL) == SQLITE_OK)
		for (int i = 0; i < n; i++)
			sqlite3_bind_text(q, i + 1, texts[i], -1, SQLITE_STATIC);
	return q;
}

/* Finalizes a statement whose last step returned `code`. */
static int finish(struct gradebook *g, sqlite3_stmt *q, int code, struct err *e)
{
	int rc = code == SQLITE_DONE ? 0 : failed(g, e);
	sqlite3_finalize(q);
	return rc;
}

bool gradebook_finds(struct gradebook *g, const char *sql, const char *const *texts, int n)
{
	sqlite3_stmt *q = ask(g, sql, texts, n);
	bool has = sqlite3_step(q) == SQLITE_ROW;
	sqlite3_finalize(q);
	return has;
}

int gradebook_keep(struct gradebook *g, const char *key, struct buf *value, struct err *e)
{
	json_t *rows = gradebook_run(g, "INSERT OR IGNORE INTO begun VALUES(?1, ?2)", SQL_TEXTS(key, buf_cstr(value)), e) ?
		NULL : gradebook_select(g, "SELECT '' || value AS value FROM begun WHERE key = ?1", &key, 1, e);
	if (!rows)
		return -1;
	value->n = 0;
	buf_str(value, json_text(json_array_get(rows, 0), "value"));
	json_decref(rows);
	return 0;
}

int gradebook_put(struct gradebook *g, const struct grade *x, struct err *e)
{
	const char *texts[] = { x->who, x->lab, x->test, x->verdict, x->rule, x->seen, x->next, x->details };
	sqlite3_stmt *q = ask(g, "INSERT OR REPLACE INTO grades(who, lab, test, verdict, rule, seen, next, details, points, "
		"possible, seeds, passed, seconds) VALUES(?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)", texts, ARRAY_LEN(texts));
	const double numbers[] = { x->points, x->of, (double)x->seeds, (double)x->passed, x->seconds };
	for (int i = 0; i < 5; i++)
		sqlite3_bind_double(q, 9 + i, numbers[i]);
	return finish(g, q, sqlite3_step(q), e);
}

bool gradebook_has(struct gradebook *g, const char *who, const char *lab, const char *test)
{
	return gradebook_finds(g, "SELECT 1 FROM grades WHERE who = ?1 AND lab = ?2 AND test = ?3", SQL_TEXTS(who, lab, test));
}

bool gradebook_has_graded(struct gradebook *g, const char *lab)
{
	return gradebook_finds(g, "SELECT 1 FROM begun, grades WHERE key = 'seed' AND lab = ?1", &lab, 1);
}

static const char *column(sqlite3_stmt *q, int i, struct arena *a)
{
	const unsigned char *s = sqlite3_column_text(q, i);
	return arena_copy(a, slice_of(s ? (const char *)s : "")).s;
}

static const char *copy_of(struct arena *a, const json_t *row, const char *key)
{
	return arena_copy(a, slice_of(json_text(row, key))).s;
}

struct grade *grades_from_rows(const json_t *rows, const char *who, const char *lab, struct arena *a)
{
	struct grade *g = arena_alloc(a, (json_array_size(rows) + 1) * sizeof *g);
	const json_t *r;
	for (size_t i = 0; (r = json_array_get(rows, i)); i++) {
		double points = record_number(r, "points");
		g[i] = (struct grade){ .who = who, .lab = lab ? lab : copy_of(a, r, "lab"),
			.test = copy_of(a, r, "test"), .points = points, .earned = points,
			.of = record_number(r, "possible"), .verdict = copy_of(a, r, "verdict"),
			.rule = copy_of(a, r, "rule"), .seen = copy_of(a, r, "seen"), .next = copy_of(a, r, "next"),
			.seeds = record_int(r, "seeds"), .passed = record_int(r, "passed"),
			.seconds = record_number(r, "seconds"), .details = copy_of(a, r, "details") };
	}
	return g;
}

int gradebook_list(struct gradebook *g, const char *who, struct arena *a, struct grade **out, struct err *e)
{
	json_t *rows = gradebook_select(g, "SELECT * FROM grades" OF_RUN " ORDER BY lab, n",
		SQL_TEXTS(who, buf_cstr(&g->labs)), e);
	int n = rows ? (int)json_array_size(rows) : -1;
	*out = grades_from_rows(rows, who, NULL, a);
	json_decref(rows);
	rubric_apply(g->rubric, json_get(g->rubric, "regrades"), *out, n);
	return n;
}

/* --- submissions --- */

int gradebook_run(struct gradebook *g, const char *sql, const char *const *texts, int n, struct err *e)
{
	int rc = 0;
	while (*sql && rc == 0) {
		sqlite3_stmt *q = ask(g, sql, texts, n);
		sql += q ? strlen(sqlite3_sql(q)) : 0;
		rc = finish(g, q, sqlite3_step(q), e);
	}
	return rc;
}

static json_t *row_as_json(sqlite3_stmt *q)
{
	json_t *row = json_object();
	for (int i = 0; i < sqlite3_column_count(q); i++) {
		int type = sqlite3_column_type(q, i);
		if (type != SQLITE_NULL)
			json_object_set_new(row, sqlite3_column_name(q, i),
				type == SQLITE_INTEGER ? json_integer(sqlite3_column_int64(q, i)) :
				type == SQLITE_FLOAT ? json_real(sqlite3_column_double(q, i)) :
				json_string_nocheck((const char *)sqlite3_column_text(q, i)));
	}
	return row;
}

json_t *gradebook_select(struct gradebook *g, const char *sql, const char *const *texts, int n, struct err *e)
{
	sqlite3_stmt *q = ask(g, sql, texts, n);
	json_t *rows = json_array();
	int code;
	while ((code = sqlite3_step(q)) == SQLITE_ROW)
		json_array_append_new(rows, row_as_json(q));
	if (finish(g, q, code, e) == 0)
		return rows;
	json_decref(rows);
	return NULL;
}

/* Finalizes the query. "" if it has no row. */
static const char *first_text(struct gradebook *g, sqlite3_stmt *q, struct arena *a, struct err *e)
{
	int code = sqlite3_step(q);
	const char *text = code == SQLITE_ROW ? column(q, 0, a) : "";
	return finish(g, q, code == SQLITE_ROW ? SQLITE_DONE : code, e) == 0 ? text : NULL;
}

int gradebook_set(struct gradebook *g, const char *key, const char *value, struct err *e)
{
	return gradebook_run(g, "INSERT OR REPLACE INTO begun VALUES(?1, ?2)", SQL_TEXTS(key, value), e);
}

const char *gradebook_get(struct gradebook *g, const char *key, struct arena *a, struct err *e)
{
	return first_text(g, ask(g, "SELECT value FROM begun WHERE key = ?1", &key, 1), a, e);
}

int gradebook_put_identity(struct gradebook *g, const char *who, const json_t *identity, struct err *e)
{
	struct buf text = BUF_EMPTY;
	char status[] = { '0' + NOTE_STATUS, '\0' };
	json_print(&text, identity);
	int rc = gradebook_run(g, "INSERT OR REPLACE INTO submissions VALUES(?1, ?2); "
		"DELETE FROM notes WHERE who = ?1 AND kind = ?3", SQL_TEXTS(who, buf_cstr(&text), status), e);
	buf_done(&text);
	return rc;
}

json_t *gradebook_identities(struct gradebook *g, struct err *e)
{
	json_t *rows = gradebook_select(g, "SELECT who, identity FROM (SELECT who FROM attempts UNION "
		"SELECT who FROM submissions) LEFT JOIN submissions USING(who) WHERE who NOT NULL ORDER BY who", NULL, 0, e);
	json_t *all = rows ? json_object() : NULL, *row;
	list_foreach(rows, row) {
		const char *who = json_text(row, "who");
		json_t *identity = json_loads(json_text(row, "identity"), 0, NULL);
		if (!identity) {
			identity = identity_new();
			person_set(identity_person(identity, 0), "folder", who);
		}
		json_object_set_new_nocheck(all, who, identity);
	}
	json_decref(rows);
	return all;
}

#define OF_LAB " WHERE who = ?1 AND lab = ?2"
#define DELETE_RESULTS "DELETE FROM grades" OF_LAB "; DELETE FROM notes" OF_LAB ";"

int gradebook_put_problem(struct gradebook *g, const char *who, const char *lab, const char *problem, struct err *e)
{
	return gradebook_run(g, "INSERT INTO attempts VALUES(?1, ?2, '', ?3, julianday('now'), NULL) ON CONFLICT(who, lab) "
		"DO UPDATE SET problem = ?3, checked = max(checked, excluded.checked)", SQL_TEXTS(who, lab, problem), e);
}

const char *gradebook_problem(struct gradebook *g, const char *who, struct arena *a, struct err *e)
{
	return first_text(g, ask(g, "SELECT problem FROM attempts" OF_RUN " AND problem != ''",
		SQL_TEXTS(who, buf_cstr(&g->labs))), a, e);
}

const char *gradebook_digest(struct gradebook *g, const char *who, const char *lab, struct arena *a, struct err *e)
{
	return first_text(g, ask(g, "SELECT digest FROM attempts" OF_LAB, SQL_TEXTS(who, lab)), a, e);
}

int gradebook_restart(struct gradebook *g, const char *who, const char *lab, const char *digest, struct err *e)
{
	return gradebook_run(g, DELETE_RESULTS "UPDATE attempts SET digest = ?3, build = ?4" OF_LAB,
		SQL_TEXTS(who, lab, digest, gradebook_build()), e);
}

bool gradebook_has_other_build(struct gradebook *g, const char *who, const char *lab)
{
	return gradebook_finds(g, "SELECT 1 FROM attempts" OF_LAB " AND digest != '' AND build IS NOT ?3",
		SQL_TEXTS(who, lab, gradebook_build()));
}

int gradebook_drop_migrated(struct gradebook *g, const char *who, const char *lab, struct err *e)
{
	return gradebook_run(g, "DELETE FROM attempts" OF_LAB " AND digest = '" DIGEST_UNKNOWN "';"
		"DELETE FROM grades" OF_LAB " AND NOT EXISTS (SELECT 1 FROM attempts" OF_LAB ");"
		"DELETE FROM ledger" OF_LAB " AND digest = '" DIGEST_UNKNOWN "';"
		"DELETE FROM marks WHERE who = ?1 AND NOT EXISTS (SELECT 1 FROM attempts" OF_LAB ")",
		SQL_TEXTS(who, lab), e);
}

int gradebook_put_note(struct gradebook *g, const char *who, const char *lab, enum note_kind kind, const char *text,
	struct err *e)
{
	char *number = xasprintf("%d", (int)kind);
	int rc = gradebook_run(g, "INSERT OR IGNORE INTO notes VALUES(?, ?, ?, ?)", SQL_TEXTS(who, lab, number, text), e);
	free(number);
	return rc;
}

const char *const *gradebook_notes(struct gradebook *g, const char *who, int kinds, struct arena *a)
{
	sqlite3_stmt *q = ask(g, "SELECT text FROM notes" OF_RUN " AND kind & ?3 GROUP BY text ORDER BY min(rowid)",
		SQL_TEXTS(who, buf_cstr(&g->labs), arena_printf(a, "%d", kinds)));
	const char **notes = NULL;
	size_t n = 0, cap = 0;
	do {
		notes = arena_room(a, notes, n, &cap, sizeof *notes);
		notes[n] = sqlite3_step(q) == SQLITE_ROW ? column(q, 0, a) : NULL;
	} while (notes[n++]);
	sqlite3_finalize(q);
	return notes;
}

/* --- merging --- */

#define GRADE_COLUMNS "who, lab, test, points, possible, verdict, rule, seen, next, seeds, passed, seconds, details"

static const char IMPORT_LAB[] = DELETE_RESULTS
	"INSERT INTO grades(" GRADE_COLUMNS ") SELECT " GRADE_COLUMNS " FROM part.grades" OF_LAB " ORDER BY n;"
	"INSERT INTO notes SELECT * FROM part.notes" OF_LAB " ORDER BY rowid;"
	"INSERT OR REPLACE INTO attempts SELECT * FROM part.attempts" OF_LAB ";"
	"INSERT OR REPLACE INTO submissions SELECT * FROM part.submissions WHERE who = ?1;"
	"INSERT OR REPLACE INTO marks SELECT * FROM part.marks WHERE who IN (?1, ?1 || '/' || ?2)";

int gradebook_import(struct gradebook *g, const char *folder, const char *more_sql,
	int (*imported)(void *ctx, const char *who, const char *lab, struct err *), void *ctx, struct err *e)
{
	struct gradebook *part = gradebook_open(folder, e);
	int rc = part ? gradebook_run(g, "ATTACH ?1 AS part", SQL_TEXTS(part->path), e) : -1, code = SQLITE_DONE;
	gradebook_close(part);
	if (rc != 0)
		return -1;
	rc = gradebook_begin(g, e) != 0 || gradebook_run(g, more_sql, &folder, 1, e) != 0 ? -1 : execute(g,
		"INSERT OR IGNORE INTO begun SELECT * FROM part.begun;"
		"INSERT OR REPLACE INTO marks SELECT * FROM part.marks WHERE who LIKE '/%'", e);
	sqlite3_stmt *q = ask(g, "SELECT who, lab FROM part.attempts p WHERE NOT EXISTS (SELECT 1 FROM main.attempts m "
		"WHERE m.who = p.who AND m.lab = p.lab AND m.checked > p.checked)", NULL, 0);
	while (rc == 0 && (code = sqlite3_step(q)) == SQLITE_ROW) {
		const char *key[] = { (const char *)sqlite3_column_text(q, 0), (const char *)sqlite3_column_text(q, 1) };
		rc = gradebook_run(g, IMPORT_LAB, key, 2, e) == 0 ? imported(ctx, key[0], key[1], e) : -1;
	}
	if (rc == 0 && code != SQLITE_DONE)
		rc = failed(g, e);
	sqlite3_finalize(q);
	return gradebook_end(g, rc, e) == 0 ? execute(g, "DETACH part", e) : -1;
}

/* --- similarity --- */

int gradebook_put_marks(struct gradebook *g, const char *who, struct slice marks, struct err *e)
{
	sqlite3_stmt *q = ask(g, "INSERT OR REPLACE INTO marks VALUES(?1, ?2)", &who, 1);
	sqlite3_bind_blob(q, 2, marks.n ? marks.s : "", (int)marks.n, SQLITE_STATIC);
	return finish(g, q, sqlite3_step(q), e);
}

int gradebook_list_marks(struct gradebook *g, const char *lab, struct arena *a, struct marks **out, struct err *e)
{
	sqlite3_stmt *q = ask(g, "SELECT who, marks FROM marks WHERE who LIKE '/%' UNION ALL "
		"SELECT id, marks FROM ledger WHERE lab = ?1 AND position NOT NULL", &lab, 1);
	size_t n = 0, cap = 0;
	int code;
	*out = NULL;
	while ((code = sqlite3_step(q)) == SQLITE_ROW) {
		size_t bytes = (size_t)sqlite3_column_bytes(q, 1);
		uint32_t *marks = arena_alloc(a, bytes + sizeof *marks);
		if (bytes)
			memcpy(marks, sqlite3_column_blob(q, 1), bytes);
		*out = arena_room(a, *out, n, &cap, sizeof **out);
		(*out)[n++] = (struct marks){ column(q, 0, a), marks, bytes / sizeof *marks };
	}
	return finish(g, q, code, e) == 0 ? (int)n : -1;
}

double grades_sum(const struct grade *g, int n, const char *who, const char *lab, double *of)
{
	double points = 0;
	*of = 0;
	for (int i = 0; i < n; i++)
		if ((!who || strcmp(g[i].who, who) == 0) && (!lab || strcmp(g[i].lab, lab) == 0)) {
			points += g[i].points;
			*of += g[i].of;
		}
	return points;
}

bool grade_passed(const struct grade *g)
{
	return strcmp(g->verdict, "passed") == 0;
}

bool grade_is_unsafe(const struct grade *g)
{
	json_t *details = json_loads(g->details, 0, NULL);
	bool unsafe = strcmp(json_text(details, "kind"), "safety") == 0;
	json_decref(details);
	return unsafe && !g->regrade;
}

bool grades_print_unsafe(struct buf *b, const struct grade *g, int n)
{
	size_t begin = b->n;
	for (int i = 0; i < n; i++)
		if (grade_is_unsafe(&g[i]))
			buf_printf(b, "%s%s/%s", b->n > begin ? ", " : "", g[i].lab, g[i].test);
	return b->n > begin;
}

double grade_round(double points)
{
	return round(points * 100) / 100;
}

void grade_print(struct buf *b, double points)
{
	buf_printf(b, "%.9g", grade_round(points));
}
