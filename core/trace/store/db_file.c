#include "db_file.h"

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "store.h"
#include "store_tables.h"

enum { PAGE_BYTES = 4096 };

/* Processes on two hosts share no memory, even if each can map the file. The numbers are from statfs(2). */
static bool is_remote(int fd)
{
	static const uint32_t remote[] = {
		0x6969 /* NFS */, 0x517b /* SMB */, 0xfe534d42 /* SMB2 */, 0xff534d42 /* CIFS */, 0x5346414f /* AFS */,
	};
	struct statfs fs;
	if (fstatfs(fd, &fs) != 0)
		return false;
	for (size_t i = 0; i < ARRAY_LEN(remote); i++)
		if ((uint32_t)fs.f_type == remote[i])
			return true;
	return false;
}

/* If the folder cannot be written, SQLite reports that itself. */
bool db_supports_wal(const char *path)
{
	char *probe = xasprintf("%s-XXXXXX", path);
	int fd = mkostemp(probe, O_CLOEXEC);
	bool supports = fd < 0;
	if (fd >= 0 && !is_remote(fd)) {
		void *page = mmap(NULL, PAGE_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
		supports = page != MAP_FAILED;
		if (supports)
			munmap(page, PAGE_BYTES);
	}
	if (fd >= 0) {
		close(fd);
		unlink(probe);
	}
	free(probe);
	return supports;
}

/* With an exclusive lock, SQLite reads a WAL without shared memory. The last statement releases that lock. */
const char *db_journal_sql(const char *path)
{
	if (db_supports_wal(path))
		return "PRAGMA journal_mode=WAL";
	return "PRAGMA locking_mode=EXCLUSIVE; PRAGMA journal_mode=DELETE; PRAGMA locking_mode=NORMAL; "
		"PRAGMA schema_version";
}

/* A journal that ends with this mark names another file, which a rollback deletes. dlab never writes such a journal,
 * but a stranger could send one along with a run. */
static bool is_plain_journal(const char *path)
{
	static const char mark[] = "\xd9\xd5\x05\xf9\x20\xa1\x63\xd7";
	char end[sizeof mark] = "";
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	bool was_read = pread(fd, end, strlen(mark), lseek(fd, -(off_t)strlen(mark), SEEK_END)) > 0;
	close(fd);
	return was_read && strcmp(end, mark) != 0;
}

/* The file keeps its timestamp, which decides which run is the latest. Without the right to write, nothing happens. */
static void repair(const char *path, const char *sql)
{
	struct stat before;
	sqlite3 *writer = NULL;
	if (stat(path, &before) != 0)
		return;
	if (sqlite3_open_v2(path, &writer, SQLITE_OPEN_READWRITE, NULL) == SQLITE_OK)
		sqlite3_exec(writer, sql, NULL, NULL, NULL);
	sqlite3_close(writer);
	utimensat(AT_FDCWD, path, (const struct timespec[]){ before.st_atim, before.st_mtim }, 0);
}

void db_roll_back(sqlite3 *reader)
{
	const char *path = sqlite3_db_filename(reader, "main");
	sqlite3_exec(reader, "PRAGMA schema_version", NULL, NULL, NULL);
	if (sqlite3_extended_errcode(reader) == SQLITE_READONLY_ROLLBACK &&
		is_plain_journal(sqlite3_filename_journal(path)))
		repair(path, "PRAGMA schema_version");
}

void db_merge_wal(sqlite3 *reader)
{
	repair(sqlite3_db_filename(reader, "main"), "PRAGMA schema_version; PRAGMA wal_checkpoint(TRUNCATE)");
}

void db_end_wal(const char *path)
{
	char *plain = store_plain_path(path);
	repair(plain, "PRAGMA journal_mode=MEMORY");
	free(plain);
}

/* Only the first byte, which SQLite never locks. On NFS, flock would lock the whole file and block SQLite. */
static struct flock first_byte(short type)
{
	return (struct flock){ .l_type = type, .l_whence = SEEK_SET, .l_len = 1 };
}

int db_mark_in_use(const char *path)
{
	struct flock lock = first_byte(F_RDLCK);
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd >= 0)
		fcntl(fd, F_OFD_SETLK, &lock);
	return fd;
}

bool db_is_in_use(int folder, const char *path)
{
	struct flock lock = first_byte(F_WRLCK);
	int fd = openat(folder, path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	bool is_used = fd >= 0 && fcntl(fd, F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
	is_used |= fd >= 0 && flock(fd, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK; /* an older dlab's mark */
	if (fd >= 0)
		close(fd);
	return is_used;
}

/* The numbers are from https://www.sqlite.org/fileformat.html and walformat.html. */
enum file_kind file_kind_of(const char *path)
{
	enum { APPLICATION_ID_WORD = 17, WAL_MAGIC = 0x377f0682, WAL_INDEX_VERSION = 3007000 };
	uint32_t header[APPLICATION_ID_WORD + 1] = { 0 };
	struct stat st;
	if (stat(path, &st) != 0 || (S_ISREG(st.st_mode) && st.st_size == 0))
		return FILE_EMPTY;
	int fd = S_ISREG(st.st_mode) ? open(path, O_RDONLY | O_CLOEXEC) : -1;
	bool was_read = fd >= 0 && read(fd, header, sizeof header) > 0;
	if (fd >= 0)
		close(fd);
	if (!was_read)
		return FILE_OTHER;
	if (memcmp(header, "SQLite format 3", sizeof "SQLite format 3") == 0)
		return be32toh(header[APPLICATION_ID_WORD]) == STORE_APPLICATION_ID ? FILE_RUN : FILE_DATABASE;
	uint32_t magic = be32toh(header[0]); /* 0 until a journal is synced */
	if ((magic & ~1u) == WAL_MAGIC || header[0] == WAL_INDEX_VERSION || magic == 0xd9d505f9 || magic == 0)
		return FILE_JOURNAL;
	return memcmp(header, "#!", 2) == 0 ? FILE_SCRIPT : FILE_OTHER;
}

bool db_is_disposable_run(const char *path)
{
	static const char *const journals[] = { "-wal", "-shm", "-journal" };
	enum file_kind kind = file_kind_of(path);
	if (kind != FILE_EMPTY)
		return kind == FILE_RUN;
	for (size_t i = 0; i < ARRAY_LEN(journals) && (kind == FILE_EMPTY || kind == FILE_JOURNAL); i++) {
		char *journal = xasprintf("%s%s", path, journals[i]);
		kind = file_kind_of(journal);
		free(journal);
	}
	return kind == FILE_EMPTY || kind == FILE_JOURNAL;
}
