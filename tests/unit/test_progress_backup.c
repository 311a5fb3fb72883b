/* test_progress_backup.c - a copy of progress.db becomes its backup only once it is on the disk. */
#include <errno.h>
#include <sqlite3.h>

#include "model.h"

#include "learner/progress/progress.h"

static bool fsync_fails;

int fsync(int)
{
	errno = EIO;
	return fsync_fails ? -1 : 0;
}

/* SQLite's own syncs succeed without doing anything, as if it were a release that omits them. */
int fdatasync(int)
{
	return 0;
}

static void test_an_unsynced_copy_is_no_backup(void **)
{
	const char *path = FORMAT("%s/progress.db", model_folder), *backup = FORMAT("%s.backup", path);
	sqlite3 *db;
	assert_int_equal(sqlite3_open(path, &db), SQLITE_OK);
	assert_int_equal(sqlite3_exec(db, FORMAT("PRAGMA application_id = %d", PROGRESS_APPLICATION_ID), NULL, NULL, NULL),
		SQLITE_OK);
	sqlite3_close(db);
	fsync_fails = true;
	progress_backup_save(path);
	assert_false(file_exists(backup));
	fsync_fails = false;
	progress_backup_save(path);
	assert_true(file_exists(backup));
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_an_unsynced_copy_is_no_backup) };
	return cmocka_run_group_tests(tests, model_setup, model_teardown);
}
