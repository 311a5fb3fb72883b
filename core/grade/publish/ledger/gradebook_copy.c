#include "ledger_merge.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/sendfile.h>
#include <unistd.h>

#include "base/files.h"
#include "grade/score/assignments.h"

enum { CHUNK_BYTES = 1 << 30 };

/* A missing file is no error. */
static int copy_file(const char *from, const char *to, struct err *e)
{
	int in = open(from, O_RDONLY | O_CLOEXEC);
	if (in < 0)
		return errno == ENOENT ? 0 : err_errno(e, "cannot read %s", from);
	int out = open(to, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	ssize_t n = out < 0 ? -1 : 1;
	while (n > 0)
		n = sendfile(out, in, NULL, CHUNK_BYTES);
	int rc = n == 0 ? 0 : err_errno(e, "cannot copy %s to %s", from, to);
	if (out >= 0)
		close(out);
	close(in);
	return rc;
}

/* SQLite cannot read a write-ahead log without writing beside it, so this copies the files themselves. */
static int fill_copy(struct arena *a, const char *folder, const char *copy, struct err *e)
{
	static const char *const copied[] = { "grades.db", "grades.db-wal", "grades.db-journal" };
	static const char *const linked[] = { "grades.csv", "students", HIDDEN_FOLDER };
	if ((file_exists(copy) && tree_remove(copy, e) != 0) || folder_make(copy, e) != 0)
		return -1;
	for (size_t i = 0; i < ARRAY_LEN(copied); i++)
		if (copy_file(path_join(a, folder, copied[i]), path_join(a, copy, copied[i]), e) != 0)
			return -1;
	for (size_t i = 0; i < ARRAY_LEN(linked); i++)
		if (symlink(path_join(a, folder, linked[i]), path_join(a, copy, linked[i])) != 0)
			return err_errno(e, "cannot write to %s", copy);
	return 0;
}

struct gradebook *gradebook_copy_open(const char *folder, const char *copy, struct err *e)
{
	struct arena a;
	arena_init(&a);
	char *absolute = realpath(folder, NULL);
	int rc = absolute ? fill_copy(&a, absolute, copy, e) : err_errno(e, "cannot read %s", folder);
	struct gradebook *book = rc == 0 ? gradebook_open(copy, e) : NULL;
	if (rc == 0 && !book)
		err_wrap(e, "the copy of %s/grades.db", folder);
	free(absolute);
	arena_done(&a);
	return book;
}
