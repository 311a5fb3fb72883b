#include "data_folder.h"

#include <dirent.h>
#include <sqlite3.h>
#include <stdlib.h>

#include "base/files.h"
#include "trace/proto.h"

#define DATA_FILE "dlab.sqlite"

enum { DATA_FORMAT = 1, DATA_LOCK_WAIT_MS = 1000 };

static const char data_schema[] =
	"PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; BEGIN EXCLUSIVE;"
	"CREATE TABLE IF NOT EXISTS runs (number INTEGER PRIMARY KEY, format, lab, nodes, first, program);"
	"CREATE TABLE IF NOT EXISTS service_keys (service, key, value, PRIMARY KEY (service, key));";

static int database_error(const struct data_folder *d, struct err *e)
{
	if (sqlite3_errcode(d->db) == SQLITE_BUSY)
		return err_set(e, "%s is in use by another run; stop that run, or choose another folder", d->path);
	return err_set(e, "cannot use %s/" DATA_FILE ": %s", d->path, sqlite3_errmsg(d->db));
}

/* The format is that of sqlite3_mprintf, whose %Q quotes a string. */
static int execute_sql(struct data_folder *d, struct err *e, const char *format, ...)
{
	va_list arguments;
	va_start(arguments, format);
	char *sql = sqlite3_vmprintf(format, arguments);
	va_end(arguments);
	int rc = sql && sqlite3_exec(d->db, sql, NULL, NULL, NULL) == SQLITE_OK ? 0 : database_error(d, e);
	sqlite3_free(sql);
	return rc;
}

static const char *text_column(sqlite3_stmt *row, int column)
{
	const char *text = (const char *)sqlite3_column_text(row, column);
	return text ? text : "";
}

/* --- opening --- */

static int open_database(struct data_folder *d, struct err *e)
{
	char *file = xasprintf("%s/" DATA_FILE, d->path);
	int usable = file_exists(file) ? 1 : folder_is_empty(d->path, e);
	if (usable == 0)
		err_set(e, "%s holds other files; choose a new or empty folder", d->path);
	if (usable > 0 && sqlite3_open(file, &d->db) != SQLITE_OK)
		usable = database_error(d, e);
	free(file);
	if (usable <= 0)
		return -1;
	sqlite3_busy_timeout(d->db, DATA_LOCK_WAIT_MS);
	return execute_sql(d, e, data_schema);
}

static int check_owner(const char *path, const struct data_owner *old, const struct data_owner *now, struct err *e)
{
	if (strcmp(old->lab, now->lab) != 0)
		return err_set(e, "%s holds the data of %s; choose another folder", path,
			*old->lab ? old->lab : "a run without a lab");
	if (old->nodes != now->nodes)
		return err_set(e, "%s belongs to a cluster of %d, not %d; use `-n %d`, or choose another folder", path,
			old->nodes, now->nodes, old->nodes);
	if (old->first != now->first)
		return err_set(e, "the first node in %s is n%d; use `--count-from %d`, or choose another folder", path,
			old->first, old->first);
	return 0;
}

static bool nodes_have_files(const char *path, const struct data_owner *owner)
{
	bool found = false;
	for (int i = 0; i < owner->nodes && !found; i++) {
		char *name = xasprintf("%s/n%d", path, owner->first + i);
		DIR *folder = opendir(name);
		for (const struct dirent *entry; folder && !found && (entry = readdir(folder));)
			found = strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0;
		if (folder)
			closedir(folder);
		free(name);
	}
	return found;
}

static int take_last_run(struct data_folder *d, sqlite3_stmt *row, const struct data_owner *owner, struct err *e)
{
	enum { NUMBER, FORMAT, LAB, NODES, FIRST, PROGRAM, HAS_KEYS };
	const struct data_owner old = { .lab = text_column(row, LAB), .nodes = sqlite3_column_int(row, NODES),
		.first = sqlite3_column_int(row, FIRST), .program = text_column(row, PROGRAM) };
	if (sqlite3_column_int(row, FORMAT) > DATA_FORMAT)
		return err_set(e, "%s was written by a newer dlab", d->path);
	if (sqlite3_column_int(row, HAS_KEYS) || d->earlier_runs)
		d->earlier_runs = sqlite3_column_int(row, NUMBER);
	if (d->earlier_runs && strcmp(old.program, owner->program) != 0)
		d->old_program = xstrdup(old.program);
	return check_owner(d->path, &old, owner, e);
}

static int read_last_run(struct data_folder *d, const struct data_owner *owner, struct err *e)
{
	static const char query[] = "SELECT number, format, lab, nodes, first, program, "
		"EXISTS (SELECT 1 FROM service_keys) FROM runs ORDER BY number DESC LIMIT 1";
	sqlite3_stmt *row;
	if (sqlite3_prepare_v2(d->db, query, -1, &row, NULL) != SQLITE_OK)
		return database_error(d, e);
	d->earlier_runs = nodes_have_files(d->path, owner);
	int step = sqlite3_step(row), rc = 0;
	if (step == SQLITE_ROW)
		rc = take_last_run(d, row, owner, e);
	else if (step != SQLITE_DONE)
		rc = database_error(d, e);
	sqlite3_finalize(row);
	return rc;
}

int data_folder_open(struct data_folder *d, const char *path, const struct data_owner *owner, struct err *e)
{
	*d = (struct data_folder){ 0 };
	if (!*path || (file_exists(path) && !file_is_folder(path)))
		return err_set(e, "\"%s\" is not a folder", path);
	if (folder_make(path, e) != 0)
		return -1;
	d->path = realpath(path, NULL);
	if (!d->path)
		return err_errno(e, "cannot use %s", path);
	if (open_database(d, e) != 0 || read_last_run(d, owner, e) != 0)
		return -1;
	return execute_sql(d, e, "INSERT INTO runs VALUES (NULL, %d, %Q, %d, %d, %Q); COMMIT", DATA_FORMAT, owner->lab,
		owner->nodes, owner->first, owner->program);
}

void data_folder_close(struct data_folder *d)
{
	sqlite3_close(d->db);
	free(d->path);
	free(d->old_program);
	*d = (struct data_folder){ 0 };
}

/* --- the services' keys --- */

int data_folder_restore(struct data_folder *d, struct services *services, struct err *e)
{
	/* A key can have several spellings, such as 1 and 1.0, and the latest write wins. */
	static const char query[] = "SELECT service, key, value FROM service_keys ORDER BY rowid";
	sqlite3_stmt *row;
	int rc = 0;
	if (sqlite3_prepare_v2(d->db, query, -1, &row, NULL) != SQLITE_OK)
		return database_error(d, e);
	while (rc == 0 && sqlite3_step(row) == SQLITE_ROW) {
		const struct service_write write = { .service = sqlite3_column_int(row, 0),
			.key = slice_of(text_column(row, 1)), .value = slice_of(text_column(row, 2)) };
		if (json_valid(write.key, NULL) && json_valid(write.value, NULL))
			services_restore(services, &write);
		else
			rc = err_set(e, "%s/" DATA_FILE " is damaged: a key or value is not JSON", d->path);
	}
	return sqlite3_finalize(row) == SQLITE_OK ? rc : database_error(d, e);
}

int data_folder_save(struct data_folder *d, const struct service_write *write, struct err *e)
{
	return execute_sql(d, e, "INSERT OR REPLACE INTO service_keys VALUES (%d, %.*Q, %.*Q)", write->service,
		SLICE_ARG(write->key), SLICE_ARG(write->value));
}
